package campaign

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/internal/run"
	"github.com/hopcheck/hopcheck/sim/internal/shrink"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/workerpool"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/shard"
)

const (
	longCampaign   = 500 // schedules
	PerBatch       = 25
	maxLeakedBytes = 64 << 20
)

// RunsInBatches reports whether the campaign is long, or a shard, so that processes may share its random schedules.
func (c Campaign) RunsInBatches() bool {
	hasManySchedules := c.Schedules >= longCampaign || c.For > 0 || c.EveryFault
	return hasManySchedules || c.Shard.Of() > 1
}

// batchRunner runs the schedules after the table of a long campaign, in batches that do not depend on each other. They count in their
// order, up to the first failure, so it does not matter which process has run them.
type batchRunner struct {
	player                *schedulePlayer
	randomSchedules       randomSchedules
	seed                  uint64
	shard                 shard.Shard
	playsEverySingleFault bool // singleFaults replace the random schedules
	singleFaults          []schedule.Fault

	pool *workerpool.Pool // nil: this process works alone
	// testFingerprint names the first run and the properties. A process that gets another one tests something else.
	testFingerprint string
	// newBatchReportBuilder returns an empty one, for a batch that counts later or in another process.
	newBatchReportBuilder func(progress func(*Report) bool) *reportBuilder
	leakedBytesAtStart    uint64
}

// batchResult is what processes send each other.
type batchResult struct {
	TestFingerprint string
	Report          *Report // nil unless all properties held
	Seen            claims.Observations
	// Broken names the property that has broken, and its schedule. Error says why the batch could not be finished.
	Broken, Error string
}

func (c Campaign) newBatchRunner(p *schedulePlayer, baseline baselineRuns) *batchRunner {
	b := &batchRunner{
		player: p, randomSchedules: newRandomSchedules(p, baseline), seed: c.Seed, shard: c.Shard, playsEverySingleFault: c.EveryFault,
		pool: c.WorkerPool, leakedBytesAtStart: run.Kept(),
	}
	b.newBatchReportBuilder = func(progress func(*Report) bool) *reportBuilder {
		apart := c
		apart.Progress = progress
		if c.Tally != nil {
			apart.Tally = &claims.Tally{Behaviour: c.Tally.Behaviour}
		}
		return apart.newReportBuilder(p)
	}
	first := baseline.firstResult
	if first != nil && c.WorkerPool != nil {
		allowed := p.allowedFaults()
		b.testFingerprint = first.History.Digest() + fmt.Sprint(allowed.randomScheduleOptions(simulate.ServerCanCrash(first)), allowed.inputShapes())
		for _, property := range p.world.Properties {
			b.testFingerprint += " " + property.Name
		}
	}
	if first != nil && c.EveryFault {
		for i, f := range following(p.world, first, nil) {
			if c.Shard.Has(i) {
				b.singleFaults = append(b.singleFaults, f)
			}
		}
	}
	return b
}

// countSchedules returns how many schedules the batches have, in a campaign with room for so many random ones.
func (b *batchRunner) countSchedules(rec *reportBuilder, random int) int {
	if b.playsEverySingleFault {
		return min(rec.schedulesLeft(), len(b.singleFaults))
	}
	return random
}

// setPlannedScheduleCount shows in a report that so many more schedules are to run.
func (b *batchRunner) setPlannedScheduleCount(report *Report, schedules int) {
	report.SinglesOf = len(b.singleFaults)
	if isLimited := schedules < math.MaxInt/2; isLimited {
		report.Planned = report.Schedules + schedules
	}
}

// runAll takes what other processes have done, and runs the rest itself, also each batch with a failure.
func (b *batchRunner) runAll(rec *reportBuilder, schedules int, shrinkTimer *shrink.TimeBudget) (*finding, error) {
	b.setPlannedScheduleCount(rec.report, schedules)
	for index := 0; index*PerBatch < schedules && rec.schedulesLeft() > 0; index++ {
		size := min(PerBatch, schedules-index*PerBatch)
		result := b.awaitResult(index, schedules/PerBatch)
		if result.TestFingerprint == b.testFingerprint && result.Report != nil && result.Report.Schedules == size {
			rec.addBatch(result)
			continue
		}
		if result.Error != "" {
			b.player.logProgressMessage(fmt.Sprintf("hopcheck: %s are run again, after this error: %s", message.Count(size, "schedule"), result.Error))
		}
		found, err := b.runBatch(rec, index, size, shrinkTimer)
		if found != nil || err != nil {
			return found, err
		}
		if result.TestFingerprint == b.testFingerprint && result.Broken != "" && !rec.report.Stopped {
			return nil, fmt.Errorf("%w: the program or the test keeps state from run to run. A property has broken once, and then held: %s",
				verdict.ErrNotTested, result.Broken)
		}
	}
	return nil, nil
}

