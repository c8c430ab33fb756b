package campaigns

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// failsProbeAfterError fails its probe from an error on, and calls waits. If that returns, the program skips the parcel.
func failsProbeAfterError(waits func(*Job)) func(context.Context) error {
	return func(ctx context.Context) error {
		var failing atomic.Bool
		server := &http.Server{Addr: ":8088", Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if failing.Load() {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		})}
		go func() { _ = server.ListenAndServe() }()
		defer server.Close()
		return EachParcel(func(j *Job, p Parcel) {
			if j.Failed(func() { j.MustPost("/labels", p) }) {
				failing.Store(true)
				waits(j)
				failing.Store(false)
			}
		})(ctx)
	}
}

func waitsUpTo(limit time.Duration) func(*Job) {
	return func(j *Job) {
		select {
		case <-time.After(limit):
		case <-j.Ctx.Done():
			j.Err = j.Ctx.Err()
		}
	}
}

func runWithOneError(t *testing.T, h sim.Hop, program string) *sim.Result {
	t.Helper()
	h.Records = 6
	w, err := simtest.HopWorld(t, h)
	if err != nil {
		t.Fatal(err)
	}
	fault := schedule.MustFault("error " + program + "/0 life 1 call http 2 unavailable")
	res, err := simulate.Run(t, w, schedule.Schedule{Seed: 1, Faults: []schedule.Fault{fault}})
	if err != nil || len(res.Unfired) > 0 {
		t.Fatal(err, res)
	}
	return res
}

func TestTimesOfProbeDecideTheVerdict(t *testing.T) {
	const slow, verySlow, never = ":8088/ (period=30s, threshold=10)", ":8088/ (period=5m, threshold=10)", 1000 * time.Hour
	for name, c := range map[string]struct {
		probe      string
		skipsAfter time.Duration
		rest       time.Duration
		isLost     bool
	}{
		"the restart comes before the skip": {probe: ":8088/", skipsAfter: 90 * time.Second},
		"the skip comes before the restart": {probe: slow, skipsAfter: 90 * time.Second, isLost: true},
		"the skip comes during the delay":   {probe: ":8088/ (delay=3m)", skipsAfter: 90 * time.Second, isLost: true},
		"no skip":                           {probe: slow, skipsAfter: never},
		"no skip, and a late restart":       {probe: verySlow, skipsAfter: never},
		"the same, judged at rest":          {probe: verySlow, skipsAfter: never, rest: time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			h := hopOfParcels(failsProbeAfterError(waitsUpTo(c.skipsAfter)))
			h.Replicas, h.Health, h.Rest = 1, c.probe, c.rest
			broken := runWithOneError(t, h, "program").Broken
			if (len(broken) > 0) != c.isLost || c.isLost && broken[0].Kind() != props.KindLost {
				t.Errorf("broken: %v", broken)
			}
		})
	}
}

func TestGracePeriodOfMember(t *testing.T) {
	h := hopOfParcels(nil)
	ignoresSIGTERM := failsProbeAfterError(func(*Job) { time.Sleep(1000 * time.Hour) })
	h.Pipeline = []sim.Program{{Name: "labels", Run: ignoresSIGTERM, Health: ":8088/ (grace=20m)"}}
	res := runWithOneError(t, h, "labels")
	var stop, kill time.Duration
	for _, e := range res.History.Events() {
		if e.IsHealthRestart() {
			stop = e.At
		} else if e.Kind == model.Crash {
			kill = e.At
		}
	}
	if kill-stop != 20*time.Minute || len(res.Broken) > 0 {
		t.Errorf("SIGTERM at %v, killed at %v, broken: %v", stop, kill, res.Broken)
	}
}

func TestVerdictTellsTimesOfProbe(t *testing.T) {
	h := hopOfParcels(stopsAfterError(false))
	h.Records, h.Replicas, h.Health = 6, 1, ":8088/health (period=30s, threshold=10)"
	h.Without = append(onlyVerbs("error"), "each-record")
	r := campaignOf(t, h, campaign.Campaign{Seed: 1, Part: campaign.TableOnly})
	const want = "health check: program (period=30s, threshold=10, timeout=1s, grace=30s)"
	if r.Conclusion.Status != verdict.Held || !strings.Contains(r.Bounds.Lines(), want) {
		t.Errorf("%v, %v%s", r.Conclusion, r.Failure, r.Bounds.Lines())
	}
}

func TestGracePeriodOfEachSIGTERM(t *testing.T) {
	h := hopOfParcels(func(ctx context.Context) error {
		_ = EachParcel(func(j *Job, p Parcel) { j.MustPost("/labels", p) })(ctx)
		time.Sleep(1000 * time.Hour)
		return nil
	})
	h.Records, h.Replicas, h.Health = 6, 1, "(grace=7s)"
	w, err := simtest.HopWorld(t, h)
	if err != nil {
		t.Fatal(err)
	}
	for _, verb := range []string{"stop", "deploy"} {
		fault := schedule.MustFault(verb + " program/0 life 1 at call http 2")
		res, err := simulate.Run(t, w, schedule.Schedule{Seed: 1, Faults: []schedule.Fault{fault}})
		if err != nil {
			t.Fatal(err)
		}
		at := make(map[model.Kind]time.Duration)
		for _, e := range res.History.Events() {
			at[e.Kind] = e.At
		}
		if at[model.Crash]-at[model.Stop] != 7*time.Second {
			t.Errorf("%s: SIGTERM at %v, killed at %v", verb, at[model.Stop], at[model.Crash])
		}
	}
}

// loadsAfterJoin needs 50 s for its first parcel, and fails its probe until then.
func loadsAfterJoin(ctx context.Context) error {
	var loaded atomic.Bool
	server := &http.Server{Addr: ":8088", Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !loaded.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})}
	go func() { _ = server.ListenAndServe() }()
	defer server.Close()
	time.AfterFunc(50*time.Second, func() { loaded.Store(true) })
	return EachParcel(func(j *Job, p Parcel) {
		for !loaded.Load() && j.Err == nil {
			waitsUpTo(time.Second)(j)
		}
		j.MustPost("/labels", p)
	})(ctx)
}

func TestServiceThatLoadsAfterItHasJoined(t *testing.T) {
	test := func(probe string) *campaign.Report {
		h := hopOfParcels(loadsAfterJoin)
		h.Records, h.Replicas, h.Health = 6, 1, probe
		h.Without = append(onlyVerbs("crash"), "each-record")
		return campaignOf(t, h, campaign.Campaign{Seed: 1, Part: campaign.TableOnly})
	}
	const times = "; startup (period=10s, threshold=6, timeout=1s)"
	if r := test(":8088/; startup (threshold=6)"); r.Conclusion.Status != verdict.Held || !strings.Contains(r.Bounds.Lines(), times) {
		t.Errorf("with its startup probe: %v, %v%s", r.Conclusion, r.Failure, r.Bounds.Lines())
	}
	for probe, cure := range map[string]string{":8088/": "If production has one", ":8088/; startup (threshold=4)": "Give that probe more time"} {
		if f := test(probe).Failure; f == nil || f.Broken[0].Kind() != props.KindStuck || !strings.Contains(f.Story.Text(1000), cure) {
			t.Errorf("%s: want a stuck program and %q: %v", probe, cure, f)
		}
	}
}
