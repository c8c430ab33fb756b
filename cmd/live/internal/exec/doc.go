// Package exec tests a program in any language, for `live exec`.
//
// # From the command to the verdict
//
//  1. Package cli makes a [Config] of the flags and of hopcheck.yaml. start.go prepares what all runs share, such as the
//     isolation, and migrate.go runs --migrate. clock.go has what differs if the test is on the clock that jumps.
//  2. find.go plays the program without faults: first without input, and then with it. watch.go ends such a run if it is
//     hopeless, and advice.go says why. The result is a [discovered].
//  3. program.go gives package campaign the function that plays a schedule. That package plays the table of faults, with
//     several runs at once. rounds.go lets several schedules share one start of the program.
//     planner.go gives each run its own clock, in a further process: worker.go. messages.go has what these two say.
//  4. run.go plays one run. It gets the Config and the Baseline as values, and has only shared.go in common with other runs.
//     open.go starts its servers, and input.go gives it records.
//  5. The run ends when all records are committed. If it lacks a write then, wait.go keeps it going until the write
//     comes, or for [LongWait]. So it needs no check "long wait". early_end.go ends a run with uncommitted records if its consumer has
//     stopped or has committed past a lost one. reasons.go says what a run waits for.
//  6. audit.go reads its sinks, and rules.go adds the results of rules. Its history is then judged by the Baseline.
//  7. If it breaks a property or has a new question, it does not count yet. It goes through the checks in
//     sim/support/confirm/checks.go. confirm.go says which of them apply to it, and does them: it plays the run again, or judges it
//     by other runs without faults. At the check "alone", it goes back to package campaign, which ends the other runs and plays it
//     from step 4 again. A failure to which no doubt applies counts, whether or not a replay shows it.
//  8. Package sim shrinks a failure that stays, locate.go finds its line, and package cli prints the verdict.
//
// state.go has --state, and notices files that pass from one run to the next.
// pipeline.go has what several programs need, and replication.go and connect.go what a relay needs that reads the log of
// PostgreSQL.
package exec
