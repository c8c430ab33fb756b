package shop_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/servers/postgres/server/servertest"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	"github.com/hopcheck/hopcheck/sim/postgres"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

var (
	seedsFlag     = flag.Uint64("shop.seeds", 1, "with how many seeds each wrong program must be caught")
	schedulesFlag = flag.Int("shop.schedules", 20, "for how many schedules each correct program must hold, or 0 for a whole test")
	replaysFlag   = flag.Uint64("shop.replays", 3, "how many schedules of each program run twice")
)

func record(id string, rng *rand.Rand) sim.Input {
	account := rng.IntN(8)
	return sim.Input{
		Key:   fmt.Appendf(nil, "account-%d", account),
		Value: fmt.Appendf(nil, `{"id":%s,"account":%d,"cents":%d}`, id, account, 1+rng.IntN(999)),
	}
}

func hop(run program, claims ...sim.Claim) sim.Hop {
	return hopOn(postgres.SQL(schema), run, claims...)
}

func hopOn(db sim.Service, run program, claims ...sim.Claim) sim.Hop {
	return sim.Hop{Run: run, Record: record, Claims: claims, Services: []sim.Service{db}}
}

// wrong has the programs by their names and the property that they break.
var wrong = map[string]sim.Hop{
	"commit-first:lost":           hop(commitFirst(upsert)),
	"ignore-error:lost":           hop(thenCommit(ignoreError)),
	"insert:duplicate":            hop(thenCommit(insert), sim.ExactlyOnce),
	"insert-unique:stuck":         hop(thenCommit(insertUnique)),
	"check-then-insert:duplicate": hop(thenCommit(checkThenInsert), sim.ExactlyOnce),
	"copy:duplicate":              hop(copyFrom, sim.ExactlyOnce),
	"balance:totals":              hop(thenCommit(balance)),
	"mark-then-balance:totals":    hop(thenCommit(markThenBalance)),
	"balance-then-mark:totals":    hop(thenCommit(balanceThenMark)),
	"retry-commit:totals":         hop(thenCommit(retryCommit)),
	"read-then-write:totals":      hop(thenCommit(readThenWrite), sim.ExactlyOnce),
	"last-order:stale":            hop(thenCommit(lastOrder("")), sim.LatestWins),

	"gorm:totals":       hopOn(postgres.Empty(), withGORM(false)),
	"queue:lost":        hopOn(postgres.SQL(jobs), queue(false)),
	"serializable:lost": hop(thenCommit(serializable(false))),
	"shelf:lost":        hopOn(postgres.SQL(jobs), commitFirst(newestOnShelf)),
}

var right = map[string]sim.Hop{
	"upsert":       hop(thenCommit(upsert), sim.ExactlyOnce),
	"attempts":     hop(thenCommit(countAttempts)),
	"inbox":        hop(thenCommit(inbox), sim.ExactlyOnce),
	"inbox-stdlib": hop(inboxBy("pgx", "?sslmode=verify-full"), sim.ExactlyOnce),
	"inbox-pq":     hop(inboxBy("postgres", ""), sim.ExactlyOnce),
	"batch":        hop(batch, sim.ExactlyOnce),
	"guarded":      hop(thenCommit(lastOrder(" and coalesce(last_order, 0) < $2")), sim.ExactlyOnce, sim.LatestWins),
	"transfer":     hop(thenCommit(transfer), sim.ExactlyOnce),
	"migrates":     hopOn(postgres.Empty(), migrates, sim.ExactlyOnce),

	"gorm":           hopOn(postgres.Empty(), withGORM(true), sim.ExactlyOnce, sim.SameState),
	"goose":          hopOn(postgres.Empty(), withGoose, sim.ExactlyOnce),
	"goose-files":    hopOn(postgres.Files("testdata/goose"), thenCommit(upsert), sim.ExactlyOnce),
	"golang-migrate": hopOn(postgres.Empty(), withMigrate, sim.ExactlyOnce),
	"queue":          hopOn(postgres.SQL(jobs), queue(true), sim.ExactlyOnce),
	"function":       hopOn(postgres.SQL(jobs), thenCommit(function), sim.ExactlyOnce),
	"serializable":   hop(thenCommit(serializable(true)), sim.ExactlyOnce),
	"shelf":          hopOn(postgres.SQL(jobs), thenCommit(newestOnShelf)),
	"parks":          withDeadLetters("table failed_orders", hopOn(postgres.SQL(jobs), thenCommit(parks))),
}

// withDeadLetters answers the question that a test asks about a sink whose name does not show its role.
func withDeadLetters(sink string, h sim.Hop) sim.Hop {
	h.Sinks = []sim.Sink{{Name: sink, Role: sim.DeadLetters}}
	return h
}

// restless are the programs that are hardest to replay.
var restless = map[string]sim.Hop{
	"crowd": hop(thenCommit(crowd)), "slow": hop(thenCommit(slow)), "unordered": hop(first("select id from orders")),
	"insert": hop(thenCommit(insert)),
}

func forEach(t *testing.T, hops map[string]sim.Hop, test func(*testing.T, sim.Hop)) {
	servertest.Need(t)
	for _, name := range slices.Sorted(maps.Keys(hops)) {
		t.Run(name, func(t *testing.T) { test(t, hops[name]) })
	}
}

func world(t *testing.T, h sim.Hop) scenario.World {
	t.Helper()
	w, err := simtest.HopWorld(t, h)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func TestWrong(t *testing.T) {
	forEach(t, wrong, func(t *testing.T, h sim.Hop) {
		w := world(t, h)
		_, want, _ := strings.Cut(t.Name(), ":")
		for seed := range *seedsFlag {
			r, err := campaign.Campaign{World: w, Seed: seed + 1}.Run(t)
			switch {
			case err != nil:
				t.Fatal(err)
			case r.Failure == nil:
				t.Errorf("seed %d: it holds for %d schedules", seed+1, r.Schedules)
			case r.Failure.Property != want+"/orders" || !r.Failure.Repeats:
				t.Errorf("seed %d: %s", seed+1, r.Failure.Message("-"))
			default:
				t.Logf("seed %d, schedule %d, %v: %s", seed+1, r.Failure.Nth, r.Failure.Schedule.Faults, r.Failure.Broken[0].Witness)
			}
		}
	})
}

func TestRight(t *testing.T) {
	forEach(t, right, func(t *testing.T, h sim.Hop) { sim.CheckHop(t, h, sim.Schedules(*schedulesFlag)) })
}

// TestReplay runs random schedules twice, with others between. A history has a digest of all rows that were returned.
func TestReplay(t *testing.T) {
	all := maps.Clone(right)
	maps.Copy(all, restless)
	forEach(t, all, func(t *testing.T, h sim.Hop) {
		w := world(t, h)
		run := func(faults []schedule.Fault, seed uint64) *sim.Result {
			res, err := simulate.Run(t, w, schedule.Schedule{World: w.Name, Seed: seed, Faults: faults})
			if err != nil {
				t.Fatal(err)
			}
			return res
		}
		alphabet, digests := w.Alphabet(run(nil, 1).History), make(map[uint64]string)
		options := schedule.Options{Verbs: []string{"crash", "delay", "down", "error", "evict", "lose", "pause", "stop"}}
		for round := range 2 {
			for i := range *replaysFlag {
				faults := schedule.Draw(schedule.Seeded(i), alphabet, options)
				digest := run(faults, 1+i%8).History.Digest()
				if round > 0 && digest != digests[i] {
					t.Errorf("seed %d, %v: another history", 1+i%8, faults)
				}
				digests[i] = digest
			}
		}
	})
}
