package sim

import (
	"cmp"
	"fmt"

	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/halt"
)

// Interruption says why a campaign has ended early, and which runs were open. If [Runner.Play] returns one as its error,
// the campaign reports what it has found so far. That is never [Held].
type Interruption = halt.Error

// keepForHalt makes the report so far available if a simulated run never ends.
func (r *hunt) keepForHalt() (restore func()) {
	if !r.runner.Exact {
		return func() {}
	}
	return halt.Keep(func(cut *Interruption) any {
		r.cutShort(cut)
		return r.finish()
	})
}

// unlessInterrupted returns err, but an interruption goes into the report.
func (r *hunt) unlessInterrupted(err error) error {
	cut := halt.In(cmp.Or(err, r.err))
	if cut == nil {
		return err
	}
	r.cutShort(cut)
	return nil
}

// cutShort completes the report without another run.
func (r *hunt) cutShort(cut *Interruption) {
	r.closeTable()
	r.report.Interrupted, r.report.Failure = cut, cmp.Or(r.savedFailure, r.report.Failure)
	f := r.report.Failure
	if f == nil {
		return
	}
	if f.Table = r.report.Table; f == r.savedFailure || r.shrunk {
		return
	}
	f.Schedule, f.Result, f.Broken, f.Says = f.Found, r.firstShown, r.broken(r.firstShown), r.w.says(f.Property)
	if f.Repeats, f.NotShrunk = true, true; r.runner.Exact {
		f.Schedule.Digest = f.Result.History.Digest()
	}
}

// interruptWarnings says what a failure lacks because of an interruption.
func (r *Report) interruptWarnings() []string {
	switch {
	case r.Interrupted == nil || r.Failure == nil:
		return nil
	case r.Failure.NotShrunk:
		return []string{r.Interrupted.Error() + ": the failure is shown as it was found, and its schedule is not shrunk"}
	}
	return []string{r.Interrupted.Error() + " after the failure was found"}
}

// describeOpen describes a simulated run that has not ended.
func describeOpen(s schedule.Schedule) string {
	if len(s.Faults) == 0 {
		return fmt.Sprintf("seed %d, without faults", s.Seed)
	}
	return fmt.Sprintf("seed %d, with the faults %v", s.Seed, s.Faults)
}
