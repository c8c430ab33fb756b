package exec

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/cmd/simrun/screen"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

const (
	// glimpse is for how long a consumer must have stopped to end a run that cannot confirm it.
	glimpse = 2 * time.Second
	// closesIn is how soon after its last work a consumer leaves if it was closed. A later one may have exceeded
	// max.poll.interval.ms while it backs off.
	closesIn = 6 * time.Second
	// mostWithdrawn is how many suspicions of a test are shown that turn out to be wrong.
	mostWithdrawn = 2
)

// earlyEnd ends a run before it has drained, if more time would not change what it shows.
type earlyEnd struct {
	// brief says that the run only shows whether the consumer stops.
	brief bool
	// stopped and lost say why it has ended early. After stopped, it must not count.
	stopped, lost bool
	// lacks says that a later round shows a loss, which another run may not.
	lacks bool

	suspicion *waits.Wait // that was printed
	audited   audited
}

// audited is the state of a run in which it was last searched for a loss.
type audited struct {
	stirred    time.Time
	advanced   time.Duration
	left, long bool
}

// endsEarly reports whether the run ends now, although it has not drained. It also shows what the run waits for.
func (a *attempt) endsEarly(ctx context.Context, s supervise.Status) bool {
	stop, stopped := a.course.members.Stopped(s.Now)
	stop.At = max(stop.At, s.Advanced, s.Now-time.Since(a.seen.last))
	stopped = stopped && !s.Drained && a.uncommitted(s) > 0
	a.show(s, stop, stopped)
	a.watchClock(s)
	if a.series != nil {
		a.series.Stalls(stopped && s.Now-stop.At > max(waits.Long, a.config.LongWait)+glimpse) // by then, a loss has ended it
	}
	if a.watch != nil {
		a.watch.look(s, stop, stopped)
	}
	judgedByCommits := a.base.canJudge && !a.isBaselineRun() && a.World.Rest.Long == 0
	if !judgedByCommits || a.spec.NoEarlyEnd || !s.Ready() || a.uncommitted(s) == 0 {
		return false
	}
	if stopped && s.Now-max(stop.At, s.Calm) >= glimpse && a.cannotConfirm(ctx) {
		a.end.stopped = true
	} else if a.locating == nil && !a.end.brief {
		a.end.lost = a.hasLost(ctx, s, stopped && stop.Left && stop.At-a.course.acted < closesIn)
	}
	return a.end.stopped || a.end.lost
}

// cannotConfirm reports whether the long wait for a stopped consumer belongs to another run.
func (a *attempt) cannotConfirm(ctx context.Context) bool {
	if a.locating != nil {
		return !a.Folder.Stacks().Held()
	}
	if a.end.brief || a.hadShortcuts() {
		return true
	}
	if !a.isLaterRound() || a.end.lacks {
		return false
	}
	h, err := a.roundSoFar(ctx)
	a.end.lacks = err == nil && slices.ContainsFunc(a.base.found.World.Judge(h), isLoss)
	return !a.end.lacks
}

// show puts the wait of a run on the board.
func (a *attempt) show(s supervise.Status, stop waits.Stop, stopped bool) {
	if stopped || !s.Ready() || !a.seen.drained.IsZero() {
		a.course.excused = s.Now
	}
	if !stopped {
		if w := a.end.suspicion; w != nil {
			a.site.warn(fmt.Sprintf("the suspicion is withdrawn: the program went on after %.0f s", time.Since(w.Since).Seconds()))
			if a.end.suspicion = nil; a.shared.withdrawn.Add(1) < mostWithdrawn {
				a.shared.board.Again(*w)
			}
		}
		w := a.reason(s)
		w.Count = a.count(s)
		a.place.Set(w)
		return
	}
	w := waits.Wait{
		For: "a consumer that seems to have stopped", Since: timeOf(s, stop.At), Count: a.count(s),
		State: fmt.Sprintf("Suspicion: the process lives, but it %s. %s", stop.Text(), a.records(s)),
		Advice: fmt.Sprintf("It may only back off, so the test waits up to %v. A program that exits when its consumer stops "+
			"is restarted at once", a.stuckAfter()),
		More: func() string {
			log := a.logOf(stop.Proc, stop.Life)
			if task := waits.StoppedTask(log); task != "" {
				return "\n  " + task + waits.Quote(log)
			}
			return waits.Quote(log)
		},
	}
	if a.traits.Connect {
		w.Advice = fmt.Sprintf("The test waits up to %v for the task to come back", a.stuckAfter())
	}
	if a.place.Set(w) {
		a.end.suspicion = &w
	}
}

