package probe

import (
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// The limits of the probes.
const (
	// LongestPeriod and LargestBatch are the most that they find.
	LongestPeriod = schedule.QuietTime
	LargestBatch  = 11_000
	// quickest is the shortest wait that counts as a period. The usual times of a test cover shorter ones.
	quickest = 15 * time.Second
)

// Probe describes a run that measures the program, and decides when it has shown enough. It is not safe for concurrent use.
type Probe struct {
	// Purpose completes "the test waits for".
	Purpose string
	// Arrivals has the time of each record, from when the program reads.
	Arrivals []time.Duration
	// Lasts is when the run ends at the latest, from the first record. After ExactFor, idle time may pass in long jumps.
	Lasts, ExactFor time.Duration

	topic        string
	onePartition bool // gets all records
	seen         *meter
	shownEnough  func(seen *meter, now time.Duration) bool
	// isDone is set if the probe goes on after all is written and committed, to look for later work.
	isDone func(seen *meter, now time.Duration) bool
}

// Input returns the records of the probe, from a plan for any other run.
func (p *Probe) Input(plan input.Plan) []engine.Input {
	plan.Shape = schedule.Flood // it ends early if the user's function has only a few records
	plan.Records, plan.With, plan.Postpones, plan.FillsBatches = len(p.Arrivals), nil, nil, true
	plan.Times = func(_ string, n int, _ time.Duration, _ uint64) []time.Duration { return p.Arrivals[:n] }
	all := plan.Draw()
	for i := range all {
		if p.onePartition {
			all[i].Lane = 1
		}
	}
	return all
}

// Reset makes the probe ready for a run.
func (p *Probe) Reset() { p.seen = newMeter(p.topic) }

// Apply takes the next event of the run.
func (p *Probe) Apply(e *model.Event) { p.seen.apply(e) }

// IsOver reports whether the run ends at some time since it began. It does at once if the program keeps failing.
func (p *Probe) IsOver(now time.Duration) bool {
	const crashLoop = 3
	if p.seen.first == nil {
		return now > p.Lasts
	}
	return now > p.seen.first.arrivedAt+p.Lasts || p.seen.exits >= crashLoop || p.shownEnough(p.seen, now)
}

// OnlyLooksForLaterWork reports whether all is written and committed. A test may end the run then, and play the probe in full after its
// faults. usesS3 says that the program writes objects, so that later work is likely.
func (p *Probe) OnlyLooksForLaterWork(now time.Duration) (is, usesS3 bool) {
	return p.isDone != nil && p.isDone(p.seen, now), p.seen.usesS3
}

// ShowsLaterWork reports whether the full run of such a probe writes records again, some time after it seemed to be done.
func (p *Probe) ShowsLaterWork(h *model.History) bool {
	seen, doneAt := newMeter(p.topic), time.Duration(0)
	for i := range h.Events() {
		e := &h.Events()[i]
		if doneAt == 0 && p.isDone(seen, e.At) {
			doneAt = h.Events()[i-1].At
		}
		seen.apply(e)
	}
	return doneAt == 0 || seen.wroteAt >= doneAt+quickest
}

// burst is how many records come at once in the first probe.
const burst = 40

// waitProbe ends with a single record, because the burst may just fill a batch.
func (f *finder) waitProbe() *Probe {
	const lastAfter = 20 * time.Second
	p := &Probe{Purpose: "late writes, to measure how long records wait", Arrivals: append(make([]time.Duration, burst), lastAfter), Lasts: f.limit}
	p.shownEnough = func(*meter, time.Duration) bool { return false }
	if f.Untestable { // there is nothing else to do meanwhile
		return p
	}
	p.isDone = func(seen *meter, now time.Duration) bool {
		if seen.newest == nil || seen.newest.arrivedAt < seen.first.arrivedAt+lastAfter/2 {
			return false
		}
		waited := now - seen.newest.arrivedAt
		isWritten := seen.written == len(seen.records) || f.MaySkipRecords && waited > engine.LongSettle
		mayFlushAfterCommit := seen.commitsLongAfterWrites() && now-seen.committedAt < engine.Quiet
		return isWritten && !mayFlushAfterCommit && (f.IgnoreCommits || seen.hasCommittedAll())
	}
	return p
}

// fillProbe sends a tenth more records in each step, so that a batch is measured to a tenth. It ends before the timer is due.
func fillProbe(period time.Duration) *Probe {
	const steps = 85 // 1.1 to this power is above LargestBatch
	p := &Probe{Purpose: "a full batch, to measure its size", onePartition: true, Lasts: time.Minute}
	if period > 0 {
		p.Lasts = min(period*2/3, p.Lasts)
	}
	p.ExactFor = p.Lasts
	for step := time.Duration(0); len(p.Arrivals) < LargestBatch; step++ {
		for range min(len(p.Arrivals)/10+1, LargestBatch-len(p.Arrivals)) {
			p.Arrivals = append(p.Arrivals, p.Lasts*3/4*step/steps)
		}
	}
	p.shownEnough = func(seen *meter, _ time.Duration) bool { return seen.hasWritten() }
	return p
}

// trickleProbe goes on until each operation of an earlier probe has come twice. The gaps between its records grow, so that about 200
// of them measure any period to a twentieth. A program that has only been busy keeps up with them.
func (f *finder) trickleProbe(earlier *meter, waited time.Duration) *Probe {
	p := &Probe{Purpose: "two flushes, to measure the time between them", Lasts: f.limit, ExactFor: engine.LongWait}
	if earlier.hasWritten() { // the first period may have begun before the first record
		p.Lasts *= 2
	}
	for at := time.Duration(0); at < p.Lasts; at += max(time.Second, at/30, 2*waited/burst) {
		p.Arrivals = append(p.Arrivals, at)
	}
	p.shownEnough = func(seen *meter, _ time.Duration) bool {
		for op, s := range earlier.streaks {
			isSlow := s.longestWait >= quickest && op != withoutIDs
			if isSlow && !seen.hasRepeated(op) {
				return false
			}
		}
		for op, s := range seen.streaks {
			if !s.repeated && op != withoutIDs {
				return false
			}
		}
		return seen.hasWritten()
	}
	return p
}
