package story_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/postgres"
)

// The programs of this file overwrite, delete or repeat what they have stored.

func alone(h sim.Hop) sim.Hop {
	h.Replicas = 1
	return h
}

// next counts from 1 in each process.
func (j job) next(counter string) int {
	j.Memory[counter]++
	return j.Memory[counter]
}

func (j job) list(prefix string) (keys []string) {
	j.Try(func() (err error) {
		keys, err = sim.EnvOf(j.Ctx).Objects.List(j.Ctx, prefix, "", 1000)
		return err
	})
	return keys
}

// recovering returns a program that does a job at each start, before it takes parcels.
func recovering(atStart, do func(job), sinks ...sim.Sink) sim.Hop {
	h := alone(each(do))
	consume := h.Run
	h.Sinks, h.Run = sinks, producing(func(ctx context.Context, client *kgo.Client) error {
		j := job{Job: &testprograms.Job{Ctx: ctx, Client: client}}
		atStart(j)
		j.Try(func() error { return consume(ctx) })
		return j.Err
	})
	return h
}

func numbersObjects(cure string) sim.Hop {
	return alone(each(func(j job) {
		j.Put("lake/raw/"+map[string]string{
			uncured: fmt.Sprint(j.next("objects")), "a UUID": "0" + rand.Text(),
			"the first and the last offset": fmt.Sprintf("%d-%d-%d", j.In, j.At, j.At),
		}[cure], j.ID)
	}))
}

func numbersByPartition() sim.Hop {
	return each(func(j job) { j.Put(fmt.Sprintf("lake/raw/%d/part-%d", j.In, j.next(fmt.Sprint(j.In))), j.ID) })
}

func numbersRows() sim.Hop {
	h := alone(storing(func(j job) {
		j.sql("insert into slots values ($1, $2) on conflict (number) do update set id = $2", j.next("rows"), j.ID)
	}))
	h.Services = []sim.Service{postgres.SQL("create table slots (number int primary key, id text)")}
	return h
}

func numbersDocuments() sim.Hop {
	return alone(posting(func(j job) { j.Request(http.MethodPut, fmt.Sprint("/parcels/", j.next("documents")), j.ID) }))
}

// rewritesFromMemory puts all parcels of its process into one object.
func rewritesFromMemory() sim.Hop {
	return alone(hopOf(func(ctx context.Context) error {
		var all []testprograms.Parcel
		return testprograms.Polling(func(j *testprograms.Job) {
			all = append(all, j.Parcels...)
			j.Put("lake/raw/today", lines(all))
		})(ctx)
	}))
}

func commitsAndNumbers() sim.Hop {
	return alone(each(func(j job) {
		j.Commit()
		j.Put(fmt.Sprint("lake/raw/", j.next("objects")), j.ID)
	}))
}

var pendingObjects = sim.Sink{Name: "lake/pending", Role: sim.Ignored}

// spooling stores each poll and commits it. Then it calls finish, which it also does for each object that is left at its start.
func spooling(finish func(j job, key string), recovers bool) sim.Hop {
	h := alone(hopOf(producing(func(ctx context.Context, client *kgo.Client) error {
		j := job{Job: &testprograms.Job{Ctx: ctx, Client: client}}
		if recovers {
			for _, key := range j.list("lake/pending/") {
				j.ID = j.Get(key)
				finish(j, key)
			}
		}
		j.Try(func() error {
			return testprograms.Polling(func(poll *testprograms.Job) {
				for _, p := range poll.Parcels {
					poll.Put("lake/pending/"+p.ID, p.ID)
				}
				poll.Commit()
				for _, p := range poll.Parcels {
					finish(job{Job: poll, Parcel: p}, "lake/pending/"+p.ID)
				}
			})(ctx)
		})
		return j.Err
	})))
	h.Sinks = []sim.Sink{pendingObjects}
	return h
}

func removeAndSend(j job, key string) {
	j.Remove(key)
	j.label()
}

func sendAndRemove(j job, key string) {
	j.label()
	j.Remove(key)
}

func removeAfterAnyResult(j job, key string) {
	j.Failed(j.label)
	j.Remove(key)
}

func spools(cure string) sim.Hop {
	finish := sendAndRemove
	if cure == uncured {
		finish = removeAndSend
	}
	h := spooling(finish, true)
	h.Without = []string{"deploy"} // it recovers only at its start, so it would miss what an old process leaves after that
	return h
}

// takesRowsAtStart keeps parcels in a table until they are sent. At its start, it deletes those that are left, and then sends them.
func takesRowsAtStart() sim.Hop {
	h := storing(func(j job) {
		j.sql("insert into outbox values ($1) on conflict do nothing", j.ID)
		j.Commit()
		j.label()
		j.sql("delete from outbox where id = $1", j.ID)
	})
	consume := h.Run
	h.Run = producing(func(ctx context.Context, client *kgo.Client) error {
		err := connected(ctx, client, testprograms.Parcel{}, func(j job) {
			var left []string
			rows, _ := j.db.Query(ctx, "delete from outbox returning id") // the rows have its error
			left, j.Err = pgx.CollectRows(rows, pgx.RowTo[string])
			for _, j.ID = range left {
				j.label()
			}
		})
		if err != nil {
			return err
		}
		return consume(ctx)
	})
	return alone(h)
}

