// Package schedule describes the faults in a run. A [Schedule] is a list of faults, and a small text file:
//
//	world shout
//	seed 7
//	crash shout/0 life 1 after request OffsetCommit 2
//
// This kills replica 0 of the process shout, just after its second OffsetCommit request.
//
// This package is for users of Hopcheck.
//
// # Syntax of the faults
//
// [Verbs] has the syntax of each fault, and says what it does. `simrun list faults` prints them. For example:
//
//	crash PROC life N before|after KIND OP N
//	error PROC life N KIND OP N CODE
//
// Each fault happens at a boundary event of the process PROC. KIND is request or reply for Kafka, and call or
// return for any other server. OP is the Kafka API, such as Produce, or the name of the call. The last N counts
// these events in one life of the process. Life 1 is the time before its first restart. CODE is one of
// [KafkaErrors] or [StoreErrors].
//
// A fault names an event and not a time. So the same file still works after small changes of the program, and on
// real servers.
//
// # Which request a fault strikes
//
// After the last N, among "ROW" lets it count only some requests: see [Point]. An ending limits the fault to one situation, as in
// among "Produce invoices (retry)". The endings are (retry), (after an error), (shutdown), (rebalance), (start), (restart),
// (takeover), (first for its record), (second for its record) and (later for its record). Four more say what the process has
// already sent for the record of the request:
//
//   - (after its commit): an OffsetCommit past this record
//   - (after a later record): the same kind of request for a later record of the partition
//   - (before other writes): no write for this record
//   - (after another write): some write for this record
//
// # Outages and deploys
//
// The fault down makes the target of a request fail for some time. For a call, that is its server, and for a Produce its topics.
// For a commit, all commits fail, but heartbeats still work. With the ending (start), all brokers can be down. The last word of the
// line is the mode: see [Unavailable], [ClosedPort], [Poison] and [Leaderless]. The mode unauthorized refuses each login at Kafka.
// The modes leaderless, partial-topic, denied and unauthorized can also strike at a reply of Fetch, for the topics that it delivers.
//
// The fault deploy starts a new process while the old one still runs. Both have the same replica number, so the new one can fence
// the transactions of the old one. If the new process exits, the old one gets SIGTERM at once. With a group.instance.id or a
// folder of state, the old process ends before the new one starts.
//
// # Use it
//
// [Load] and [Parse] read a schedule, [Schedule.Save] writes one. Package sim runs schedules. [Observe] lists the
// events of a run without faults. For these, [Draw] makes random faults, and [Enumerate] makes all. [Shrink] finds
// a small list of faults that still fails.
//
// # Reading order
//
// fault.go: Point, Action and Fault. verbs.go: the kinds of fault, with down.go and cluster.go. schedule.go, parse.go, words.go, file.go: the
// file. codes.go: the values of CODE. alphabet.go, draw.go, swarm.go: random schedules. shrink.go. plan.go, among.go: the
// faults during a run.
package schedule
