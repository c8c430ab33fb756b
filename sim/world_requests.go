package sim

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/tap"
)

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

// Route returns t with each input of [model.HTTPRequests] as a request to the first process.
//
// For Hopcheck's commands.
func (w World) Route(t Traffic) Traffic {
	routed, identify := Traffic{Asks: slices.Clip(t.Asks), Lookups: t.Lookups}, w.Synced().Identify
	for _, in := range t.Inputs {
		if in.Topic != model.HTTPRequests {
			routed.Inputs = append(routed.Inputs, in)
			continue
		}
		a := Ask{
			Process: w.Processes[0].Name, At: in.At, Topic: in.Topic, ID: ownID(identify, in),
			Value: in.Value, Headers: in.Headers, Once: true,
		}
		if w.hop.ordered != nil {
			a.Key, _ = w.hop.ordered.Key(a.ID, in.Key)
		}
		a.Says, a.Sequence = w.hop.caller.begin(len(routed.Asks))
		routed.Asks = append(routed.Asks, a)
	}
	return routed
}

// ownID returns the ID of an input, or "". Its other IDs refer to earlier ones.
func ownID(identify tap.Identify, in Input) string {
	ids, _ := identify(tap.Raw{Topic: in.Topic, Key: in.Key, Value: in.Value, Headers: in.Headers})
	return slices.Max(strings.Split(ids, props.And))
}
