package campaign

import (
	"cmp"
	"errors"

	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
)

// This file collects the [verdict.Facts] of a report. If no property has broken, there are two kinds of reason for "not tested":
//
//   - The runs have shown too little, which Facts.Gap words. The program could not be tested at all (Untestable), no fault struck
//     while it processed a record (Idle), the events of all faults did not come (Missed), or no run reached a situation that
//     World.Sometimes requires (Unseen).
//   - There were enough runs, but a claim could not be judged by them (Unjudged), as when a question is open.

// facts returns what a report shows. A replay is one run, so it need not show all that a campaign must.
func (c Campaign) facts(r *Report) verdict.Facts {
	f := verdict.Facts{Broken: r.Failure != nil, Schedules: r.Schedules, Shard: c.Shard.Of() > 1}
	if r.Interrupted != nil {
		f.Interrupted = true
		f.InterruptedBy = r.Interrupted.By
	}
	mustStrikeRecord := c.Schedules != 1 && !c.validWithoutMidRecordFault // the first schedule has no faults
	f.Idle = mustStrikeRecord && r.InHand != nil && r.InHand.Faults == 0
	f.Untestable = c.whyUntestable(r)
	f.Unjudged = c.whyUnjudged(r)
	if f.Replay = c.Replay != nil; f.Replay {
		return f
	}
	f.Faults = r.Faults
	f.Missed = r.Missed
	f.Says = make(map[string]string)
	for _, s := range c.World.WithDefaults().Sometimes {
		if r.Seen[s.Name] == 0 && c.Explores == 0 {
			f.Unseen = append(f.Unseen, s.Name)
			f.Says[s.Name] = s.Says
		}
	}
	return f
}

// whyUntestable says why no run can show anything, or returns "": the program needs a request that the test's servers lack, or a
// question must be answered first.
func (c Campaign) whyUntestable(r *Report) string {
	if c.Tally == nil {
		return r.Excused
	}
	return cmp.Or(r.Excused, c.Tally.WhyBlocked())
}

// whyUnjudged returns the first reason why a claim could not be judged, or "".
func (c Campaign) whyUnjudged(r *Report) string {
	doubt := ""
	if len(r.Doubts) > 0 {
		doubt = r.Doubts[0].Witness
	}
	if c.Tally == nil {
		return doubt
	}
	why := cmp.Or(doubt, c.Tally.WhyUnjudged())
	if c.Replay != nil { // one run need not write to each sink
		return why
	}
	why = cmp.Or(why, c.Tally.WhyUnused())
	if c.Shard.Of() > 1 { // one shard need not strike each program, or test each write
		return why
	}
	return cmp.Or(why, c.Tally.WhyUntouched(), c.Tally.WhyUnpoisoned(), r.Table.Untested())
}

// Untested returns an error if the properties of w may have held only because nothing happened: some of
// World.Sometimes was never seen, or no fault struck although schedules had some. Conclusion has this and all else.
func (r *Report) Untested(w scenario.World) error {
	if gap := (Campaign{World: w}).facts(r).Gap(); gap != "" {
		return errors.New(gap)
	}
	return nil
}
