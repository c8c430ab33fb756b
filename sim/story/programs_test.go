package story_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/postgres"
)

// Each function of this file returns a program with one mistake, or with the named cure for it.

// uncured is the name of no cure.
const uncured = ""

func wipes(cure string) sim.Hop {
	start := []string{"drop table if exists notes", "create table if not exists notes (id text primary key)"}
	if cure != uncured {
		start = start[1:]
	}
	h := storing(func(j job) { j.sql("insert into notes values ($1) on conflict do nothing", j.ID) }, start...)
	h.Replicas = 1
	return h
}

func keyed(cure string) sim.Hop {
	h := posting(nil)
	h.Run = func(ctx context.Context) error {
		return testprograms.Consume(ctx, func(ctx context.Context, _ *kgo.Client, r *kgo.Record) error {
			j, id := testprograms.Job{Ctx: ctx}, strings.Split(string(r.Value), `"`)[3]
			j.Request(http.MethodPost, "/parcels", id, map[string]string{
				uncured: fmt.Sprint("offset-", r.Offset), "the ID of the event": id,
				"topic, partition and offset": fmt.Sprintf("%s-%d-%d", r.Topic, r.Partition, r.Offset),
			}[cure])
			return j.Err
		}, false)
	}
	return h
}

func acks(cure string) sim.Hop {
	level := kgo.LeaderAck()
	if cure != uncured {
		level = kgo.AllISRAcks()
	}
	return each(job.label, kgo.DisableIdempotentWrite(), kgo.RequiredAcks(level))
}

// lingering gathers parcels for a second, and commits at shutdown too.
func lingering(cure string) sim.Hop {
	return hopOf(testprograms.Polling(func(j *testprograms.Job) {
		select {
		case <-time.After(time.Second):
		case <-j.Ctx.Done():
			if cure == "Do not commit" {
				j.Err = j.Ctx.Err()
			} else if j.Ctx = context.WithoutCancel(j.Ctx); cure == uncured {
				return
			}
		}
		for _, p := range j.Parcels {
			j.Label(p)
		}
	}))
}

func sendsAndCommits(cure string) sim.Hop {
	if cure != uncured {
		return each(job.label)
	}
	return each(func(j job) { j.Client.Produce(j.Ctx, &kgo.Record{Topic: "labels", Value: []byte(j.ID)}, nil) })
}

func sendsAndAnswers(cure string) sim.Hop {
	return sim.Hop{Request: "POST /parcels", Records: 8, Run: func(ctx context.Context) error {
		client, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.DefaultProduceTopic("labels"))
		if err != nil {
			return err
		}
		defer client.Close()
		server := &http.Server{Addr: ":8080", Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if cure == uncured {
				client.Produce(ctx, kgo.SliceRecord(body), nil)
			} else if client.ProduceSync(ctx, kgo.SliceRecord(body)).FirstErr() != nil {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		})}
		context.AfterFunc(ctx, func() { _ = server.Close() })
		return server.ListenAndServe()
	}}
}

func commitsAndSends(cure string) sim.Hop {
	return each(func(j job) {
		if cure == uncured {
			j.Commit()
		}
		j.label()
	})
}

// trying returns programs that try a request so many times.
func trying(times int) func(string) sim.Hop {
	return func(cure string) sim.Hop {
		return posting(func(j job) {
			for try := 0; try < times || cure == "retry until the write succeeds" || j.Ctx.Err() != nil; try++ {
				if j.Try(j.Ctx.Err); !j.Failed(func() { j.post() }) {
					return
				}
				time.Sleep(time.Second)
			}
			switch cure {
			case "exit the process without a commit":
				j.Err = errors.New("no more tries")
			case "write a dead letter":
				j.park()
			}
		})
	}
}

