package exec

import (
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/round"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/worker"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// mainClient sends the messages of a worker to the main process.
type mainClient struct {
	link    *worker.Link[mainMessage, workerMessage]
	answers chan mainMessage

	lastWait       string // what the run has last said that it waits for
	lastWaitSentAt time.Time
}

// send sends a message. The main process is on another clock, so this one must not jump while it waits for that.
func (c *mainClient) send(m workerMessage) {
	clock.Stop()
	defer clock.Start()
	c.link.Send(m)
}

// sendAndAwaitAnswer is send with an answer. That is the zero value if the main process has ended.
func (c *mainClient) sendAndAwaitAnswer(m workerMessage) mainMessage {
	clock.Stop()
	defer clock.Start()
	c.link.Send(m)
	return <-c.answers
}

// sendWait passes on what the run waits for, if that is news.
func (c *mainClient) sendWait(wait waits.Wait) {
	if wait.For != c.lastWait || clock.RealSince(c.lastWaitSentAt) > time.Second {
		c.lastWait, c.lastWaitSentAt = wait.For, clock.Real()
		c.send(workerMessage{Wait: &wait})
	}
}

func (c *mainClient) sendWarning(text string) { c.send(workerMessage{Warning: text}) }

func (c *mainClient) reserveIDs(n int) (first int) {
	return c.sendAndAwaitAnswer(workerMessage{IDsToReserve: n}).FirstReservedID
}

// remotePool is the [runPool] of a run in a worker. It passes each call on to the main process.
type remotePool struct {
	env        *testEnv
	main       *mainClient
	nextOrigin *round.Origin
	status     jobStatus
}

func (p *remotePool) updateStatus(field *bool, to bool) {
	if *field != to {
		*field = to
		p.main.send(workerMessage{Status: &p.status})
	}
}

func (p *remotePool) Ready()                { p.updateStatus(&p.status.HasStarted, true) }
func (p *remotePool) ReportFailure()        { p.updateStatus(&p.status.HasFailed, true) }
func (p *remotePool) Stalls(isStalled bool) { p.updateStatus(&p.status.IsStalled, isStalled) }
func (p *remotePool) ReportMissingWrite(missing bool) {
	p.updateStatus(&p.status.IsMissingWrite, missing)
}
func (p *remotePool) Concurrent() bool { return true }

func (p *remotePool) HasMore(func(schedule.Schedule) bool) bool {
	return p.main.sendAndAwaitAnswer(workerMessage{AsksForNextSchedule: true}).HasNextSchedule
}

func (p *remotePool) Next(last *campaign.Run, _ func(schedule.Schedule) bool) (s schedule.Schedule, ok bool) {
	finished := &finishedRound{History: last.History, NextBeginsAt: p.nextOrigin.At}
	text := p.main.sendAndAwaitAnswer(workerMessage{FinishedRound: finished, State: newStateUpdate(p.env)}).NextSchedule
	if text == "" {
		return s, false
	}
	s, err := schedule.Parse(strings.NewReader(text))
	if err != nil {
		panic(err) // the main process takes this round for begun, so the run must have no result
	}
	p.status = jobStatus{HasStarted: true}
	return s, true
}
