package campaign

import (
	"slices"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

// EarlierFaults says the faults of the earlier rounds of a run, or returns "".
func (r *Run) EarlierFaults() string {
	var faults []schedule.Fault
	for _, s := range r.EarlierRounds {
		faults = append(faults, s.Faults...)
	}
	return schedule.Sentences(faults)
}

// checkAfterEarlierRounds returns the run that counts for a later round that was stuck, but has held in a new process. That does not
// clear the program: if each of 5 earlier errors has leaked a connection, a pool of 5 is empty only in the sixth round. So all
// rounds are played again, with no other run beside them.
func (r *runner) checkAfterEarlierRounds(s schedule.Schedule, stuck *Run, inNewProcess played) played {
	again, hadSameRounds := r.playRoundsAgain(append(slices.Clone(stuck.EarlierRounds), s))
	switch {
	case hadSameRounds && again.failed():
		r.discard(inNewProcess)
		return again
	case hadSameRounds:
		r.warnOfBusyMachine(s, stuck.Broken[0])
	case r.ctx.Err() == nil:
		why := "earlier faults in the same process may have stopped it (" + stuck.EarlierFaults() + "), and they could not be repeated"
		r.doubts = append(r.doubts, Doubt(stuck.Broken[0], s, why))
	}
	r.discard(again)
	return inNewProcess
}

// playRoundsAgain plays schedules as the rounds of one run, and returns the round with which that run ends. isLast says that it has
// the last schedule, and follows all others.
func (r *runner) playRoundsAgain(rounds []schedule.Schedule) (ended played, isLast bool) {
	r.Tell("repeating a run with its earlier faults")
	r.Note("again, alone and after its earlier faults: " + Describe(rounds[len(rounds)-1]))
	single := r.newPool(1, func() bool { return false })
	single.isReplay = true
	defer single.close()
	jobs := single.offer(rounds)
	for {
		batch := single.await(func([]schedule.Schedule) {})
		for i, j := range batch {
			position := slices.Index(jobs, j)
			isInSameRun := j.err == nil && len(j.run.EarlierRounds) == position
			if isLast = position == len(jobs)-1; isLast || !isInSameRun || j.suspect() {
				for _, later := range batch[i+1:] {
					r.discard(later.played)
				}
				return j.played, isLast && isInSameRun
			}
			r.discard(j.played)
		}
	}
}
