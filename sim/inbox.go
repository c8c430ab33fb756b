package sim

import (
	"context"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// inbox is the [Inbox] of one life.
type inbox struct {
	asks *engine.Asks
	life *tap.Life
}

// Next implements [Inbox].
func (i *inbox) Next(ctx context.Context) (Ask, bool) {
	ask, ok := i.asks.Next(ctx, i.life.Proc, i.life)
	if ok {
		i.life.Note(ask.Note("ask", model.NoOutcome))
	}
	return Ask(ask), ok
}

// Answer implements [Inbox].
func (i *inbox) Answer(a Ask, o model.Outcome) {
	if i.asks.Answered(i.life, engine.Ask(a), o) {
		i.life.Note(engine.Ask(a).Note("answer", o))
	}
}
