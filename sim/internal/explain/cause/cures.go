package cause

import "slices"

// The cures of this file replace the usual one of a cause, if that is what the program does already, or cannot help.

const (
	commitAfterWrites  = "Commit a record's offset only after all its output has been written successfully."
	commitFinishedOnly = "If the records of a partition are handled at the same time, commit only up to the first one that is not finished."

	killStillRepeats = " A kill can still repeat a record, unless its write is idempotent."

	outlastRefusal   = "A missing right or a refused login may last only a minute. Go on after it, or exit the process."
	exitOrPark       = "exit the process without a commit, or write a dead letter and commit only if that has worked."
	checkEachProduce = "Check the result of each record that you send: most clients' flush does not report it. After an error, " + exitOrPark
	seekAfterAbort   = "After an abort, seek each partition back to its first record in that transaction, also one without a committed " +
		"offset. Or exit the process."
)

var curesForEarlyCommit = choices{
	{allOf(laterRecordFinishedFirst, anyOf(commitsByOwnCall, commitIsNotAutomatic)), commitFinishedOnly},
	{laterRecordFinishedFirst, commitFinishedOnly + " If automatic commits are on, they must wait for that too."},
	{commitsByOwnCall, commitAfterWrites + " The program makes this commit itself, so move it behind the writes."},
}

var curesForRequest = choices{
	{allOf(answersRequest, not(leftToRelay)), "Answer a request with an error if one of its writes has failed."},
}

var curesAfterTries = slices.Concat(curesForRequest, choices{
	{abortsWithoutSeeking, seekAfterAbort},
	{allOf(triesMayBeOfClient, mayNotSeeProduceError), checkEachProduce},
	{triesMayBeOfClient, "Keep a record in its buffer until its write has succeeded, so that a retry of the program still has it. " +
		"If there is no further try, " + exitOrPark},
})

var curesAfterError = slices.Concat(curesForRequest, choices{
	{fallbackFailed, "Check the result of the write that follows the error too. If it fails, exit the process without a commit."},
	{lastErrorIs(insideSuccess), "The status does not show this error, so check the body too. " +
		"Then retry, write a dead letter, or exit without a commit."},
	{abortsWithoutSeeking, seekAfterAbort},
	{deadLetterFailed, "Check the result of the dead letter too. If it fails, exit the process without a commit."},
	{allOf(mayNotSeeProduceError, waitsForLateResponse), checkEachProduce},
	{lastErrorIs(refusesLogin), "The login may have expired. Log in again and repeat the request, or exit the process without a commit."},
	{lastErrorIs(lasts), "Another try gets the same error. So write a dead letter and commit only if that has worked, " +
		"or exit the process without a commit."},
})

var curesForRepeat = choices{
	{allOf(repeatsTableCommit, tableStoresOffsets), "The commits of the table store offsets, but these do not stop a repeat. " +
		"Read them from the version on which the commit builds, also when you try again, and skip the records up to them. " +
		"Or merge by the ID of the record."},
	{repeatsTableCommit, "Keep the offsets in the table's commit (Delta: a transaction ID for each partition; Iceberg: a property of " +
		"the snapshot), and skip the records up to them before each try. Or merge by the ID of the record instead of appending."},
	{allOf(repeatsObject, repeatsUnderSameName), "Keep the last offset of each partition in the object or in its metadata, " +
		"and skip the records up to it. " + conditionalPut},
	{allOf(repeatsObject, repeatsSparkFile), "Spark repeats a batch after a failure. Use its file sink instead of foreachBatch, " +
		"or overwrite a folder that is named by the ID of the batch."},
	{repeatsObject, "Name an object only by topic, partition and first offset. A repeated batch can have another length, so put it with " +
		"If-None-Match: *. If the object exists, go on after its last record. Commit only offsets at which an object ends."},
	{repeatsBesideKnownMarker, "The program stores the ID already, but makes this write for a known ID too. Make it only if that row " +
		"was new: check the count of rows, or RETURNING."},
	{repeatsBesideStoredPosition, "The transaction stores a position, but that does not stop the repeat. Store the offset of the record " +
		"plus 1, and skip each record below it. Or store its ID as a unique key in the same transaction, and skip a known ID."},
	{idempotencyKeyChanges, "Make the idempotency key from the ID of the record, so that each try has the same one."},
	{resendsAcceptedItem, "If a bulk request is accepted in part, send only the items again that have failed. " +
		"Against other repeats, give each item the ID of its record."},
	{allOf(repeatsInTransaction, not(commitsOffsetsInTransaction)), "The program has a Kafka transaction, but its position in the " +
		"input is no part of it. Commit the offsets in that transaction."},
	{repeatsInTransaction, "After a transaction that is aborted or whose result is unknown, read on from the committed offsets. " +
		"Do not send its records again."},
}

