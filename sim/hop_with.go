package sim

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// The kinds of input for [Hop].With.
const (
	Tombstones = model.InputTombstones // a record without a value
	Unreadable = model.InputUnreadable // a record to skip, or to make a dead letter of
	Unstorable = model.InputUnstorable // valid JSON that a database may refuse, such as the character 0 in a text
	Large      = model.InputLarge      // a record of 512 KiB
	Aborted    = model.InputAborted    // records of aborted transactions, which must have no effect
	Resent     = model.InputResent     // events that are at two offsets
)

// Hang is a fault for [Hop].With: a connection to a database or a web service stays open, and never answers again. A
// program without a timeout is then stuck.
const Hang = "hang"

// Downtime is a fault: all replicas of a program are killed, and stay down for 10 minutes, or for [Hop].Outage. A simulation
// has it unless Without names it. On the real clock, With must name it.
const Downtime = "downtime"

// Wipe is a fault of `live exec --with`: a process is killed, and starts again with empty folders of --state. A simulation
// has no files, and refuses it.
const Wipe = "wipe"

// OncePerEvent claims [ExactlyOnce], and that an event that is sent twice has its effect once. It adds [Resent] to the
// input.
const OncePerEvent Claim = props.OncePerEventClaim

// withImplied returns h with all that its claims imply. With then has only kinds of input.
func (h Hop) withImplied() Hop {
	for _, verb := range faultplan.OnRequest() {
		if slices.Contains(h.With, verb) {
			h.requested = including(h.requested, verb)
			h.With = slices.DeleteFunc(slices.Clone(h.With), func(kind string) bool { return kind == verb })
		}
	}
	if slices.Contains(h.With, schedule.AddsPartition) {
		h.Changes = including(h.Changes, schedule.AddsPartition)
		h.With = slices.DeleteFunc(slices.Clone(h.With), func(kind string) bool { return kind == schedule.AddsPartition })
	}
	if slices.Contains(h.With, Retries) {
		h.retries, h.With = true, slices.DeleteFunc(slices.Clone(h.With), func(kind string) bool { return kind == Retries })
	}
	if slices.Contains(h.Claims, OncePerEvent) {
		h.Claims, h.With = including(h.Claims, ExactlyOnce), including(h.With, Resent)
	}
	return h
}

// expectTombstones adds them to With if the samples or the settings of the topic show that it has some.
func (h *Hop) expectTombstones() {
	shown := h.source.HasTombstones() || strings.Contains(h.Config["cleanup.policy"], "compact")
	if shown && h.Request == "" && !slices.Contains(h.Without, Tombstones) {
		h.With = including(h.With, Tombstones)
	}
}

func including[T comparable](all []T, one T) []T {
	if slices.Contains(all, one) {
		return all
	}
	return append(slices.Clip(all), one)
}

func (h Hop) checkWith() error {
	for _, kind := range h.With {
		if !slices.Contains(input.Kinds(), kind) {
			faults := strings.Join(append(faultplan.OnRequest(), schedule.AddsPartition), `" or "`)
			return wrongf(`%s: no kind of input is %q; there are %q, and the fault "%s", and %q for requests`,
				withField, kind, input.Kinds(), faults, Retries)
		}
	}
	if len(h.With) > 0 {
		if err := h.plan("", schedule.Schedule{}, rand.New(rand.NewPCG(1, 1))).Check(); err != nil {
			return wrongf("%s: %w", withField, err)
		}
	}
	return nil
}

// addKinds adds the records of Hop.With. The runs before it have none, so that a program that cannot pass them gets a
// verdict.
func (f *finder) addKinds() error {
	if len(f.With) > 0 {
		f.d.With, f.w.Input, f.w.Classify = f.With, f.shaped(f.d.Topic, f.timing.Stamp(schedule.Schedule{})), input.Classify
	}
	return nil
}

// ReferenceInput returns the part of some input from which a reference learns. Under [OncePerEvent] it has each
// event once: a program that repeats an effect does so without faults too.
//
// For Hopcheck's commands.
func (h Hop) ReferenceInput(all []Input) (kept []Input) {
	for _, in := range all {
		same := func(first Input) bool { return bytes.Equal(first.Key, in.Key) && bytes.Equal(first.Value, in.Value) }
		if in.Kind != Resent || !slices.Contains(h.Claims, OncePerEvent) || !slices.ContainsFunc(kept, same) {
			kept = append(kept, in)
		}
	}
	return kept
}

// noAborted is what a hop with [Aborted] must guarantee, whatever it claims.
const noAborted Claim = "skips aborted"

// ofKinds returns the guarantees about requested kinds of input.
func (d delivery) ofKinds() (all []guarantee) {
	if slices.Contains(d.With, Aborted) {
		all = append(all, guarantee{noAborted, true, props.AbortedInput(d.Delivery)})
	}
	if d.claims(OncePerEvent) {
		all = append(all, guarantee{OncePerEvent, true, props.OncePerEvent(d.Delivery)})
	}
	return all
}
