package run

import (
	"time"

	"github.com/hopcheck/hopcheck/sim/engine"
)

var _ engine.Surroundings = strike{}

// Now implements [engine.Surroundings].
func (s strike) Now() time.Duration { return time.Since(s.run.gate.start) }

// Downs implements [engine.Surroundings].
func (s strike) Downs() []engine.Down { return s.run.gate.downs }

// TakeDown implements [engine.Surroundings].
func (s strike) TakeDown(d engine.Down) {
	g := s.run.gate
	g.downs, g.upAt = append(g.downs, d), max(g.upAt, d.Until)
	time.AfterFunc(d.Until-d.From, g.ring) // the run may be over then
}
