package sim

import (
	"fmt"
	"math"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/run"
	"github.com/hopcheck/hopcheck/sim/internal/shrink"
	"github.com/hopcheck/hopcheck/sim/internal/workerpool"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/shard"
)

const (
	longCampaign   = 500 // schedules
	perBatch       = 25
	maxLeakedBytes = 64 << 20
)

func (c Campaign) runsInBatches() bool {
	hasManySchedules := c.Schedules >= longCampaign || c.For > 0 || c.EveryFault
	return hasManySchedules || c.Shard.Of() > 1
}

// batches runs the schedules after the table of a long campaign, in batches that do not depend on each other. They count in their
// order, up to the first failure, so it does not matter which process has run them.
type batches struct {
	player       *player
	random       randomSchedules
	seed         uint64
	shard        shard.Shard
	everyFault   bool // singleFaults replace the random schedules
	singleFaults []schedule.Fault

	pool *workerpool.Pool // nil: this process works alone
	// testFingerprint names the first run and the properties. A process that gets another one tests something else.
	testFingerprint string
	// newBatchRecorder returns an empty recorder, for a batch that counts later or in another process.
	newBatchRecorder   func(progress func(*Report) bool) *recorder
	leakedBytesAtStart uint64
}

// batchResult is what processes send each other.
type batchResult struct {
	TestFingerprint string
	Report          *Report // nil unless all properties held
	Seen            sightings
}

func (c Campaign) newBatches(p *player, baseline baselineRuns) *batches {
	b := &batches{
		player: p, random: newRandomSchedules(p, baseline), seed: c.Seed, shard: c.Shard, everyFault: c.EveryFault,
		pool: c.pool, leakedBytesAtStart: run.Kept(),
	}
	b.newBatchRecorder = func(progress func(*Report) bool) *recorder {
		apart := c
		apart.Progress = progress
		if c.tally != nil {
			apart.tally = &Tally{d: c.tally.d}
		}
		return apart.newRecorder(p)
	}
	first := baseline.firstResult
	if first != nil && c.pool != nil {
		b.testFingerprint = first.History.Digest() + fmt.Sprint(p.allowed().randomOptions(first.crashes), p.allowed().inputShapes())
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
func (b *batches) countSchedules(rec *recorder, random int) int {
	if b.everyFault {
		return min(rec.schedulesLeft(), len(b.singleFaults))
	}
	return random
}

// setPlanned shows in a report that so many more schedules are to run.
func (b *batches) setPlanned(report *Report, schedules int) {
	report.SinglesOf = len(b.singleFaults)
	if isLimited := schedules < math.MaxInt/2; isLimited {
		report.Planned = report.Schedules + schedules
	}
}

// runAll takes what other processes have done, and runs the rest itself, also each batch with a failure.
func (b *batches) runAll(rec *recorder, schedules int, shrinkTimer *shrink.Timer) (*finding, error) {
	b.setPlanned(rec.report, schedules)
	for index := 0; index*perBatch < schedules && rec.schedulesLeft() > 0; index++ {
		size := min(perBatch, schedules-index*perBatch)
		result := b.awaitResult(index, schedules/perBatch)
		if result.TestFingerprint == b.testFingerprint && result.Report != nil && result.Report.Schedules == size {
			rec.countBatch(result)
			continue
		}
		found, err := b.runBatch(rec, index, size, shrinkTimer)
		if found != nil || err != nil {
			return found, err
		}
	}
	return nil, nil
}

// countBatch adds the runs of another recorder to the report, and tells the progress.
func (r *recorder) countBatch(result batchResult) {
	r.report.Merge(result.Report)
	if r.tally != nil {
		r.tally.seen.add(result.Seen)
	}
	r.progress.notify(r.report, r.tally)
}

func (b *batches) runBatch(rec *recorder, index, size int, shrinkTimer *shrink.Timer) (*finding, error) {
	if !b.everyFault {
		return b.random.runWithRapid(rec, b.shard.Seed(b.seed, index), size, shrinkTimer)
	}
	for _, f := range b.singleFaults[index*perBatch:][:size] {
		s := b.player.newSchedule(b.seed, f)
		res, err := b.player.play(s)
		rec.report.Singles++
		if err != nil {
			return nil, err
		}
		found := rec.countAndCheck(s, res)
		if found != nil || rec.report.Stopped {
			return found, nil
		}
	}
	return nil, nil
}

// awaitResult returns the result of a batch, or the zero value. While another process works on it, this one runs later batches.
func (b *batches) awaitResult(index, fullBatches int) (result batchResult) {
	b.pool.ReplaceRetired()
	if b.overMemoryLimit() {
		b.pool.Rest()
	}
	if index < fullBatches {
		arrived := b.pool.Await(index, &result)
		if arrived {
			return result
		}
	}
	const maxBatchesMeanwhile = 2
	for done := 0; ; done++ {
		arrived := b.pool.Get(index, &result)
		if arrived || done == maxBatchesMeanwhile {
			return result
		}
		next, ok := b.pool.Take(fullBatches)
		if !ok || next == index {
			return result
		}
		b.runAndPublish(next, nil)
	}
}

// runAndPublish runs a batch apart from the report. After a failure or an error, the first process runs it again in its turn.
func (b *batches) runAndPublish(index int, progress func(*Report) bool) (held bool) {
	rec := b.newBatchRecorder(progress)
	noShrinking := &shrink.Timer{Limit: new(time.Duration)}
	found, err := b.runBatch(rec, index, perBatch, noShrinking)
	held = found == nil && err == nil
	result := batchResult{TestFingerprint: b.testFingerprint}
	if held {
		result.Report = rec.report
	}
	if rec.tally != nil {
		result.Seen = rec.tally.seen
	}
	b.pool.Put(index, result)
	return held
}

// overMemoryLimit reports whether this process should leave further batches to a new one. Only its end frees the memory of killed
// programs that never return.
func (b *batches) overMemoryLimit() bool { return run.Kept() > b.leakedBytesAtStart+maxLeakedBytes }

// runAsWorker runs batches for the first process of a pool, for as long as it wants them.
func (c Campaign) runAsWorker(p *player) {
	c.Part, c.For = DrawsOnly, 0
	rec := c.newRecorder(p)
	baseline, err := runBaseline(p, rec, c.Seed, nil)
	if err != nil || baseline.finding != nil { // the first process reports that
		return
	}
	b := c.newBatches(p, baseline)
	fullBatches := b.countSchedules(rec, c.countRandom(p, rec, baseline)) / perBatch
	for c.pool.Wanted() {
		index, ok := c.pool.Take(fullBatches)
		if !ok {
			return
		}
		held := b.runAndPublish(index, func(*Report) bool { return c.pool.Wanted() })
		if !held {
			return
		}
		if b.overMemoryLimit() {
			c.pool.Retire()
			return
		}
	}
}
