package faultplan

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// laterInput is for a fault at an OffsetCommit of a real process. That gets all records at once, so one commit may cover them all. If
// this commit fails, a loop that has ended at the error looks like one that waits for records, because many clients fetch in the
// background. Only a later record tells them apart.
var laterInput = &condition{
	lack: "no record came after the failed commit, so the program may have stopped there",
	met:  func(s scene) bool { return s.goesOnAfterCommit() },
	arrange: func(s scene, g *goal) {
		if steady := s.plan.steady(); g.input != steady {
			g.input = steady
		} else if s.plan.Lull { // a timer may commit only when steady input is over
			g.input = schedule.Lull
		}
		if len(s.alike) == 0 {
			return
		}
		firstCommit := max(s.pointAmong(firstWithInput(s.alike), g.at.Among).Nth, 1)
		// The run lacks a commit that has never arrived, so the present one may be earlier.
		g.at.Nth = min(g.at.Nth, firstCommit)
		for i := range g.faults {
			g.faults[i].At.Nth = g.at.Nth // a fault at the response stays there
		}
	},
}

// needsLaterInput reports whether a goal has the condition laterInput. A simulation does not need it: its input goes on after most commits.
func (p *Plan) needsLaterInput(g goal) bool {
	isElsewhere := func(f schedule.Fault) bool { return f.At.Op != model.OffsetCommit }
	return p.RealTime && p.steady() != "" && !slices.ContainsFunc(g.faults, isElsewhere)
}

// goesOnAfterCommit reports whether the struck process has written or ended since the fault, or its last commit has succeeded.
func (s scene) goesOnAfterCommit() bool {
	var unconfirmed int64 // the Seq of its last commit
	for i := range s.events {
		e := &s.events[i]
		showsOutcome := classOf(e) == writes || e.Kind == model.Crash || e.Kind == model.Exit
		isSuccess := e.Outcome == model.Done && e.Err == "" && !situation.Failed(e) // a response that cannot be decoded has Err
		switch {
		case e.Proc != s.At.Proc:
		case showsOutcome && e.Seq >= s.Note.Seq:
			return true
		case e.Kind == model.Request && e.CommitsOffsetsAtOnce():
			unconfirmed = e.Seq
		case e.Of == unconfirmed && isSuccess:
			unconfirmed = 0
		}
	}
	return unconfirmed == 0
}
