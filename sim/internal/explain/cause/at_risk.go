package cause

import (
	"cmp"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// A cure begins with what is at risk, because someone who only configures a program may not be able to follow the rest.

const (
	lossOfRow     = "A row can be left unsent for good."
	wrongOrder    = "The records of a key can take effect in the wrong order."
	oldData       = "Old data can replace newer data."
	stuckRecord   = "One record can hold up all later ones."
	stuckProcess  = "All work can stop while the process lives."
	endlessRepeat = "The same records can be repeated for ever."
	lastingLag    = "The group can keep a lag, and repeat those records at a restart."
	wrongState    = "The results after a restart can be wrong."
)

// atRisk has the first sentence of the cures of each cause, unless these begin with such a sentence themselves.
var atRisk = map[string]string{
	DeletesCommitted:   "The whole table can become unreadable.",
	ReusesFileName:     "The rows of a committed file can be lost.",
	OverwritesCommit:   "With two writers, all rows of a commit can be lost.",
	OverwritesRows:     "All earlier rows of the table or partition can be lost.",
	NewCheckpoint:      "Each restart can lose or repeat whole batches.",
	SharedGroup:        "Each program can miss all records of some partitions.",
	NewGroup:           "Each restart can skip or repeat records.",
	WipesAtStart:       "Each restart can lose all that is stored.",
	StartsAtEnd:        "Until the first commit, a start can skip all waiting records.",
	UnreadPartition:    "All records of that partition can stay unread.",
	StateBehind:        wrongState,
	KeyCollides:        "A new record can be dropped as a duplicate.",
	WeakAcks:           "A record can be lost without any error.",
	ParksGood:          "An outage can park rows that are valid.",
	ConfirmsFirst:      "A crash can lose each change that is confirmed and not yet sent.",
	ResumesLate:        "A restart can lose all changes that are not yet sent.",
	PassesNumber:       lossOfRow,
	EventFirst:         "Consumers can get an event whose data does not exist.",
	TooHigh:            "A restart can skip records.",
	Cancelled:          "Each shutdown can lose the records in progress.",
	NoFlush:            "Each shutdown can lose the records that are not yet written.",
	NoWait:             "A crash or an error can lose each record that is on its way.",
	CommitsFirst:       "A crash can lose each record that is committed and not yet written.",
	GivesUp:            "An outage that outlasts the tries can lose its records.",
	GoesOn:             "One error can lose records.",
	MarkerFirst:        "A failure after the marker can lose the work.",
	DualWrite:          "A failure between two writes can lose the second one.",
	ShortMemory:        "After a long downtime, records can take effect twice.",
	NameFromClock:      "A repeated record can be stored again, under another name.",
	NotIdempotent:      "Each record that is tried again can be written again.",
	NoLastCommit:       "Each deploy and each rebalance can repeat records.",
	MovesBack:          "All records above that offset can come again.",
	TwoReaders:         "Each record can be processed once for each replica.",
	PutsBack:           "Each retry repeats the record for all other readers.",
	SkipsOlder:         wrongOrder,
	Overtaken:          wrongOrder,
	StaleWrite:         oldData,
	StaleFirstTry:      oldData,
	OldLogin:           stuckProcess,
	IdleConnection:     "The records after a quiet time can fail.",
	SlowPoll:           endlessRepeat,
	Evictions:          endlessRepeat,
	Poison:             stuckRecord,
	OneBehind:          lastingLag,
	WaitsAtGap:         lastingLag,
	SkipsCommit:        lastingLag,
	SlowStart:          "The process can be restarted for ever, without any work.",
	FailedStart:        "After one failed start, the process can leave all its records undone.",
	Stops:              stuckProcess,
	Stalls:             stuckProcess,
	Unhandled:          "Records can be lost without any error for them.",
	MarkerOfFailedWork: "Each record whose work fails once can be lost.",
	MarksUnsent:        lossOfRow,
	OtherRecordsData:   "All but one record of a batch can be lost.",
	KeyInParallel:      wrongOrder,
	LostUpdate:         "Of two updates at the same time, one can be lost.",
	NoTimeout:          stuckProcess,
	AbortedTransaction: stuckRecord,
	ReordersPoll:       wrongOrder,
	KeyTwiceInBatch:    "One batch can hold up all later records.",
	DropsPoll:          "Each start can skip the records of one poll.",
	FullBatchOnly:      "The last records can wait until more input comes.",
	StateInMemory:      wrongState,
	PartitionError:     "While one partition fails, records of the others can be lost.",
	DropsLate:          "All records that wait in a failed partition can be lost.",
	KeyMoves:           wrongOrder,
}

// atRiskInBatches replaces the sentence for an early commit, if one write has many records.
var atRiskInBatches = choices{
	{ofLoss(func(l *loss) bool { return l.write.CommitsTable() && len(l.write.Records) > 1 }),
		"A crash can lose all records since the last version of the table."},
	{ofLoss(func(l *loss) bool { return l.write.Server() == model.ObjectStore && len(l.write.Records) > 1 }),
		"A crash can lose all records since the last object was completed."},
}

// addRisk puts what is at risk before the cure.
func (f *Finding) addRisk(c *failure) {
	special := ""
	switch {
	case f.Name == CommitsFirst:
		special, _ = atRiskInBatches.first(c)
	case f.Name == GivesUp && len(f.Steps) > 0 && lasts(f.Steps[0]):
		special = "Each record that a server refuses can be lost."
	}
	f.Cure = strings.TrimSpace(cmp.Or(special, AtRisk(f.Name)) + " " + f.Cure)
}

// AtRisk returns the usual first sentence of the cures of a cause.
func AtRisk(cause string) string { return atRisk[cause] }
