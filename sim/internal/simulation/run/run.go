package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/facts/offsets"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/boundary"
	"github.com/hopcheck/hopcheck/sim/internal/servers/classic"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/internal/servers/s3"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/overlay"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/probes"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/watchdog"
	"github.com/hopcheck/hopcheck/sim/internal/util/harness"
	"github.com/hopcheck/hopcheck/sim/internal/util/memnet"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// dialTime is how long a new connection takes, in virtual time. It takes dialApart longer for each further broker.
const (
	dialTime  = 300 * time.Microsecond
	dialApart = 7 * time.Microsecond
)

// refusedAfter is how long a dial takes to fail while the brokers are down. Without it, clients that dial again at
// once would stop virtual time.
const refusedAfter = 250 * time.Millisecond

// startApart is the time between the starts of two processes, so that their timers do not coincide.
const startApart = 1700 * time.Microsecond

// Play runs w once under a schedule, in virtual time. An error means that the run could not be finished. The caller
// has checked both, and that a changed Go has built the program. Do not call Play concurrently. It does not fail t.
// Until t ends or [Unsteady] is called, the process has one scheduler, and collects garbage only between runs.
func Play(t *testing.T, w World, s schedule.Schedule) (*Result, error) {
	if err := w.prepareServices(s.Seed); err != nil {
		return nil, err
	}
	defer steadyFor(t)()
	restore, done := keepOutput()
	defer done()
	defer watchdog.Watch(w.Name, s, restore)()
	defer overlay.Runtime.TestCodeEnds(nil)
	r := newRun(w)
	r.probes = probes.Record()
	var res *Result
	func() {
		// If goroutines are left when the run is over, synctest panics here, because they are deadlocked.
		defer func() {
			if p := recover(); p != nil && res == nil {
				r.failed(harness.Panicked(harness.AnyCode, p))
			}
		}()
		synctest.Test(t, func(*testing.T) { res = r.play(s) })
	}()
	counts, sights := r.probes.Finish()
	if err := r.failure(); err != nil {
		return nil, fmt.Errorf("world %s, seed %d: %w", w.Name, s.Seed, err)
	}
	res.Branches, res.Sights = counts, sights
	restore()
	logSpin(t, res.spinner)
	return res, nil
}

// run is the state of a run.
type run struct {
	world       World
	gate        *gate
	network     *memnet.Network // of the brokers
	sealed      *sealed         // of the programs
	cluster     *kfake.Cluster
	brokers     []string
	coordinator *classic.Coordinator
	admin       *kgo.Client // of the run itself; the history does not have its requests
	uploads     *s3.Uploads // to World.Objects
	outside     any         // result of World.Outside
	services    []serve.Instance
	asks        *engine.Asks
	probes      *probes.Recorder
	stopping    chan struct{}
	over        bool
	last        last
	// The two parts of tracker get their events only when they are asked: see progress and rested. Their maps draw random numbers, so
	// any other moment would change the digests of saved schedules.
	tracker  engine.Tracker
	resting  resting
	backOff  backOff
	rejoin   offsets.Rejoin
	followed int            // events that the tracker's Advance and rejoin have got
	probed   int            // events that World.Probe has got
	meter    *engine.Meter  // under mu
	kills    map[string]int // crashes by boundary event, "after request OffsetCommit"

	mu          sync.Mutex
	lives       []*life
	printed     int   // lines
	logged      int64 // bytes
	loggedLines int64
	spinner     []uintptr // the stack of the first goroutine that spun while its process lived
	fed         bool
	feeder      *kgo.Client // nil: no input

	away   time.Time            // until then, the brokers are down; under mu
	backAt map[string]time.Time // until then, a program stays down; under mu

	err     atomic.Pointer[error] // of the run itself, not of a program
	running sync.WaitGroup        // goroutines of lives, dead ones too

	busyFakes atomic.Int64 // calls that have not returned
}

