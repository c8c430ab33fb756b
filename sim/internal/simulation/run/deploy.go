package run

import (
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
)

// Deploy implements [engine.Faults].
func (s strike) Deploy(overlap bool) {
	switch l := s.at.life; {
	case l.over || l.deployed:
	case overlap:
		l.deployed = true
		s.run.gate.leaving = append(s.run.gate.leaving, l)
		close(l.replaced)
	default:
		s.run.retire(l, engine.Replaced)
	}
}

// roll ends the old life of a deploy when the next one has taken its place.
func (r *run) roll(old, next *life) {
	ended := make(chan struct{})
	next.ends.add(func() { close(ended) })
	engine.Rollout(next.progress.Joined(), ended)
	r.control(old, func() { r.retire(old, engine.Replaced) })
}

// retire asks a life to end. why becomes the note of that event.
func (r *run) retire(l *life, why string) {
	if !l.over && !l.asked {
		r.gate.record(l.tap, model.Event{Kind: model.Stop, Note: why})
		r.ask(l)
	}
}
