package campaigns

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// atOnce handles all parcels of a poll side by side.
func atOnce(do func(*Job, Parcel)) func(context.Context) error {
	return Polling(func(j *Job) {
		var wg sync.WaitGroup
		jobs := make([]Job, len(j.Parcels))
		for i, p := range j.Parcels {
			jobs[i] = Job{Ctx: j.Ctx, Client: j.Client}
			wg.Go(func() { do(&jobs[i], p) })
		}
		wg.Wait()
		for _, one := range jobs {
			j.Try(func() error { return one.Err })
		}
	})
}

// allBut returns the risks whose faults a test does not need.
func allBut(verbs ...string) []string {
	return slices.DeleteFunc(append(schedule.VerbNames(), "bursts", "backlog", "flood"), func(v string) bool { return slices.Contains(verbs, v) })
}

// TestErrorPaths has programs that give up in one place. If they end there instead, they hold.
func TestErrorPaths(t *testing.T) {
	effort.WholeOnly(t)
	fails := func(j *Job, tries int, step func()) bool {
		for range tries {
			if !j.Failed(step) {
				return false
			}
		}
		return true
	}
	for row, givesUp := range map[string]func(*Job, Parcel) bool{
		"Produce parcels-dlq (retry)": func(j *Job, p Parcel) bool {
			return fails(j, 3, func() { j.MustPost("/labels", p) }) && fails(j, 3, func() { j.Send("parcels-dlq", p.Depot, "%s", p.ID) })
		},
		"POST api:80/labels (retry)": func(j *Job, p Parcel) bool { // it retries only the status 504
			for range 5 {
				if j.Request(http.MethodPost, "/labels", p.ID) != http.StatusGatewayTimeout {
					return false
				}
				j.Err = nil
			}
			return true
		},
	} {
		for _, wrong := range []bool{true, false} {
			h := hopOfParcels(atOnce(func(j *Job, p Parcel) {
				if givesUp(j, p) && !wrong {
					j.Err = errors.New("no tries left")
				}
			}), allBut("error")...)
			h.Records, h.Replicas = 8, 1
			r := campaignOf(t, h, campaign.Campaign{Seed: 1, Part: campaign.TableOnly})
			if c := r.Table.Cell(row, "refused"); (r.Failure != nil) != wrong || (c.Verdict == "LOST") != wrong || c.Runs == 0 {
				t.Errorf("%s, wrong: %v\n%s", row, wrong, r.Table)
			}
		}
	}
}

func TestCompensationGetsItsRow(t *testing.T) {
	effort.WholeOnly(t)
	r := campaignOf(t, hopOfParcels(atOnce(func(j *Job, p Parcel) {
		if j.MustPost("/stock", p); j.Failed(func() { j.Label(p) }) {
			j.MustPost("/stock", p)
			j.Err = errors.New("no label")
		}
	}), allBut("error")...), campaign.Campaign{Seed: 1, Part: campaign.TableOnly})
	if r.Table.Cell("POST api:80/stock (after an error)", "refused").Runs == 0 {
		t.Error(r.Table)
	}
}

// TestRaceOfReplicas has records without a key. Only the creation of a depot's object is not safe.
func TestRaceOfReplicas(t *testing.T) {
	effort.WholeOnly(t)
	for _, wrong := range []bool{true, false} {
		h := hopOfParcels(EachParcel(func(j *Job, p Parcel) {
			store, key := sim.EnvOf(j.Ctx).Objects, fmt.Sprint("depots/", p.Grams)
			j.Try(func() error {
				ids, etag, err := store.Get(j.Ctx, key)
				created := errors.Is(err, fs.ErrNotExist)
				if err != nil && !created {
					return err
				}
				stored, _, err := store.PutIf(j.Ctx, key, fmt.Appendln(ids, p.ID), etag)
				if err == nil && !stored && !(created && wrong) {
					return errors.New("another replica was faster")
				}
				return err
			})
		}), allBut("delay", "bursts")...)
		h.Record, h.Input, h.Partitions = nil, []sim.Samples{{Value: `{"id":"{id}","grams":{n}}`, Key: "null"}}, 2
		r := campaignOf(t, h, campaign.Campaign{Seed: 1, Part: campaign.TableOnly, KeepGoing: true})
		if c := r.Table.Cell("putif depots/*", "race"); (r.Failure != nil) != wrong || (c.Verdict == "LOST") != wrong || c.Runs == 0 {
			t.Errorf("wrong: %v\n%s%s", wrong, r.Table, r.Table.Gaps())
		}
	}
}