// hasLost reports whether the program has committed a record and given it up. It gets as long to write it as a program that
// has committed all records. left says that it has closed its consumer.
func (a *attempt) hasLost(ctx context.Context, s supervise.Status, left bool) bool {
	quiet := min(a.idle(s), time.Since(a.seen.idle.LastActivity))
	now := audited{a.seen.idle.LastActivity, s.Advanced, left, quiet >= max(a.patience(a.config.LongWait), a.base.Patience)}
	waited := a.shared.confirmed.HasFailedAfterWait(a.roundSpec().Schedule)
	if now == a.end.audited || !a.seen.commits || !a.course.takes || quiet < a.base.Patience || !now.long && !waited {
		return false
	}
	a.end.audited = now
	h, err := a.roundSoFar(ctx)
	if err != nil || !slices.ContainsFunc(a.base.found.World.Judge(h), isLoss) {
		return false // after an error, it fails again at the end
	}
	a.wait.WaitedInFull = givenUp(a.base.found.Delivery.Account(h).Records, left, a.hasDatabase())
	return a.wait.WaitedInFull
}

func isLoss(b props.Broken) bool { return b.Kind() == props.KindLost }

// givenUp reports whether a program is done with a record that is committed and missing: it has left its group, or
// finished a later record of the partition. Otherwise it may back off. So may the relay of a record in an outbox.
func givenUp(records []props.Fate, left, outbox bool) bool {
	return slices.ContainsFunc(records, func(f props.Fate) bool {
		return f.Lost && (!outbox || len(f.Effects) == 0) && (left || slices.ContainsFunc(records, func(later props.Fate) bool {
			return later.Position.Partition == f.Position.Partition && later.Position.Offset > f.Position.Offset &&
				!later.Lost && len(later.Effects) > len(f.Effects)
		}))
	})
}

// consumerStopsAlone is the quick form of the check "alone" for a run that has had the long wait for a stopped consumer. It
// reports whether the consumer also stops while no other run goes on.
func (t *Program) consumerStopsAlone(ctx context.Context, first *campaign.Run) bool {
	if _, stopped := t.stopIn(first.History); !stopped || first.Folder == "" || !t.discovered().profile().IsStuck(first.History) || t.Found().Delivery.Rest > 0 {
		return false
	}
	a := &attempt{spec: policy.RunSpec{Schedule: first.Schedule}, end: earlyEnd{brief: true}}
	err := t.play(ctx, a, t.Found().World)
	a.Forget()
	return err == nil && a.end.stopped
}

// stopIn returns the consumer that had stopped when a run ended without draining.
func (t *Program) stopIn(h *model.History) (waits.Stop, bool) {
	members := waits.Members{Group: t.Found().Group}
	for i := range h.Events() {
		e := &h.Events()[i]
		if members.Apply(e); supervise.Unfinished(e) {
			return members.Stopped(e.At)
		}
	}
	return waits.Stop{}, false
}

// Unfinished says in sentences why a run has ended before all its records were committed. It returns none for other runs.
func (t *Program) Unfinished(h *model.History) (lines []string) {
	stop, stopped := t.stopIn(h)
	audit, unread := model.Audit(h), 0
	for _, f := range t.Found().Delivery.Account(h).Records {
		if len(f.Effects) == 0 && f.Position.Offset >= audit.Committed(t.Found().Group, t.Found().Topic, f.Position.Partition).Offset {
			unread++
		}
	}
	var log []string
	for _, e := range h.Events() {
		if e.Op == model.Print && e.Proc == stop.Proc && e.Life == stop.Life {
			log = append(log, e.Note)
		}
	}
	if records := screen.Plural(unread, "record"); stopped {
		lines = append(lines, fmt.Sprintf("it stopped with %s unread: the process lives, but it %s", records, stop.Text()))
	} else if h.RunAlert(model.EndedEarly) != nil && unread > 0 {
		lines = append(lines, fmt.Sprintf("the run ended at this loss, with %s unread", records))
	}
	if task := waits.StoppedTask(log); task != "" {
		lines = append(lines, task)
	}
	return lines
}
