package explain

import (
	"fmt"
	"sync"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/copies"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
)

// Needless describes the records that were written again, although the program had a choice.
func Needless(run *baseline.Run) (all []Finding) {
	reader := sync.OnceValue(func() *copies.Reader { return copies.Read(run) })
	for _, v := range excuse.Records(run) {
		for _, d := range v.Repeats {
			if c := reader().Needless(d); c.Needless {
				f := repeat(v, d).unless(unlessKeyed(d))
				f.Witness, f.Seqs = f.Witness+". "+WhyAgain(c), append(f.Seqs, c.Event.Seq)
				all = append(all, f)
			}
		}
	}
	return all
}

// WhyAgain says in a sentence without its full stop why a record has come again, or returns "".
func WhyAgain(c copies.Copy) string {
	switch e := c.Event; c.Reason {
	case copies.Interrupted:
		return "It comes again because " + e.Proc + " " + interruption(e)
	case copies.Handover:
		if e.Kind == model.Stop {
			return e.Proc + " gets SIGTERM, and ends without a commit of the record"
		}
		return e.Proc + " gives its partition up in a rebalance, without a commit of the record"
	case copies.MovedBack:
		if e.Late() {
			return "The record is committed. Then an older commit that " + e.Proc + " has given up arrives, and moves the offset back"
		}
		return "The record is committed. Then " + e.Proc + " commits a lower offset"
	case copies.TwoReaders:
		return fmt.Sprintf("%s and %s both read the partition, and no consumer group divides the work between them", c.Other, e.Proc)
	case copies.NewGroup:
		return fmt.Sprintf("The record is committed. Then %s reads it in the other group %s", e.Proc, e.Group)
	case copies.PutBack:
		return fmt.Sprintf("%s puts the record back into its topic, so %s gets it twice", baseline.HopOf(e.Proc), baseline.HopOf(c.Other))
	}
	return ""
}

func interruption(e *model.Event) string {
	switch e.Kind {
	case model.Crash:
		return "is killed"
	case model.Pause:
		return "is paused"
	case model.Exit:
		return "exits"
	case model.Request:
		return "fails to commit it"
	}
	return "is removed from its group"
}
