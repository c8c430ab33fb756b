package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// This file has the findings of all properties but those of records.go.

func finding(seqs []int64, format string, args ...any) Finding {
	return Finding{Witness: fmt.Sprintf(format, args...), Seqs: seqs}
}

// Stuck describes the work that a run has not finished.
func Stuck(run *baseline.Run) []Finding {
	return list.Map(excuse.Stuck(run), func(b excuse.Backlog) Finding {
		f, exit := finding(nil, "the program had not finished"), ""
		switch {
		case b.Alert.Err != "":
			f.Witness = b.Alert.Err
		case b.Log != nil:
			group := run.GroupOf(b.Log.Topic)
			partition, unusual := fmt.Sprintf("%s/%d", b.Log.Topic, b.Log.Partition), obstacles(run, b.Log.Position(b.Done))
			f = finding([]int64{run.Audit.Committed(group, b.Log.Topic, b.Log.Partition).Seq, b.Log.Seq}, "%s had committed %s up to @%d of %d%s",
				group, partition, b.Done, b.End, unusual.Witness).of(unusual.Records...)
			f.Places = []string{partition}
		case run.Rest <= 0:
			f = finding([]int64{b.Record.Seq}, "%s still waited in topic %s", b.Record, b.Record.Waits).of(b.Record.Position).in("topic " + b.Record.Waits)
		case b.Record != nil:
			event, which := lackingEvent(b.Record)
			event = cmp.Or(event, b.Record.Record)
			f.Witness += fmt.Sprintf(": %s has %s%s", event, has(run, b.Record.Lacks), which)
			f.About = aboutDiff(run, event.Position, b.Record.Lacks)
		case run.Request != "":
			f.Witness += ": it had taken " + Plural(b.Taken, "request")
		}
		for e := range run.Events {
			if e.Kind == model.Exit && e.Err != "" {
				exit = fmt.Sprintf("; %s ended at %s: %s", e.Proc, clock(e.At), e.Err)
			}
		}
		f.Witness, f.Seqs = fmt.Sprintf("%s after faults had ended, %s%s", b.Alert.Note, f.Witness, exit), append(f.Seqs, b.Alert.Seq)
		return f
	})
}

// obstacles names the unusual records of a partition from an offset on, the first of each kind.
func obstacles(run *baseline.Run, from model.Position) (f Finding) {
	var all []string
	left := map[string]string{
		model.InputTombstones: "a tombstone", model.InputUnreadable: "an unreadable record", model.InputLarge: "a large record",
		model.InputAborted: "of an aborted transaction", model.InputUnstorable: "a record with a value that a database may refuse",
	}
	for e := range model.Appends(run.History, from.Topic) {
		kind := e.Record.Class
		if e.Event.AbortsInput() {
			kind = model.InputAborted
		} else if e.Record.Digest == observe.EmptyDigest {
			kind = model.InputTombstones
		}
		if e.Partition == from.Partition && e.Record.Offset >= from.Offset && left[kind] != "" {
			all, left[kind] = append(all, e.Position().String()+" is "+left[kind]), ""
			f = f.of(e.Position())
		}
	}
	if all != nil {
		f.Witness = "; " + List(all)
	}
	return f
}

// Left describes the rows in sinks that must be empty.
func Left(run *baseline.Run) []Finding {
	return list.Map(excuse.Left(run), func(r *row) Finding {
		return finding([]int64{r.Since}, "%s is left in %s", r.Place, r.Sink).of(list.Map(r.Of, positionOf)...).in(r.Sink, r.Place)
	})
}

// Aborted describes the records of aborted transactions that the program has processed.
func Aborted(run *baseline.Run) []Finding {
	return list.Map(diff.AbortedReads(run), func(a diff.AbortedRead) Finding {
		why := "The program asks for isolation.level=read_committed, but its client library does not drop aborted records"
		if a.Fetch != 0 {
			why = "The program fetched it with isolation.level=read_uncommitted: set read_committed"
		}
		if a.Row == nil {
			return finding([]int64{a.Record.Seq, a.Fetch}, "%s is of an aborted transaction. %s", a.Record, why).of(a.Record.Position)
		}
		return finding([]int64{a.Record.Seq, a.Fetch, a.Row.Since}, "%s is of an aborted transaction, and has an effect in %s. %s", a.Record, a.Row.Sink, why).
			of(a.Record.Position).in(a.Row.Sink)
	})
}

