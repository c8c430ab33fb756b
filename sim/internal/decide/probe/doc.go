// Package probe measures when a program flushes its records: after which time, and at which size. The result is a [policy.Timing].
//
// A probe is a run without faults, with one replica, that nothing judges. A quick program needs one, and a slow one three:
//
//  1. Wait: 40 records come at once, and one more after 20 s. It shows how long they wait, and work after their commit.
//     `live exec` looks for that work only after its faults, because an idle hour is costly there.
//  2. Fill: up to 11,000 records come within seconds, all in one partition. A write shows a full batch.
//  3. Trickle: records keep coming. It shows the whole period of a timer that had begun before the first record, and a program that
//     looks at the age of its batch only when a record comes.
//
// The package has no clock and no I/O. A simulation and `live exec` play the probes.
//
// # Reading order
//
// find.go: which probes are played, and what follows from them. probe.go: their input and their end. meter.go: what a history shows.
package probe
