// Package rule lets you say what is right for your program, such as "a balance is the sum of its orders". The test
// checks each rule when a run has come to rest:
//
//	sim.Hop{Run: Bill, Rules: []sim.Rule{rule.Func("one invoice for each order", oneInvoice)}}
//
// This package is for users of Hopcheck.
//
// A rule is a Go function ([Func]), a command ([Command]), or an SQL query (Rule of package sim/postgres). All get the
// same [Run]. A rule meets no faults, and its result is saved in the history.
package rule