// play does one run from beginning to end. It starts the world, runs it with the faults of the schedule, stops it,
// and reads the final state. The caller then judges the history. If the run has failed, it returns nil.
func (r *run) play(s schedule.Schedule) *Result {
	w := r.world
	time.Sleep(max(time.Until(w.Date), 0) + w.Later)
	r.stopping = make(chan struct{})
	if r.failed(r.startServers(s)); r.failure() != nil {
		return nil
	}
	res := new(Result)
	if r.driveAndStop(s, res); r.failure() != nil {
		return nil
	}
	w.Lines.Write(r.gate.hist)
	res.History, res.Kills, res.Unfired = r.gate.hist, r.kills, r.gate.plan.Unfired()
	res.Services, res.spinner = r.services, r.spinner
	_, res.OutsideCrashes = r.outside.(crasher)
	noteLength(res.History)
	// Goroutines that are left must not keep these in memory.
	r.gate.hist, r.gate.view, r.world.Objects, r.uploads, r.cluster, r.services = nil, nil, nil, nil, nil, nil
	return res
}

// driveAndStop stops the world also if a function of the user panics, or ends this goroutine.
func (r *run) driveAndStop(s schedule.Schedule, res *Result) {
	defer func() { r.checkFakesReturned(res.Drained) }()
	defer r.close()
	defer r.guard(func() { res.Kept = r.readFinalState() })
	defer r.guard(func() { r.finish(res.Drained) })
	r.guard(func() {
		if res.Traffic = r.prepare(s); r.failure() == nil {
			r.start(res.Traffic)
			res.Drained = r.drive()
			res.Virtual = time.Since(r.gate.start)
		}
	})
}

// readFinalState records what the servers hold, and returns what later runs begin with.
func (r *run) readFinalState() *engine.First {
	if r.endServices(); r.failure() != nil {
		return nil
	}
	if err := r.audit(); err != nil {
		r.failed(fmt.Errorf("audit: %w", err))
	}
	return r.keep()
}

// prepare starts what the user has given the world, draws the input, and fills the stores.
func (r *run) prepare(s schedule.Schedule) Traffic {
	if r.world.Outside != nil {
		r.outside = r.world.Outside()
	}
	r.gate.view.Outside = r.outside
	if r.failed(r.startServices(s.Seed)); r.failure() != nil {
		return Traffic{}
	}
	traffic, err := r.world.Traffic()
	if r.failed(err); err != nil {
		return Traffic{}
	}
	r.world.First = cmp.Or(traffic.First, r.world.First)
	r.fill()
	r.fillServices(traffic.FirstRows)
	r.slowSpinners(traffic)
	return traffic
}

func (r *run) start(t Traffic) {
	r.asks = engine.NewAsks(r.gate.start, r.world.Procs)
	for _, a := range t.Asks {
		r.asks.Add(a)
	}
	r.asks.HoldLast(t.LateRequests)
	r.meter.Expect(t.Inputs, len(t.Asks))
	go r.feed(t.Inputs)
	apart := 1300 * time.Microsecond
	if t.Lookups { // a program may read them once, when it starts
		apart += time.Second
	}
	for _, p := range r.world.Processes {
		if p.Last {
			continue
		}
		for i := range p.Replicas {
			rep := &replica{run: r, process: p, index: i}
			time.AfterFunc(apart, rep.supervise)
			apart += startApart
		}
	}
}

// eventsBefore is about the length of the next history. It is that of the last one, unless only that one was long, as with a flood.
var eventsBefore, lastLength int

func noteLength(h *model.History) {
	const long = 4096
	eventsBefore, lastLength = min(h.Len(), max(lastLength, long)), h.Len()
}

func newRun(w World) *run {
	r := &run{world: w, meter: engine.NewMeter(), kills: make(map[string]int), backAt: make(map[string]time.Time)}
	r.tracker.Rest.Patience = w.Rest
	r.watchNaming()
	current.Store(r)
	return r
}

