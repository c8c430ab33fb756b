package composed

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/sim/clients/internal/client"
)

// process is one start of a program.
type process struct {
	program
	ledger  *ledger
	produce func(topic, key string, value []byte) error

	mu     sync.Mutex
	counts map[string]int

	joining sync.Mutex
	waiting map[string]string // by ID: the step that waits in memory
}

// main returns the function that starts a process.
func (p program) main(l *ledger) func(context.Context) error {
	return func(ctx context.Context) error {
		return (&process{program: p, ledger: l, counts: make(map[string]int), waiting: make(map[string]string)}).run(ctx)
	}
}

func (p program) topics() []string {
	if p.Reads == nil {
		return []string{input}
	}
	return p.Reads
}

// extras are values beside the ID that can differ when a row is written again.
var extras = map[string]func(p *process, s sink, o order) string{
	"time":   func(*process, sink, order) string { return time.Now().UTC().Format(time.RFC3339Nano) },
	"minute": func(*process, sink, order) string { return time.Now().UTC().Format("2006-01-02 15:04") },
	"random": func(*process, sink, order) string { return rand.Text() },
	"count in memory": func(p *process, s sink, o order) string {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.counts[s.Name+o.Customer]++
		return fmt.Sprint(p.counts[s.Name+o.Customer])
	},
}

// write is one request to a sink.
type write struct {
	sink   string
	orders []order
	rows   []row
	body   []byte
}

// run consumes until ctx ends or an error occurs.
func (p *process) run(ctx context.Context) error {
	options := client.Options{
		Broker: broker, Group: cmp.Or(p.Name, group), Topics: p.topics(),
		Batch: p.Batch, Linger: time.Duration(p.Batch-1) * 400 * time.Millisecond, ByTimer: p.Commits == byTimer,
		Async: p.Async, AllAcks: p.AllAcks,
		ByKey: slices.ContainsFunc(p.Sinks, func(s sink) bool { return s.Store == "changelog topic" }),
	}
	if p.Serves {
		options.Group = ""
	}
	kafka, err := client.Open[p.Client](options)
	if err != nil {
		return err
	}
	defer kafka.Close()
	p.produce = func(topic, key string, value []byte) error { return kafka.Produce(ctx, topic, key, value) }
	defer p.startRelay(ctx)()
	if p.Serves {
		return p.serve(ctx)
	}
	return kafka.Consume(ctx, func(records []client.Record, commit func(context.Context) error) error {
		var batch []order
		for _, r := range records {
			batch = append(batch, p.ledger.parse(r.Value, r.Partition, r.Offset))
		}
		return p.handle(ctx, batch, func() error { return commit(ctx) })
	})
}

// handle writes and commits a batch. An error ends the process.
func (p *process) handle(ctx context.Context, batch []order, commit func() error) error {
	write := p.writeAll
	if p.Joins != "" {
		write = p.join
	}
	work := func() error {
		return retry(ctx, p.OnError == retriesBatch, func() error { return write(ctx, batch) })
	}
	return inTurn(work, commit, p.Commits == beforeWriting)
}

// inTurn takes two steps, until an error.
func inTurn(first, second func() error, swapped bool) error {
	if swapped {
		first, second = second, first
	}
	if err := first(); err != nil {
		return err
	}
	return second()
}

func (p *process) writeAll(ctx context.Context, batch []order) error {
	for _, s := range p.Sinks {
		due := slices.DeleteFunc(slices.Clone(batch), func(o order) bool { return len(p.due(s, o)) == 0 })
		for _, w := range p.writes(s, due) {
			err := p.try(ctx, w.orders, func() error { return stores[s.Store].write(ctx, p, w) })
			if err != nil && !p.swallows(ctx, s) {
				return err
			}
		}
	}
	for _, o := range batch {
		var err error
		switch {
		case p.Job != "":
			err = p.try(ctx, []order{o}, func() error { return p.doJob(ctx, o) })
		case p.Sums && p.bills(o):
			body := fmt.Appendf(nil, `{"customer":%q,"cents":%d}`, o.Customer, o.Cents)
			err = p.try(ctx, []order{o}, func() error { return request(ctx, "POST", "bank/balances", body, "") })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// try does a write for some orders, and handles its error.
func (p *process) try(ctx context.Context, orders []order, do func() error) error {
	err := retry(ctx, p.OnError == retriesWrite, do)
	if err != nil && p.OnError == retriesLater {
		time.AfterFunc(2*time.Second, func() { _ = do() })
		return nil
	}
	if err == nil || p.OnError == goesOn {
		return nil
	}
	for _, s := range p.Sinks {
		if p.OnError == parks && s.Purpose == deadLetters || s.Purpose == errorReport {
			for _, w := range p.writes(s, orders) {
				if err = stores[s.Store].write(ctx, p, w); err != nil {
					return err
				}
			}
		}
	}
	return err
}

func retry(ctx context.Context, wanted bool, do func() error) error {
	for left := 3; ; left-- {
		if err := do(); err == nil || !wanted || left == 0 || ctx.Err() != nil {
			return err
		}
		time.Sleep(time.Second)
	}
}

// writes makes the rows of some orders, groups them, and encodes them.
func (p *process) writes(s sink, orders []order) (all []write) {
	for _, o := range orders {
		written := s.entriesOf(o)
		if s.Twice && o.Express {
			written = slices.Repeat(written, 2)
		}
		for i, entry := range written {
			if len(all) == 0 || s.Per == perRow || s.Per == perOrder && i == 0 {
				all = append(all, write{sink: s.Name})
			}
			r := row{ID: o.ID, Entry: entry, Customer: o.Customer, Cents: o.Cents}
			if s.Extra != "" {
				r.Extra = extras[s.Extra](p, s, o)
			}
			w := &all[len(all)-1]
			w.rows, w.orders = append(w.rows, r), slices.Compact(append(w.orders, o))
		}
	}
	for i := range all {
		w := &all[i]
		if s.Format == asInput {
			w.body = must(json.Marshal(w.orders[0]))
		} else {
			w.body = formats[s.Format](w.rows)
		}
		for _, name := range s.Wrappers {
			w.body = wrappers[name](w.body)
		}
		p.ledger.note(w.body, w.rows)
	}
	return all
}
