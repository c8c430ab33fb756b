package sim

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/request"
	"github.com/hopcheck/hopcheck/sim/tap"
)

const (
	// A process gets its first requests one by one, so that they are alike in all runs, and then several at once.
	firstRequests, requestsAtOnce = 3, 4
	// afterRefusal keeps a short fault from using up all requests.
	afterRefusal = 250 * time.Millisecond
	listenEvery  = 50 * time.Millisecond
)

// SendRequests sends a process of a hop its share of the HTTP requests, as soon as it listens. Pass the context of
// [Hop].Run: no request is sent after it ends. A simulation calls it by itself.
//
// For Hopcheck's commands.
func SendRequests(ctx context.Context, t request.Template, dial request.Dial) {
	env := EnvOf(ctx)
	if !awaitListener(ctx, dial) {
		return
	}
	env.Report(model.Listens, nil, "")
	busy := make(chan struct{}, requestsAtOnce)
	send := func(a Ask) {
		o := t.SendNext(dial, (*engine.Ask)(&a))
		if env.Inbox.Answer(a, o); o != model.Done {
			time.Sleep(afterRefusal)
		}
		<-busy
	}
	for n := 0; ; n++ {
		busy <- struct{}{}
		switch a, ok := env.Inbox.Next(ctx); {
		case !ok:
			return
		case n < firstRequests:
			send(a)
		default:
			go send(a)
		}
	}
}

func awaitListener(ctx context.Context, dial request.Dial) bool {
	for {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(listenEvery):
		}
		conn, err := dial()
		if err == nil {
			_ = conn.Close() // nothing was sent
		}
		if !errors.Is(err, request.ErrNotListening) {
			return true
		}
	}
}

// processes returns the program, and its relay if it has one.
func (h Hop) processes() []Process {
	if h.Pipeline != nil {
		return h.pipelineProcesses()
	}
	program, relay := h, h
	if h.Request != "" {
		program.Run = h.serving()
	}
	program.Run = withHealthCheck(program.Run, h.Health)
	all := []Process{{Name: "program", Replicas: h.Replicas, Run: program.run}}
	if relay.Run = h.Relay; h.Relay != nil {
		all = append(all, Process{Name: "relay", Replicas: 1, Run: relay.run})
	}
	return all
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

// serving returns Run of a simulated program that gets requests.
func (h Hop) serving() func(context.Context) error {
	t, _ := request.Parse(h.Request) // see checkSource
	return func(ctx context.Context) error {
		go SendRequests(ctx, t, func() (net.Conn, error) { return EnvOf(ctx).dialOwn(t.Port) })
		return h.Run(ctx)
	}
}
