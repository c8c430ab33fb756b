package cache_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	"github.com/hopcheck/hopcheck/sim/redis"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

var (
	schedules = flag.Int("cache.schedules", 40, "for how many schedules each correct program must hold")
	replays   = flag.Uint64("cache.replays", 5, "how many schedules run twice")
)

func record(id string, rng *rand.Rand) sim.Input {
	customer := strings.Fields("ann bob cy dora eve finn gus hal")[rng.IntN(8)]
	return sim.Input{Key: []byte(customer), Value: fmt.Appendf(nil, `{"id":%q,"customer":%q,"cents":%d}`, id, customer, 1+rng.IntN(99))}
}

func world(t *testing.T, h handler, claim sim.Claim) scenario.World {
	t.Helper()
	w, err := simtest.HopWorld(t, sim.Hop{Run: h.run, Record: record, Services: []sim.Service{redis.New()}, Claims: []sim.Claim{claim}})
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func TestPrograms(t *testing.T) {
	for _, p := range []struct {
		name   string
		handle handler
		claim  sim.Claim
		breaks string // the property, or "" if the program is correct
		names  string // its message does
	}{
		{"mark-first", markFirst(invoice), sim.AtLeastOnce, "lost", "topic invoices"},
		{"lock-first", lockFirst(invoice), sim.AtLeastOnce, "lost", "topic invoices"},
		{"mark-then-credit", markFirst(credit), sim.AtLeastOnce, "totals", "keys balance:*"},
		{"credit-then-mark", markLast(credit), sim.AtLeastOnce, "totals", "keys balance:*"},
		{"credit", credit, sim.AtLeastOnce, "totals", "keys balance:*"},
		{"pipeline", pipeline, sim.AtLeastOnce, "totals", "keys balances"},
		{"forgetful", forgetful, sim.AtLeastOnce, "totals", "keys balance:*"},
		{"push-twice", push, sim.ExactlyOnce, "duplicate", "keys invoices"},
		{"stale", latest, sim.LatestWins, "stale", "last:"},
		{"flag-ignores-error", ignoringErrors(flagOnly), sim.AtLeastOnce, "lost", "keys order:*"},
		{"expiring-ignores-error", ignoringErrors(expiring), sim.AtLeastOnce, "lost", "keys order:*"},
		{"publish-ignores-error", ignoringErrors(publish), sim.AtLeastOnce, "lost", "channel news"},

		{"mark-last", markLast(invoice), sim.AtLeastOnce, "", ""},
		{"flag", flagOnly, sim.ExactlyOnce, "", ""},
		{"expiring", expiring, sim.ExactlyOnce, "", ""},
		{"hash", hash, sim.ExactlyOnce, "", ""},
		{"latest", latest, sim.AtLeastOnce, "", ""},
		{"newest", newest, sim.LatestWins, "", ""},
		{"push", push, sim.AtLeastOnce, "", ""},
		{"capped", capped, sim.AtLeastOnce, "", ""},
		{"script", script, sim.ExactlyOnce, "", ""},
		{"watched", watched, sim.ExactlyOnce, "", ""},
	} {
		t.Run(p.name, func(t *testing.T) {
			c := campaign.Campaign{World: world(t, p.handle, p.claim), Seed: 1}
			if p.breaks == "" {
				c.Schedules = *schedules
			}
			report, err := c.Run(t)
			switch {
			case err != nil:
				t.Fatal(err)
			case report.Failure == nil && p.breaks != "":
				t.Errorf("held\n%s", report.Table)
			case report.Failure == nil:
			case report.Failure.Property != p.breaks+"/orders" || !strings.Contains(report.Failure.Message(""), p.names):
				t.Error(report.Failure.Message(""))
			}
			t.Logf("%d schedules", report.Schedules)
		})
	}
}

// TestScript has the Hop of docs/guides/databases.md.
func TestScript(t *testing.T) {
	bill := handler(script).run
	sim.CheckHop(t, sim.Hop{Run: bill, Record: record, Services: []sim.Service{redis.New()}})
}

func TestReplay(t *testing.T) {
	w := world(t, restless, sim.AtLeastOnce)
	run := func(seed uint64, faults []schedule.Fault) *sim.Result {
		res, err := simulate.Run(t, w, schedule.Schedule{World: w.Name, Seed: seed, Faults: faults})
		if err != nil {
			t.Fatal(err)
		}
		return res
	}
	alphabet := w.Alphabet(run(1, nil).History)
	for seed := range *replays {
		faults := schedule.Draw(schedule.Seeded(seed), alphabet, schedule.Options{Verbs: strings.Fields("crash lose delay pause error down")})
		if first, second := run(seed, faults), run(seed, faults); first.History.Digest() != second.History.Digest() {
			t.Errorf("two histories with seed %d and %v", seed, faults)
		}
	}
}
