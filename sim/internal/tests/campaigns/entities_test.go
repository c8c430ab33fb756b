package campaigns

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/servers/postgres/server/servertest"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/postgres"
)

const (
	created = `{"type":"created","orderId":"ORD-1001","cents":1200,"customer":"Ada Lovelace"}` + "\n"
	paid    = `{"type":"paid","orderId":"ORD-1001"}` + "\n"
	shipped = `{"type":"shipped","orderId":"ORD-1001"}` + "\n"
	deleted = `{"type":"deleted","orderId":"ORD-1001"}` + "\n"
)

type orderEvent struct {
	Type     string `json:",omitempty"`
	OrderID  string
	Customer string `json:",omitempty"`
}

// orders handles one poll. The table has only a status, so a lost "paid" leaves no trace at the end.
type orders struct {
	ctx    context.Context
	db     *pgx.Conn
	client *kgo.Client
	events []orderEvent
}

func (o orders) set(e orderEvent) error {
	statement := "update orders set status = $2 where id = $1"
	if e.Type == "created" {
		statement = "insert into orders values ($1, $2) on conflict do nothing"
	}
	_, err := o.db.Exec(o.ctx, statement, e.OrderID, e.Type)
	return err
}

// advance never goes back to an earlier status, so the order of events does not matter.
func (o orders) advance(e orderEvent) error {
	_, err := o.db.Exec(o.ctx, `insert into orders values ($1, $2) on conflict (id) do update set status = $2
		where orders.status < $2`, e.OrderID, e.Type)
	return err
}

// mirror keeps a copy of each order until it is deleted.
func (o orders) mirror(e orderEvent) error {
	if e.Type == "deleted" {
		_, err := o.db.Exec(o.ctx, "delete from orders where id = $1", e.OrderID)
		return err
	}
	_, err := o.db.Exec(o.ctx, "insert into orders values ($1, $2) on conflict (id) do update set status = $2", e.OrderID, e.Type)
	return err
}

func (o orders) each(do func(orderEvent) error) error {
	for _, e := range o.events {
		if err := do(e); err != nil {
			return err
		}
	}
	return nil
}

func (o orders) send(topic string, e orderEvent) error {
	value, _ := json.Marshal(e)
	return o.client.ProduceSync(o.ctx, &kgo.Record{Topic: topic, Key: []byte(e.OrderID), Value: value}).FirstErr()
}

func (o orders) notify(e orderEvent) error { return o.send("notices", e) }

// route has a topic for each type of event.
func (o orders) route(e orderEvent) error { return o.send(e.Type, e) }

// bill keeps the customer of a new order. Its invoice has nothing of the event that causes it but the ID.
func (o orders) bill(e orderEvent) error {
	if e.Type == "created" {
		_, err := o.db.Exec(o.ctx, "insert into orders values ($1, $2) on conflict do nothing", e.OrderID, e.Customer)
		return err
	}
	if e.Type != "paid" {
		return nil
	}
	invoice := orderEvent{OrderID: e.OrderID}
	if err := o.db.QueryRow(o.ctx, "select status from orders where id = $1", e.OrderID).Scan(&invoice.Customer); err != nil {
		return err
	}
	return o.send("invoices", invoice)
}

// thank writes only for the event in the middle, and nothing of that event but its ID.
func (o orders) thank(e orderEvent) error {
	if e.Type != "paid" {
		return nil
	}
	return o.send("mails", orderEvent{OrderID: e.OrderID, Type: "thanks"})
}

// greet writes to the topic of thank for the first event too.
func (o orders) greet(e orderEvent) error {
	if e.Type == "created" {
		return o.send("mails", e)
	}
	return o.thank(e)
}

// orSetAside makes a dead letter of an event whose result Kafka refuses.
func (o orders) orSetAside(do func(orderEvent) error) error {
	return o.each(func(e orderEvent) error {
		err := do(e)
		if errors.Is(err, kerr.InvalidRecord) {
			return o.send("orders-dlq", e)
		}
		return err
	})
}

func (o orders) inOrder() error { return o.each(o.set) }

// unlessPaid ignores the error of the event in the middle.
func unlessPaid(do func(orderEvent) error) func(orderEvent) error {
	return func(e orderEvent) error {
		if err := do(e); e.Type != "paid" {
			return err
		}
		return nil
	}
}

// byType sorts a poll so that deletes come first, and shipped before paid.
func (o orders) byType(do func(orderEvent) error) error {
	turn := []string{"deleted", "created", "shipped", "paid"}
	slices.SortStableFunc(o.events, func(a, b orderEvent) int { return slices.Index(turn, a.Type) - slices.Index(turn, b.Type) })
	return o.each(do)
}

