package story_test

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
)

// finish lets a job end its poll and commit it, also after SIGTERM.
func finish(j *testprograms.Job) { j.Ctx = context.WithoutCancel(j.Ctx) }

func finishesAndLabels(j job) {
	finish(j.Job)
	j.label()
}

// cancelsItsCommit commits with the context that SIGTERM has cancelled.
func cancelsItsCommit(cure string) sim.Hop {
	if cure != uncured {
		return claiming(sim.NoNeedlessDuplicates, each(finishesAndLabels))
	}
	return claiming(sim.NoNeedlessDuplicates, each(job.label))
}

// readsAlone has a group for each replica.
func readsAlone(cure string) sim.Hop {
	h := claiming(sim.NoNeedlessDuplicates, hopOf(func(ctx context.Context) error {
		group := "labels"
		if cure == uncured {
			group += fmt.Sprint(sim.EnvOf(ctx).Incarnation.Replica)
		}
		return each(finishesAndLabels, kgo.ConsumerGroup(group)).Run(ctx)
	}))
	if h.Replicas = 2; cure == uncured {
		h.Group = "labels0"
	}
	return h
}

// commitsBackwards first commits the offset before a poll, from a memory that is one record too low.
func commitsBackwards(cure string) sim.Hop {
	return claiming(sim.NoNeedlessDuplicates, each(func(j job) {
		finishesAndLabels(j)
		if cure == uncured && j.At > 0 {
			commitAt(j.Job, &kgo.Record{Topic: "orders", Partition: j.In}, j.At-1)
		}
	}))
}

// requeues has two programs that read all parcels. If a request fails, one of them writes the parcel to their topic again.
func requeues(cure string) sim.Hop {
	h, topics := claiming(sim.NoNeedlessDuplicates, posting(nil)), []string{"orders"}
	if cure != uncured {
		topics, h.Sinks = append(topics, "tracking-retry"), []sim.Sink{{Name: "topic tracking-retry", Role: sim.DeadLetters}}
	}
	tracking := each(func(j job) {
		finish(j.Job)
		if j.Failed(func() { j.post(j.ID) }) {
			j.Send(topics[len(topics)-1], j.Depot, "%s", testprograms.AsJSON(j.Parcel))
			time.Sleep(5 * time.Second)
		}
	}, kgo.ConsumerGroup("tracking"), kgo.ConsumeTopics(topics...))
	h.Topic, h.Run, h.Pipeline = "orders", nil, []sim.Program{{Name: "labels", Run: each(finishesAndLabels).Run}, {Name: "tracking", Run: tracking.Run}}
	return h
}

// sendsNewestRow takes only the newest row of its outbox in each pass.
func sendsNewestRow(cure string) sim.Hop {
	where := ""
	if cure == uncured {
		where = "where number = (select max(number) from outbox)"
	}
	h := claiming(sim.InOrder, serving(job.enqueue, relaying(where, job.sendAndDequeue)))
	h.Records = 24 // so that some depot comes twice
	h.Request += "\n\n" + `{"id":"{id}","depot":"d-{n}"}`
	return h
}