// startServers starts the network, the brokers and the gate.
func (r *run) startServers(s schedule.Schedule) error {
	w := r.world
	if s.FailsBroker() && w.Brokers > 1 {
		return errors.New("the fault broker brings its own three brokers: leave out World.Brokers, or the fault")
	}
	r.network, r.uploads = new(memnet.Network), new(s3.Uploads)
	r.sealed = &sealed{run: r, behind: make(map[string]string)}
	overlay.Begin(s.Seed, r.sealed)
	overlay.Runtime.Ends(r.ends)
	overlay.Runtime.TestCodeEnds(r.testCodeEnds)
	overlay.Runtime.Prints(r.prints)
	overlay.Runtime.AtExit(r.atExit)
	overlay.Runtime.Hosts(r.host)
	overlay.Runtime.MayChange(r.mayChange)
	overlay.Runtime.Signals(r.relay)
	emptyPool()
	ports := make([]int, w.Brokers)
	for i := range ports {
		ports[i] = 9092 + i
		r.brokers = append(r.brokers, fmt.Sprintf("127.0.0.1:%d", ports[i]))
	}
	names := boundary.NewNames(w.Identify)
	names.ClassifyWith(w.Classify)
	names.FailWith(r.failed)
	err := r.serve(names, s.Seed, r.network.DialContext, kfake.Ports(ports...), kfake.ListenFn(r.listen))
	if err != nil {
		return err
	}
	r.gate = &gate{
		seed: s.Seed, start: time.Now(), names: names, plan: schedule.NewPlan(s.Faults),
		hist: new(model.History), view: model.NewView(), lines: w.Lines, measure: r.measure, probes: r.probes,
		wake: make(chan struct{}, 1), passIdle: r.passWhileResting, coordinator: r.coordinator, hasCluster: s.FailsBroker(),
	}
	r.gate.turn.Lock()
	r.gate.plan.RecordNumber = rows.Number
	r.gate.hist.Grow(eventsBefore + eventsBefore/4)
	return nil
}

// serve starts the brokers of a run and creates its topics. Dial connects to the brokers.
func (r *run) serve(names *boundary.Names, seed uint64, dial boundary.DialFunc, opts ...kfake.Opt) (err error) {
	w := r.world
	r.cluster, err = kfake.NewCluster(append(opts, kfake.BrokerConfigs(w.BrokerConfigs), neverExpires)...)
	if err != nil {
		return fmt.Errorf("starting the brokers of world %s: %w", w.Name, err)
	}
	acceptLogins(r.cluster)
	r.admin, err = kgo.NewClient(kgo.SeedBrokers(r.brokers...), kgo.Dialer(dial), kgo.DisableClientMetrics())
	if err != nil {
		r.cluster.Close()
		return fmt.Errorf("starting the world's own client: %w", err)
	}
	correct(r, names, seed)
	if w.NewPartitions > 0 {
		r.createOnDemand(names)
	}
	if err := createTopics(r.admin, names, w.Topics); err != nil {
		r.admin.Close()
		r.cluster.Close()
		return err
	}
	return nil
}

// dial connects to a broker. Each broker takes a different time, so that two dials at one instant do not return at
// one instant.
func (r *run) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	select {
	case <-time.After(dialTime + dialApart*time.Duration(slices.Index(r.brokers, addr))):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return r.network.DialContext(ctx, network, addr)
}

// dialUnlessAway is dial for processes: it fails while the brokers are down. The run itself can still connect.
func (r *run) dialUnlessAway(ctx context.Context, network, addr string) (net.Conn, error) {
	if !r.brokersAway() {
		return r.dial(ctx, network, addr)
	}
	select {
	case <-time.After(refusedAfter):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return nil, engine.RefusedDial(network)
}

// outage stops the brokers until the given time: the connections of all processes break, and new ones fail. Stored
// data stays, and timeouts on the brokers go on.
func (r *run) outage(until time.Time) {
	r.mu.Lock()
	r.away = until
	r.mu.Unlock()
	for _, l := range r.known() {
		if !l.over && l.tap.Proc != engine.Feeder {
			l.tap.Break()
		}
	}
}

// comeBack ends an outage.
func (r *run) comeBack() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.away = time.Time{}
}

