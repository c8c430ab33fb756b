// Package policy makes the decisions in the test of a hop: which baseline runs to play, how long to wait, and when a failure
// counts. A simulation, `live exec` and `live run ./pkg` all ask it. Each of them is a [Backend], which only plays and judges runs.
//
// The baseline is the runs without faults for one input. Their reference is what they agree on, and it judges the runs with faults.
// The package has no clock and no I/O, so its tests need no process.
//
// A program gets more time before it counts as stuck in three cases. If it retries slowly, it gets ten times its last pause. If it has
// polled many records, it gets twice the time that they take without faults. A record may wait in a retry topic for 65 minutes, unless
// the clock is real.
//
// A program that uses a new consumer group at each start is judged at rest. By default it gets one replica, because each would read all
// records.
//
// # Reading order
//
//   - run.go: a [RunSpec] describes a run, a [Backend] plays it, and [Capabilities] say how the modes differ.
//   - profile.go: a [ProgramProfile] is what discovery has learnt about the program. It also says when the user's rules are checked.
//   - timing.go: the input, the waits and the outages of a program that flushes by a timer or by size.
//   - tester.go: [Tester.Test] plays a schedule and confirms its result. It says which checks of package confirm apply, and does them.
//   - reference.go: which baseline runs are played, such as the three of a simulation, and which reference judges a run.
//     baseline.go keeps them.
//   - order.go: baseline runs that process the records in the order of a failed run.
//   - wait.go: how long a run waits for a missing write after its last commit, as for the relay of an outbox.
//   - confirmed.go: what earlier runs have confirmed, so that no check or wait is repeated.
//   - situations.go: whether a test gets a flood of records, a quiet time and offset gaps, or why not.
package policy