// addBatch adds the runs of another report builder to the report, and tells the progress.
func (r *reportBuilder) addBatch(result batchResult) {
	r.report.Merge(result.Report)
	if r.tally != nil {
		r.tally.Seen.Add(result.Seen)
	}
	r.progress.notify(r.report, r.tally)
}

func (b *batchRunner) runBatch(rec *reportBuilder, index, size int, shrinkTimer *shrink.TimeBudget) (*finding, error) {
	if !b.playsEverySingleFault {
		return b.randomSchedules.runWithRapid(rec, b.shard.Seed(b.seed, index), size, shrinkTimer)
	}
	for _, f := range b.singleFaults[index*PerBatch:][:size] {
		s := b.player.newSchedule(b.seed, f)
		res, err := b.player.play(s)
		rec.report.Singles++
		if err != nil {
			return nil, err
		}
		found := rec.addRunAndNoteFinding(s, res)
		if found != nil || rec.report.Stopped {
			return found, nil
		}
	}
	return nil, nil
}

// awaitResult returns the result of a batch, or the zero value. While another process works on it, this one runs later batches.
func (b *batchRunner) awaitResult(index, fullBatches int) (result batchResult) {
	b.pool.ReplaceRetiredWorkers()
	if b.overMemoryLimit() {
		b.pool.DelegateToWorkers()
	}
	if index < fullBatches {
		arrived := b.pool.AwaitResult(index, &result)
		if arrived {
			return result
		}
	}
	const maxBatchesMeanwhile = 2
	for done := 0; ; done++ {
		arrived := b.pool.TryTakeResult(index, &result)
		if arrived || done == maxBatchesMeanwhile {
			return result
		}
		next, ok := b.pool.TakeJob(fullBatches)
		if !ok || next == index {
			return result
		}
		b.runBatchForMainProcess(next, nil)
	}
}

// runBatchForMainProcess runs a batch apart from the report. After a failure or an error, the first process runs it again in its turn.
func (b *batchRunner) runBatchForMainProcess(index int, progress func(*Report) bool) (held bool) {
	rec := b.newBatchReportBuilder(progress)
	noShrinking := &shrink.TimeBudget{Limit: new(time.Duration)}
	found, err := b.runBatch(rec, index, PerBatch, noShrinking)
	result := batchResult{TestFingerprint: b.testFingerprint}
	switch {
	case err != nil:
		result.Error = err.Error()
	case found != nil:
		result.Broken = fmt.Sprintf("%s, by this schedule:\n%s", found.property, found.originalSchedule)
	default:
		result.Report = rec.report
	}
	if rec.tally != nil {
		result.Seen = rec.tally.Seen
	}
	b.pool.PutResult(index, result)
	return result.Report != nil
}

// overMemoryLimit reports whether this process should leave further batches to a new one. Only its end frees the memory of killed
// programs that never return.
func (b *batchRunner) overMemoryLimit() bool { return run.Kept() > b.leakedBytesAtStart+maxLeakedBytes }

// RunAsWorker runs batches for the first process of a pool, for as long as it wants them.
func (c Campaign) RunAsWorker(t *testing.T) {
	p := c.newSimulatedPlayer(t)
	c.Part = DrawsOnly
	c.For = 0
	rec := c.newReportBuilder(p)
	baseline, err := runBaseline(p, rec, c.Seed, nil)
	if err != nil || baseline.finding != nil { // the first process reports that
		return
	}
	b := c.newBatchRunner(p, baseline)
	fullBatches := b.countSchedules(rec, c.countRandomSchedules(p, rec, baseline)) / PerBatch
	for c.WorkerPool.WorkerShouldContinue() {
		index, ok := c.WorkerPool.TakeJob(fullBatches)
		if !ok {
			return
		}
		held := b.runBatchForMainProcess(index, func(*Report) bool { return c.WorkerPool.WorkerShouldContinue() })
		if !held {
			return
		}
		if b.overMemoryLimit() {
			c.WorkerPool.RetireThisWorker()
			return
		}
	}
}
