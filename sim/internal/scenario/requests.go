package scenario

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

// Caller sends the HTTP requests of each input.
type Caller struct {
	Requests []string // such as "POST /orders"
	Retries  bool
	// StopsEarly lets an equal share of the sequences end after each request.
	StopsEarly bool
}

// begin returns the first request of the input with a number, and its sequence.
func (c Caller) begin(n int) (first string, s engine.Sequence) {
	if len(c.Requests) == 0 {
		return "", s
	}
	if c.Retries {
		s.Retries = mostRetries
	}
	if c.Retries || len(c.Requests) > 1 {
		s.Requests = c.Requests
	}
	if c.StopsEarly { // the sequences of one key end at different requests
		s.Stop = 1 + (n%input.Keys+n/input.Keys)%len(c.Requests)
		if len(c.Requests) > input.Keys {
			s.Stop = 1 + n%len(c.Requests)
		}
	}
	return c.Requests[0], s
}

// Route returns t with each input of [model.HTTPRequests] as a request to the first process.
func (w World) Route(t Traffic) Traffic {
	routed := Traffic{Asks: slices.Clip(t.Asks), Lookups: t.Lookups}
	identify := w.Identify
	for _, in := range t.Inputs {
		if in.Topic != model.HTTPRequests {
			routed.Inputs = append(routed.Inputs, in)
			continue
		}
		a := Ask{
			Process: w.Processes[0].Name, At: in.At, Topic: in.Topic, ID: ownID(identify, in),
			Value: in.Value, Headers: in.Headers, Once: true,
		}
		if w.Hop.OrderedRequests != nil {
			a.Key, _ = w.Hop.OrderedRequests.Key(a.ID, in.Key)
		}
		a.Says, a.Sequence = w.Hop.Caller.begin(len(routed.Asks))
		routed.Asks = append(routed.Asks, a)
	}
	return routed
}

// ownID returns the ID of an input, or "". Its other IDs refer to earlier ones.
func ownID(identify tap.Identify, in Input) string {
	ids, _ := identify(tap.Raw{Topic: in.Topic, Key: in.Key, Value: in.Value, Headers: in.Headers})
	return slices.Max(strings.Split(ids, props.And))
}
