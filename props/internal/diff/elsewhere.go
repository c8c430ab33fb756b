package diff

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// A record may be in another place than in the baseline: in a fallback, which is written only under faults, in another of several
// alternatives, or with another program.

// Elsewhere returns a result that the record does not have in the baseline, or nil.
func (o Outcome) Elsewhere() *row {
	return list.Find(o.Results, func(r *row) bool { return len(o.Want.Rows[r.Sink]) == 0 })
}

// Unmoved reports whether the record is still in a folder from which the program removes objects, as compaction does.
func (o Outcome) Unmoved() bool {
	return list.Any(o.Results, func(r *row) bool {
		return r.Style == observe.Object && r.Held() && list.Any(o.Run.Of(r).Rows, func(other *row) bool { return other.Slot != nil && other.Slot.Removed > 0 })
	})
}

// MovedTo returns the sinks that have a record whose result the program has read and removed, as a compaction does.
func MovedTo(run *baseline.Run) []*sink {
	wasRead := make(map[string]bool) // by the key of an object
	for e := range run.Events {
		if e.Kind == model.Return && e.Op == "get" && e.Err == "" {
			wasRead[e.Key] = true
		}
	}
	wasMoved := func(r *row) bool {
		return r.Style == observe.Object && r.Replaced && r.Slot.Removed > 0 && run.Of(r).Role == baseline.Results && wasRead[r.Place]
	}
	ofMovedRecord := func(r *row) bool {
		return list.Any(r.Of, func(rec *record) bool { return list.Any(rec.Rows, wasMoved) })
	}
	return list.Filter(run.Sinks, func(k *sink) bool { return list.Any(k.Rows, ofMovedRecord) })
}

// Aside returns a sink that is named like "parked" and has an unexpected row of the record, or nil. It does not get the role of dead
// letters if it is a server, or if runs without faults write to it. It may have them all the same.
func (o Outcome) Aside() *sink {
	return list.Find(o.Run.Sinks, func(k *sink) bool {
		unexpected := k.Guessed(baseline.Ignored) && !k.Markers || k.Role == baseline.Results && !k.Stated.Results() && o.Want.Rows != nil && o.Want.Rows[k.Name] == nil
		return unexpected && !o.Failed() && k.Held(o.Record) != nil && baseline.FailuresName.MatchString(k.Name)
	})
}

// UsuallyAside returns a sink that is named like "parked" and has the record without faults too, but not all records. It may have the
// dead letters of invalid records, and of those whose earlier write has failed. A record may then have one row for both reasons, or two.
func (o Outcome) UsuallyAside() *sink {
	return list.Find(o.Run.Results, func(k *sink) bool {
		asUsual := len(o.Want.Rows[k.Name]) > 0 && len(k.Held(o.Record)) >= len(o.Want.Rows[k.Name])
		mayHaveDeadLetters := k.Least == 0 && !k.Stated.Results() && baseline.FailuresName.MatchString(k.Name)
		return asUsual && mayHaveDeadLetters && !o.Failed()
	})
}

// fits reports whether a row has the data of a row of a sink. If that is more than an ID, it may be in another envelope.
func fits(k *sink, r *row) bool {
	names := observe.Data(r.Fields)
	return (len(k.Common) > 1 || len(names) == len(k.Common)) && list.All(list.Keys(k.Common), func(want string) bool {
		return list.Any(names, func(name string) bool {
			return strings.HasSuffix("."+name, path.Ext("."+want)) && (k.Common[want] == "" || k.Common[want] == r.Fields[name])
		})
	})
}

// fallbacks returns the rows of a record that may stand for its rows in a sink.
func fallbacks(k *sink, rec *record) []*row {
	return list.Filter(rec.Rows, func(r *row) bool {
		switch other := k.Run.Of(r); {
		case k.Run.Plain, other.Known, r.Replaced && r.Slot.Removed > 0:
			return false
		case other.Stated.Results():
			return (fits(k, r) || !list.Any(k.Run.Results, func(k *sink) bool { return fits(k, r) })) && (other.Counts(r, rec) || k.Latest)
		default:
			reports := baseline.ReportName.MatchString(other.Name) && !baseline.ReportName.MatchString(k.Name)
			return other.Stated.Role == "" && other.Role == baseline.Ignored && !reports && fits(k, r)
		}
	})
}

// Fallback returns a sink that has the rows that the record lacks in the short ones, or nil. One row stands for one.
// If there are several sinks, it prefers one that the user has not stated.
func (o Outcome) Fallback(short []*sink) *sink {
	var used []*row
	for _, k := range short {
		must, _ := k.Once(o.Record)
		rows, missing := list.Without(fallbacks(k, o.Record), used), max(must-k.Count(o.Record), 1)
		if len(rows) < missing {
			return nil
		}
		used = append(used, rows[:missing]...)
	}
	sinks := list.Map(used, o.Run.Of)
	return cmp.Or(list.Find(sinks, func(k *sink) bool { return k.Role != baseline.Results }), cmp.Or(sinks...))
}

