// Package model has the history of a run: every request, response, crash and fault, in order.
//
// This package is for users of Hopcheck.
//
// # Read a history
//
// [Read] reads a saved history. For most questions there is a function:
//
//   - [Requests] and [Calls] return requests to Kafka, and calls to anything else, each with its response.
//   - [Appends] returns the records that were written to a topic.
//   - [Notes] returns what Kafka clients and applications were told, such as an acknowledgement.
//   - [Audit] returns what was there at the end: logs, committed offsets, objects.
//
// [History.Events] has everything. An [Event] of kind [Request], [Reply], [Call] or [Return] crosses the boundary
// of a process.
//
// # Outcomes
//
// A response that was lost has the [Outcome] unknown: the process cannot know whether the request was applied. The
// field Err of the event says what really happened: it is empty if the request was applied.
//
// # Text form
//
// A history is saved as JSON Lines. Its other form has one line for each event, to read, to search and to write by
// hand:
//
//	7 1.2s billing/0 life 1 request OffsetCommit 2 group=billing [orders/0 @5]
//	8 1.2s billing/0 life 1 reply OffsetCommit 2 done of=7 group=billing [orders/0 @5]
//
// This says: event 7, after 1.2 seconds. Replica 0 of billing, before its first restart (life 1), sends its second
// OffsetCommit, with offset 5 for partition 0 of orders. Event 8 is the response to event 7. [AppendText] has the
// grammar. [ParseText] reads a line.
//
// # Reading order
//
// event.go, history.go and stack.go: what is recorded. text.go, parse.go, write.go, read.go: the two forms. audit.go and
// log.go: the state at the end. view.go: the state during a run. exchange.go and entry.go: the functions above.
//
// World, Process and Env are types of package sim. This package imports the standard library alone and does no I/O
// of its own.
package model
