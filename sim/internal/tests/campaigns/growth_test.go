package campaigns

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// countingTries notes each try of a parcel. The wrong form skips one that has had three.
func countingTries(wrong bool) sim.Hop {
	h := smallHop(EachParcel(func(j *Job, p Parcel) {
		if tries := j.Get("tries/" + p.ID); !wrong || len(tries) < 3 {
			j.Put("tries/"+p.ID, tries+"x")
			j.MustPost("/labels", p)
		}
	}), "crash")
	h.Sinks = []sim.Sink{{Name: "objects tries/*", Role: sim.Ignored}}
	return h
}

func smallHop(run func(context.Context) error, verbs ...string) sim.Hop {
	h := hopOfParcels(run, allBut(verbs...)...)
	h.Records, h.Replicas, h.Partitions = 8, 1, 1
	return h
}

func TestGrownSchedulesGoBeyondTheTable(t *testing.T) {
	wrong, correct := countingTries(true), countingTries(false)
	if f := campaignOf(t, wrong, campaign.Campaign{Seed: 1, Part: campaign.TableOnly}).Failure; f != nil {
		t.Fatalf("the table has found it, so this program shows nothing:\n%s", f.Schedule)
	}
	for seed := range uint64(effort.Pick(2, 5)) {
		if f := campaignOf(t, wrong, campaign.Campaign{Seed: seed + 1}).Failure; f == nil || len(f.Schedule.Faults) != 3 {
			t.Errorf("seed %d: want a failure with three faults, got %v", seed+1, f)
		}
	}
	if f := campaignOf(t, correct, campaign.Campaign{Seed: 1}).Failure; f != nil {
		t.Errorf("the correct program: %v", f)
	}
}

// A program can tell each sequence of failures from the others, without any branch that the search could aim at.
func TestChainsHaveEachSequenceOfFailures(t *testing.T) {
	const lost, invalid, throttled = 0, http.StatusBadRequest, http.StatusTooManyRequests
	seen := map[string]bool{}
	h := smallHop(EachParcel(func(j *Job, p Parcel) {
		var statuses []int
		post := func() {
			http.DefaultClient.CloseIdleConnections() // the client would repeat a request by itself if a used connection breaks
			statuses = append(statuses, j.Request(http.MethodPost, "/labels", p.ID))
		}
		for j.Ctx.Err() == nil && j.Failed(post) {
			seen[fmt.Sprint(statuses)] = true
			time.Sleep(time.Second)
		}
	}), "error", "lose")
	if f := campaignOf(t, h, campaign.Campaign{Seed: 1, Schedules: 200}).Failure; f != nil {
		t.Fatal(f)
	}
	for _, want := range [][]int{{throttled, lost, throttled}, {invalid, throttled, lost}, {lost, lost, throttled}, {throttled, invalid, invalid}} {
		if !seen[fmt.Sprint(want)] {
			t.Errorf("no parcel had the statuses %v, only %v", want, slices.Sorted(maps.Keys(seen)))
		}
	}
}

// schedulesOf returns those of the table, and the 40 that follow them, in their order.
func schedulesOf(t *testing.T, h sim.Hop, seed uint64, maxFaults int) (ofTable, later []schedule.Schedule) {
	t.Helper()
	w, err := simtest.HopWorld(t, h)
	if err != nil {
		t.Fatal(err)
	}
	w.MaxFaults = maxFaults
	played := func(c campaign.Campaign) (all []schedule.Schedule, counted int) {
		c.World, c.Seed = w, seed
		r, err := c.RunOn(campaign.Runner{Exact: true, Play: func(some []schedule.Schedule) ([]*sim.Result, error) {
			all = append(all, some[0])
			res, err := simulate.Run(t, w, some[0])
			return []*sim.Result{res}, err
		}})
		if err != nil || r.Failure != nil {
			t.Fatal(err, r.Failure)
		}
		return all, r.Schedules
	}
	const random = 40
	_, table := played(campaign.Campaign{Part: campaign.TableOnly})
	all, counted := played(campaign.Campaign{Schedules: table + random})
	if counted != table+random {
		t.Fatalf("%d schedules, want %d and %d", counted, table, random)
	}
	return all[:len(all)-random], all[len(all)-random:]
}

func TestGrownSchedulesKeepToTheirBounds(t *testing.T) {
	h := smallHop(EachParcel(func(j *Job, p Parcel) { j.MustPost("/labels", p) }), "crash", "stop")
	_, all := schedulesOf(t, h, 1, 3)
	seen, most := map[string]bool{}, 0
	for _, s := range all {
		text := fmt.Sprint(s.Seed, s.Input, s.Faults)
		if seen[text] {
			t.Errorf("played twice: %s", text)
		}
		if slices.ContainsFunc(s.Faults, func(f schedule.Fault) bool { return f.Verb != "crash" && f.Verb != "stop" }) {
			t.Errorf("a fault whose risk is accepted: %s", text)
		}
		seen[text], most = true, max(most, len(s.Faults))
	}
	if most != 3 {
		t.Errorf("up to %d faults, want 3", most)
	}
	_, again := schedulesOf(t, h, 1, 3)
	if diff := cmp.Diff(fmt.Sprint(all), fmt.Sprint(again)); diff != "" {
		t.Errorf("the same seed gives other schedules: %s", diff)
	}
	if _, other := schedulesOf(t, h, 2, 3); fmt.Sprint(all) == fmt.Sprint(other) {
		t.Error("another seed gives the same schedules")
	}
}

func TestKillsOfTheTableComeAgainWithOtherSeeds(t *testing.T) {
	h := smallHop(EachParcel(func(j *Job, p Parcel) { j.MustPost("/labels", p) }), "crash")
	table, random := schedulesOf(t, h, 1, 0)
	repeated := 0
	for _, s := range random {
		if slices.ContainsFunc(table, func(first schedule.Schedule) bool {
			return first.Seed != s.Seed && len(s.Faults) == 1 && slices.Equal(first.Faults, s.Faults)
		}) {
			repeated++
		}
	}
	if want := len(random) / 5; repeated < want {
		t.Errorf("%d of %d random schedules repeat a kill of the table, want %d", repeated, len(random), want)
	}
}
