package props

import (
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/copies"
	"github.com/hopcheck/hopcheck/props/internal/explain"
)

// NeedlessDuplicate requires that no record has an effect twice, unless a crash or an unknown outcome leaves no choice. A copy is
// needless if the program does not commit finished work at SIGTERM or in a rebalance, commits a lower offset, reads a partition in two
// processes or in a new group, or puts the record back into a topic that another program reads too.
//
// It concludes nothing unless the history proves that. So it excuses a write that the program repeats for one delivery, and a missing
// commit after a pause, a failed request or an outage.
func NeedlessDuplicate(d Delivery) Property {
	says := "No record of " + d.topicNames() + " has an effect twice, unless a crash or an unknown outcome leaves no choice."
	return d.property(KindNeedless, explain.Needless, says, d.fill(history("needless holds")), d.fill(history("needless breaks"))).onlyIf(deliversTwice)
}

func deliversTwice(h *model.History) bool {
	seen := make(map[string]bool)
	for e := range events(h) {
		if !e.Delivers() {
			continue
		}
		for _, p := range e.Parts {
			for _, r := range p.Records {
				if seen[r.ID] {
					return true
				}
				seen[r.ID] = true
			}
		}
	}
	return false
}

// CopyReason is why a program has written a record again.
type CopyReason int

// The reasons.
const (
	CopyNotExplained    = CopyReason(copies.NotShown)    // the program has tried again by itself, or the history does not show why
	CopyAfterCrash      = CopyReason(copies.Interrupted) // its process was killed, paused or removed from its group, has exited, or failed to commit
	CopyAfterHandover   = CopyReason(copies.Handover)    // it was not committed at SIGTERM or in a rebalance
	CopyAfterLowCommit  = CopyReason(copies.MovedBack)   // a commit has moved the offset back
	CopyOfSecondReader  = CopyReason(copies.TwoReaders)  // two processes read its partition
	CopyInNewGroup      = CopyReason(copies.NewGroup)    // the group is not the one that has committed it
	CopyFromOtherWriter = CopyReason(copies.PutBack)     // another program has put it back into its topic
)

// Copy says why a record was written again.
type Copy struct {
	Reason CopyReason
	// Needless says that it breaks [NeedlessDuplicate].
	Needless bool
	// Event shows the reason, and Says has it in words. They are nil and "" for [CopyNotExplained].
	Event *model.Event
	Says  string
}

// WhyAgain explains the second of two writes for the record with an ID. first and again are the Seqs of their requests or calls.
func (d Delivery) WhyAgain(h *model.History, id string, first, again int64) Copy {
	c := copies.Read(d.run(h)).Why(id, first, again)
	return Copy{CopyReason(c.Reason), c.Needless, c.Event, model.Printable(explain.WhyAgain(c))}
}
