package supervise

import (
	"slices"
	"syscall"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// deploy replaces a life.
func (r *run) deploy(l *life, overlap bool) {
	if l.deployed.Swap(true) {
		return
	}
	if overlap && !r.NoOverlap {
		close(l.replaced)
	} else {
		r.retire(l)
	}
}

// roll ends the old life of a deploy when the next one has taken its place. If that one does not join its group even
// after that, it may have failed on a port or a lock without ending. It is restarted, as by a health check. So is a
// program that listens: it may have joined before it found its port taken. In production, it has its own machine.
func (r *run) roll(old, next *life) {
	engine.Rollout(next.joined, next.gone)
	r.retire(old)
	<-old.gone
	select {
	case <-next.joined:
		if r.Listens {
			r.retire(next)
		}
	case <-next.gone:
	case <-time.After(engine.JoinIn):
		r.retire(next)
	}
}

// retire asks a life to end for a deploy.
func (r *run) retire(l *life) {
	if l.Alive() && r.stopping.Err() == nil {
		r.own.Record(model.Event{Kind: model.Stop, Proc: l.replica, Life: l.number, Note: engine.Replaced})
		_ = l.cmd.Process.Signal(syscall.SIGTERM) // it may have ended by now
		go l.killLate()
	}
}

// deploying reports whether the old life of a deploy still runs.
func (r *run) deploying() bool {
	return slices.ContainsFunc(r.running(), func(l *life) bool { return l.deployed.Load() })
}
