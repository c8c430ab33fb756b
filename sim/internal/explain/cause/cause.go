// Package cause recognizes the usual mistakes of Kafka programs in the steps of one record, and knows their cures.
//
// A failure is read into named facts, each with the steps that show it. A cause is a row in rules.go: the facts that it needs, and
// those that rule it out. Its explanation is the sentences of those facts.
//
// Read fact.go and rules.go first. cause.go has the usual cures, cures.go those for special cases, at_risk.go their first
// sentences, and clients.go and frameworks.go the settings. The other files have the facts, by subject. The manual's section for a
// cause is in sim/internal/testkit/reference/causes.txt.
//
// A client is recognized by its software name, assignor, log and default client ID. So with a client ID of the user, kafka-go,
// aiokafka, watermill, KafkaJS without a group, and an old sarama or kafka-python get only the general cure. So do Kafka Streams, a
// kafka-go Writer alone, and two different clients in one process.
package cause

import (
	"slices"
)

// The names of the causes. sim/internal/testkit/reference/causes.txt explains each, for the manual.
const (
	CommitsFirst    = "commits first"
	ConfirmsFirst   = "confirms first"
	ResumesLate     = "resumes too late"
	NoWait          = "does not wait for the response"
	GoesOn          = "goes on after an error"
	ParksGood       = "parks a good record"
	GivesUp         = "gives up after some tries"
	WeakAcks        = "weak acks"
	NoFlush         = "no flush at shutdown"
	DualWrite       = "dual write"
	MarkerFirst     = "marker before the work"
	NotIdempotent   = "a write that is not idempotent"
	ShortMemory     = "a short memory of duplicates"
	KeyCollides     = "an idempotency key that collides"
	StaleWrite      = "a stale write after a rebalance"
	StaleFirstTry   = "a stale write after a timeout"
	Poison          = "a poison record"
	Stops           = "a consumer that stops while its process lives"
	FailedStart     = "lives on after a failed start"
	SlowStart       = "restarted while it starts"
	SkipsCommit     = "no commit for a skipped record"
	WipesAtStart    = "removes its data at each start"
	StartsAtEnd     = "starts at the end"
	SharedGroup     = "two programs share a group"
	NewGroup        = "a new group at each start"
	Unhandled       = "commits without any write"
	Stalls          = "no progress after an error"
	EventFirst      = "an event before its commit"
	UnreadPartition = "a partition that is never read"
	SlowPoll        = "a poll that takes too long"
	Evictions       = "members that evict each other"
	StateBehind     = "state without a changelog"
	PassesNumber    = "passes a number that commits later"
	OneBehind       = "commits one too low"
	TooHigh         = "commits too high"
	OldLogin        = "a login that has expired"
	IdleConnection  = "a connection that was closed while idle"
	Cancelled       = "commits cancelled work"
	Overtaken       = "goes on after a failed row"
	WaitsAtGap      = "waits at a gap in the offsets"

	MarkerOfFailedWork = "commits the marker of failed work"
	MarksUnsent        = "marks rows that it has not sent"
	OtherRecordsData   = "writes the data of another record"
	KeyInParallel      = "works on one key in parallel"
	LostUpdate         = "reads and writes without a lock"
	NoTimeout          = "waits without a timeout"
	AbortedTransaction = "goes on in an aborted transaction"
	ReordersPoll       = "reorders the records of a poll"
	KeyTwiceInBatch    = "a batch that has one key twice"
	DropsPoll          = "drops its first poll"
	FullBatchOnly      = "commits only full batches"
	StateInMemory      = "keeps its state only in memory"

	NoLastCommit = "gives up a partition without a commit"
	MovesBack    = "a commit that moves the offset back"
	TwoReaders   = "two processes read one partition"
	PutsBack     = "puts a record back into a shared topic"
	SkipsOlder   = "sends a new row before an older one"

	PartitionError = "mishandles the error of one partition"
	DropsLate      = "drops records of a partition that lags"
	KeyMoves       = "a key that changes its partition"

	DeletesCommitted = "deletes a committed file"
	ReusesFileName   = "reuses the name of a file"
	OverwritesCommit = "overwrites a commit"
	OverwritesRows   = "overwrites earlier rows"
	NewCheckpoint    = "a new checkpoint at each start"

	ReusesName      = "reuses a name after a restart"
	DeletesOnlyCopy = "deletes the only copy"
	NameFromClock   = "a name from the clock"
	SharedPosition  = "a position that two rows share"
)

// Cause is a usual mistake.
type Cause struct{ Name, Cure string }

