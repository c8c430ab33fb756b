package policy

import (
	"context"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/confirm"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Tester plays one schedule, and confirms its result. Make a new one for each schedule. Those of one campaign share Confirmed, and
// those of one input share Baseline.
type Tester struct {
	Profile      ProgramProfile
	Capabilities Capabilities
	Backend      Backend
	Baseline     *Baseline
	Confirmed    *ConfirmedFindings
	// Pool is nil if no other run can go on.
	Pool Pool

	// simulatedBaselineByPace are the baseline runs of this schedule. A [Baseline] does not keep them, because a campaign has many inputs.
	simulatedBaselineByPace map[input.Pace]*model.History
	// simulatedRunsByRecordOrder are those that lack the dead letters of this schedule.
	simulatedRunsByRecordOrder map[string]*model.History
	// holdsExtendBaselineLock says that this schedule may add a run to Baseline.
	holdsExtendBaselineLock bool
}

// Test returns the run that counts for a schedule, and the checks that have led to it.
func (t *Tester) Test(ctx context.Context, s schedule.Schedule) (Run, []confirm.Step) {
	return t.ConfirmResult(ctx, t.PlayUnconfirmed(ctx, s))
}

// PlayUnconfirmed is the first half of [Tester.Test]. Its result does not count yet.
func (t *Tester) PlayUnconfirmed(ctx context.Context, s schedule.Schedule) Run {
	reference, err := t.firstPassReference(ctx, s)
	if err != nil {
		return Run{Err: err}
	}
	run := t.Backend.Play(ctx, RunSpec{Schedule: s, Shortcuts: t.shortcutsFor(s), reference: reference})
	if run.Err != nil || !t.Capabilities.ExactReplay {
		return run
	}
	// The user's function for records may depend on more than the seed.
	wasReset := t.Baseline.resetIfInputChanged(inputFingerprint(run.History, t.Profile.Delivery))
	if wasReset {
		return t.PlayUnconfirmed(ctx, s)
	}
	return run
}

// shortcutsFor returns those for the first run of a schedule.
func (t *Tester) shortcutsFor(s schedule.Schedule) Shortcuts {
	shortcuts := t.Capabilities.Shortcuts
	if shortcuts == (Shortcuts{}) || !t.Confirmed.allowsShortcuts(s) {
		return Shortcuts{}
	}
	shortcuts.SkipQuietTime = shortcuts.SkipQuietTime && s.Idle() > 0
	// A replay or a smaller schedule is expected to fail, and would then need a second run.
	shortcuts.SkipFaultTime = shortcuts.SkipFaultTime && !t.Confirmed.hasCampaignFailed()
	return shortcuts
}

// ConfirmResult is the second half of [Tester.Test]. The History of its result may have another reference than the backend has given it.
// It stops at the check [confirm.Alone], which only the pool can do.
func (t *Tester) ConfirmResult(ctx context.Context, first Run) (Run, []confirm.Step) {
	defer t.releaseExtendBaselineLock()
	if t.Pool != nil && len(first.Broken) > 0 {
		t.Pool.ReportFailure()
	}
	facts := func(r Run) confirm.Facts {
		f := t.factsForConfirmation(r)
		if ctx.Err() == nil {
			f.Open = t.applicableChecks(r, f)
		}
		return f
	}
	final, steps := confirm.Run(confirm.Mode[Run]{Facts: facts, Do: t.actionsByCheck(ctx)}, first)
	if ctx.Err() == nil {
		t.Confirmed.addCheckedRun(final, steps)
	}
	return final, steps
}

// factsForConfirmation returns the facts of a run without Open.
func (t *Tester) factsForConfirmation(r Run) confirm.Facts {
	if r.Err != nil || r.Inconclusive {
		return confirm.Facts{Failed: r.Err != nil, Unsure: r.Inconclusive, Broken: confirm.Violations(r.Broken)}
	}
	f := confirm.Facts{Broken: r.Broken}
	if len(r.Broken) == 0 {
		f.Questions = t.Confirmed.EvidenceOfNewQuestions(r.Questions)
	} else {
		f.Struck = len(schedule.Strikes(r.History))
	}
	// An exact replay has no luck. If it holds, then because of a late write.
	f.Late = t.Capabilities.ExactReplay || r.GotLateWrite || t.Profile.wroteAfterShortIdleTimeout(r.History)
	return f
}

// applicableChecks returns the checks whose doubt applies to a run. Package confirm skips those that cannot change its findings.
func (t *Tester) applicableChecks(r Run, f confirm.Facts) (checks []confirm.Check) {
	add := func(check confirm.Check, applies bool) {
		if applies {
			checks = append(checks, check)
		}
	}
	getsEarlierRounds := r.IsLaterRound && confirm.IsOnlyStuck(r.Broken) // the pool does that check, which has no shortcuts either
	add(confirm.WithoutShortcuts, r.UsedShortcuts && !getsEarlierRounds)
	if r.Err != nil || r.Inconclusive {
		return checks
	}
	add(confirm.FullRest, r.NeedsFullRest)
	add(confirm.WholeRun, r.EndedAtLoss)
	add(confirm.WithoutDeadLetters, len(r.Broken) == 0 && t.needsRunWithoutDeadLetters(r))
	if len(f.Broken)+len(f.Questions) == 0 {
		return checks
	}
	// Real runs have the full baseline from the start. A simulated run also returns to it after the check "same order", unless
	// that has left no finding: a table that each poll overwrites has lost rows, and is not only a question.
	add(confirm.FullBaseline, t.Capabilities.ExactReplay && !t.Baseline.isFullReference(r.Spec.reference))
	add(confirm.SameOrder, t.recordOrderMayExplain(r, f))
	add(confirm.Alone, r.MayBeDisturbed)
	add(confirm.NewBaseline, !t.Capabilities.SimulatedBaseline)
	add(confirm.LongWait, t.mayGetLateWrite(r))
	return checks
}

// actionsByCheck returns what each check does with a run.
func (t *Tester) actionsByCheck(ctx context.Context) map[confirm.Check]func(Run) Run {
	return map[confirm.Check]func(Run) Run{
		confirm.WithoutShortcuts:   func(r Run) Run { return t.replay(ctx, r, RunSpec{}) },
		confirm.WithShortcuts:      func(r Run) Run { return t.replay(ctx, r, RunSpec{Shortcuts: r.Spec.Shortcuts}) },
		confirm.WithoutDeadLetters: func(r Run) Run { return t.judgeWithoutDeadLetters(ctx, r) },
		confirm.FullBaseline:       func(r Run) Run { return t.judgeByFullBaseline(ctx, r) },
		confirm.SameOrder:          func(r Run) Run { return t.judgeInSameRecordOrder(ctx, r) },
		confirm.FullRest:           func(r Run) Run { return t.replay(ctx, r, RunSpec{FullRest: true}) },
		confirm.WholeRun:           func(r Run) Run { return t.replay(ctx, r, RunSpec{NoEarlyEnd: true}) },
		confirm.NewBaseline:        func(r Run) Run { return t.judgeByExtendedBaseline(ctx, r) },
		confirm.LongWait:           func(r Run) Run { return t.replay(ctx, r, RunSpec{MustWait: true}) },
	}
}

// replay plays the schedule of an earlier run under the conditions in spec.
func (t *Tester) replay(ctx context.Context, earlier Run, spec RunSpec) Run {
	spec.Schedule = earlier.Spec.Schedule
	spec.IsReplay = true
	spec.reference = t.Baseline.FullReference()
	if t.Capabilities.ExactReplay { // it has the same order of records, so the same reference fits
		spec.reference = earlier.Spec.reference
	}
	return t.Backend.Play(ctx, spec)
}

// judgeByReference judges a run again, by another reference.
func (t *Tester) judgeByReference(r Run, reference *props.Reference) Run {
	r.Spec.reference, r.Spec.referenceWithoutDeadLetters = reference, nil
	return t.judgeByClaimsEvent(r, t.Profile.deliveryWithReference(reference).Note(r.History))
}

// judgeByClaimsEvent judges a copy of a run's history, in which note replaces that with the claims.
func (t *Tester) judgeByClaimsEvent(r Run, note model.Event) Run {
	r.History = confirm.Unjudged(r.History)
	r.History.Append(note)
	r.Findings = t.Backend.Judge(r)
	return r
}
