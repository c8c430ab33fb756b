package campaigns

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// goingOn posts each parcel, and goes on after some statuses. It has a timeout of 5 s.
func goingOn(statuses ...int) func(context.Context) error {
	return EachParcel(func(j *Job, p Parcel) {
		ctx, cancel := context.WithTimeout(j.Ctx, 5*time.Second)
		defer cancel()
		one := Job{Ctx: ctx}
		status := one.Request(http.MethodPost, "/labels", p.ID)
		if one.Err != nil && !slices.Contains(statuses, status) {
			j.Err = one.Err
		}
	})
}

// withoutWaiting produces a label for each parcel, and commits at once.
func withoutWaiting(j *Job, p Parcel) {
	j.Client.Produce(j.Ctx, &kgo.Record{Topic: "labels", Key: []byte(p.Depot), Value: []byte(p.ID)}, nil)
}

// acceptingOthers accepts the risks of all other verbs.
func acceptingOthers(w scenario.World, verbs ...string) scenario.World {
	others := slices.DeleteFunc(schedule.VerbNames(), func(name string) bool { return slices.Contains(verbs, name) })
	w.Without = slices.Concat(w.Without, others)
	return w
}

// withTable runs a campaign of simulated runs, but with the table that real processes get, and only some of its verbs.
func withTable(t *testing.T, w scenario.World, verbs ...string) *campaign.Failure {
	r, err := campaign.Campaign{World: acceptingOthers(w, verbs...), Seed: 1, Part: campaign.TableOnly}.RunOn(campaign.Runner{
		Jumps: true, Inputs: []string{schedule.Steady, schedule.Bursts},
		Play: func(some []schedule.Schedule) ([]*sim.Result, error) {
			s := some[0]
			s.Input = cmp.Or(s.Input, schedule.Backlog) // as in `live exec`
			res, err := simulate.Run(t, w, s)
			return []*sim.Result{res}, err
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return r.Failure
}

// TestFaultsThatNeedNoRecipe has a mistake for each of some faults that the table lacks, and names the fault that finds it instead.
func TestFaultsThatNeedNoRecipe(t *testing.T) {
	const at, post = "program/0 life 1 ", "call http "
	posts := EachParcel(func(j *Job, p Parcel) { j.MustPost("/labels", p) })
	stores := EachParcel(func(j *Job, p Parcel) { j.Put("latest/"+p.Depot, p.ID) })
	for name, c := range map[string]struct {
		run         func(context.Context) error
		claim       sim.Claim
		only, other string
	}{
		"a kill before the first write": {
			Polling(func(j *Job) {
				if j.Memory["polls"]++; j.Memory["polls"] == 1 {
					j.Commit()
				}
				for _, p := range j.Parcels {
					j.MustPost("/labels", p)
				}
			}), sim.AtLeastOnce, "crash " + at + "before " + post + "1", "crash",
		},
		"a kill after the first write": {posts, sim.AtMostOnce, "crash " + at + "after " + post + "1", "crash"},
		"an error for the first write": {goingOn(http.StatusBadRequest), sim.AtLeastOnce, "error " + at + post + "1 invalid", "error"},
		"an error for a write that was applied": {
			EachParcel(func(j *Job, p Parcel) {
				for j.Failed(func() { j.MustPost("/labels", p) }) && j.Ctx.Err() == nil {
					time.Sleep(time.Second)
				}
			}), sim.AtMostOnce, "error " + at + "return http 3 internal", "lose",
		},
		"SIGTERM at a commit": {
			EachParcel(func(j *Job, p Parcel) { // it commits each time, but all that it has polled
				j.MustPost("/labels", p)
				j.Commit()
			}), sim.AtLeastOnce, "input backlog\nstop " + at + "at request OffsetCommit 1", "crash",
		},
		"an eviction at the delivery": {posts, sim.AtMostOnce, "evict " + at + "at reply Fetch 3", "evict"},
		"a pause at the response":     {stores, sim.LatestWins, "input bursts\npause " + at + "at return put NTH for 50s", "pause"},
		"an eviction and a short pause": {
			stores, sim.LatestWins, "evict " + at + "at call put NTH\npause " + at + "at call put NTH for 8s", "pause",
		},
		"a short delay": {
			Polling(func(j *Job) { // it does not wait for one write before the next
				var all sync.WaitGroup
				jobs := make([]Job, len(j.Parcels))
				for i, p := range j.Parcels {
					jobs[i].Ctx = j.Ctx
					all.Go(func() { jobs[i].Put("latest/"+p.Depot, p.ID) })
					time.Sleep(time.Second)
				}
				all.Wait()
				for _, one := range jobs {
					j.Err = errors.Join(j.Err, one.Err)
				}
			}), sim.LatestWins, "input bursts\ndelay " + at + "call put NTH by 5s", "delay",
		},
		"a producer that starts late": {
			EachParcel(withoutWaiting), sim.AtLeastOnce,
			"delay " + at + "reply InitProducerID 1 by 5s\ncrash " + at + "after request OffsetCommit 2", "delay crash",
		},
		"a slow server": {
			goingOn(), sim.AtMostOnce, "down " + at + "at " + post + "2 for 1m slow", "delay",
		},
		"partitions that are lost and come back": {
			posts, sim.AtMostOnce, "evict " + at + "at request Heartbeat NTH\npause program/1 life 1 at request Heartbeat NTH for 2s", "evict",
		},
	} {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t, "a_kill_before_the_first_write", "an_eviction_at_the_delivery")
			h := hopOfParcels(c.run)
			h.Claims = []sim.Claim{c.claim}
			w, err := simtest.HopWorld(t, h)
			if err != nil {
				t.Fatal(err)
			}
			var broken []props.Broken
			for nth := 1; len(broken) == 0; nth++ {
				text := strings.ReplaceAll(c.only, "NTH", fmt.Sprint(nth))
				s, err := schedule.Parse(strings.NewReader("version 6\nworld " + w.Name + "\nseed 1\n" + text + "\n"))
				res, runErr := simulate.Run(t, w, s)
				if err != nil || runErr != nil || nth > h.Records {
					t.Fatal("the fault finds nothing", err, runErr)
				}
				broken = res.Broken
			}
			if f := withTable(t, w, strings.Fields(c.other)...); f == nil || f.Property != broken[0].Property || len(f.Schedule.Faults) == 0 {
				t.Errorf("want %s by %s, got %v", broken[0].Property, c.other, f)
			}
		})
	}
}
