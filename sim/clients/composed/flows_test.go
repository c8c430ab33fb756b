package composed

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	goredis "github.com/redis/go-redis/v9"
	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// flow is an input that may have several records or requests for each ID, and the programs that it passes.
type flow struct {
	programs []program
	steps    [][]string // of an ID. IDs take these lists in turn
	resends  bool       // the caller repeats a request that got no response
	states   bool       // the Hop names the role of each sink
	correct  bool       // no fault can make it lose anything
}

// The steps of an order, in their order.
const (
	created = "created"
	paid    = "paid"
	shipped = "shipped"
	deleted = "deleted"
)

var allSteps = []string{created, paid, shipped, deleted}

const (
	payments = "payments" // the topic of the step paid, if a program reads two
	inMemory = "memory"
)

// Stores in which a second write adds rows, and those in which it does not.
var (
	appending  = []string{"topic", "topic", "POST", "new objects", "Redis RPUSH", "SQL insert"}
	idempotent = []string{"idempotent POST", "PUT by ID", "objects by ID", "Redis SET by ID", "SQL upsert by ID"}
	anyStore   = slices.Concat(appending, idempotent)
)

// kinds each complete a flow that has one program without sinks.
var kinds = map[string]func(*rapid.T, *flow){
	"requests": func(t *rapid.T, f *flow) {
		p, possible := &f.programs[0], slices.Concat(anyStore, []string{"SQL insert", "SQL upsert by ID"})
		if p.Serves, f.resends = true, !oneIn(t, 3); oneIn(t, 3) {
			f.steps, possible = [][]string{{created, paid}}, appending
		}
		p.Sinks = []sink{plainSink(t, "ledger", possible...), plainSink(t, "invoices", "topic")}
		if oneIn(t, 2) {
			slices.Reverse(p.Sinks)
		}
	},
	"entities": func(t *rapid.T, f *flow) {
		p := &f.programs[0]
		f.steps = [][]string{{created, paid, shipped}, {created, paid, pick(t, deleted, deleted, shipped)}}
		p.Sinks = []sink{plainSink(t, "ledger", "PUT and DELETE", "SQL upsert and delete")}
		if !oneIn(t, 3) {
			p.Sinks = append(p.Sinks, plainSink(t, "invoices", appending...))
		}
		if oneIn(t, 4) {
			p.Reads = []string{input, payments}
		}
	},
	"joins": func(t *rapid.T, f *flow) {
		p := &f.programs[0]
		f.steps, p.Reads, p.Replicas, p.Joins = [][]string{{created, paid}}, []string{input, payments}, 1, inMemory
		if f.correct || !oneIn(t, 3) {
			p.Joins = inRedis
			for _, step := range f.steps[0] {
				half := copySink(step, results, "Redis SET by ID")
				half.Step = step
				p.Sinks = append(p.Sinks, half)
			}
		}
		both := plainSink(t, "shipments", anyStore...)
		both.Joined = true
		p.Sinks = append(p.Sinks, both)
	},
	"pipelines": func(t *rapid.T, f *flow) {
		f.programs[0].Serves = oneIn(t, 4)
		for range pick(t, 1, 1, 2) {
			f.programs = append(f.programs, careful(t))
		}
		for i := range f.programs {
			p, last := &f.programs[i], i == len(f.programs)-1
			if p.Name, p.Replicas = "program-"+"abc"[i:i+1], 1; last || oneIn(t, 2) {
				p.Sinks = append(p.Sinks, plainSink(t, sqlTables[i], anyStore...))
			}
			if !last {
				link := []string{"checked", "billed"}[i]
				p.Sinks, f.programs[i+1].Reads = append(p.Sinks, copySink(link, results, "topic")), []string{link}
			}
		}
	},
}

// flows composes those of one kind. If they are not to be correct, each program has a mistake.
func flows(kind string, correct, states bool) *rapid.Generator[flow] {
	return rapid.Custom(func(t *rapid.T) flow {
		f := flow{programs: []program{careful(t)}, correct: correct, states: states}
		kinds[kind](t, &f)
		for i := range f.programs {
			p := &f.programs[i]
			switch {
			case correct || p.Joins == inMemory:
			case oneIn(t, 3):
				p.Commits = beforeWriting
			case kind == "entities" && oneIn(t, 2):
				p.OnError = retriesLater
			default:
				p.OnError = goesOn
			}
			if p.OnError == parks && p.Serves {
				p.OnError = exits
			} else if p.OnError == parks {
				p.Sinks = append(p.Sinks, copySink(p.topics()[0]+"-dlq", deadLetters, "topic"))
			}
		}
		return f
	})
}

// careful draws a program that loses nothing.
func careful(t *rapid.T) program {
	p := consumer(t)
	p.AllAcks, p.Commits, p.OnError = true, afterWriting, pick(t, exits, retriesWrite, retriesBatch, parks, parks)
	return p
}

