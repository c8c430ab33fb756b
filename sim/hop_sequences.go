package sim

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
)

// Retries is for [Hop].With and [Hop].Request: the caller repeats a request that got no response, up to five times, with the
// same headers and the same body. Claim [ExactlyOnce] to test an idempotency key.
const Retries = "retries"

const mostRetries = 5

// caller sends the HTTP requests of each input.
type caller struct {
	requests []string // such as "POST /orders"
	retries  bool
	// stopsEarly lets an equal share of the sequences end after each request.
	stopsEarly bool
}

// begin returns the first request of the input with a number, and its sequence.
func (c caller) begin(n int) (first string, s engine.Sequence) {
	if len(c.requests) == 0 {
		return "", s
	}
	if c.retries {
		s.Retries = mostRetries
	}
	if c.retries || len(c.requests) > 1 {
		s.Requests = c.requests
	}
	if c.stopsEarly { // the sequences of one key end at different requests
		s.Stop = 1 + (n%input.Keys+n/input.Keys)%len(c.requests)
		if len(c.requests) > input.Keys {
			s.Stop = 1 + n%len(c.requests)
		}
	}
	return c.requests[0], s
}

// findStages finds what a sequence has after each of its requests, from one more run in which the callers stop early.
func (f *finder) findStages() error {
	requests := f.w.hop.caller.requests
	if len(requests) < 2 || !f.d.infers() {
		return nil
	}
	if f.Records < len(requests) {
		return wrongf("%s has %d requests, so a run needs at least as many records", requestField, len(requests))
	}
	p := f.paces
	p.world.hop.caller.stopsEarly = true
	p.world.Rest = p.world.Rest.Full() // an order that is not paid may be cancelled by a timer
	runs, err := p.play(f.play, PartPace)
	if err != nil {
		return err
	}
	if len(runs) == 0 {
		return errorf("%w: the program does not come to rest if callers stop in the middle of their sequence, in a run without faults", ErrNotTested)
	}
	stages, unseen, ok := f.d.LearnStages(requests, slices.Concat(f.d.runs, runs)...)
	if !ok {
		return errorf("%w: in a run without faults, no sequence has ended with 2xx for %s, so its effects are not known", ErrNotTested, requests[unseen])
	}
	f.d.Stages = stages
	return nil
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
			return errorf("%w: request %d of %d, %s, got no 2xx in a run without faults. %s", ErrNotTested, nth, of,
				asked[n.Record.ID], model.Printable(answer))
		}
	}
	return nil
}

// idleRequests names the requests of a sequence for which no loss can be found. One that only reads needs no note.
func (d delivery) idleRequests() (all []words) {
	for _, r := range d.Idle() {
		if !strings.HasPrefix(r, "GET ") && !strings.HasPrefix(r, "HEAD ") {
			all = append(all, wordsf("%s is not judged: it adds or changes no row or record with the ID. That is right for a login. "+
				"Otherwise put {id} into a field that it writes", r))
		}
	}
	return all
}
