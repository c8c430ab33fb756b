// Package specs holds abstract specifications for the engine of
// [github.com/hopcheck/hopcheck/model/check], one for each hop. To understand a protocol, read the
// file named after it: it has the state, the actions, the properties that must hold, and the
// mistakes that break them.
//
// This package is not for users of Hopcheck.
//
// Begin with twophase.go. It is the smallest, and its number of states is published, so it shows that
// the engine counts correctly. Then read landing.go and player.go.
//
// A specification NAME has up to four files. NAME.go is the protocol, NAME_entry.go registers it,
// NAME_words.go has a table of its steps, and NAME_history.go reads a history as a sequence of steps.
//
// The rest is shared. registry.go and report.go are what callers use. lift.go turns a counterexample into
// sentences and into a schedule. reading.go and conform.go compare a history with a specification.
//
// # Steps and events
//
// Under faults, a correct program takes harmless extra steps, such as a repeated commit. Extend its model for them, and do not change the
// program to fit the model. The more a model allows, the fewer bugs it finds. So TestMutatedHistories damages recorded runs on purpose,
// and prints those that the models still accept.
//
// NAME_words.go turns steps into events, and NAME_history.go turns events into steps. The table cannot be used backwards, because one
// request can be several steps, or only a retry. The two must agree, or the replay of a model's bug on the Go program fails.
package specs
