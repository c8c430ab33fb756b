package supervise

import (
	"slices"
	"syscall"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
)

// deploy replaces a life.
func (r *run) deploy(l *life, overlap bool) {
	if l.deployed.Swap(true) {
		return
	}
	if overlap && !r.NoOverlap {
		close(l.replaced)
	} else {
		r.retire(l, engine.Replaced)
	}
}

// roll ends the old life of a deploy when the next one has taken its place. If that one does not join its group even
// after that, it may have failed on a port or a lock without ending. It is restarted, as by a health check. So is a
// program that listens: it may have joined before it found its port taken. In production, it has its own machine.
func (r *run) roll(old, next *life) {
	engine.Rollout(next.joined, next.gone)
	r.retire(old, engine.Replaced)
	<-old.gone
	select {
	case <-next.joined:
		if r.Listens {
			r.retire(next, engine.Replaced)
		}
	case <-next.gone:
	case <-time.After(engine.JoinIn):
		r.retire(next, engine.Replaced)
	}
}

// retire asks a life to end. why becomes the note of that event.
func (r *run) retire(l *life, why string) {
	if l.Alive() && r.stopping.Err() == nil {
		r.own.Record(model.Event{Kind: model.Stop, Proc: l.replica, Life: l.number, Note: why})
		l.retired.Store(true)
		_ = l.cmd.Process.Signal(syscall.SIGTERM) // it may have ended by now
		go r.killLate(l)
	}
}

// deploying reports whether the old life of a deploy still runs.
func (r *run) deploying() bool {
	return slices.ContainsFunc(r.running(), func(l *life) bool { return l.deployed.Load() })
}
