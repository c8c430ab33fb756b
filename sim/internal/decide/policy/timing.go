package policy

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Timing says when a program that collects records flushes them. Package probe measures it. Its methods have each time and each
// size of a test that depends on it, for all modes. The zero value is a quick program, for which they return their usual argument.
type Timing struct {
	// Period is the longest time for which a record waits for a kind of write, or for its commit. Step says for which.
	Period time.Duration `json:",omitzero"`
	Step   Step          `json:",omitzero"`
	// OnlyCommits says that the program writes at once, and commits only minutes later. Runs wait for that commit, but their input and
	// their outages are those of a quick program.
	OnlyCommits bool `json:",omitzero"`
	// Batch is at how many records of one partition the program has flushed before its period was over, or 0.
	Batch int `json:",omitzero"`
	// WorksLater says that a timer writes records again after their commit, as a compaction does.
	WorksLater bool `json:",omitzero"`
	// FollowsClock says that the period was the same with exact timers and in long jumps. So the program does not count its sleeps.
	FollowsClock bool `json:",omitzero"`
}

// Step is what a program does once in each period.
type Step string

// The steps.
const (
	Writes   Step = "writes"
	Commits  Step = "commits"
	Rewrites Step = "rewrites"
	// CommitsTable follows the writes of the data files of a table.
	CommitsTable Step = "commits its table"
)

// TimingOf returns the timing for which a schedule was made. A saved schedule keeps its input, also after the program has changed.
func TimingOf(s schedule.Schedule) Timing {
	return Timing{Period: s.Period, Batch: s.Batch, OnlyCommits: s.OnlyCommits}
}

// Stamp returns a schedule that is made for this timing.
func (t Timing) Stamp(s schedule.Schedule) schedule.Schedule {
	s.Period, s.Batch, s.OnlyCommits = t.Period, t.Batch, t.OnlyCommits
	return s
}

// FlushPeriod is Period, unless the program writes at once.
func (t Timing) FlushPeriod() time.Duration {
	if t.OnlyCommits {
		return 0
	}
	return t.Period
}

// IsSlow reports whether the program lets records wait, for a timer or for a full batch.
func (t Timing) IsSlow() bool { return t.Period > 0 || t.Batch > 0 }

// OnlyBySize reports whether the program has no timer, so that its last records wait until more come.
func (t Timing) OnlyBySize() bool { return t.Period == 0 && t.Batch > 0 }

// String is such as "writes every 5m, or at about 1000 records". It is "" for a quick program.
func (t Timing) String() string {
	period := fit.Duration(t.Period)
	if strings.HasSuffix(period, "h0m") {
		period = strings.TrimSuffix(period, "0m")
	}
	batch := roundToTwoDigits(t.Batch)
	switch {
	case t.OnlyBySize():
		return fmt.Sprintf("writes only full batches, of about %d records", batch)
	case t.Batch > 0:
		return fmt.Sprintf("%s every %s, or at about %d records", t.Step, period, batch)
	case t.Period > 0:
		return fmt.Sprintf("%s every %s", t.Step, period)
	}
	return ""
}

// roundToTwoDigits rounds down, because a poll may have overfilled the batch that was measured.
func roundToTwoDigits(n int) int {
	unit := 1
	for n/unit >= 100 {
		unit *= 10
	}
	return n / unit * unit
}

// Advice says how the user can shorten the test of a slow program.
func (t Timing) Advice() string {
	switch {
	case t.OnlyBySize():
		return "A smaller batch shortens the test"
	case t.Step == Commits, t.Step == CommitsTable:
		return "A shorter commit interval shortens the test"
	}
	return "A shorter flush interval shortens the test"
}

// Expectation says that a test needs some more real time, why, and what shortens it.
func (t Timing) Expectation(left time.Duration) string {
	return fmt.Sprintf("expect about %.0f min: the program %s, and each run has to wait for that. %s", math.Ceil(left.Minutes()), t, t.Advice())
}