func (r *run) brokersAway() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Now().Before(r.away)
}

// control makes the goroutine that drives the gate call do.
func (r *run) control(l *life, do func()) { r.gate.post(l.tap, do) }

// drive lets crossings through until the world has drained or its time is up, and reports whether it drained. Only
// its goroutine calls synctest.Wait.
func (r *run) drive() bool {
	g := r.gate
	var drainedAt, healedAt, doneAt time.Time // doneAt is drainedAt, but the end of faults does not reset it
	for {
		if r.quiet(); r.failure() != nil {
			return false
		}
		g.collect()
		now := time.Now()
		resumes := g.resume()                     // before processes do anything else
		echoes := max(r.recycles(), r.backsOff()) // until then, clients may still recover from a fault
		if !r.drained() || g.standing() || !g.healed && now.Sub(g.start) < echoes {
			drainedAt, doneAt = time.Time{}, time.Time{}
		} else if drainedAt.IsZero() {
			drainedAt, doneAt = now, cmp.Or(doneAt, now)
		}
		if r.last.done() || r.hasProbeEnded() {
			return true
		}
		var next time.Time // end of this phase, if nothing new happens
		awaits := false    // the request of a fault
		switch {
		case r.last.began():
			next = r.last.until
		case g.healed:
			next = healedAt.Add(r.stuckAfter() + max(0, r.stuckSince().Sub(healedAt)))
		default:
			ends := max(r.world.Safety, g.upAt, g.stopsUntil, echoes)
			if awaits = r.world.WaitsForProgress && g.plan.Awaits(); awaits { // refusals go on while the program still tries
				ends = max(ends, r.progress().Retries.Refused) + r.world.Liveness
			}
			next = g.start.Add(ends)
		}
		if !drainedAt.IsZero() && !r.last.began() {
			wait := cmp.Or(r.world.EndWait, engine.Settle)
			if !g.healed && len(g.plan.Unfired()) > 0 {
				wait = cmp.Or(r.world.Quiet, engine.Quiet)
			}
			if r.world.EndWaitAfterFaults > 0 && g.healed {
				wait = max(wait, r.patience(r.world.EndWaitAfterFaults))
			} else if r.world.EndWaitAfterFaults > 0 && awaits {
				wait = max(wait, r.world.EndWaitAfterFaults+max(0, g.start.Add(r.progress().Retries.Refused).Sub(drainedAt)))
			}
			if g.healed && r.tracker.Advance.Busy(doneAt.Sub(g.start), engine.Settle) {
				wait = max(wait, g.start.Add(r.tracker.Advance.Wrote+engine.LongSettle).Sub(drainedAt))
			}
			if g.healed {
				wait = max(wait, g.start.Add(r.rejoin.Until()).Sub(drainedAt))
			} else if untilStop := g.start.Add(g.stopsUntil).Sub(drainedAt); untilStop > wait {
				wait = untilStop + engine.Quiet // for another replica to take over
			}
			next = earlier(next, drainedAt.Add(wait))
		}
		if !now.Before(next) {
			if g.healed {
				if drainedAt.IsZero() || !r.startLast(now) {
					return !drainedAt.IsZero() && !r.last.began()
				}
				continue
			}
			healedAt, drainedAt = now, time.Time{} // paused processes may still have work to do
			r.comeBack()
			g.heal()
			r.asks.Resume(r.stuckAfter())
			continue
		}
		h, due := g.next()
		if h != nil && !due.After(now) {
			r.decide(h)
			continue
		}
		if h != nil {
			next = earlier(next, due)
		}
		if !resumes.IsZero() {
			next = earlier(next, resumes)
		}
		r.updateShortcut()
		g.rest(next)
	}
}