func TestPauseOutlastsLongSession(t *testing.T) {
	effort.WholeOnly(t)
	for _, evicts := range []bool{true, false} {
		without := allBut("pause")
		if evicts {
			without = allBut("pause", "evict")
		}
		r := campaignOf(t, hopOfParcels(EachParcel((*Job).Label, kgo.SessionTimeout(4*time.Minute)), without...), campaign.Campaign{Seed: 1, Part: campaign.TableOnly})
		const warning = `untested cells, because no other replica took over during the pause: "paused" at Produce labels`
		if strings.Contains(fmt.Sprint(r.Conclusion.Warnings, r.Bounds.NotCovered), warning) == evicts {
			t.Errorf("with evict: %v\n%s%q", evicts, r.Table, r.Conclusion.Warnings)
		}
	}
}

// TestGapAtDeadLetter has a runner whose refusals of the dead letter miss so many times.
func TestGapAtDeadLetter(t *testing.T) {
	effort.WholeOnly(t)
	const always, accepted = math.MaxInt, "untested:Produce parcels-dlq"
	for _, c := range []struct {
		accepts bool
		misses  int
		want    verdict.Status
		warns   bool
	}{
		{false, 2, verdict.Held, false},
		{false, always, verdict.NotTested, true},
		{true, always, verdict.Held, false},
	} {
		h := hopOfParcels(EachParcel(func(j *Job, p Parcel) {
			if j.Request(http.MethodPost, "/labels", p.ID) == http.StatusBadRequest {
				j.Err = nil
				j.Send("parcels-dlq", p.Depot, "%s", p.ID)
			}
		}), allBut("error", "crash")...)
		if h.Replicas = 1; c.accepts {
			h.Without = append(h.Without, accepted)
		}
		w, err := simtest.HopWorld(t, h)
		if err != nil {
			t.Fatal(err)
		}
		missed := make(map[string]int)
		r, err := campaign.Campaign{World: w, Seed: 1}.RunOn(campaign.Runner{Jumps: true, Play: func(one []schedule.Schedule) ([]*sim.Result, error) {
			s := one[0]
			if missed[s.String()]++; missed[s.String()] <= c.misses {
				s.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f schedule.Fault) bool { return f.Verb == "error" && f.At.Op == "Produce" })
			}
			res, err := simulate.Run(t, w, s)
			return []*sim.Result{res}, err
		}})
		if err != nil {
			t.Fatal(err)
		}
		end := r.Conclusion
		warns := strings.Contains(fmt.Sprint(end.Warnings, r.Bounds.NotCovered), `"refused" at Produce parcels-dlq`)
		if end.Status != c.want || warns != c.warns || strings.Contains(end.Reason, "--without '"+accepted+"'") != (c.want == verdict.NotTested) {
			t.Errorf("%+v: %s %s %q\n%s", c, end.Status, end.Reason, end.Warnings, r.Table)
		}
		if merged := cover.Join([]*cover.Table{r.Table, r.Table}, true); merged.Untested() != end.Reason {
			t.Errorf("%+v: shards say %q", c, merged.Untested())
		}
		if r.Table.Left = 1; r.Table.Untested() != "" {
			t.Error("a table that is not complete has a verdict")
		}
	}
}
