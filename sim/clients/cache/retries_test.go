package cache_test

import (
	"context"
	"testing"

	goredis "github.com/redis/go-redis/v9"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

func tryingTwice(work handler) handler {
	return func(ctx context.Context, db *goredis.Client, o order) error {
		if work(ctx, db, o) == nil {
			return nil
		}
		return work(ctx, db, o)
	}
}

// go-redis makes four tries in an outage. Only a program that adds its own is told that it gives up.
func TestCauseTellsWhoRetries(t *testing.T) {
	for want, program := range map[string]handler{
		"goes on after an error":    ignoringErrors(publish),
		"gives up after some tries": ignoringErrors(tryingTwice(publish)),
	} {
		t.Run(want, func(t *testing.T) {
			report, err := campaign.Campaign{World: world(t, program, sim.AtLeastOnce), Seed: 1}.Run(t)
			if err != nil {
				t.Fatal(err)
			}
			f := report.Failure
			if f == nil {
				t.Fatal("held")
			}
			refusesAllTries := f.Schedule.Faults[0].Action.Do == schedule.Down || len(f.Schedule.Faults) >= 4
			if !refusesAllTries || f.Story.Cause == nil || f.Story.Cause.Name != want {
				t.Error(f.Message(""))
			}
			t.Log(f.Story.Text(118))
		})
	}
}
