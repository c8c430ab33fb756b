package simulate

import (
	"context"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// inbox is the [scenario.Inbox] of one life.
type inbox struct {
	asks *engine.Asks
	life *tap.Life
}

// Next implements [scenario.Inbox].
func (i *inbox) Next(ctx context.Context) (scenario.Ask, bool) {
	ask, ok := i.asks.Next(ctx, i.life.Proc, i.life)
	if ok {
		i.life.Note(ask.Note("ask", model.NoOutcome))
	}
	return scenario.Ask(ask), ok
}

// Answer implements [scenario.Inbox].
func (i *inbox) Answer(a scenario.Ask, o model.Outcome) {
	if i.asks.Answered(i.life, engine.Ask(a), o) {
		i.life.Note(engine.Ask(a).Note("answer", o))
	}
}
