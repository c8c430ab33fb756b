// Package round lets several schedules share the processes of one run, which saves the time that a program needs to
// start. Each schedule is a round, with its own faults and new records. A round begins when the one before has drained.
//
// A schedule counts lives and requests from 1. [Origin] moves its faults to where the run is now, and [Fit.Cut] moves the
// history back, so that the campaign and the judge see a run like any other. [Fit] says for which schedules that is true.
//
// A later round that fails is played again as a run of its own, so the format of schedules needs no rounds. If no such replay fails,
// the round itself is the failure, with the history of all rounds.
package round
