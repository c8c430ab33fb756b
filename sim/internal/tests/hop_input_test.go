package tests_test

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

func worldOfHop(t *testing.T, h sim.Hop) scenario.World {
	t.Helper()
	w, err := simtest.HopWorld(t, h)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// runShape runs a world with one shape of input. All faults must strike.
func runShape(t *testing.T, w scenario.World, shape string, faults ...string) *sim.Result {
	t.Helper()
	s := schedule.Schedule{World: w.Name, Seed: 2, Input: shape}
	for _, line := range faults {
		f, err := schedule.ParseFault(strings.ReplaceAll(line, "#", "program/0 life 1"))
		if err != nil {
			t.Fatal(err)
		}
		s.Faults = append(s.Faults, f)
	}
	res, err := simulate.Run(t, w, s)
	if err != nil || len(res.Unfired) > 0 {
		t.Fatalf("input %q: %v, or a fault did not strike", shape, err)
	}
	return res
}

// keeping writes the last records of each poll, as many as its buffer holds.
func keeping(buffer int) func(context.Context) error {
	return Polling(func(j *Job) { j.Send("labels", "", "%s", AsJSON(j.Parcels[max(0, len(j.Parcels)-buffer):])) })
}

func TestShapesOverflowBuffers(t *testing.T) {
	effort.WholeOnly(t)
	bursts := []string{schedule.Bursts, schedule.Gaps, schedule.Quiet, schedule.Lull, schedule.Wide, schedule.Narrow}
	backlogs, floods := []string{schedule.Backlog, schedule.NearLimit}, []string{schedule.Flood, schedule.HotPartition}
	for buffer, loses := range map[int][]string{
		3: slices.Concat(bursts, backlogs, floods), 15: slices.Concat(backlogs, floods), 500: floods, 5000: nil,
	} {
		w := worldOfHop(t, sim.Hop{Run: keeping(buffer)})
		for _, shape := range schedule.Inputs() {
			want := ""
			if slices.Contains(loses, shape) {
				want = "lost/orders"
			}
			if got := strings.Join(campaign.Verdict(runShape(t, w, shape).Broken), " "); got != want {
				t.Errorf("buffer of %d, %s: broke %q, want %q", buffer, shape, got, want)
			}
		}
	}
}

func TestOnlyPartOfFlood(t *testing.T) {
	w := worldOfHop(t, sim.Hop{Run: keeping(3), Partitions: 1})
	only := []int{7, 100, 300, 559}
	for n, want := range map[int]int{3: 0, 4: 1} {
		res, err := simulate.Run(t, w, schedule.Schedule{World: w.Name, Input: schedule.Flood, Only: only[:n]})
		if err != nil || len(res.Broken) != want || claims.CountInput(res.History, "orders") != n {
			t.Errorf("%d records: %v, %+v", n, err, res)
		}
	}
}

func TestShapesShareReferences(t *testing.T) {
	starts := 0
	w := worldOfHop(t, small(sim.Hop{Claims: exactlyOnce, Run: func(ctx context.Context) error {
		starts++
		return EachParcel(boxes)(ctx)
	}}))
	runShape(t, w, "")
	starts = 0
	inputs, _ := shapesOf(w)
	for _, shape := range inputs {
		if res := runShape(t, w, shape); len(res.Broken) > 0 {
			t.Errorf("%s: %v", shape, res.Broken)
		}
	}
	if starts != len(inputs)+2 { // gaps and 24 partitions have other offsets, and so their own reference
		t.Errorf("%d runs for %v", starts, inputs)
	}
}

func TestKeylessInputIsSpread(t *testing.T) {
	w := worldOfHop(t, small(sim.Hop{
		Claims: []sim.Claim{sim.ExactlyOnce, sim.SameState},
		Run:    EachParcel(func(j *Job, p Parcel) { j.Send("labels", "", `{"id":%q,"offset":%d}`, p.ID, p.At) }),
		Record: func(id string, rng *rand.Rand) sim.Input { return sim.Input{Value: NewParcel(id, rng).Value} },
	}))
	for shape, want := range map[string]int64{"": 12, schedule.Bursts: 6, schedule.Backlog: 6} {
		res := runShape(t, w, shape)
		logs := model.Audit(res.History).Topic("orders")
		if got := max(logs[0].End, logs[1].End); got != want || len(res.Broken) > 0 {
			t.Errorf("input %q: %d records in one partition, want %d; broken: %v", shape, got, want, res.Broken)
		}
	}
}

func TestWhoGetsAFlood(t *testing.T) {
	effort.WholeOnly(t)
	taking := func(poll, record time.Duration) func(context.Context) error {
		return Polling(func(j *Job) {
			time.Sleep(poll + record*time.Duration(len(j.Parcels)))
			j.Send("labels", "", "%s", AsJSON(j.Parcels))
		})
	}
	forty := func(id string, rng *rand.Rand) sim.Input {
		if id >= rows.ID(40) {
			panic("no more examples")
		}
		return NewParcel(id, rng)
	}
	for name, c := range map[string]struct {
		hop sim.Hop
		why string
	}{
		"quick":        {sim.Hop{Run: taking(0, 20*time.Millisecond)}, ""},
		"slow polls":   {sim.Hop{Run: taking(5*time.Second, 0)}, ""},
		"slow records": {sim.Hop{Run: taking(0, 150*time.Millisecond)}, ""},
		"very slow":    {sim.Hop{Run: taking(0, time.Second)}, ""},
		"stated":       {sim.Hop{Run: taking(0, 0), Records: 40}, "Hop.Records"},
		"examples":     {sim.Hop{Run: taking(0, 0), Record: forty}, "too few"},
	} {
		w := worldOfHop(t, c.hop)
		inputs, noFlood := shapesOf(w)
		if slices.Contains(inputs, schedule.Flood) != (c.why == "") || !strings.Contains(noFlood, c.why) {
			t.Errorf("%s: %v, because %q", name, inputs, noFlood)
		}
		largest := schedule.Backlog
		if name == "very slow" { // its first commit in a flood comes after faults have ended, so no crash can strike there
			if res := runShape(t, w, schedule.Flood); len(res.Broken) > 0 {
				t.Errorf("%s: a flood broke %v", name, res.Broken)
			}
		} else if c.why == "" {
			largest = schedule.Flood
		}
		if res := runShape(t, w, largest, "crash # before request OffsetCommit 1"); len(res.Broken) > 0 {
			t.Errorf("%s: %v", name, res.Broken)
		}
	}
}

// One poll of a flood takes this program 9 minutes, without a write or a commit. franz-go has no limit for that.
func TestLongPollIsNotStuck(t *testing.T) {
	for hangs, want := range map[bool]string{false: "", true: "stuck/orders"} {
		w := worldOfHop(t, sim.Hop{Partitions: 1, Run: Polling(func(j *Job) {
			if time.Sleep(time.Duration(len(j.Parcels)) * time.Second); hangs && len(j.Parcels) > 100 {
				<-j.Ctx.Done()
			}
			j.Send("labels", "", "%s", AsJSON(j.Parcels))
		})})
		if got := strings.Join(campaign.Verdict(runShape(t, w, schedule.Flood).Broken), " "); got != want {
			t.Errorf("hangs=%v: broke %q, want %q", hangs, got, want)
		}
	}
}

func TestMissingShape(t *testing.T) {
	stated := worldOfHop(t, small(sim.Hop{Run: keeping(100)}))
	changed := sim.World(stated.ForUser())
	changed.Input = func(rng *rand.Rand) []sim.Input { return stated.Input(rng)[:3] }
	own := simtest.World(changed)
	for shape, w := range map[string]scenario.World{schedule.Flood: stated, schedule.Bursts: own} {
		if _, err := simulate.Run(t, w, schedule.Schedule{World: w.Name, Input: shape}); err == nil || !strings.Contains(err.Error(), "has no input") {
			t.Errorf("%s: %v", shape, err)
		}
	}
}

func TestShapesWaitForConsumerAtEnd(t *testing.T) {
	effort.WholeOnly(t)
	w := worldOfHop(t, sim.Hop{Run: func(ctx context.Context) error {
		client, err := Member(kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		j := &Job{Ctx: ctx, Client: client}
		for ctx.Err() == nil && j.Err == nil {
			client.PollFetches(ctx).EachRecord(func(r *kgo.Record) { j.Send("labels", "", "%s", r.Value) })
			j.Commit()
			client.AllowRebalance()
		}
		return j.Err
	}})
	for _, shape := range schedule.Inputs() {
		if res := runShape(t, w, shape); len(res.Broken) > 0 {
			t.Errorf("%s: %v", shape, res.Broken)
		}
	}
}