// All are the causes, with their usual cures.
var All = []Cause{
	{DeletesCommitted, "After a timeout or a status 5xx, the commit may have succeeded. So keep its data files. A file that the table does not " +
		"list is harmless."},
	{ReusesFileName, "Give each file of a table a name that never comes again, not even after a restart, such as a UUID."},
	{OverwritesCommit, "Upload each log entry with the header If-None-Match: *. After the status 412, try the next version. It is not enough " +
		"to check first whether the entry exists."},
	{OverwritesRows, "Append, or merge by the ID of the record. If you overwrite a table or a partition, include all its current rows."},
	{NewCheckpoint, "Give the query the same checkpointLocation at each start, and keep that folder for as long as the table."},
	{SharedGroup, "Give each program its own group ID."},
	{NewGroup, "Use the same group ID at each start, and let a group without a committed offset start at the beginning."},
	{WipesAtStart, "Keep the data at a start: create a table only if it is missing."},
	{StartsAtEnd, "Let a group without a committed offset start at the beginning: auto.offset.reset=earliest, or the same in your client."},
	{UnreadPartition, "Subscribe to the topic in a group, and let the client watch its partitions. If you assign them yourself, list them " +
		"again every few minutes."},
	{StateBehind, "Write each state change to a changelog topic, in the same transaction as the output."},
	{KeyCollides, "Make the key from the ID of the event, or from topic, partition and offset together."},
	{WeakAcks, "Set acks=all in the producer."},
	{ParksGood, "Count a try as failed only if a server refuses the record itself, as with MESSAGE_TOO_LARGE or the status 400. After a " +
		"timeout, an outage or a restart, keep the row and try again."},
	{ConfirmsFirst, "Confirm a position only after the broker has acknowledged each record up to it. If your library confirms by itself, turn that off."},
	{ResumesLate, "Use a permanent replication slot. Resume at its confirmed position, and not at the end of the log. To do so, start at the " +
		"log position (LSN) 0/0."},
	{PassesNumber, "Do not select rows by id > last_id or by time: rows can commit in another order. Select the rows that are not " +
		"sent yet, and mark or delete each one after the broker has acknowledged it."},
	{EventFirst, "Insert the event into an outbox in the same transaction as the data, and let a relay send it. Sending it after the commit " +
		"is not enough: the process can die between the two."},
	{TooHigh, "For each partition, commit the last finished offset + 1. Add nothing to the consumer's position, which is already the next offset. " +
		"Never commit the high watermark."},
	{Cancelled, "If the shutdown cancels a record's work, do not commit that record, or any later one of its partition."},
	{NoFlush, "At shutdown, finish or flush the open writes before the last commit. Do not commit a record whose write was skipped or cancelled."},
	{NoWait, "Wait for the response to each write, and check its error, before you commit the offset or answer the request."},
	{CommitsFirst, "Commit a record's offset only after all its output has been written successfully. If you cannot change the code, look for " +
		"a setting that commits after the writes."},
	{GivesUp, "After the last try, exit the process without a commit, or write a dead letter and commit only if that has worked."},
	{GoesOn, "After an error, retry until the write succeeds. Or exit the process without a commit. Or write a dead letter, and commit only if " +
		"that succeeds."},
	{MarkerFirst, "Write the marker in the same transaction as the work. If repeated work is acceptable, you can write the marker after the work."},
	{DualWrite, "Make the second write even if the first is already there. Or store the event in an outbox table, in the same transaction as " +
		"the data, and publish it from there."},
	{ShortMemory, "Remember a record's ID until its offset is committed. If the topic may be replayed, " +
		"remember the ID for longer than the retention of the topic."},
	{NotIdempotent, "Make a repeated write harmless. In a database, store the record's ID as a unique key, in the same transaction as the " +
		"result, and skip a known ID (PostgreSQL: ON CONFLICT DO NOTHING; MySQL: catch the error 1062; MongoDB: an upsert). " +
		"For a web service, send the ID as the idempotency key. Between topics, use a Kafka transaction."},
	{NoLastCommit, "Finish and commit the current records in the callback for revoked partitions, and at SIGTERM. " +
		"In Go, give the last commit a context that is not cancelled." + killStillRepeats},
	{MovesBack, "Commit only offsets above the last committed one, and drop those of a partition when it is revoked or lost." + killStillRepeats},
	{TwoReaders, "Let all replicas subscribe with the same group ID. If you assign partitions yourself, Kafka does not divide them." +
		killStillRepeats},
	{PutsBack, "Give the program a topic of its own for retries, which no other group reads."},
	{SkipsOlder, "Send a row only if no older row of its key is unsent. The simplest way is one sender that always takes the oldest rows."},
	{Overtaken, "After a write has failed, hold back the later records of its key until it has succeeded."},
	{StaleWrite, "Store the offset or a version in the row, and let the write succeed only if it is newer."},
	{StaleFirstTry, "Send a version with each write, so that the server can refuse an older one. " +
		"With S3 or HTTP, send If-Match with the ETag that you have read. For a new object, send If-None-Match: *."},
	{OldLogin, "Log in again before the token expires, and also after the status 401. Or exit the process at that status."},
	{IdleConnection, "After an error of a connection, open a new one and send the request again. Or close idle connections before the server does."},
	{SlowPoll, "Take fewer records in each poll. Or raise max.poll.interval.ms above the time that one poll's records need."},
	{Evictions, "Raise the rebalance timeout (max.poll.interval.ms) above the time that one poll's records need. Or take fewer records in each poll."},
	{Poison, "Distinguish a bad record from a failing server. Write a bad record to a dead-letter topic, and then commit it."},
	{OneBehind, "Commit the offset of the next record to read: that of the finished record plus 1."},
	{WaitsAtGap, "Do not expect consecutive offsets. Keep the offsets that were delivered, and commit up to the first of them " +
		"that is not finished."},
	{SkipsCommit, "Commit or store the offset of a record also if you skip it."},
	{SlowStart, "Give it a startup probe that allows for its whole start. If production has one, tell the test, " +
		"as in --health ':8088/health; startup (threshold=30)'."},
	{FailedStart, "Exit the process if a step of its start fails, or repeat that step until it works. Take no records before that."},
	{Stops, "Exit the process when its consumer stops, so that it is started again."},
	{Stalls, "Exit the process after an error from which it does not recover, so that it is started again."},
	{Unhandled, "Never commit or seek past a record that you have not handled. This also applies to the records of the first poll, and to " +
		"those that follow a failed record."},
	{MarkerOfFailedWork, "If the work fails, roll the transaction back, which also removes the marker. Catch the error outside of the transaction."},
	{MarksUnsent, "Mark or delete exactly the rows that were sent, by their IDs. A range of IDs, or the whole table, can include unsent rows."},
	{OtherRecordsData, "Make a new object for each record of a batch, instead of filling the same one again."},
	{KeyInParallel, "Give all records of a key to one worker, in their order. A lock for each key is not enough: it does not keep that order."},
	{LostUpdate, "Compute the new value in the statement, as in SET total = total + 5. Or read the row FOR UPDATE, in the transaction that writes it."},
	{NoTimeout, "Give each call a timeout. After it, open a new connection and try again, or exit the process."},
	{AbortedTransaction, "Avoid the error with ON CONFLICT or IF NOT EXISTS. Or roll back to a savepoint before you go on."},
	{ReordersPoll, "Write the records of a key in the order of their offsets, or only the last one of each key."},
	{KeyTwiceInBatch, "Put only the last record of each key into the statement, or make one statement for each record."},
	{DropsPoll, "A poll that only waits for the assignment can return records too. Handle them, or seek back to them."},
	{FullBatchOnly, "Also finish and commit a batch that is not full: after each poll, or by a timer."},
	{StateInMemory, "Keep the state in a store, and save the record's ID or offset in the same transaction."},
	{PartitionError, "A poll can have records of some partitions and errors of others. Handle its records in any case."},
	{DropsLate, "To decide whether a record is late, compare it with the newest record of its own partition, or of the slowest partition. " +
		"Write a record that is still too late to a dead-letter topic."},
	{KeyMoves, "Choose the partition from the key and the total number of partitions, including those without a leader. " +
		"If that partition has no leader, wait."},
	{ReusesName, "A name that is used again replaces older records. Use names that never come again, not even after a restart: " +
		"a UUID, or the partition with the first and the last offset. A counter or a date is not enough."},
	{DeletesOnlyCopy, "A committed record does not come again. So delete an old copy only after the new one has been written successfully. " +
		"Follow this rule in your recovery code too."},
	{NameFromClock, nameByRecord},
	{SharedPosition, "A row is skipped if the relay stops between two rows with the same position. Sort and resume by a unique position, " +
		"such as the time together with the primary key. Or select the rows that are not sent yet, and mark or delete each one after " +
		"the broker has acknowledged it."},
}

// Named returns the cause with a name.
func Named(name string) Cause {
	return All[slices.IndexFunc(All, func(c Cause) bool { return c.Name == name })]
}
