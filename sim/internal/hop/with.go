package hop

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/collection"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// withImplied returns h with all that its claims imply. With then has only kinds of input.
func (h Hop) withImplied() Hop {
	for _, verb := range faultplan.OnRequest() {
		if slices.Contains(h.With, verb) {
			h.requested = collection.Including(h.requested, verb)
			h.With = slices.DeleteFunc(slices.Clone(h.With), func(kind string) bool { return kind == verb })
		}
	}
	if slices.Contains(h.With, schedule.AddsPartition) {
		h.Changes = collection.Including(h.Changes, schedule.AddsPartition)
		h.With = slices.DeleteFunc(slices.Clone(h.With), func(kind string) bool { return kind == schedule.AddsPartition })
	}
	if slices.Contains(h.With, Retries) {
		h.retries = true
		h.With = slices.DeleteFunc(slices.Clone(h.With), func(kind string) bool { return kind == Retries })
	}
	if slices.Contains(h.Claims, claims.OncePerEvent) {
		h.Claims = collection.Including(h.Claims, claims.ExactlyOnce)
		h.With = collection.Including(h.With, model.InputResent)
	}
	return h
}

// withTombstones adds them to With if the samples or the settings of the topic show that it has some.
func (h Hop) withTombstones() Hop {
	shown := h.source.HasTombstones() || strings.Contains(h.Config["cleanup.policy"], "compact")
	if shown && h.Request == "" && !slices.Contains(h.Without, model.InputTombstones) {
		h.With = collection.Including(h.With, model.InputTombstones)
	}
	return h
}

func (h Hop) checkWith() error {
	for _, kind := range h.With {
		if !slices.Contains(input.Kinds(), kind) {
			faults := strings.Join(append(faultplan.OnRequest(), schedule.AddsPartition), `" or "`)
			return message.Wrongf(`%s: no kind of input is %q; there are %q, and the fault "%s", and %q for requests`,
				message.WithField, kind, input.Kinds(), faults, Retries)
		}
	}
	if len(h.With) > 0 {
		if err := h.plan("", schedule.Schedule{}, rand.New(rand.NewPCG(1, 1))).Check(); err != nil {
			return message.Wrongf("%s: %w", message.WithField, err)
		}
	}
	return nil
}
