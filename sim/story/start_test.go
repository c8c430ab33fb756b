package story_test

import (
	"context"
	"log"
	"net/http"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cause"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
)

// pingsOnce starts its consumer only if Kafka answers.
func pingsOnce(cure string) sim.Hop {
	h := each(job.label)
	consume := h.Run
	h.Run = func(ctx context.Context) error {
		client, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"))
		if err != nil {
			return err
		}
		defer client.Close()
		if err = client.Ping(ctx); err == nil {
			return consume(ctx)
		}
		if cure == uncured {
			log.Print("running without Kafka: ", err)
			<-ctx.Done()
		}
		return err
	}
	return h
}

// loadsOnce reads its settings at its start, and labels nothing without them.
func loadsOnce(cure string) sim.Hop {
	h := each(job.label)
	consume := h.Run
	h.Run = func(ctx context.Context) error {
		j := &testprograms.Job{Ctx: ctx}
		j.Get("settings")
		switch {
		case j.Err == nil:
			return consume(ctx)
		case cure == uncured:
			return each(func(job) {}).Run(ctx)
		}
		return j.Err
	}
	return h
}

// loadsSlowly joins its group at once, but opens its port and begins its work only after 45 s.
func loadsSlowly(cure string) sim.Hop {
	h := each(job.label)
	if h.Health = ":8088"; cure != uncured {
		h.Health += "; startup (threshold=30)"
	}
	h.Run = func(ctx context.Context) error {
		loaded, cancel := context.WithTimeout(ctx, 45*time.Second)
		defer cancel()
		context.AfterFunc(loaded, func() { _ = http.ListenAndServe(":8088", nil) })
		return each(func(j job) {
			<-loaded.Done()
			j.label()
		}).Run(ctx)
	}
	return h
}

func TestReplayOfAStart(t *testing.T) {
	play := func(cure string) *campaign.Report {
		h := pingsOnce(cure)
		h.Replicas = 1
		return playOne(t, h, "", `down program/0 life 1 at request ApiVersions 1 among "ApiVersions (start)" for 10s refuses`)
	}
	if f := play(uncured).Failure; f == nil || f.Story.Cause == nil || f.Story.Cause.Name != cause.FailedStart {
		t.Errorf("the wrong program: %v", f)
	}
	if end := play("Exit the process").Conclusion; end.Status != verdict.Held {
		t.Errorf("the correct program: %+v", end)
	}
}