// triesUntilCancelled also loses a record at SIGTERM, which the table has before repeated errors.
func triesUntilCancelled(cure string) sim.Hop {
	return posting(func(j job) {
		for range 3 {
			if !j.Failed(func() { j.post() }) {
				return
			}
			time.Sleep(time.Second)
		}
		if j.Ctx = context.WithoutCancel(j.Ctx); cure != uncured {
			j.Err = errors.New("no more tries")
		}
	})
}

func marksAndWeighs(cure string) sim.Hop {
	return claiming(sim.ExactlyOnce, storing(func(j job) {
		if cure != uncured {
			j.sql("begin")
			defer j.sql("commit")
		}
		if j.isNew() {
			j.weigh()
		}
	}))
}

func marksAndSends(cure string) sim.Hop {
	return storing(func(j job) {
		switch {
		case j.sql("select from inbox where id = $1", j.ID):
		case cure == uncured:
			j.isNew()
			j.label()
		default:
			j.label()
			j.isNew()
		}
	})
}

func storesAndSends(cure string) sim.Hop {
	if cure == "an outbox" {
		return storing(func(j job) {
			if j.sql("begin"); j.store() {
				j.sql("insert into outbox values ($1)", j.ID)
			}
			if j.sql("commit"); j.sql("select from outbox where id = $1", j.ID) {
				j.label()
				j.sql("delete from outbox where id = $1", j.ID)
			}
		})
	}
	return storing(func(j job) {
		if j.store() || cure != uncured {
			j.label()
		} else if j.Err == nil {
			log.Printf("parcel %s is known", j.ID)
		}
	})
}

func keepsLatest(cure string) sim.Hop {
	return claiming(sim.LatestWins, storing(func(j job) {
		j.sql("insert into latest values ($1, $2, $3) on conflict (depot) do update set id = $2, at = $3 where $4 or latest.at < $3",
			j.Depot, j.ID, j.At, cure == uncured)
	}))
}

func weighs(cure string) sim.Hop {
	if cure != uncured {
		return marksAndWeighs(cure)
	}
	return claiming(sim.ExactlyOnce, storing(job.weigh))
}

func inserts(cure string) sim.Hop {
	if cure != uncured {
		return storing(func(j job) { j.store() })
	}
	return storing(func(j job) { j.sql("insert into parcels values ($1, $2)", j.ID, j.Grams) })
}

func insertsAndSends(cure string) sim.Hop {
	return storing(func(j job) {
		if cure == uncured {
			j.sql("insert into parcels values ($1, $2)", j.ID, j.Grams)
		} else {
			j.store()
		}
		j.label()
	})
}

func charges(cure string) sim.Hop {
	if cure != uncured {
		return claiming(sim.ExactlyOnce, posting(func(j job) { j.post(j.ID) }))
	}
	return claiming(sim.ExactlyOnce, posting(func(j job) { j.post() }))
}

