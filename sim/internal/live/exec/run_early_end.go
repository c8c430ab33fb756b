package exec

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/supervise"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/waits"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

const (
	// minConsumerStopTime is for how long a consumer must have stopped to end a run that cannot confirm it.
	minConsumerStopTime = 2 * time.Second
	// maxConsumerCloseDelay is how soon after its last work a consumer leaves if it was closed. A later one may have exceeded
	// max.poll.interval.ms while it backs off.
	maxConsumerCloseDelay = 6 * time.Second
)

// earlyRunEndCheck ends a run before it has drained, if more time would not change what it shows.
type earlyRunEndCheck struct {
	setup             *runSetup
	progress          *runProgress
	sinkReader        *sinkReader
	confirmedFindings *policy.ConfirmedFindings
	rounds            *roundSeries // may be nil
	// These say what the run is for: see [runRequest].
	onlyChecksConsumerStop, isSourceLineReplay bool

	endedEarlyOnConsumerStop, endedEarlyOnLostRecord bool
	lastLostRecordSearch                             lostRecordSearchState
}

// lostRecordSearchState is the state of a run in which it is searched for a loss. No state is searched twice.
type lostRecordSearchState struct {
	lastActivity                            time.Time
	lastProgress                            time.Duration
	consumerWasClosed, lateWriteWaitElapsed bool
}

// shouldEndNow reports whether the run ends now, and notes why.
func (e *earlyRunEndCheck) shouldEndNow(ctx context.Context, s supervise.Status, stop waits.Stop, isStopped bool) bool {
	mayEndEarly := e.setup.isJudgedByBaseline() && !e.setup.endsWhenIdle() && !e.setup.spec.NoEarlyEnd
	if !mayEndEarly || !s.Ready() || e.progress.uncommittedRecords(s) == 0 {
		return false
	}
	if isStopped && s.Now-max(stop.At, s.Calm) >= minConsumerStopTime && e.consumerStopNeedsReplay() {
		e.endedEarlyOnConsumerStop = true
	} else if !e.isSourceLineReplay && !e.onlyChecksConsumerStop {
		closedConsumer := isStopped && stop.Left && stop.At-e.progress.processes.lastCallOrWriteAt < maxConsumerCloseDelay
		e.endedEarlyOnLostRecord = e.hasLostRecord(ctx, s, closedConsumer)
	}
	return e.endedEarlyOnConsumerStop || e.endedEarlyOnLostRecord
}

// consumerStopNeedsReplay reports whether the long wait for a stopped consumer belongs to another run.
func (e *earlyRunEndCheck) consumerStopNeedsReplay() bool {
	if e.isSourceLineReplay {
		return !e.setup.folder.Stacks().Held()
	}
	if e.rounds.isLaterRound() { // earlier faults may have stopped it, which a replay would lack
		return false
	}
	return e.onlyChecksConsumerStop || e.progress.usedShortcuts()
}

// hasLostRecord reports whether the program has committed a record and given it up. It gets as long to write it as a program that
// has committed all records.
func (e *earlyRunEndCheck) hasLostRecord(ctx context.Context, s supervise.Status, closedConsumer bool) bool {
	p, known, writeTimeout := e.progress, &e.setup.discovered, e.setup.writeTimeout()
	lastActivity := p.activity.idleTimer.LastActivity
	idleTime := min(p.timeWithoutProgress(s), time.Since(lastActivity))
	state := lostRecordSearchState{
		lastActivity: lastActivity, lastProgress: s.Advanced, consumerWasClosed: closedConsumer,
		lateWriteWaitElapsed: idleTime >= max(p.extendTimeoutForRetries(e.setup.longWait()), writeTimeout),
	}
	earlierRunWaited := e.confirmedFindings.FailedAfterLateWriteWait(e.rounds.currentSpec(e.setup.spec).Schedule)
	waitedEnough := state.lateWriteWaitElapsed || earlierRunWaited && idleTime >= writeTimeout
	isConsuming := p.activity.triedCommit && p.processes.isReadyForInput
	if state == e.lastLostRecordSearch || !isConsuming || !waitedEnough {
		return false
	}
	e.lastLostRecordSearch = state
	h, err := e.sinkReader.roundHistorySoFar(ctx)
	if err != nil || !slices.ContainsFunc(known.hop.World.Judge(h), isLoss) {
		return false // after an error, it fails again at the end
	}
	return hasAbandonedCommittedRecord(known.hop.Delivery.Account(h).Records, closedConsumer, e.sinkReader.hasDatabase())
}

func isLoss(b props.Broken) bool { return b.Kind() == props.KindLost }

// hasAbandonedCommittedRecord reports whether a program is done with a record that is committed and missing: it has left its group, or
// finished a later record of the partition. Otherwise it may back off. So may the relay of a record in an outbox.
func hasAbandonedCommittedRecord(records []props.Fate, leftGroup, hasOutbox bool) bool {
	return slices.ContainsFunc(records, func(f props.Fate) bool {
		mayBeInOutbox := hasOutbox && len(f.Effects) > 0
		if !f.Lost || mayBeInOutbox {
			return false
		}
		return leftGroup || slices.ContainsFunc(records, func(other props.Fate) bool {
			isLater := other.Position.Partition == f.Position.Partition && other.Position.Offset > f.Position.Offset
			return isLater && !other.Lost && len(other.Effects) > len(f.Effects)
		})
	})
}

// stoppedConsumerAtEnd returns the consumer that had stopped when a run ended without draining.
func stoppedConsumerAtEnd(h *model.History, group string) (waits.Stop, bool) {
	members := waits.Members{Group: group}
	for i := range h.Events() {
		e := &h.Events()[i]
		members.Apply(e)
		if supervise.Unfinished(e) {
			return members.Stopped(e.At)
		}
	}
	return waits.Stop{}, false
}

// ExplainUncommittedRecords says in sentences why a run has ended before all its records were committed. It returns none for other runs.
func ExplainUncommittedRecords(hop hop.Found, h *model.History) (lines []string) {
	stop, stopped := stoppedConsumerAtEnd(h, hop.Group)
	audit, unread := model.Audit(h), 0
	for _, f := range hop.Delivery.Account(h).Records {
		if len(f.Effects) == 0 && f.Position.Offset >= audit.Committed(hop.GroupOf(f.Position.Topic), f.Position.Topic, f.Position.Partition).Offset {
			unread++
		}
	}
	var log []string
	for _, e := range h.Events() {
		if e.Op == model.Print && e.Proc == stop.Proc && e.Life == stop.Life {
			log = append(log, e.Note)
		}
	}
	if records := fit.Count(unread, "record"); stopped {
		lines = append(lines, fmt.Sprintf("it stopped with %s unread: the process lives, but it %s", records, stop.Text()))
	} else if h.RunAlert(model.EndedEarly) != nil && unread > 0 {
		lines = append(lines, fmt.Sprintf("the run ended at this loss, with %s unread", records))
	}
	if task := waits.StoppedTask(log); task != "" {
		lines = append(lines, task)
	}
	return lines
}
