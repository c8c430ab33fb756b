package main

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"github.com/hopcheck/hopcheck/sim/clients/internal/client"
)

// The topics that have orders.
const input, retries, deadLetters = "orders", "orders-retry", "orders-dlq"

// process is one start of a program. An error ends it, and the test starts it again.
type process struct {
	program
	kafka   client.Client
	db      *pgxpool.Pool
	tasks   *errgroup.Group
	running context.Context // ends at SIGTERM

	mu     sync.Mutex
	buffer []order // of sharedBuffer
}

// order is the value of an input record, in JSON.
type order string

// batch has orders of one partition.
type batch struct {
	topic  string
	orders []order
	commit func() error
}

func (p program) runConsumer(ctx context.Context) error {
	o := client.Options{Group: "billing", Topics: []string{input}, PerPartition: true, Batch: p.batch}
	o.Linger = time.Duration(p.batch-1) * 300 * time.Millisecond
	if p.parks == retries {
		o.Topics = append(o.Topics, retries)
	}
	return p.run(ctx, o, (*process).consume)
}

func (p program) runRelay(ctx context.Context) error {
	return p.run(ctx, client.Options{}, (*process).poll)
}

func (p program) run(ctx context.Context, o client.Options, loop func(*process, context.Context) error) (err error) {
	tasks, working := errgroup.WithContext(ctx)
	started := &process{program: p, tasks: tasks, running: ctx}
	o.Broker, o.AllAcks = cmp.Or(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), "kafka:9092"), true
	if started.kafka, err = client.Open[p.client](o); err != nil {
		return err
	}
	defer started.kafka.Close()
	if p.hasDatabase() {
		if started.db, err = pgxpool.New(ctx, cmp.Or(os.Getenv("DATABASE_URL"), "postgres://app@postgres/shop")); err != nil {
			return err
		}
		defer started.db.Close()
	}
	tasks.Go(func() error { return loop(started, working) })
	if err := tasks.Wait(); !started.stopping() {
		return err
	}
	return nil
}

func (p *process) stopping() bool { return p.running.Err() != nil }

func (p *process) consume(ctx context.Context) error {
	return p.kafka.Consume(ctx, func(records []client.Record, commit func(context.Context) error) error {
		b := batch{topic: records[0].Topic, commit: func() error { return inTime(commit) }}
		for _, r := range records {
			b.orders = append(b.orders, order(r.Value))
		}
		time.Sleep(50 * time.Millisecond) // stands for computing
		return p.handle(p, b)
	})
}

// inTime makes a request with a timeout. SIGTERM does not cancel it.
func inTime(request func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	return request(ctx)
}

func (p *process) invoice(o order) error { return p.write("invoices", o, "") }

// write adds an order to the topic, table or path with this name. The last two drop a repeated key, unless it is empty.
func (p *process) write(name string, o order, key string) error {
	switch p.sink {
	case topic:
		return p.produce(name, o)
	case table:
		return p.sql("insert into "+name+" values (nullif($1, ''), $2) on conflict do nothing", key, string(o))
	}
	return inTime(func(ctx context.Context) error { return post(ctx, name, o, key) })
}

func (p *process) produce(topic string, o order) error {
	return inTime(func(ctx context.Context) error { return p.kafka.Produce(ctx, topic, o.key(), []byte(o)) })
}

// key is the same whenever an order is delivered.
func (o order) key() string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(o))) }

func (p *process) sql(statement string, args ...any) error {
	return inTime(func(ctx context.Context) error {
		_, err := p.db.Exec(ctx, statement, args...)
		return err
	})
}

func post(ctx context.Context, path string, o order, key string) error {
	url := cmp.Or(os.Getenv("BOOKS_URL"), "http://books") + "/" + path
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(string(o)))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	if key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("POST %s: %s", url, response.Status)
	}
	return nil
}