// Reordered describes the first effects that came after those of later records or events.
func Reordered(run *baseline.Run) []Finding {
	swapped := func(c *baseline.Comparison) bool { return c.Overwritten || c.Missing == nil && c.Swapped }
	return slices.Concat(lateEvents(run, swapped), list.Map(diff.Reordered(run), func(e diff.Late) Finding {
		return finding([]int64{e.Seq, e.Record.Seq, e.Later.Seq}, "%s has its effect (%s) after %s, and both have key %s", e.Record, e.Place, e.Later, e.Record.Key).
			of(e.Record.Position, e.Later.Position).in(e.Sink, e.Place)
	}), list.Map(diff.Moved(run), moved))
}

func moved(e diff.Late) Finding {
	return finding([]int64{e.Seq, e.Later.Seq, e.Record.Seq}, "%s has its effect (%s) in another partition than %s, so a reader may get them in any order. Both have key %s",
		e.Later, e.Place, e.Record, e.Record.Key).of(e.Later.Position, e.Record.Position).in(e.Sink, e.Place)
}

// Stale describes the keys and entities whose last effect is not that of their last record.
func Stale(run *baseline.Run) []Finding {
	last := func(e diff.Late, seq int64, is string) Finding {
		return finding([]int64{seq, e.Record.Seq, e.Later.Seq}, "the last effect of key %s (%s) is %s %s, but %s came later", e.Record.Key, e.Place, is, e.Record, e.Later).
			of(e.Record.Position, e.Later.Position).in(e.Sink, e.Place)
	}
	return slices.Concat(
		list.Map(diff.StaleDeletes(run), func(e diff.Late) Finding { return last(e, e.ClearedAt(), "the delete for") }),
		lateEvents(run, func(c *baseline.Comparison) bool { return c.Overwritten || (c.Missing == nil || c.Reaches) && !c.Ends }),
		list.Map(diff.Stale(run), func(e diff.Late) Finding { return last(e, e.Seq, "that of") }),
		list.Map(excuse.Outdated(run), outdated), list.Map(diff.Moved(run), moved))
}

// outdated names the last record first, because the story of a failure follows that one.
func outdated(o *diff.Outdated) Finding {
	if o.Row == nil {
		return finding([]int64{o.Last.Seq, o.Old.Seq}, "%s has no effect on %s in %s, so its entity ends with the value of the earlier %s",
			o.Last, o.Field, o.Sink, o.Old).of(o.Last.Position, o.Old.Position).in(o.Sink.Name)
	}
	return finding([]int64{o.Last.Seq, o.Old.Seq, o.Row.Since}, "%s has no effect in %s, so key %s ends with the earlier %s (%s)",
		o.Last, o.Sink, o.Last.Key, o.Old, o.Row.Place).of(o.Last.Position, o.Old.Position).in(o.Sink.Name, o.Row.Place)
}

// Overwritten describes the entities whose row ends with the value of an earlier event, because a later one came first.
func Overwritten(run *baseline.Run) []Finding {
	return lateEvents(run, func(c *baseline.Comparison) bool { return c.Overwritten })
}

func lateEvents(run *baseline.Run, such func(*baseline.Comparison) bool) []Finding {
	inTurn := func(all []baseline.Change) string {
		return strings.Join(list.Map(all, func(c baseline.Change) string { return cmp.Or(c.Value, "empty") }), ", then ")
	}
	return list.Map(list.Filter(diff.LateEvents(run, such), func(d *diff.Diff) bool { return !d.Sink.Ruled() }), func(d *diff.Diff) Finding {
		c, late, later := d.Change, d.Record.Event(d.Change.Late.Event), d.Record.Event(d.Change.Overtaker.Event)
		return finding([]int64{late.Seq, later.Seq, c.Late.Seq}, "%s %s has an effect after the later %s: in %s, %s is %s; if events come one by one, it is %s",
			late, whichEvent(d.Record, late), later, d.Sink, c.Field, inTurn(c.Got), inTurn(c.Want)).of(late.Position, later.Position).in(d.Sink.Name)
	})
}

