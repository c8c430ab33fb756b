package campaign

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// perWorker is how many schedules a worker gets at once, so that the workers seldom wait for one long run.
const perWorker = 4

// workersFor returns how many runs of a program can go on at once. They mostly wait, except while it starts.
func workersFor(startup time.Duration) int {
	const usualRun, mostPerCore, most = 5 * time.Second, 4, 16
	perCore := min(max(int(usualRun/max(startup, 1)), 1), mostPerCore)
	return min(runtime.NumCPU()*perCore, most)
}

// runner plays the schedules of one campaign.
type runner struct {
	Subject
	Options
	ctx    context.Context
	began  time.Time
	broken map[*model.History]*Run
	out    Outcome
}

// played is the end of a run.
type played struct {
	run *Run
	err error
}

func (p played) failed() bool  { return p.err != nil || len(p.run.Broken) > 0 }
func (p played) suspect() bool { return p.err != nil || p.run.suspect() }

// late reports whether the time for new runs is over.
func (r *runner) late() bool { return r.For > 0 && time.Since(r.began) > r.For }

// playAll is Play of a [sim.Runner]. It ends early after a failure, and when the time is over.
func (r *runner) playAll(batch []schedule.Schedule) (results []*sim.Result, _ error) {
	if r.Workers == 1 {
		batch = batch[:1]
	}
	all := r.together(batch)
	defer func() {
		for _, p := range all {
			r.discard(p)
		}
	}()
	for i, last := 0, false; len(all) > 0 && !last; i++ {
		last = r.ends(all[0])
		if len(batch) > 1 && all[0].suspect() && r.ctx.Err() == nil {
			all[0] = r.alone(batch[i], all[0])
		}
		p := all[0]
		if p.err != nil {
			return nil, p.err
		}
		all = all[1:]
		if err := r.Accept(r.ctx, p.run); err != nil {
			return nil, err
		}
		if p.failed() {
			r.broken[p.run.History] = p.run
		}
		results = append(results, p.run.result())
	}
	return results, nil
}

// ends reports whether the runs after this one are probably not needed.
func (r *runner) ends(p played) bool { return p.err != nil || p.failed() && !r.KeepGoing }

// together plays the first schedules of a batch, several at once. A run that ends the batch interrupts those after it.
func (r *runner) together(batch []schedule.Schedule) []played {
	all, started := make([]played, len(batch)), 0
	busy := make(chan struct{}, r.Workers)
	var running sync.WaitGroup
	next := r.ctx
	for i, s := range batch {
		if busy <- struct{}{}; i > 0 && (next.Err() != nil || r.late()) {
			break
		}
		own := next
		later, cancel := context.WithCancel(own)
		defer cancel()
		next, started = later, i+1
		r.announce(i, s)
		running.Go(func() {
			if all[i].run, all[i].err = r.Play(own, s); r.ends(all[i]) {
				cancel()
			}
			<-busy
		})
	}
	running.Wait()
	return all[:started]
}

// alone repeats a run, because runs can disturb each other through a shared port or file, or by their load. Only the
// new result counts. If that one is fine, all later runs are alone, too. A failure that needs luck gets two tries.
func (r *runner) alone(s schedule.Schedule, first played) played {
	p := first
	for try := 0; try == 0 || try == 1 && first.failed() && !p.failed(); try++ {
		r.discard(p)
		r.Tell("again, alone: " + Describe(s))
		p.run, p.err = r.Play(r.ctx, s)
	}
	if !p.suspect() {
		r.Workers = 1
	}
	if first.err == nil && first.failed() && !p.failed() {
		r.out.Warnings = append(r.out.Warnings, fmt.Sprintf("a run broke %s beside other runs, but held twice alone, so it "+
			"does not count. The test %s: %s", first.run.Broken[0].Property, Describe(s), first.run.Broken[0].Witness))
	}
	return p
}

func (r *runner) discard(p played) {
	if p.run != nil && r.drop != nil {
		r.drop(p.run)
	}
}

// announce tells that a run of a batch begins.
func (r *runner) announce(i int, s schedule.Schedule) {
	var which string
	switch so := r.out.Report; {
	case so == nil:
	case so.Failure != nil && so.Table != nil:
		which = "shrinking: "
	case so.Schedules+i < so.Planned && r.Schedules == 0:
		which = fmt.Sprintf("run %d of at least %d: ", so.Schedules+i, so.Planned-1)
	default:
		which = fmt.Sprintf("run %d: ", so.Schedules+i)
	}
	r.Tell(which + Describe(s))
}

// Describe says what a test did in a run, without the subject.
func Describe(s schedule.Schedule) string {
	text := schedule.Sentences(s.Faults)
	if text == "" {
		text = "caused no fault"
	}
	if s.Input != "" {
		text += " (input: " + s.Input + ")"
	}
	return text
}
