package props

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// AbortedInput requires that records of aborted transactions have no effect. If no sink has IDs, it requires that the
// program does not fetch them with read_uncommitted: it cannot tell them from other records then.
func AbortedInput(d Delivery) Property {
	return Property{
		Name:   KindAborted.Of(d.Topic),
		Says:   "No record of an aborted transaction in " + d.Topic + " has an effect.",
		Topics: []string{d.Topic},
		Check:  func(h *model.History) []Broken { return d.of(h).read(h).checkAborted() },
		Holds:  Fill(abortedInput+"{@0 id=b}]\n", "TOPIC", d.Topic),
		Breaks: Fill(abortedInput+"{@0 id=a}]\n", "TOPIC", d.Topic),
	}
}

const abortedInput = `
1 1s world/0 life 1 reply Produce 1 done txn=TOPIC` + model.AbortingID + ` [TOPIC/0 @0 {@0 id=a}]
2 2s world/0 life 1 reply Produce 2 done [TOPIC/0 @2 {@2 id=b}]
3 9s - observe log [sink/0 @0 end=1 `

func (l *ledger) checkAborted() (f Findings) {
	for _, s := range l.aborted {
		i := slices.IndexFunc(l.rows, func(r *row) bool {
			return slices.Contains(r.ids, s.id) && l.byID[s.id] == nil && l.statement(r.Target).Role != Ignored
		})
		fetch := l.uncommittedFetch(s)
		why := "The program asks for isolation.level=read_committed, but its client library does not drop aborted records"
		if fetch != 0 {
			why = "The program fetched it with isolation.level=read_uncommitted: set read_committed"
		}
		switch {
		case i >= 0:
			r := l.rows[i]
			f.Add(fmt.Sprintf("%s is of an aborted transaction, and has an effect in %s. %s", s.Position, r.Target, why), s.seq, fetch, r.Since)
		case fetch != 0 && l.Reference != nil && len(l.results()) == 0:
			f.Add(fmt.Sprintf("%s is of an aborted transaction. %s", s.Position, why), s.seq, fetch)
		}
	}
	return f
}

// uncommittedFetch returns the Seq of a response that has the record under read_uncommitted, or 0.
func (l *ledger) uncommittedFetch(s *source) int64 {
	for _, x := range model.Applied(model.Requests(l.h, "Fetch")) {
		for _, p := range x.Response.Parts {
			if x.Request.Note != "read_committed" && p.Topic == s.Topic && p.Partition == s.Partition &&
				slices.ContainsFunc(p.Records, func(r model.Record) bool { return r.Offset == s.Offset }) {
				return x.Response.Seq
			}
		}
	}
	return 0
}
