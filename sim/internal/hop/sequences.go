package hop

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
)

// Retries is for [Hop].With and [Hop].Request: the caller repeats a request that got no response, up to five times, with the
// same headers and the same body. Claim [claims.ExactlyOnce] to test an idempotency key.
const Retries = "retries"

// findStages finds what a sequence has after each of its requests, from one more run in which the callers stop early.
func findStages(runs *discoveryRuns, f Found) ([]props.Stage, error) {
	requests := f.World.Hop.Caller.Requests
	if len(requests) < 2 || !f.Behaviour.UsesBaseline() {
		return nil, nil
	}
	if f.Hop.Records < len(requests) {
		return nil, message.Wrongf("%s has %d requests, so a run needs at least as many records", message.RequestField, len(requests))
	}
	p := runs.paces
	p.World.Hop.Caller.StopsEarly = true
	p.World.Rest = p.World.Rest.Full() // an order that is not paid may be cancelled by a timer
	partial, err := p.Play(runs.play, simulate.PartPace)
	if err != nil {
		return nil, err
	}
	if len(partial) == 0 {
		return nil, message.Errorf("%w: the program does not come to rest if callers stop in the middle of their sequence, in a run without faults",
			verdict.ErrNotTested)
	}
	stages, unseen, ok := f.Behaviour.LearnStages(requests, slices.Concat(f.Behaviour.Baseline, partial)...)
	if !ok {
		return nil, message.Errorf("%w: in a run without faults, no sequence has ended with 2xx for %s, so its effects are not known",
			verdict.ErrNotTested, requests[unseen])
	}
	return stages, nil
}

// breaksOff returns an error that names the first request of a sequence that got no 2xx, or nil.
func breaksOff(h *model.History) error {
	asked := make(map[string]string) // by ID
	for n := range model.Notes(h, "ask", "answer") {
		switch nth, of := n.Event.InSequence(); {
		case of == 1 || n.Event.Outcome == model.Done:
		case n.Event.Op == "ask":
			asked[n.Record.ID] = n.Event.Note
		case n.Event.Note != "":
			answer := "The program answered " + n.Event.Note
			if why, unsent := strings.CutPrefix(n.Event.Note, "nothing: "); unsent {
				answer = "It was not sent: " + why
			}
			return message.Errorf("%w: request %d of %d, %s, got no 2xx in a run without faults. %s", verdict.ErrNotTested, nth, of,
				asked[n.Record.ID], model.Printable(answer))
		}
	}
	return nil
}
