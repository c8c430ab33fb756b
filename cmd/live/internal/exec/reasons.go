package exec

import (
	"cmp"
	"fmt"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Waits returns what each open run waits for, in sentences, the longest wait first. After the context of [Program.Find] or
// [Program.Test] has ended, these are the runs that were open then. It is safe for concurrent use.
func (t *Program) Waits() []string { return t.shared.board.All() }

// WaitsFor returns a few words for the longest of these waits, or "".
func (t *Program) WaitsFor() string { return t.shared.board.Longest() }

func runName(s schedule.Schedule) string {
	if len(s.Faults) == 0 {
		return "a run without faults"
	}
	return "a run (the test " + campaign.Describe(s) + ")"
}

// timeOf returns a time of a run on the clock.
func timeOf(s supervise.Status, at time.Duration) time.Time { return time.Now().Add(at - s.Now) }

// reason returns what a run waits for, if its consumer has not stopped.
func (a *attempt) reason(s supervise.Status) waits.Wait {
	c := &a.course
	start, starts := a.forMember()
	switch failing := c.failing(); {
	case failing != nil && s.Now >= s.Calm:
		return a.forExits(s, failing)
	case s.Now < s.Calm:
		return forFault()
	case len(c.ending) > 0:
		return waits.Wait{
			For:    "the program to end after SIGTERM",
			Advice: fmt.Sprintf("The test kills it after %v. A program that exits sooner shortens this", engine.Grace),
		}
	case starts:
		return start
	case c.takes && (a.awaitsStream() || a.World.Input == nil && a.seen.log.reads), s.Ready() && a.awaitsConfirmation():
		return a.forLog()
	case !c.takes && !s.Drained && a.seen.drained.IsZero() || a.World.Input == nil:
		return a.forStart(s)
	case s.Deploying:
		return waits.Wait{For: "the new process of a deploy to join its group"}
	case !s.Answered:
		return waits.Wait{For: "responses to its requests", More: a.lastErrors}
	case !s.Fed && a.Schedule.Idle() > 0 && a.course.delivered:
		return waits.Wait{For: "the end of the quiet time"}
	case !s.Fed:
		return waits.Wait{For: "the program to read all partitions and get its input"}
	case a.config.Members != nil && a.behind:
		return waits.Wait{For: "each program to commit its records", Since: timeOf(s, max(s.Advanced, s.Calm)), More: a.lastErrors}
	case a.World.Rest.Long > 0:
		return waits.Wait{
			For: "the output to rest", Since: timeOf(s, max(s.Advanced, s.Calm)),
			State:  fmt.Sprintf("No commit says when the program is done, so nothing counts as missing before %v without a write", a.World.Rest.Long),
			Advice: a.config.unlessGiven("rest", "If it never pauses for so long, add a shorter --rest"),
		}
	case !a.seen.drained.IsZero():
		return a.forLateWrites()
	}
	return a.forRecords(s)
}

// count says how much of its input a run has processed, or "" before the input.
func (a *attempt) count(s supervise.Status) string {
	all := len(a.seen.ids)
	switch {
	case a.World.Input == nil || !a.course.delivered:
		return ""
	case !a.seen.commits:
		return fmt.Sprintf("%d of %d written", a.seen.written, all)
	case a.seen.written == 0: // sums have no IDs
		return fmt.Sprintf("%d of %d committed", a.committed(s), all)
	}
	return fmt.Sprintf("%d written, %d of %d committed", a.seen.written, a.committed(s), all)
}

func (a *attempt) forLateWrites() waits.Wait {
	return waits.Wait{
		For: "late writes", Since: cmp.Or(a.seen.drained, a.seen.last),
		State: fmt.Sprintf("All records are committed, but a buffer or an outbox relay may still write. The first run, and one that "+
			"lacks something, ends after %v without a write", a.patience(a.config.LongWait)),
	}
}

func (a *attempt) forExits(s supervise.Status, p *exits) waits.Wait {
	return waits.Wait{
		For: p.who() + ", which keeps exiting", Since: timeOf(s, max(p.first, s.Calm)),
		State:  fmt.Sprintf("It has ended %d times without progress", p.times),
		Urgent: a.watch != nil && p.proc == relay, // it may only need the tables of a program that still starts
		More:   func() string { return waits.Quote(a.logOf(p.proc, p.life)) },
	}
}

func (a *attempt) forStart(s supervise.Status) waits.Wait {
	w := waits.Wait{For: "the program to start", Since: timeOf(s, a.course.started), State: "It has not begun to take input"}
	switch {
	case a.course.proc == "": // the time so far was that of --reset
		w.Since = time.Time{}
	case a.World.Input == nil && a.watch != nil:
		w.State += fmt.Sprintf(". The test waits up to %v%s", a.site.connectIn(), a.config.unlessGiven("start-timeout", " (--start-timeout)"))
		w.More, w.Advice = a.watch.accountSoFar, a.watch.requestAdvice()
	case a.course.joining:
		w.For, w.Since = "the group to assign partitions", timeOf(s, max(a.course.joined, s.Calm))
		w.Advice = "It may wait for an earlier member. A lower session.timeout.ms shortens this"
	default:
		w.State += ". Each run and each restart needs this time. A quicker start or more cores shorten the test"
	}
	return w
}

// forRecords is the wait for a program that reads, and has not committed all records.
func (a *attempt) forRecords(s supervise.Status) waits.Wait {
	seen, c := a.seen, &a.course
	w := waits.Wait{Since: timeOf(s, max(s.Now-a.idle(s), c.excused)), State: a.records(s)}
	switch wrote := seen.written == len(seen.ids) || seen.written == 0 && seen.visible || !seen.commits && seen.written > 0; {
	case time.Since(w.Since) < waits.Long/2:
		w.For, w.Since = "the program to process its records", time.Time{}
		w.State += a.config.unlessGiven("records", ". It makes progress. Fewer --records shorten each run")
	case wrote && (len(a.Schedule.Faults) == 0 || c.refused || a.base.CommitsRarely):
		if w.For = "a commit"; len(a.Schedule.Faults) > 0 && c.refused {
			w.State += ". A fault has made its last commit fail, so it gets time to try again"
		} else {
			w.Advice = a.commitAdvice()
		}
	case a.watch != nil:
		w.For, w.More = "a write or a commit", a.watch.accountSoFar
		if a.traits.Connect {
			w.Advice = a.commitAdvice()
		}
	default:
		w.For, w.More = "the program to go on", a.lastErrors
		w.Advice = fmt.Sprintf("It counts as stuck after %v without progress. If it backs off, a shorter pause shortens this", a.stuckAfter())
	}
	return w
}

// records says how far the program is.
func (a *attempt) records(s supervise.Status) string {
	text := fmt.Sprintf("It has committed %d of %d records", a.committed(s), len(a.seen.ids))
	if a.seen.written > 0 { // sums have no IDs
		text += fmt.Sprintf(", and written %d", a.seen.written)
	}
	return text
}

func (a *attempt) commitAdvice() string {
	if a.traits.Connect && a.course.advance.Retries.WritesTable {
		return "Iceberg's sink commits every 5 minutes by default, and each run waits for it. To shorten that, set " +
			"iceberg.control.commit.interval-ms=10000 for the connector, and offset.flush.interval.ms=1000 for the worker"
	}
	if a.traits.Connect {
		return "Kafka Connect commits by a timer, once a minute by default, and each run waits for it. To shorten that, set " +
			"offset.flush.interval.ms=1000 in the properties of the worker"
	}
	return "If the program commits by a timer, each run waits for it. To shorten that, set the timer to about a second for the test: " +
		"auto.commit.interval.ms in most clients, commit.interval.ms in Kafka Streams, offset.flush.interval.ms in Kafka Connect"
}