func copies(cure string) sim.Hop {
	if cure == uncured {
		return claiming(sim.ExactlyOnce, each(job.label))
	}
	return claiming(sim.ExactlyOnce, hopOf(func(ctx context.Context) error {
		host, _ := os.Hostname()
		s, err := kgo.NewGroupTransactSession(kgo.SeedBrokers("kafka:9092"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"),
			kgo.TransactionalID(host), kgo.DefaultProduceTopic("labels"))
		if err != nil {
			return err
		}
		defer s.Close()
		j := testprograms.Job{}
		for ctx.Err() == nil && j.Err == nil {
			records := s.PollFetches(ctx).Records()
			j.Try(s.Begin)
			for _, r := range records {
				j.Try(func() error { return s.ProduceSync(ctx, kgo.SliceRecord(r.Value)).FirstErr() })
			}
			j.Try(func() error {
				_, err := s.End(ctx, kgo.TryCommit)
				return err
			})
		}
		return j.Err
	}))
}

// weightless gets one parcel that its table refuses.
func weightless(cure string) sim.Hop {
	h := storing(func(j job) {
		if j.store(); cure != uncured && strings.Contains(fmt.Sprint(j.Err), "23514") {
			j.Err = nil
			j.park()
		}
	})
	h.Record = func(id string, rng *rand.Rand) sim.Input {
		if strings.HasSuffix(id, "5") {
			return sim.Input{Key: []byte("north"), Value: []byte(testprograms.AsJSON(testprograms.Parcel{ID: id}))}
		}
		return testprograms.NewParcel(id, rng)
	}
	return h
}

// outlives has a process that goes on without its consumer, as one with a health check does.
func outlives(cure string) sim.Hop {
	h := each(job.label)
	consume := h.Run
	h.Replicas, h.Run = 1, func(ctx context.Context) error {
		err := consume(ctx)
		if cure == uncured {
			log.Print("the consumer has stopped: ", err)
			<-ctx.Done()
		}
		return err
	}
	return h
}

// idles ends its loop after an error, and leaves its client open.
func idles(cure string) sim.Hop {
	return each(func(j job) {
		if j.label(); j.Err != nil && cure == uncured {
			<-j.Ctx.Done()
		}
	})
}

func skipsKnown(cure string) sim.Hop {
	return hopOf(func(ctx context.Context) error {
		client, err := testprograms.Member()
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		j := &testprograms.Job{Ctx: ctx, Client: client}
		for ; ctx.Err() == nil && j.Err == nil; client.AllowRebalance() {
			for _, r := range client.PollFetches(ctx).Records() {
				var p testprograms.Parcel
				j.Try(func() error { return json.Unmarshal(r.Value, &p) })
				if _, _, err := sim.EnvOf(ctx).Objects.Get(ctx, "parcels/"+p.ID); err != nil {
					j.Put("parcels/"+p.ID, p.ID)
				} else if log.Print("known: ", p.ID); cure == uncured {
					continue
				}
				j.Try(func() error { return client.CommitRecords(ctx, r) })
			}
		}
		return j.Err
	})
}

func joinsLate(cure string) sim.Hop {
	start := kgo.NewOffset().AtEnd()
	if cure != uncured {
		start = start.AtStart()
	}
	return each(job.label, kgo.ConsumeResetOffset(start))
}

// sweeps deletes old markers when it starts.
func sweeps(cure string) sim.Hop {
	age := map[bool]string{true: "5 minutes", false: "8 days"}[cure == uncured]
	h := claiming(sim.ExactlyOnce, storing(func(j job) {
		if j.sql("begin"); j.isNew() {
			j.sql("insert into payments values ($1)", j.ID)
		}
		j.sql("commit")
	}, "delete from inbox where at < now() - interval '"+age+"'"))
	h.Services = []sim.Service{postgres.SQL("create table inbox (id text primary key, at timestamptz default now()); create table payments (id text)")}
	return h
}

// cancelsAtShutdown tries for ever, but takes SIGTERM for a reason to skip the parcel.
func cancelsAtShutdown(cure string) sim.Hop {
	return posting(func(j job) {
		running := j.Ctx
		if j.Err != nil {
			return
		}
		j.Ctx = context.WithoutCancel(running)
		defer func() { j.Ctx = running }()
		for j.Failed(func() { j.post() }) {
			select {
			case <-time.After(5 * time.Second):
			case <-running.Done():
				if cure == uncured {
					j.Commit()
				}
				j.Err = running.Err()
				return
			}
		}
	})
}

// postsFailedOnesLast repeats a parcel that has failed after the others of its poll.
func postsFailedOnesLast(cure string) sim.Hop {
	h := posting(nil)
	h.Records = 20
	h.Run = testprograms.Polling(func(j *testprograms.Job) {
		for open := j.Parcels; len(open) > 0 && j.Ctx.Err() == nil; {
			one := job{Job: j, Parcel: open[0]}
			switch {
			case !j.Failed(func() { one.post(one.ID) }):
				open = open[1:]
			case cure == uncured:
				open = append(open[1:], open[0])
				fallthrough
			default:
				time.Sleep(time.Second)
			}
		}
	})
	return claiming(sim.InOrder, h)
}
