// Package overlay builds programs with a few lines of Go's standard library changed, so that any
// Go program can run in a bubble of virtual time (testing/synctest) and repeats exactly there.
//
// The go command can read files of its own standard library from elsewhere (go help build,
// -overlay). [Prepare] writes the changed files into the user's cache folder; nothing in GOROOT is
// touched. [Retest] and [Relaunch] replace a running test or program by one that was built with
// them. Such binaries have predictable random numbers, for keys too: they are for simulation
// alone and must not go into production.
//
// If a change does not fit the installed Go, the go command downloads the version that is known to fit. The new binary replaces the
// old one in the same process, so the flags of go test keep their meaning. Those that a binary does not know, such as -toolexec,
// need `simrun test`.
//
// The user's code gets our own probes, because Go's counters of coverage cannot tell a working process from a dead one.
//
// # Reading order
//
// changes.go, restart.go: every change, with its reason. _std: what is added to the standard library. prepare.go: the files
// and the go command. again.go: builds the running program again, and progress.go says so. library.go, kafkago.go, _kafkago: the
// changes to segmentio/kafka-go, for modules that use it. probes.go: the probes in the user's code. coverpkg.go: that flag of go test.
package overlay
