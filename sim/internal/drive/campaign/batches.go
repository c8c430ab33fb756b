package campaign

import (
	"math"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file divides the schedules of an exploration, and those that follow the table of a simulation, into batches. Each is a job: see
// jobs.go. Random schedules grow from earlier runs, so the main process draws them, a fixed number of batches ahead.

const (
	// PerBatch is how many single faults a batch has, and how many random schedules at most.
	PerBatch = 25
	// longCampaign is the number of schedules from which a campaign is long.
	longCampaign = 500
	// leastPerProcess is how many schedules a process must get to be worth its start.
	leastPerProcess = 100
)

// IsLong reports whether the campaign asks for many schedules, or is a shard. It then gets its workers at once.
func (c Campaign) IsLong() bool {
	hasManySchedules := max(c.Schedules, c.AtLeast) >= longCampaign || c.For > 0 || c.enumerates()
	return hasManySchedules || c.Shard.Of() > 1
}

// enumerates reports whether all single faults take the place of random schedules.
func (c Campaign) enumerates() bool { return c.EveryFault || c.Explores > 0 }

// usefulProcesses returns how many of its Workers should share a long campaign, with the main process.
func (c Campaign) usefulProcesses() int {
	if hasOpenEnd := c.Schedules <= 0 && (c.For != 0 || c.enumerates()); hasOpenEnd {
		return c.Workers
	}
	return min(c.Workers, c.Shard.Share(max(c.Schedules, c.AtLeast))/leastPerProcess)
}

// batches are those of one campaign. They count in their order, up to the first failure.
type batches struct {
	*jobRunner
	// left is how many random schedules are still to be drawn.
	left int
	// ready are the batches that have not counted yet, and made is how many there were in all.
	ready []job
	made  int
}

// setPlannedScheduleCount shows in the report of a long campaign how many more schedules are to run, if there is room for so many.
func (r *jobRunner) setPlannedScheduleCount(report *Report, schedules, room int) {
	if r.enumerated != nil {
		schedules = len(r.enumerated.singles)
		report.SinglesOf = schedules
	}
	if isLimited := schedules < math.MaxInt/2; isLimited && r.campaign.IsLong() {
		report.Planned = report.Schedules + min(schedules, room)
	}
}

// runBatches plays so many random schedules, or those of the enumeration.
func (r *jobRunner) runBatches(builder *reportBuilder, random int) (*finding, error) {
	r.setPlannedScheduleCount(builder.report, random, builder.schedulesLeft())
	b := batches{jobRunner: r, left: random}
	for ; builder.schedulesLeft() > 0; b.ready = b.ready[1:] {
		if err := b.makeAhead(); err != nil || len(b.ready) == 0 {
			return nil, err
		}
		if r.countWorkers() > 0 {
			for _, j := range b.ready {
				r.offer(j, builder.report)
			}
		}
		if found, err := r.countBatch(builder, b.ready[0]); found != nil || err != nil {
			return found, err
		}
	}
	return nil, nil
}

// makeAhead makes the batches that may run before the result of the next one is known. The more runs a search knows, the less it misses the
// latest ones. So batches grow in size and in number, and a long campaign has work for many processes.
func (b *batches) makeAhead() (err error) {
	const firstSize, batchesPerSize, firstLead, longestLead, batchesPerLead = 2, 16, 6, 128, 16
	if b.enumerated != nil {
		for ; len(b.ready) < longestLead && b.made < b.enumerated.countBatches(); b.made++ {
			b.ready = append(b.ready, job{Index: b.made})
		}
		return nil
	}
	for ; len(b.ready) < min(firstLead+b.made/batchesPerLead, longestLead) && b.left > 0; b.made++ {
		drawn := make([]schedule.Schedule, min(firstSize+b.made/batchesPerSize, PerBatch, b.left))
		for i := range drawn {
			if drawn[i], err = b.random.next(); err != nil {
				return err
			}
		}
		b.ready, b.left = append(b.ready, job{Schedules: drawn, Index: b.made}), b.left-len(drawn)
	}
	return nil
}

// countBatch adds a batch to the report: by its result, if that has held, and otherwise by running it.
func (r *jobRunner) countBatch(builder *reportBuilder, j job) (*finding, error) {
	ahead := r.resultOf(j)
	if ahead.Report != nil && ahead.Report.Schedules <= builder.schedulesLeft() {
		r.addJob(builder, ahead)
		return nil, nil
	}
	found, result, err := r.run(builder, j)
	if found != nil || err != nil {
		return found, err
	}
	r.random.learn(result.Parents...)
	if mayBeCut := builder.report.Stopped || r.enumerated != nil && builder.schedulesLeft() <= 0; mayBeCut {
		return nil, nil
	}
	return nil, ahead.errKeepsState()
}