func plainSink(t *rapid.T, name string, stores ...string) sink {
	return sink{
		Name: name, Purpose: results, Store: pick(t, stores...), Entries: pick(t, "one", "one", "debit and credit"),
		Per: perOrder, Format: "JSON lines", Extra: pick(t, "", "", "time"),
	}
}

func copySink(name, purpose, store string) sink {
	return sink{Name: name, Purpose: purpose, Store: store, Entries: "one", Per: perOrder, Format: asInput}
}

func (f flow) String() string {
	text := fmt.Sprintf("flow {steps: %v, resends: %v, states: %v, correct: %v}", f.steps, f.resends, f.states, f.correct)
	for _, p := range f.programs {
		text += "\n" + p.String()
	}
	return text
}

// whole returns the first program, with the sinks of all.
func (f flow) whole() program {
	whole := f.programs[0]
	for _, p := range f.programs[1:] {
		whole.Sinks = slices.Concat(whole.Sinks, p.Sinks)
	}
	return whole
}

func (f flow) faults(calm *model.History) *rapid.Generator[[]schedule.Fault] {
	return f.whole().faults(calm)
}

func (f flow) hop(l *ledger) sim.Hop {
	whole := f.whole()
	h := whole.hop(l)
	h.Records, h.Claims = 6, []sim.Claim{sim.ExactlyOnce}
	switch {
	case whole.Serves && f.steps == nil:
		h.Request = "POST /orders/"
	case whole.Serves:
		h.Request = "POST /orders/created\n\n{record}\n\n###\nPOST /orders/paid\n\n{record}\n"
	case f.steps != nil:
		h.Record, h.Input = nil, f.samples()
	}
	if f.resends {
		h.With = []string{sim.Retries}
	}
	if len(f.programs) > 1 {
		for _, p := range f.programs {
			h.Run, h.Pipeline = nil, append(h.Pipeline, sim.Program{Name: p.Name, Run: p.main(l)})
		}
	}
	if f.states {
		roles := map[string]sim.Role{results: sim.Results, deadLetters: sim.DeadLetters}
		for _, s := range whole.Sinks {
			h.Sinks = append(h.Sinks, sim.Sink{Name: fmt.Sprintf(stores[s.Store].name, s.Name), Role: roles[s.Purpose]})
		}
	}
	return h
}

// samples returns the events of the entities, or the partners of a join.
func (f flow) samples() (all []sim.Samples) {
	p := f.programs[0]
	for i, steps := range f.steps {
		for _, step := range steps {
			o := order{ID: fmt.Sprint("900000000", i), Customer: "customer-{n}", Cents: 25, Step: step}
			s := sim.Samples{Topic: input, Value: string(must(json.Marshal(o)))}
			if step == paid && slices.Contains(p.Reads, payments) {
				s.Topic = payments
			}
			if p.Joins == "" {
				s.Entity = "id"
			}
			all = append(all, s)
		}
	}
	return all
}

// serve handles each request as a batch of one order. An error ends only the request, with status 500.
func (p *process) serve(ctx context.Context) error {
	server := &http.Server{Addr: ":8080", Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		answered := false
		if err == nil {
			o := p.ledger.parse(body, 0, 0)
			o.Step = strings.TrimPrefix(r.URL.Path, "/orders/")
			err = p.handle(ctx, []order{o}, func() error {
				answered = true
				w.Header().Set("Content-Length", "0")
				return http.NewResponseController(w).Flush()
			})
		}
		if !answered {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})}
	defer context.AfterFunc(ctx, func() { server.Close() })()
	return server.ListenAndServe()
}

// join keeps each record, and writes the result if its partner is there.
func (p *process) join(ctx context.Context, batch []order) error {
	p.joining.Lock()
	defer p.joining.Unlock()
	for _, o := range batch {
		if err := p.try(ctx, []order{o}, func() error { return p.joinOne(ctx, o) }); err != nil {
			return err
		}
	}
	return nil
}

func (p *process) joinOne(ctx context.Context, o order) error {
	for _, s := range p.Sinks {
		due, err := p.due(s, o) != nil, error(nil)
		if s.Joined {
			due, err = p.hasPartner(ctx, o)
		}
		if due {
			err = stores[s.Store].write(ctx, p, p.writes(s, []order{o})[0])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (p *process) hasPartner(ctx context.Context, o order) (bool, error) {
	if p.Joins == inMemory {
		p.waiting[o.ID] = cmp.Or(p.waiting[o.ID], o.Step)
		return p.waiting[o.ID] != o.Step, nil
	}
	db := goredis.NewClient(&goredis.Options{Addr: redisAddr})
	defer db.Close()
	n, err := db.Exists(ctx, created+":"+o.ID, paid+":"+o.ID).Result()
	return n == 2, err
}