var curesForKnownKey = choices{
	{lacksFurtherWrite, "Take the error for a known key as a success (PostgreSQL: ON CONFLICT DO NOTHING; MySQL: catch the error 1062). " +
		"Then make the other writes of the record all the same, because its first try has not reached them."},
}

func lacksFurtherWrite(c *failure) *evidence { return holdsIf(len(c.Missing()) > 0) }

var curesForHandover = choices{
	{allOf(not(hasFaults), hasSeveralMembersInOneProcess), "Give the consumers of different topics different groups. In one group, each " +
		"of them causes a rebalance for the others." + killStillRepeats},
}

var curesForCommitThatMovesBack = choices{
	{not(repeatIsNeedless), "No client can stop a commit that is under way, so even a committed record can come again. " +
		"Make a repeated write harmless: store the record's ID as a unique key, or send it as the idempotency key."},
}

var curesForEviction = choices{
	{silentDuringWork, "The member sends no heartbeats during its work. Send them, or raise the session timeout above the time of that work."},
	{oneRecordTakesTooLong, "Raise the rebalance timeout (max.poll.interval.ms) above the time that one poll's records need."},
}

var curesForTwoWritesOfRequest = choices{
	{oneTransactionCanCoverBoth, "Make both writes in one transaction."},
	{always, "Write only to the database in the request. Put the other writes into an outbox in that transaction, and let a relay make them."},
}

var curesForStoppedConsumer = choices{
	{stopsAtRebalance, "A rebalance ends the session of a consumer. Begin a new one then, as by calling sarama's Consume in a loop. " +
		"Exit the process only at an error."},
	{allOf(stopsAtRefusalOfAccess, consumerUsesSpring), outlastRefusal + " With Spring, set spring.kafka.listener.auth-exception-retry-interval."},
	{stopsAtRefusalOfAccess, outlastRefusal},
}

var curesForStall = choices{
	{staysInAbortedTransaction, "After an error, PostgreSQL refuses the rest of the transaction, so roll it back before the next try. " +
		"Exit the process after an error from which it does not recover."},
}

var curesForOvertakenRow = choices{
	{writtenByRelay, "After a row has failed, hold back the later rows of its key until it is sent. The simplest way is to end " +
		"the pass at the first error, and to begin again with the oldest row."},
}

var (
	curesForCleanUp = only("Delete only files that are in no version, and that are older than the longest write or pause of any " +
		"writer, such as a day.")
	curesForClosing = only(commitAfterWrites + " After an error, leave out a last commit of all that was read. If the client makes " +
		"that one, commit yourself instead.")
	curesForIcebergSink     = only("Set iceberg.kafka.auto.offset.reset=earliest for the connector.")
	curesForSameInstanceID  = only("Give each replica its own group.instance.id, or none.")
	curesForLongTransaction = only("Take fewer records into each transaction, or raise transaction.timeout.ms above the time of " +
		"their work. Brokers refuse more than 15 minutes by default.")
	curesForFailedRead    = only("Tell a failed read from one that has found nothing. After an error, read again, or exit the process without a commit.")
	curesForShorterObject = only("Let one name stand for one content: put the partition, the first offset and the last offset into " +
		"the name of an object. A record can then be in two objects.")
	curesForOldObject = only(conditionalPut)
)

const conditionalPut = "Put the object only if it has not changed since you read it (If-Match, or If-None-Match for a new one). " +
	"If it has, read it again."

func only(cure string) choices { return choices{{always, cure}} }
