package cause

import "github.com/hopcheck/hopcheck/props"

// rule is one way in which a history shows a cause.
type rule struct {
	cause string
	// needs must all be shown, and none of unless. The explanation has the sentences of needs, and of the details that are shown.
	needs, unless, details facts
	// cures replace the usual one. secondCauses are those that the history does not rule out.
	cures, secondCauses choices
	// blamesOwnCode shows that no setting of the client helps. It may be nil.
	blamesOwnCode fact
	// despiteGuess says that the rule counts even if it is not certain for which event of an entity each write is.
	despiteGuess bool
}

var (
	lacksEffect = anyOf(isLost, isPartial)
	// lostElsewhere says that the consumer's commit is not what has lost the record.
	lostElsewhere = anyOf(leftToRelay, skippedAsKnown)
)

// rules are tried in this order, and the first one that fits counts.
var rules = []rule{
	{cause: Poison, needs: facts{breaks(props.KindPoison), neverGivenUp}},

	// Tables of a lake.
	{cause: DeletesCommitted, needs: facts{deletesFileAfterError}},
	{cause: DeletesCommitted, needs: facts{deletesNeededFile}, cures: curesForCleanUp},
	{cause: ReusesFileName, needs: facts{reusesFileName}},
	{cause: OverwritesCommit, needs: facts{isLost, overwritesCommit}},
	{cause: OverwritesRows, needs: facts{isLost, overwritesRows}},
	{cause: NewCheckpoint, needs: facts{anyOf(isLost, isDuplicate), newCheckpoint}},

	// Groups, starts and settings.
	{cause: SharedGroup, needs: facts{sharedGroup}, blamesOwnCode: always},
	{cause: NewGroup, needs: facts{newGroup}},
	{cause: WipesAtStart, needs: facts{anyOf(isLost, isWrongState), wipesAtStart}},
	{cause: StartsAtEnd, needs: facts{isLost, coordinatorStartsAtEnd}, cures: curesForIcebergSink},
	{cause: StartsAtEnd, needs: facts{startsAtEnd}},
	{cause: UnreadPartition, needs: facts{isStuck, unreadPartition}},
	{cause: StateBehind, needs: facts{stateBehind}},
	{cause: KeyCollides, needs: facts{anyOf(isLost, isWrongState), keyCollides}},
	{cause: WeakAcks, needs: facts{produceLostWithoutError}},
	{
		cause: WeakAcks, needs: facts{producerAsksForNoAcks},
		unless: facts{skippedAsKnown, allOf(writeNeverTried, usuallyCommitsFirst)}, // no acks save a write that was never sent
	},

	// Relays.
	{cause: ParksGood, needs: facts{isLost, parksGood}},
	{cause: ConfirmsFirst, needs: facts{confirmedWithoutWrite, anyOf(doneBeforeWrite, relayKilledBeforeSend)}},
	{cause: ResumesLate, needs: facts{lacksEffect, resumesLate}},
	{cause: SharedPosition, needs: facts{lacksEffect, sharesPosition}},
	{cause: PassesNumber, needs: facts{lacksEffect, passesNumber}},
	{cause: EventFirst, needs: facts{eventFirst}},

	// The record was stored, and the program erases it.
	{cause: ReusesName, needs: facts{isLost, reusesName}, details: facts{startsAfterFailedRead}, cures: curesForReusedName},
	{cause: DeletesOnlyCopy, needs: facts{isLost, deletesResult}},
	{cause: DeletesOnlyCopy, needs: facts{isLost, deletesPendingCopy}, unless: facts{leftToRelay}},

	// Only some partitions fail.
	{cause: PartitionError, needs: facts{isLost, committedWithoutAnyRequest, pollHasOtherPartitionsError}, unless: facts{lostElsewhere, usuallyCommitsFirst}},
	{cause: PartitionError, needs: facts{isLost, committedWithoutAnyRequest, skipsPartitionOfTable}, cures: curesForPartitionError},
	{
		cause: DropsLate, needs: facts{isLost, committedWithoutAnyRequest, partitionsWereAway, newerRecordCameFirst},
		unless: facts{lostElsewhere, usuallyCommitsFirst},
	},
	{cause: KeyMoves, needs: facts{isOutOfOrder, keyChangesPartition}},

	// The record counts as done before its write is safe.
	{cause: TooHigh, needs: facts{tooHigh}},
	{cause: Cancelled, needs: facts{stopsTryingAtSIGTERM, waitedForNextTry}, unless: facts{skippedAsKnown}},
	{
		cause: CommitsFirst, needs: facts{commitsPastWaitingRecord, laterRecordFinishedFirst}, cures: curesForEarlyCommit, blamesOwnCode: always,
		unless: facts{lostElsewhere, failedBeforeDone},
	},
	{
		cause: NoFlush, needs: facts{commitsAtShutdown}, unless: facts{lostElsewhere, refusedByFault, usuallyCommitsFirst},
		blamesOwnCode: not(anyOf(mayBeInProducerBuffer, mayBeResolvedByKafkaJS)),
	},
	{cause: NoWait, needs: facts{deadLetterNotAwaited}, unless: facts{lostElsewhere}},
	{cause: NoWait, needs: facts{doneWithoutWrite, answersRequest, anyOf(doneBeforeWrite, killedWithRecordInQueue)}, unless: facts{lostElsewhere}},
	{
		cause: NoWait, needs: facts{doneWithoutWrite, lacksProduce, sendsInBackground},
		unless: facts{lostElsewhere, otherCallFailed, mayNeverHaveSent},
	},
	{
		cause: NoWait, needs: facts{doneWithoutWrite, requestsInBackground, anyOf(doneBeforeWrite, killedWithRecordInQueue)},
		unless: facts{lostElsewhere}, blamesOwnCode: always,
	},
	{cause: NoWait, needs: facts{doneWithoutWrite, goesOnWithoutResponse}, unless: facts{lostElsewhere, otherCallFailed, mayNeverHaveSent}},
	{
		cause: NoWait, needs: facts{doneWithoutWrite, mayNotAwaitProduce, sendsSeveralAtOnce},
		unless:       facts{lostElsewhere, otherCallFailed, mayNeverHaveSent, allOf(failedBeforeDone, not(doneBeforeWrite))},
		secondCauses: choices{{not(answersRequest), CommitsFirst}},
	},
	{cause: CommitsFirst, needs: facts{deliveredToCommitter, commitsWhileClosing}, unless: facts{lostElsewhere}, cures: curesForClosing},
	{
		cause: CommitsFirst, needs: facts{committedTooEarly, mayNotAwaitProduce}, unless: facts{lostElsewhere},
		secondCauses: choices{{always, NoWait}},
	},
	{
		cause: CommitsFirst, needs: facts{committedTooEarly}, unless: facts{lostElsewhere}, details: facts{laterRecordFinishedFirst},
		cures: curesForEarlyCommit, blamesOwnCode: anyOf(commitsByOwnCall, commitsOfKafkaGoFollowWork),
	},

	// The record counts as done after an error.
	{cause: GoesOn, needs: facts{retrySkips}, cures: curesForRetryThatSkips, blamesOwnCode: always},
	{
		cause: GivesUp, needs: facts{doneAfterSeveralTries}, unless: facts{skippedAsKnown, ignoresFailedFallback, onlyClientRetries},
		details: facts{triesMayBeOfClient}, cures: curesAfterTries, secondCauses: choices{{stopsTryingAtSIGTERM, Cancelled}},
	},
	{
		cause: GoesOn, needs: facts{anyOf(fallbackFailed, deadLetterFailed, doneAfterError)}, unless: facts{skippedAsKnown},
		details: facts{onlyClientRetries, abortsWithoutSeeking, dataFileInNoVersion, coveredByLaterCommit, onlyItsPartitionFailed}, cures: curesAfterError,
		secondCauses: choices{
			{allOf(stopsTryingAtSIGTERM, not(fallbackFailed)), Cancelled},
			{allOf(mayNotSeeProduceError, not(waitsForLateResponse)), NoWait},
		},
	},
	{cause: GoesOn, needs: facts{committedWhilePortIsClosed}, unless: facts{lostElsewhere, committerEnded, usuallyCommitsFirst}},
	{cause: GoesOn, needs: facts{doneAfterOwnTimeout}, unless: facts{lostElsewhere, usuallyCommitsFirst}},
	{cause: GoesOn, needs: facts{lacksEffect, relayGoesOn}},
	{cause: GoesOn, needs: facts{isLost, overwrittenAfterFailedRead}, cures: curesForFailedRead},

	// The record is taken for done because of something that is stored.
	{cause: MarkerFirst, needs: facts{markedByRelay, doneBeforeWrite}},
	{cause: MarksUnsent, needs: facts{markedWithoutTry}, unless: facts{failedBeforeDone, committerEnded, faultMayHideWrite}},
	{cause: MarkerOfFailedWork, needs: facts{markerCommittedAfterError}, unless: facts{storedDataInOtherServer}},
	{cause: MarkerFirst, needs: facts{skippedAsKnown}, unless: facts{storedDataInOtherServer}},
	{cause: MarkerFirst, needs: facts{lacksEffect, relayMarksFirst}, unless: facts{skippedAsKnown}},
	{cause: DeletesOnlyCopy, needs: facts{isLost, deletesPendingCopy}},
	{cause: DualWrite, needs: facts{isPartial, requestEndsBetweenWrites}, cures: curesForTwoWritesOfRequest},
	{cause: DualWrite, needs: facts{skipsSecondWrite}},

	// Repeats and order.
	{cause: PutsBack, needs: facts{isDuplicate, putsBack}},
	{cause: TwoReaders, needs: facts{isDuplicate, comesAgain(props.CopyOfSecondReader), repeatIsNeedless}},
	{cause: MovesBack, needs: facts{isDuplicate, comesAgain(props.CopyAfterLowCommit)}, cures: curesForCommitThatMovesBack},
	{cause: NewGroup, needs: facts{isDuplicate, comesAgain(props.CopyInNewGroup)}},
	{
		cause: NoLastCommit, needs: facts{isDuplicate, comesAgain(props.CopyAfterHandover), repeatIsNeedless},
		details: facts{hasSeveralMembersInOneProcess}, cures: curesForHandover,
	},
	{cause: ShortMemory, needs: facts{anyOf(isDuplicate, isWrongStateWithoutLoss), shortMemory}},
	{cause: NameFromClock, needs: facts{isDuplicate, namedByClock}, cures: curesForClockName},
	{cause: NotIdempotent, needs: facts{isStuck, refusedAsKnownEachTime}, cures: curesForKnownKey},
	{
		cause: NotIdempotent, needs: facts{anyOf(breaks(props.KindDuplicate, props.KindResent), isWrongStateWithoutLoss), takesEffectAgain},
		details: facts{reasonIsShown, takesSuccessForFailure, idempotencyKeyChanges}, cures: curesForRepeat,
	},
	{cause: Overtaken, needs: facts{isOutOfOrder, overtaken}, cures: curesForOvertakenRow, despiteGuess: true},
	{cause: StaleWrite, needs: facts{isLost, shorterObject}, cures: curesForShorterObject},
	{cause: StaleWrite, needs: facts{anyOf(breaks(props.KindStale), isWrongState), staleWrite}},
	{cause: StaleFirstTry, needs: facts{anyOf(breaks(props.KindStale), isWrongState), firstTryArrivesLate}},
	{cause: KeyInParallel, needs: facts{isOutOfOrder, overtakenByParallelCall}},
	{cause: ReordersPoll, needs: facts{isOutOfOrder, writesPollInOtherOrder}},
	{cause: SkipsOlder, needs: facts{isOutOfOrder, newerRowIsSentFirst}},
	{cause: LostUpdate, needs: facts{isWrongStateWithoutLoss, rowChangesBetweenReadAndWrite}},
	{cause: LostUpdate, needs: facts{isLost, objectChangesBetweenReadAndPut}, cures: curesForOldObject},
	{cause: StateInMemory, needs: facts{isWrongStateWithoutLoss, takesOverWithoutReading}, unless: facts{hasFramework}},

	// After a quiet time.
	{cause: OldLogin, needs: facts{isStuck, oldLogin}},
	{cause: IdleConnection, needs: facts{idleConnection}},

	// The program does not finish.
	{cause: SlowStart, needs: facts{isStuck, restartedWhileItStarts}, cures: curesForSlowStart},
	{cause: Evictions, needs: facts{isStuck, sameInstanceID}, cures: curesForSameInstanceID},
	{cause: SlowPoll, needs: facts{isStuck, hasOneMember, evictedAgainAndAgain}, cures: curesForEviction},
	{cause: Evictions, needs: facts{isStuck, evictedAgainAndAgain}, cures: curesForEviction},
	{cause: SlowPoll, needs: facts{isStuck, transactionTimesOutEachTime}, unless: facts{hasFaults}, cures: curesForLongTransaction},
	{cause: AbortedTransaction, needs: facts{isStuck, usesAbortedTransactionEachTime}},
	{cause: KeyTwiceInBatch, needs: facts{isStuck, upsertHasKeyTwiceEachTime}},
	{cause: NoTimeout, needs: facts{isStuck, waitsForResponseForEver}},
	{cause: Poison, needs: facts{isStuck, anyOf(dataRefusedEachTime, exitsAtRecordEachTime)}, unless: facts{passesWithoutFaults}},
	{cause: Poison, needs: facts{isStuck, largeRecordNeverSent}},
	{cause: OneBehind, needs: facts{isStuck, oneBehind}},
	{cause: WaitsAtGap, needs: facts{isStuck, waitsAtGap}, unless: facts{hasFaults}},
	{cause: SkipsCommit, needs: facts{isStuck, skipsCommit}},
	{cause: Stalls, needs: facts{isStuck, offsetsNeverSent}, cures: curesForOffsetsNeverSent},
	{cause: Stalls, needs: facts{isStuck, offsetsNeverFetched}, cures: curesForOffsetsNeverFetched},
	{cause: Stalls, needs: facts{isStuck, producerGivesUp}, cures: curesForProducerThatGivesUp},
	{cause: FailedStart, needs: facts{anyOf(isStuck, lacksEffect), failedStart}},
	{cause: Stops, needs: facts{isStuck, stops}, cures: curesForStoppedConsumer},
	{cause: Stalls, needs: facts{anyOf(isStuck, lacksEffect), anyOf(stalls, stopsConfirming)}, cures: curesForStall},
	{cause: Stops, needs: facts{isStuck, leavesAtEnd}, cures: curesForStoppedConsumer},
	{cause: DropsPoll, needs: facts{isStuck, firstPollGetsNoWork}},
	{cause: FullBatchOnly, needs: facts{isStuck, restIsSmallerThanEachBatch}},
	{cause: FullBatchOnly, needs: facts{anyOf(isStuck, isLost), inputFillsNoBatch}},

	// The record gets no request.
	{cause: OtherRecordsData, needs: facts{isLost, writeNeverTried, batchHasOtherRecordSeveralTimes}, unless: facts{lostElsewhere}},
	{
		cause: Unhandled, needs: facts{deliveredToCommitter, committedWithoutAnyRequest}, details: facts{otherRecordFailedBeforeCommit},
		unless: facts{
			leftToRelay, answersRequest, committerEnded, faultMayHideWrite, writeMayHaveFailedUnseen, mayHaveFoundMarker,
			mayBeInBatchWithoutID, mayWaitForPartner,
		},
	},
}