// InputSpan returns for how long records keep coming: three periods, so that a flush has records before it and after it.
func (t Timing) InputSpan(usual time.Duration) time.Duration { return max(usual, 3*t.FlushPeriod()) }

// Arrivals is [input.Times] for this program. A backlog still comes at once. The second half of a lull comes just after the first flush has begun.
func (t Timing) Arrivals(shape string, records int, usualSpan time.Duration, seed uint64) []time.Duration {
	const mostMoments = 40 // one request for each of 20,000 records would be slow
	span, moments := usualSpan, records
	if span > 0 {
		span = t.InputSpan(span)
	}
	if t.OnlyBySize() {
		moments = min(records, mostMoments)
	}
	times, all := input.Times(shape, moments, span, seed), make([]time.Duration, records)
	for i := range all {
		all[i] = times[i*moments/records]
		if shape == schedule.Lull && all[i] > 0 {
			all[i] += t.FlushPeriod()
		}
	}
	return all
}

// Records returns how many records a run has with a shape of input. usual and flood are those of a quick program.
//
// With a batch of 1,000, a flood has 1,100 for each partition. A program that flushes only by size needs 2,250 more for each partition
// in every run: it then flushes twice, so a later commit can pass a flush that has failed.
func (t Timing) Records(shape string, usual, flood, partitions int) int {
	const most = 100_000 // a run keeps all its events in memory
	if schedule.Floods(shape) {
		usual = max(flood, min(t.Batch*11/10*partitions, most))
	}
	switch {
	case shape == schedule.PartialBatch:
		return 1
	case t.OnlyBySize():
		return usual + min(t.Batch*9/4*partitions, most)
	}
	return usual
}

// RecordsInTurns is [Timing.Records] for so many topics together. Each gets the usual records and its batches, but they share a flood.
func (t Timing) RecordsInTurns(shape string, usual, flood, partitions, topics int) int {
	return topics * t.Records(shape, usual, (flood+topics-1)/topics, partitions)
}

// MayWait returns below how many records at the end of each partition may stay unprocessed. It is 0 if a timer flushes them.
func (t Timing) MayWait() int {
	if !t.OnlyBySize() {
		return 0
	}
	return t.Batch * 6 / 5 // a batch that is limited by bytes has more records at some times
}

// FaultWindow returns for how long faults may strike: during the input, at the last flush, and at one more after a restart.
func (t Timing) FaultWindow(usual time.Duration) time.Duration { return usual + 5*t.Period }

// Patience returns for how long the program may do nothing. A rebalance may make it begin its batch again.
func (t Timing) Patience(usual time.Duration) time.Duration { return usual + 2*t.Period }

// UntilNextFlush returns a wait that includes the next turn of the program's timer. A period is exact only to a tenth.
func (t Timing) UntilNextFlush(usual time.Duration) time.Duration { return usual + t.Period*11/10 }

// AfterLastCommit returns for how long each run goes on after the program seems to be done. It is 0 unless it may still have work.
func (t Timing) AfterLastCommit() time.Duration {
	if !t.WorksLater && !t.OnlyBySize() {
		return 0
	}
	return t.UntilNextFlush(engine.LongSettle)
}

// Outage returns for how long a server or the program is down, so that the next flush falls into that time too.
func (t Timing) Outage(usual time.Duration) time.Duration {
	if t.FlushPeriod() == 0 {
		return usual
	}
	return min(max(usual, t.Patience(time.Minute)), schedule.MaxDuration)
}

// TimePerRecord returns how long the program works on a record, given the [engine.TimePerRecord] of runs with some records. That
// is only the period if these have not filled a batch.
func (t Timing) TimePerRecord(measured time.Duration, records int) time.Duration {
	onlyWaited := t.Step == Writes && (t.Batch == 0 || t.Batch > records)
	if onlyWaited {
		return 0
	}
	return measured
}
