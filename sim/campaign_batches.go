package sim

import (
	"math"

	"github.com/hopcheck/hopcheck/sim/internal/run"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// After its table, a long campaign has batches that do not depend on each other. They count in their order, up to the
// first failure, so it does not matter which process has run them.
const (
	longCampaign = 500 // schedules
	perBatch     = 25
	mostKept     = 64 << 20 // bytes: see worn
)

func (c Campaign) long() bool {
	return c.Schedules >= longCampaign || c.For > 0 || c.EveryFault || c.Shard.Of() > 1
}

// batch is the result of a batch in which all properties held.
type batch struct {
	Origin string // see scouted
	Report *Report
	Seen   sightings
}

// afterTable returns how many schedules the batches have.
func (r *hunt) afterTable() int {
	if r.EveryFault && r.found == nil {
		return min(r.room(), len(r.singles))
	}
	return r.draws()
}

// runBatches takes what others have done, and runs the rest itself, also each batch with a failure.
func (r *hunt) runBatches() {
	total := r.afterTable()
	r.keptBefore = run.Kept()
	if r.report.SinglesOf = len(r.singles); total < math.MaxInt/2 {
		r.report.Planned = r.report.Schedules + total
	}
	for k := 0; k*perBatch < total && r.found == nil && r.room() > 0; k++ {
		size := min(perBatch, total-k*perBatch)
		b := r.await(k, total/perBatch)
		if b.Origin != r.origin || b.Report == nil || b.Report.Schedules != size {
			r.runBatch(k, size)
			continue
		}
		r.report.Merge(b.Report)
		if r.tally != nil {
			r.tally.seen.add(b.Seen)
		}
		r.tell()
	}
}

// await returns the result of batch k, or none. While another process works on it, this one runs later batches.
func (r *hunt) await(k, limit int) (b batch) {
	if r.crew.ReplaceRetired(); r.worn() {
		r.crew.Rest()
	}
	if k < limit && r.crew.Await(k, &b) {
		return b
	}
	const patience = 2 // batches
	for helped := 0; !r.crew.Get(k, &b) && helped < patience; helped++ {
		next, ok := r.crew.Take(limit)
		if !ok || next == k {
			break
		}
		r.share(next, nil)
	}
	return b
}

// share runs a batch apart from the report, and publishes it. It reports whether all properties held.
func (r *hunt) share(k int, progress func(*Report) bool) bool {
	apart := r.beginOn(r.runner)
	apart.scouted, apart.Progress, apart.For, apart.noShrinking = r.scouted, progress, 0, true
	if r.tally != nil {
		apart.tally = &Tally{d: r.tally.d}
	}
	apart.runBatch(k, perBatch)
	b, held := batch{Origin: r.origin}, apart.err == nil && apart.found == nil
	if held {
		b.Report = apart.report
	}
	if apart.tally != nil {
		b.Seen = apart.tally.seen
	}
	r.crew.Put(k, b)
	return held
}

// help runs batches for the first process of a crew, for as long as it wants them.
func (r *hunt) help() {
	if r.Part, r.For = DrawsOnly, 0; r.scout() != nil {
		return
	}
	for r.keptBefore = run.Kept(); r.crew.Wanted(); {
		k, ok := r.crew.Take(r.afterTable() / perBatch)
		if !ok || !r.share(k, func(*Report) bool { return r.crew.Wanted() }) {
			return
		}
		if r.worn() {
			r.crew.Retire()
			return
		}
	}
}

// worn reports whether this process should leave further batches to a new one. Only its end frees the memory of killed
// programs that never return.
func (r *hunt) worn() bool { return run.Kept() > r.keptBefore+mostKept }

func (r *hunt) runBatch(k, size int) {
	if !r.EveryFault {
		r.draw(r.Shard.Seed(r.Seed, k), size)
		return
	}
	for _, f := range r.singles[k*perBatch:][:size] {
		s := r.schedule(r.Seed, []schedule.Fault{f})
		res, err := r.play(s)
		r.report.Singles++
		if r.err = err; err != nil || r.judge(res, s) || r.report.Stopped {
			return
		}
	}
}

// ownSingles returns this shard's part of all faults at the events of a run.
func (r *hunt) ownSingles(calm *Result) (own []schedule.Fault) {
	for i, f := range following(r.w, calm, nil) {
		if r.Shard.Has(i) {
			own = append(own, f)
		}
	}
	return own
}