// folded writes only the last event of each order in a poll.
func (o orders) folded() error {
	all := o.events
	o.events = slices.DeleteFunc(slices.Clone(all), func(e orderEvent) bool {
		return slices.ContainsFunc(all[slices.Index(all, e)+1:], func(later orderEvent) bool { return later.OrderID == e.OrderID })
	})
	return o.each(o.advance)
}

// poll returns the records that come within some time after the first one.
func poll(ctx context.Context, client *kgo.Client, gathers time.Duration) []*kgo.Record {
	records := client.PollFetches(ctx).Records()
	if gathers == 0 {
		return records
	}
	ctx, cancel := context.WithTimeout(ctx, gathers)
	defer cancel()
	for ctx.Err() == nil {
		records = append(records, client.PollFetches(ctx).Records()...)
	}
	return records
}

func ordersProgram(handle func(orders) error, gathers time.Duration, topics ...string) func(context.Context) error {
	return func(ctx context.Context) error {
		db, err := pgx.Connect(ctx, "postgres://app@db/shop?sslmode=disable")
		if err != nil {
			return err
		}
		defer db.Close(ctx)
		client, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.ConsumerGroup("status"), kgo.ConsumeTopics(topics...),
			kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll())
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		for ctx.Err() == nil {
			o := orders{ctx: ctx, db: db, client: client}
			for _, r := range poll(ctx, client, gathers) {
				o.events = append(o.events, orderEvent{})
				if err := json.Unmarshal(r.Value, &o.events[len(o.events)-1]); err != nil {
					return err
				}
			}
			if err := handle(o); err != nil {
				return err
			}
			if err := client.CommitUncommittedOffsets(ctx); err != nil {
				return err
			}
			client.AllowRebalance()
		}
		return nil
	}
}

func eventsIn(t *testing.T, topic, text string) sim.Samples {
	path := filepath.Join(t.TempDir(), topic+".jsonl")
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return sim.Samples{Topic: topic, File: path, Entity: "orderId"}
}