// locksAndCommits holds a row while it works on a parcel. Nothing takes such a row up again.
func locksAndCommits() sim.Hop {
	return alone(storing(func(j job) {
		j.isNew()
		j.Commit()
		j.label()
		_, err := j.db.Exec(j.Ctx, "delete from inbox where id = $1", j.ID)
		j.Err = errors.Join(j.Err, err)
	}))
}

// compacting joins its small objects at each start. replace stores the new object, and deletes the old ones.
func compacting(replace func(j job, put, remove func())) sim.Hop {
	return compactingAs(rand.Text, replace)
}

// joinsUnderOneName overwrites the joined object with the small ones that a kill has left.
func joinsUnderOneName() sim.Hop {
	return compactingAs(func() string { return "all" }, func(_ job, put, remove func()) { put(); remove() })
}

func compactingAs(name func() string, replace func(j job, put, remove func())) sim.Hop {
	return recovering(func(j job) {
		keys := j.list("lake/small/")
		if len(keys) == 0 {
			return
		}
		var joined strings.Builder
		for _, key := range keys {
			joined.WriteString(j.Get(key))
		}
		replace(j, func() { j.Put("lake/joined/0"+name(), joined.String()) }, func() {
			for _, key := range keys {
				j.Remove(key)
			}
		})
	}, func(j job) { j.Put("lake/small/"+j.ID, j.ID+"\n") }, sim.Sink{Name: "objects lake/joined/*", Role: sim.Results})
}

// emptiesFolder reads nothing, so it is no compaction.
func emptiesFolder() sim.Hop {
	return recovering(func(j job) {
		for _, key := range j.list("lake/raw/") {
			j.Remove(key)
		}
	}, func(j job) { j.Put("lake/raw/"+j.ID, j.ID) })
}

// naming returns a program that must store each record once, under a name.
func naming(name func(r *kgo.Record) string) sim.Hop {
	return claiming(sim.ExactlyOnce, hopOf(func(ctx context.Context) error {
		return testprograms.Consume(ctx, func(ctx context.Context, _ *kgo.Client, r *kgo.Record) error {
			_, err := sim.EnvOf(ctx).Objects.Put(ctx, "lake/raw/"+name(r), r.Value)
			return err
		}, false)
	}))
}

func namesByMinute(cure string) sim.Hop {
	return naming(func(r *kgo.Record) string {
		at := r.Timestamp
		if cure == uncured {
			at = time.Now()
		}
		return fmt.Sprintf("%s/%d-%d", at.UTC().Format("2006/01/02/15/04"), r.Partition, r.Offset)
	})
}

// namesByClock returns a program whose names have the time in some form, and the position of the record.
func namesByClock(format func(now time.Time) string) sim.Hop {
	return naming(func(r *kgo.Record) string {
		return fmt.Sprintf("%d/%s/%d", r.Partition, format(time.Now().UTC()), r.Offset)
	})
}

// namesBatches has one object for the records of a partition in each poll.
func namesBatches(name func([]*kgo.Record) string) sim.Hop {
	return alone(claiming(sim.ExactlyOnce, hopOf(func(ctx context.Context) error {
		client, err := testprograms.Member()
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		j := &testprograms.Job{Ctx: ctx, Client: client}
		for ; ctx.Err() == nil && j.Err == nil; client.AllowRebalance() {
			client.PollFetches(ctx).EachPartition(func(p kgo.FetchTopicPartition) {
				var body strings.Builder
				p.EachRecord(func(r *kgo.Record) { fmt.Fprintf(&body, "%s\n", r.Value) })
				if len(p.Records) > 0 {
					j.Put(fmt.Sprintf("lake/raw/%d/%s", p.Partition, name(p.Records)), body.String())
				}
			})
			j.Commit()
		}
		return j.Err
	})))
}

func firstOffsetAndMinute(all []*kgo.Record) string {
	return fmt.Sprintf("%d/%s", all[0].Offset, time.Now().UTC().Format("2006-01-02T15:04"))
}

func timeOfLastRecord(all []*kgo.Record) string {
	return fmt.Sprint(all[len(all)-1].Timestamp.UnixMilli())
}

// retriesAfterTimeout waits five seconds for a put, and then takes a new name.
func retriesAfterTimeout() sim.Hop {
	return claiming(sim.ExactlyOnce, each(func(j job) {
		for j.Ctx.Err() == nil {
			ctx, cancel := context.WithTimeout(j.Ctx, 5*time.Second)
			_, err := sim.EnvOf(ctx).Objects.Put(ctx, "lake/raw/0"+rand.Text(), []byte(j.ID))
			if cancel(); err == nil {
				return
			}
		}
	}))
}

func indexesByDay() sim.Hop {
	return claiming(sim.ExactlyOnce, posting(func(j job) {
		j.Request(http.MethodPut, time.Now().Format("/parcels-2006.01.02/")+j.ID, j.ID)
	}))
}

// countsAfterDate has a number behind the date that looks like an hour.
func countsAfterDate() sim.Hop {
	return alone(claiming(sim.ExactlyOnce, each(func(j job) {
		j.Put(fmt.Sprintf("lake/raw/%s/%02d", time.Now().Format(time.DateOnly), len(j.list("lake/raw/"))), j.ID)
	})))
}
