package supervise

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/example/worlds/database"
	"github.com/hopcheck/hopcheck/sim/internal/facts/offsets"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/proc"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/serverdata"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/util/harness"
)

// look decides whether the world has drained, from the history so far and from what the servers report. The
// history is not enough, because responses of real servers can get lost. It is not safe for concurrent use.
type look struct {
	world      scenario.World
	began      time.Duration
	events     *follower
	view       *model.View
	reader     *serverdata.Reader
	asked      time.Time       // the servers, the last time
	doubted    map[string]bool // keys of objects whose last write has an unknown outcome
	last       int64           // Seq of the last event in the view
	refused    string          // the first refusal of a server, "" for none
	exited     time.Duration   // when a process last ended by itself
	exactUntil time.Duration   // see [exactTimeAfter]
	shutdowns  shutdowns
	collecting collecting
	young      time.Duration
	tracker    *engine.Tracker
	backOff    engine.BackOff
	rejoin     offsets.Rejoin
}

// Times of a look.
const (
	// young is how long it may take until an event is on disk.
	young = 300 * time.Millisecond
	// askEvery is how often the servers are asked while the history says that the world has not drained.
	askEvery = 3 * time.Second
)

func (r *run) newLook() *look {
	view := model.NewView()
	if view.Outside = r.Progress; view.Outside == nil {
		view.Outside = database.NewProgress()
	}
	tracker := cmp.Or(r.Tracker, new(engine.Tracker))
	tracker.Rest.Patience = r.World.Rest
	return &look{
		world: r.World, began: r.Began, events: follow(r.Written), view: view,
		reader: r.reader, doubted: make(map[string]bool), young: r.pace().young, tracker: tracker,
		backOff: engine.BackOff{Beyond: shortFault}, collecting: collecting{isSlow: r.Schedule.Period > 0, mayBeSlow: r.AwaitsFlush != nil},
	}
}

// drained reports whether the world has drained.
func (l *look) drained(ctx context.Context) (bool, error) {
	err := l.read()
	if err != nil || l.world.Drained == nil {
		return err == nil, err
	}
	if l.tracker.Rest.Long > 0 {
		return l.world.Drained(l.view) && proc.Now()-l.began-l.young >= l.tracker.Rest.Until(), nil
	}
	if !l.world.Drained(l.view) && time.Since(l.asked) < askEvery {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookIn)
	defer cancel()
	if err := l.ask(ctx); err != nil {
		return false, nil // a fault can be the reason
	}
	l.asked = time.Now()
	return l.world.Drained(l.view), nil
}

// backsOff reports whether a client may still sleep after a long outage.
func (l *look) backsOff() bool { return proc.Now()-l.began < l.backOff.Until() }

// rejoins reports whether a member that was paused may still commit stale offsets.
func (l *look) rejoins() bool { return proc.Now()-l.began < l.rejoin.Until() }

// read applies the new events.
func (l *look) read() error { return l.events.read(proc.Now()-l.began-l.young, l.apply) }

func (l *look) apply(e *model.Event) {
	l.last = e.Seq
	l.tracker.Apply(e) // first, because Progress of the options may read it
	l.view.Apply(e)
	l.backOff.Apply(e)
	l.rejoin.Apply(e)
	if !l.collecting.onlyGoesOn(e) && !repeatsCommit(l.view, e) {
		l.exactUntil = max(l.exactUntil, e.At+exactTimeAfter(e))
	}
	l.collecting.apply(e)
	l.shutdowns.apply(e, l.world.Hop.Health)
	if l.refused == "" {
		l.refused = refusal(e)
	}
	switch {
	case e.Kind == model.Exit:
		l.exited = e.At
	case e.Op != "put" && e.Op != "putif" && e.Op != "delete":
	case e.Kind == model.Call, e.Kind == model.Return && e.Err != "":
		l.doubted[e.Key] = true
	case e.Kind == model.Return:
		delete(l.doubted, e.Key)
	}
}

// ask adds to the view what the servers report.
func (l *look) ask(ctx context.Context) error {
	found, err := l.reader.Progress(ctx)
	if err != nil {
		return err
	}
	for _, key := range slices.Sorted(maps.Keys(l.doubted)) {
		e, err := l.reader.Object(ctx, key)
		e.Op = "put"
		if errors.Is(err, fs.ErrNotExist) {
			e, err = model.Event{Op: "delete", Key: key}, nil
		}
		if err != nil {
			return err
		}
		e.Kind = model.Return
		found = append(found, e)
	}
	for i := range found {
		found[i].Seq = l.last // later ones of the history count more
		l.view.Apply(&found[i])
	}
	return nil
}

// drained reports whether the world has drained, and whether all input is produced and every fault is over. It is
// no error if a server does not answer, because faults can cause that.
func (r *run) drained(ctx context.Context) (drained, struck bool, err error) {
	idle := r.asks.Idle() && !r.deploying()
	r.mu.Lock()
	ready := idle && r.fed && time.Now().After(r.standing)
	struck = ready && len(r.unfired) == 0
	r.mu.Unlock()
	if err = r.failure(); err == nil && ready {
		drained, err = r.look.drained(ctx)
	} else if err == nil {
		err = r.look.read()
	}
	if err == nil && r.Settled != nil && r.Settled(r.status(drained)) {
		err = errSettled
	}
	return drained, struck, err
}

// doubt checks the servers while a world does not drain.
type doubt struct {
	asked  time.Time
	failed bool // the last time
}

// doubtEvery is how often the servers are checked. Only two failures in a row count.
const doubtEvery = 15 * time.Second

// about checks the servers from time to time, but not while a fault has stopped one. After faults have ended, it
// also checks whether there is space. That stores an object, which programs could see.
func (d *doubt) about(ctx context.Context, r *run, healed bool) error {
	down := !r.hurting.TryLock()
	if !down {
		r.hurting.Unlock()
	}
	if d.asked.IsZero() || down {
		d.asked, d.failed = time.Now(), false
	}
	if time.Since(d.asked) < doubtEvery {
		return nil
	}
	if r.look.refused != "" && !draws(r.Schedule) {
		return errors.New(r.look.refused)
	}
	if clock.Jumps() { // then the broker and S3 are in this process
		d.asked = time.Now()
		return nil
	}
	prefix, needs := r.names().Objects(), r.Needs(r.Target)
	err := r.Target.Reach(ctx, prefix, needs)
	if err == nil && healed {
		needs.Database = false // the check wants free replication slots, which this run may have taken
		err = r.Target.Check(ctx, prefix, needs)
	}
	d.asked = time.Now()
	if err != nil && d.failed {
		return harness.Failed("a server", fmt.Errorf("the run cannot go on: %w", err))
	}
	d.failed = err != nil
	return nil
}