// Detours returns the fallbacks and the dead letters of a run that the baseline does not have.
func Detours(run *baseline.Run) (all []*row) {
	for _, k := range run.Results {
		for _, rec := range run.Records {
			all = append(all, fallbacks(k, rec)...)
		}
	}
	return append(all, list.Filter(run.Rows, func(r *row) bool {
		unexpected := func(rec *record) bool { return len(run.Of(r).Wanted(rec)) == 0 }
		return !r.Request && run.Of(r).Role == baseline.DeadLetters && (r.Of == nil || list.Any(r.Of, unexpected))
	})...)
}

// InTwoSinks returns pairs of rows of which the record should have only one. complete says that it lacks no row.
func (o Outcome) InTwoSinks(complete bool) (all []*Diff) {
	oneWriter := func(a, b *row) bool {
		return o.Run.Pipeline == nil || baseline.HopOf(o.Run.Writer(a)) == baseline.HopOf(o.Run.Writer(b))
	}
	add := func(a, b *row) {
		if a != nil && oneWriter(a, b) {
			all = append(all, &Diff{Kind: Both, Record: o.Record, Sink: o.Run.Of(b), Rows: []*row{a, b}, Extra: []*row{b}})
		}
	}
	for _, letter := range o.Dead {
		if all == nil && o.Resent == nil && !o.Run.Plain && len(o.Want.Rows[letter.Sink]) == 0 {
			isSecond := func(r *row) bool { return oneWriter(r, letter) && o.sameCause(r, letter) }
			showsItsEvent := func(r *row) bool { return len(o.Events) > 1 && o.showsEventOf(r, letter) && isSecond(r) }
			add(cmp.Or(list.Find(o.Results, showsItsEvent), list.Find(o.Results, isSecond)), letter)
		}
	}
	add(o.twoResults(complete))
	return all
}

func (o Outcome) twoResults(complete bool) (a, b *row) {
	for _, group := range o.Run.Ref.Either {
		if rows := o.Run.OneOfEach(o.Record, group); len(rows) > 1 && addUp(rows[0], rows[1]) && !o.Unmoved() {
			return rows[0], rows[1]
		}
	}
	for _, k := range o.Run.Results {
		for _, r := range fallbacks(k, o.Record) {
			if held := k.Held(o.Record); complete && held != nil && fits(k, r) && addUp(held[0], r) {
				return held[0], r
			}
		}
	}
	return nil, nil
}

// addUp reports whether rows in two sinks are two effects for sure. Two addresses may lead to one store, where a PUT or
// an idempotency key makes one of them, and a PATCH changes what a POST has made.
func addUp(a, b *row) bool {
	method := func(r *row) string { return strings.Split(r.Server, " ")[0] }
	return !a.Placed && !b.Placed && (a.Style != observe.Appended || b.Style != observe.Appended || method(a) == method(b))
}

// Share says that a record has gone to the program Other, and not to Hop. Kafka gives it to only one member of a group. So each of
// two such programs lacks records in all runs without faults too, and the baseline cannot show that loss.
type Share struct {
	baseline.SharedGroup
	Hop, Other string
	Own        []*sink // of results: only Hop writes them
	Common     []*sink // both do
	Idle       bool    // Hop has got no record, and writes no result
}

// Shares returns the records that one program of a shared group has got, and another one has not.
func Shares(run *baseline.Run) map[*record][]*Diff {
	if run.Pipeline == nil || !run.Rested() {
		return nil
	}
	all := make(map[*record][]*Diff)
	for _, g := range run.Pipeline.Shared {
		got := make(map[string][]string) // programs by ID, and for "" those that have fetched any record
		for f := range run.Fetches {
			if hop := baseline.HopOf(f.Request.Proc); f.Topic == g.Topic && slices.Contains(g.Hops, hop) {
				for id := range strings.SplitSeq(f.ID+observe.And, observe.And) {
					got[id] = append(got[id], hop)
				}
			}
		}
		for _, rec := range list.Filter(run.Records, func(rec *record) bool { return got[rec.ID] != nil }) {
			for _, hop := range list.Without(g.Hops, got[rec.ID]) {
				s := &Share{SharedGroup: g, Hop: hop, Other: got[rec.ID][0], Idle: !slices.Contains(got[""], hop)}
				s.findSinks(run, rec)
				all[rec] = append(all[rec], &Diff{Kind: Withheld, Record: rec, Sink: cmp.Or(s.Own...), Share: s})
			}
		}
	}
	return all
}

func (s *Share) findSinks(run *baseline.Run, rec *record) {
	results := func(hop string) []*sink {
		return list.Filter(list.Map(run.Pipeline.Writes(hop), run.Sink), func(k *sink) bool { return k.Role == baseline.Results })
	}
	its, theirs := results(s.Hop), results(s.Other)
	s.Own, s.Idle = list.Without(its, theirs), s.Idle && its == nil
	if s.Common = list.Without(its, s.Own); s.Common != nil && len(s.Common) == len(theirs) { // it may be a newer version that writes more
		s.Own = nil
	}
	s.Own = append(s.Own, list.Filter(s.Common, func(k *sink) bool { return k.Count(rec) > 0 && k.Count(rec) < k.Stated.Rows && !k.Latest })...)
}
