package props

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Kafka gives a record to only one member of a group. If two programs share a group, each of them lacks records in all
// runs without faults too, so the reference cannot show that loss.

// SharedGroup is a consumer group in which several programs of a [Pipeline] read one topic.
type SharedGroup struct {
	Group, Topic string
	Hops         []string
}

// sharedGroups finds them in a run without faults. A member that has fetched nothing may want any topic of its group.
func sharedGroups(h *model.History) (all []SharedGroup) {
	subscriptions := Subscriptions(h)
	fetches := func(hop string) bool {
		return slices.ContainsFunc(subscriptions, func(s Subscription) bool { return HopOf(s.Proc) == hop && s.Topic != "" })
	}
	for _, s := range subscriptions {
		shared := SharedGroup{Group: s.Group, Topic: s.Topic}
		for _, other := range subscriptions {
			if hop := HopOf(other.Proc); other.Group == s.Group && (other.Topic == s.Topic || !fetches(hop)) {
				shared.Hops = append(shared.Hops, hop)
			}
		}
		shared.Hops = slices.Compact(slices.Sorted(slices.Values(shared.Hops)))
		known := slices.ContainsFunc(all, func(g SharedGroup) bool { return g.Group == s.Group && g.Topic == s.Topic })
		if len(shared.Hops) > 1 && s.Topic != "" && !known {
			all = append(all, shared)
		}
	}
	return all
}

// receivers returns the programs of g that have fetched each ID, and for "" those that have fetched any record.
func (l *ledger) receivers(g SharedGroup) map[string][]string {
	all := make(map[string][]string)
	for _, x := range model.Applied(model.Requests(l.h, "Fetch")) {
		hop := HopOf(x.Request.Proc)
		for _, p := range x.Response.Parts {
			if p.Topic != g.Topic || !slices.Contains(g.Hops, hop) {
				continue
			}
			for _, r := range p.Records {
				for id := range strings.SplitSeq(r.ID+And, And) {
					if !slices.Contains(all[id], hop) {
						all[id] = append(all[id], hop)
					}
				}
			}
		}
	}
	return all
}

// checkSharedGroups finds the records that one program of a shared group has got, and another one has not.
func (j judge) checkSharedGroups(fates []Fate) {
	if j.Pipeline == nil || !j.rested {
		return
	}
	for _, g := range j.Pipeline.Shared {
		got := j.receivers(g)
		for i := range fates {
			f := &fates[i]
			for _, hop := range g.Hops {
				if others := got[f.ID]; others != nil && !slices.Contains(others, hop) && !f.DeadLetter && !f.Filtered {
					j.concludeWithheld(f, g, hop, others[0], !slices.Contains(got[""], hop))
				}
			}
		}
	}
}

// concludeWithheld decides about a record that has gone to the program other, and not to hop. It is lost if the two write
// different sinks. Otherwise they may share their work, as two versions of one program do. idle says that hop has got no record.
func (j judge) concludeWithheld(f *Fate, g SharedGroup, hop, other string, idle bool) {
	results := func(hop string) []string {
		return slices.DeleteFunc(j.Pipeline.Writes(hop), func(sink string) bool { return j.role(sink) != Results })
	}
	its, theirs := results(hop), results(other)
	own := slices.DeleteFunc(slices.Clone(its), func(sink string) bool { return slices.Contains(theirs, sink) })
	common := slices.DeleteFunc(slices.Clone(its), func(sink string) bool { return slices.Contains(own, sink) })
	if len(common) > 0 && len(common) == len(theirs) { // hop may be a newer version that writes more
		own = nil
	}
	for _, sink := range common {
		if f.Lost && slices.Contains(f.short, sink) && j.statement(sink).Rows > j.has(j.byID[f.ID], sink) && j.has(j.byID[f.ID], sink) > 0 {
			own = append(own, sink)
		}
	}
	if len(own) == 0 {
		if q, open := j.askIfWorkIsShared(f, g, hop, other, common); open || idle && len(its) == 0 {
			f.ask(q)
		}
		return
	}
	deed := Deed{Hop: hop, Kind: KindLost, ID: f.ID, Sink: own[0], seqs: []int64{f.appended}}
	deed.Shares = model.Printable(fmt.Sprintf("the group %s with %s", g.Group, other))
	deed.Witness = fmt.Sprintf("%s has gone to %s and not to %s, and is missing in %s", f.name(), other, hop, own[0])
	f.Lost, f.Doubt, f.unlessLost, f.withheld = true, "", nil, append(f.withheld, deed)
	f.lacks = "no effect in " + own[0]
	f.asks = slices.DeleteFunc(f.asks, func(q Question) bool { return q.About[0] == KindLost })
	f.Unknown = len(f.asks) > 0
}

// askIfWorkIsShared returns the question for two programs with common sinks, and whether statements leave it open.
func (j judge) askIfWorkIsShared(f *Fate, g SharedGroup, hop, other string, common []string) (q Question, open bool) {
	seen := f.seen("gone to %s and not to %s, because both are in the group %s. If each needs all records, give each its own group", other, hop, g.Group)
	q = ask(KindLost, seen, "Is it enough that one of %s gets each record of %s?", list(g.Hops), g.Topic)
	q.Blocks = true
	for _, sink := range common {
		switch known, stated := j.learnt(sink), j.statement(sink); {
		case known.IDs && stated.Rows == 0:
			rows := max(known.Most, 1)
			q.Yes = append(q.Yes, Correction{Sink: Sink{Name: sink, Rows: rows}})
			q.No = append(q.No, Correction{Sink: Sink{Name: sink, Rows: rows * len(g.Hops)}})
		case !known.IDs && !stated.results():
			q.Yes = append(q.Yes, stating(Results, sink)...)
		}
	}
	return q, q.Yes != nil
}