func (r *run) hasProbeEnded() bool {
	if r.world.Probe == nil {
		return false
	}
	for events := r.gate.hist.Events(); r.probed < len(events); r.probed++ {
		r.world.Probe.Apply(&events[r.probed])
	}
	return r.world.Probe.IsOver(time.Since(r.gate.start))
}

// stuckSince is [engine.Tracker.StuckSince] with all events so far. Without World.WaitsForProgress, the deadline is fixed.
func (r *run) stuckSince() time.Time {
	r.progress()
	return r.gate.start.Add(r.tracker.StuckSince())
}

// stuckAfter returns for how long the programs may make no progress after faults have ended.
func (r *run) stuckAfter() time.Duration {
	return r.progress().Patience(r.world.Liveness, r.world.PerRecord, true)
}

// patience prolongs a wait for a program that will try again.
func (r *run) patience(usual time.Duration) time.Duration {
	return r.progress().Retries.Patience(usual, true)
}

// progress returns the tracker's Advance with all events so far.
func (r *run) progress() *engine.Advance {
	if r.world.WaitsForProgress {
		for events := r.gate.hist.Events(); r.followed < len(events); r.followed++ {
			r.tracker.Advance.Apply(&events[r.followed])
			r.rejoin.Apply(&events[r.followed])
		}
	}
	return &r.tracker.Advance
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// rest waits until something arrives or the time comes.
func (g *gate) rest(until time.Time) {
	if g.timer == nil {
		g.timer = time.NewTimer(time.Until(until))
	} else {
		g.timer.Reset(time.Until(until))
	}
	defer g.timer.Stop()
	g.turn.Unlock()
	defer g.turn.Lock()
	select {
	case <-g.wake:
	case <-g.timer.C:
	}
}

// known returns the lives so far.
func (r *run) known() []*life {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.lives)
}

// drained reports whether all input was processed and all requests were answered.
func (r *run) drained() bool {
	r.mu.Lock()
	fed := r.fed
	r.mu.Unlock()
	return fed && r.asks.Idle() && r.rested() && (r.world.Drained == nil || r.world.Drained(r.gate.view))
}

// finish ends every life, so that nothing changes during the audit. It records responses that no process has
// received.
func (r *run) finish(drained bool) {
	r.over = true
	var open []*life
	var ids []uint64
	for _, l := range r.known() {
		if !l.over {
			open, ids = append(open, l), append(ids, l.id)
		}
	}
	if !drained && r.failure() == nil {
		r.gate.record(nil, model.Event{
			Kind: model.Alert, Op: model.NotDrained, Note: r.stuckAfter().String(), Err: r.asks.Refusing(), Source: r.world.Lines.Waits(ids),
		})
	}
	close(r.stopping)
	slices.SortStableFunc(open, func(a, b *life) int { return strings.Compare(a.tap.Proc, b.tap.Proc) })
	for _, l := range open {
		r.gate.end(l)
	}
	r.gate.clear()
}

// unwinding is how long the goroutines of dead processes may take to end, in virtual time. Those that take longer
// are left behind. They stop for good when virtual time stops with the run.
const unwinding = 10 * time.Second

// close gives the goroutines of the run time to end.
func (r *run) close() {
	r.admin.Close()
	ended := make(chan struct{})
	go func() {
		r.running.Wait()
		close(ended)
	}()
	select {
	case <-ended:
	case <-time.After(unwinding):
	}
	r.cluster.Close()
	r.sealed.close()
	overlay.End()
	http.DefaultClient.CloseIdleConnections() // the next run must not use them
	time.Sleep(time.Minute)                   // until then, goroutines of brokers and clients end by themselves
}