func TestEntities(t *testing.T) {
	servertest.Need(t)
	notices := []sim.Sink{{Name: "table *", Role: sim.Ignored}}
	mirrored := sim.Hop{Sinks: []sim.Sink{{Name: "table orders", Role: sim.Results}}}
	for name, c := range map[string]struct {
		handle  func(orders) error
		topics  bool   // paid comes from another one
		last    string // the event in the place of shipped
		gathers time.Duration
		hop     sim.Hop
		broken  string
		says    []string
	}{
		"correct": {handle: orders.inOrder},
		"swallows an error": {
			handle: func(o orders) error { return o.each(unlessPaid(o.set)) }, broken: "lost/orders",
			says: []string{"status never became paid (event 2 of 3 of its entity)", "event 3: orders/0@", "type=shipped", "write 2: UPDATE orders for event 2", "cause: goes on after an error"},
		},
		"shipped before paid": {
			handle: func(o orders) error { return o.byType(o.set) }, broken: "reordered/orders-events",
			says: []string{"orders/0@1 (event 2 of 3 of its entity) has an effect after the later orders/0@2", "status is created, then shipped, then paid; if events come one by one, it is created, then paid, then shipped"},
		},
		"any order ends right": {handle: func(o orders) error { return o.byType(o.advance) }},
		"folds a poll":         {handle: orders.folded},
		"a notice for each":    {handle: func(o orders) error { return o.each(o.notify) }, hop: sim.Hop{Sinks: notices, Claims: []sim.Claim{sim.AtLeastOnce, sim.InOrder}}},
		"loses a notice": {
			handle: func(o orders) error { return o.each(unlessPaid(o.notify)) }, hop: sim.Hop{Sinks: notices}, broken: "lost/orders",
			says: []string{"2 of 3 rows in topic notices (event 2 of 3 of its entity)"},
		},
		"a topic for each type": {handle: func(o orders) error { return o.orSetAside(o.route) }, hop: sim.Hop{Sinks: notices}},
		"looks up a value":      {handle: func(o orders) error { return o.orSetAside(o.bill) }},
		"loses what it has looked up": {
			handle: func(o orders) error { return o.each(unlessPaid(o.bill)) }, broken: "lost/orders",
			says: []string{"no effect in topic invoices (event 2 of 3 of its entity)", "cause: goes on after an error"},
		},
		"thanks": {handle: func(o orders) error { return o.orSetAside(o.thank) }, hop: sim.Hop{Sinks: notices}},
		"loses its thanks": {
			handle: func(o orders) error { return o.each(unlessPaid(o.thank)) }, broken: "lost/orders",
			says: []string{"(event 2 of 3 of its entity)", "cause: goes on after an error"},
		},
		"greets and thanks": {handle: func(o orders) error { return o.orSetAside(o.greet) }, hop: sim.Hop{Sinks: notices}},
		"greets, and loses its thanks": {
			handle: func(o orders) error { return o.each(unlessPaid(o.greet)) }, broken: "lost/orders",
			says: []string{"(event 2 of 3 of its entity)", "cause: goes on after an error"},
		},
		"loses one type": {
			handle: func(o orders) error { return o.each(unlessPaid(o.route)) }, hop: sim.Hop{Sinks: notices}, broken: "lost/orders",
			says: []string{"no effect in topic paid (event 2 of 3 of its entity)", "cause: goes on after an error"},
		},
		"notices out of order": {
			handle: func(o orders) error { return o.byType(o.notify) }, hop: sim.Hop{Sinks: notices, Claims: []sim.Claim{sim.InOrder}}, broken: "reordered/orders",
		},
		"trusts the order of two topics":    {handle: orders.inOrder, topics: true, broken: "reordered/orders-events"},
		"gathers":                           {handle: orders.inOrder, gathers: 5 * time.Second},
		"gathers and folds":                 {handle: orders.folded, gathers: 5 * time.Second},
		"gathers, and any order ends right": {handle: func(o orders) error { return o.byType(o.advance) }, gathers: 20 * time.Second},
		"gathers, with shipped before paid": {
			handle: func(o orders) error { return o.byType(o.set) }, gathers: 20 * time.Second, broken: "reordered/orders-events",
			says: []string{"if events come one by one, it is created, then paid, then shipped"},
		},
		"gathers, and swallows an error": {
			handle: func(o orders) error { return o.each(unlessPaid(o.set)) }, gathers: 20 * time.Second, broken: "lost/orders",
		},
		"gathers, and trusts the order of two topics": {
			handle: orders.inOrder, topics: true, gathers: 5 * time.Second, broken: "reordered/orders-events",
		},
		"gathers, with notices out of order": {
			handle: func(o orders) error { return o.byType(o.notify) }, gathers: 20 * time.Second,
			hop: sim.Hop{Sinks: notices, Claims: []sim.Claim{sim.InOrder}}, broken: "reordered/orders",
		},
		"deletes first": {
			handle: func(o orders) error { return o.byType(o.mirror) }, last: deleted, hop: mirrored, broken: "reordered/orders-events",
		},
		"gathers, and deletes": {handle: func(o orders) error { return o.each(o.mirror) }, last: deleted, gathers: 5 * time.Second, hop: mirrored},
		"gathers, and deletes first": {
			handle: func(o orders) error { return o.byType(o.mirror) }, last: deleted, gathers: 8 * time.Second, hop: mirrored,
			broken: "reordered/orders-events",
		},
		"gathers for long, and deletes": {
			handle: func(o orders) error { return o.each(o.mirror) }, last: deleted, gathers: 10 * time.Minute, hop: mirrored,
		},
		"gathers for long, and deletes first": {
			handle: func(o orders) error { return o.byType(o.mirror) }, last: deleted, gathers: 10 * time.Minute, hop: mirrored,
			broken: "reordered/orders-events",
		},
		"gathers two topics": {
			handle: func(o orders) error { return o.each(o.advance) }, topics: true, gathers: 5 * time.Second,
			hop: sim.Hop{Sinks: []sim.Sink{{Name: "table orders", Latest: true}}},
		},
		"two topics": {
			handle: func(o orders) error { return o.each(o.advance) }, topics: true, hop: sim.Hop{Sinks: []sim.Sink{{Name: "table orders", Latest: true}}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t, "shipped_before_paid", "looks_up_a_value")
			h := c.hop
			h.Run, h.Input = ordersProgram(c.handle, c.gathers, "orders"), []sim.Samples{eventsIn(t, "orders", created+paid+cmp.Or(c.last, shipped))}
			if c.topics {
				h.Run = ordersProgram(c.handle, c.gathers, "orders", "payments")
				h.Input = []sim.Samples{eventsIn(t, "orders", created), eventsIn(t, "payments", paid), eventsIn(t, "orders", shipped)}
			}
			h.Services = []sim.Service{postgres.SQL("create table orders (id text primary key, status text)")}
			h.Records, h.Replicas, h.Partitions, h.Without = 4, 1, 1, allBut("crash", "error", "delay", "backlog")
			r := campaignOf(t, h, campaign.Campaign{Seed: 1, Part: campaign.TableOnly})
			if r.Failure == nil {
				if c.broken != "" || r.Conclusion.Status != verdict.Held {
					t.Fatalf("want %q broken:\n%s%+v", c.broken, r.Table, r.Conclusion)
				}
				return
			}
			text := strings.Join(strings.Fields(r.Failure.Message("")), " ")
			if got := strings.Join(campaign.Verdict(r.Failure.Broken), ", "); got != c.broken {
				t.Errorf("%s is broken, want %q: %s", got, c.broken, text)
			}
			for _, want := range c.says {
				if !strings.Contains(text, want) {
					t.Errorf("the failure does not say %q: %s", want, text)
				}
			}
		})
	}
}