// Resent describes the events whose second copy has had an effect.
func Resent(run *baseline.Run) (all []Finding) {
	add := func(rec *observe.Record, r *row, unless *Correction, did string) {
		f := finding([]int64{rec.Seq, rec.Resent.Seq, r.Since}, "%s and %s are one event, and it %s", rec, rec.Resent, did)
		all = append(all, f.of(rec.Position, rec.Resent.Position).in(r.Sink, r.Place).unless(unless))
	}
	twice, over := diff.Resent(run)
	for _, d := range twice {
		add(d.Record, d.Extra[0], unlessKeyed(d), fmt.Sprintf("has %d effects in %s, not %d", len(d.Rows), d.Sink, d.May.Size))
	}
	for _, e := range over {
		add(e.Record, e.Row, nil, fmt.Sprintf("was written again over the later %s (%s)", e.Later, e.Place))
	}
	return all
}

// WrongValues describes those that break [excuse.Totals] or [excuse.Values].
func WrongValues(run *baseline.Run, kind string) (all []Finding) {
	if !excuse.Compares(run) {
		return nil
	}
	var once Finding
	if rec := list.Find(run.Records, func(rec *observe.Record) bool { return rec.Resent != nil }); rec != nil && run.PerEvent {
		once = finding(nil, ", if each event comes once. Here %s came again as %s", rec, rec.Resent).of(rec.Position)
	}
	for _, k := range slices.DeleteFunc(slices.Clone(run.Sinks), (*sink).LeadsOn) {
		for _, v := range excuse.WrongValues(k, kind) {
			f := wrongValue(v).of(once.Records...).unless(unlessVarying(k, v.Field))
			f.Witness += once.Witness
			all = append(all, f)
		}
	}
	return all
}

func wrongValue(v diff.Value) Finding {
	f := Finding{Witness: value(v), Seqs: v.Seqs, About: About{Field: v.Field}}
	if v.Record != nil {
		return f.of(v.Record.Position).in(v.Sink.Name, v.Row.Place)
	}
	return f.in(v.Sink.Name, v.Cell)
}

func positionOf(rec *observe.Record) model.Position { return rec.Position }

// value says how a value differs.
func value(v diff.Value) string {
	where, what, is, should, absent := v.Sink.Name, "the number of rows", v.Is, strings.Join(v.Should, " or "), "0"
	switch {
	case v.Record != nil:
		where, what, is, absent = fmt.Sprintf("%s, for %s", v.Row.Place, v.Record), v.Field, cmp.Or(is, "missing"), ""
	case v.Measure == "":
		return where + " gets no committed write; without faults it does"
	case v.Measure == baseline.LastOf, v.Measure == baseline.FilledIn:
		where, what, is, should = strings.TrimSuffix(where+", at "+v.Cell, ", at "), v.Field, only(is, should), only(should, is)
		absent = map[bool]string{false: "missing", true: "unchanged or missing"}[v.Sink.OnlyChanges()]
	case v.Measure == baseline.SumOf:
		what = "the sum of " + v.Field
	case v.Field == model.Outer+"key" && strings.HasPrefix(v.Cell, "#"): // a digest tells the reader nothing
		what += " with one of its keys"
	case v.Hidden && strings.HasPrefix(v.Cell, "#"):
		what += " with one value of " + v.Field
	case v.OfRows && strings.HasPrefix(v.Cell, "#"):
		is, should = fmt.Sprint(v.Rows), fmt.Sprint(v.UsualRows)
	case v.Measure != baseline.RowsIn:
		what += " with " + v.Field + " " + v.Cell
	}
	text := fmt.Sprintf("%s: %s is %s; without faults it is %s", where, what, cmp.Or(is, absent), cmp.Or(should, absent))
	if run := v.Sink.Run; run.Ref.Without != nil && !v.Repeats {
		text += fmt.Sprintf(", even without the %s in %s", Plural(len(diff.Diverted(run)), "record"), diff.Detours(run)[0].Sink)
	}
	return text
}

// only returns the values in a cell that another lacks, or "".
func only(values, others string) string {
	left := strings.Split(values, baseline.Between)
	for other := range strings.SplitSeq(others, baseline.Between) {
		if i := slices.Index(left, other); i >= 0 {
			left = slices.Delete(left, i, i+1)
		}
	}
	return List(left)
}
