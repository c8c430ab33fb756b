package campaign

import (
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/support/halt"
)

// reportFailure puts a failure into the report, and asks the runner whether it repeats. f may be nil.
func reportFailure(p *schedulePlayer, rec *reportBuilder, f *Failure) {
	if f == nil {
		return
	}
	rec.setFailure(f)
	if p.runner.Repeats != nil {
		f.Repeats = p.runner.Repeats(f)
	}
}

// reportFailureWithMinDuration is [reportFailure], and then searches for the [Bound]. Its only error is an interruption: the failure is valid
// without a bound too.
func reportFailureWithMinDuration(p *schedulePlayer, rec *reportBuilder, f *Failure) (err error) {
	reportFailure(p, rec, f)
	f.Bound, f.atAnyLength, err = searchMinFailingDuration(p, f)
	if halt.In(err) != nil {
		return err
	}
	return nil
}

// reportFailureDespiteError handles the error of a run that was to simplify a failure. Runs that are not exact take long, so their
// failure is reported as far as it has come. In a simulation, and for an interruption, it returns the error.
func reportFailureDespiteError(p *schedulePlayer, rec *reportBuilder, f *Failure, err error) error {
	if p.runner.Exact || halt.In(err) != nil {
		return err
	}
	reportFailure(p, rec, f)
	return nil
}

// excuse takes back a failure whose run has met a limit of the test's servers, and the table that shows it.
func (r *Report) excuse() {
	if r.Failure == nil || r.Failure.Result == nil {
		return
	}
	if limits := engine.NotServedIn(r.Failure.Result.History); len(limits) > 0 {
		r.Excused = limits.Excuse() + r.Failure.brief()
		r.Failure = nil
		r.Problems = nil
		r.Table = nil
	}
}
