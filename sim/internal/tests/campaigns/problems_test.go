package campaigns

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// worldWith returns a small world that has only some risks.
func worldWith(t *testing.T, run func(context.Context) error, risks ...string) scenario.World {
	t.Helper()
	h := hopOfParcels(run, slices.DeleteFunc(sim.Risks(), func(risk string) bool { return slices.Contains(risks, risk) })...)
	h.Replicas, h.Records = 1, 12
	w, err := simtest.HopWorld(t, h)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// counted runs the table of a campaign, and also returns all schedules that it has played.
func counted(t *testing.T, c campaign.Campaign, runner campaign.Runner) (_ *campaign.Report, played []schedule.Schedule) {
	t.Helper()
	c.Seed, c.Part = 1, campaign.TableOnly
	runner.Play = func(one []schedule.Schedule) ([]*sim.Result, error) {
		played = append(played, one[0])
		res, err := simulate.Run(t, c.World, one[0])
		return []*sim.Result{res}, err
	}
	r, err := c.RunOn(runner)
	if err != nil {
		t.Fatal(err)
	}
	return r, played
}

// posting posts each parcel up to n times, and then goes on.
func posting(n int) func(context.Context) error {
	return trying(n, func(j *Job, p Parcel) { j.MustPost("/labels", p) })
}

func TestProblemHasItsLikeliestFault(t *testing.T) {
	effort.WholeOnly(t)
	w := worldWith(t, trying(1, func(j *Job, p Parcel) { j.Put("labels/"+p.ID, p.ID) }), "error", "rejection", "down")
	r, _ := counted(t, campaign.Campaign{World: w, KeepGoing: true}, campaign.Runner{Exact: true})
	if err := r.SaveProblems(t.TempDir()); err != nil {
		t.Fatal(err)
	}
	text := r.ProblemsText(0, func(file string) string { return "run " + file })
	if !strings.HasPrefix(text, "1 problem:\n\n1. goes on after an error (2 cells)") || !strings.Contains(text, "cure:") ||
		!strings.Contains(text, "cells:   down at ") || !strings.Contains(text, "run "+r.Problems[0].File) {
		t.Fatalf("want one problem, with the outage before the refusal:\n%s", text)
	}
	if s, err := schedule.Load(r.Problems[0].File); err != nil || s.Faults[0].Verb != "down" || s.String() != r.Failure.Found.String() {
		t.Errorf("the problem has (error %v)\n%sand the failure\n%s", err, s, r.Failure.Found)
	}
}

func TestLossDoesNotHideStuck(t *testing.T) {
	w := worldWith(t, EachParcel(func(j *Job, p Parcel) {
		if j.Failed(func() { j.MustPost("/labels", p) }) {
			j.Commit()
			<-j.Ctx.Done()
		}
	}), "error")
	r, _ := counted(t, campaign.Campaign{World: w, KeepGoing: true}, campaign.Runner{})
	for _, kind := range []props.Kind{props.KindLost, props.KindStuck} {
		if len(r.Problems) != 2 || !slices.ContainsFunc(r.Problems, func(p campaign.Problem) bool {
			return props.KindOf(p.Broken[0]) == kind && slices.Contains(p.Cells, campaign.CellName{Row: "POST api:80/labels", Fault: "refused"})
		}) {
			t.Errorf("want two problems in one cell, and %s among them:\n%s", kind, r.ProblemsText(0, nil))
		}
	}
}

func TestBacklogAloneBlamesNoFault(t *testing.T) {
	effort.WholeOnly(t)
	w := worldWith(t, Polling(func(j *Job) {
		if len(j.Parcels) > 5 {
			j.Err = errors.New("too many at once")
		}
		for _, p := range j.Parcels {
			j.MustPost("/labels", p)
		}
	}), "crash", schedule.Backlog)
	for _, exact := range []bool{true, false} {
		r, _ := counted(t, campaign.Campaign{World: w}, campaign.Runner{Exact: exact, Inputs: []string{schedule.Backlog}, ShrinkFor: 1})
		if f := r.Failure; f == nil || len(f.Found.Faults) == 0 || len(f.Schedule.Faults) > 0 || f.Schedule.Input != schedule.Backlog {
			t.Errorf("exact %t: want a kill that shrinks to a backlog, got %+v", exact, f)
		}
	}
}

func TestFailedCellsComeFirst(t *testing.T) {
	effort.WholeOnly(t)
	dir, said := t.TempDir(), ""
	test := func(run func(context.Context) error, schedules int) (*campaign.Report, []schedule.Schedule) {
		w := worldWith(t, run, "crash", "error", "rejection")
		said = ""
		r, played := counted(t, campaign.Campaign{World: w, Schedules: schedules, First: campaign.LoadFailedCells(dir, w.Name)},
			campaign.Runner{Announce: func(text string) { said += text }})
		if err := r.SaveFailedCells(dir); err != nil {
			t.Fatal(err)
		}
		return r, played
	}
	right := EachParcel(func(j *Job, p Parcel) { j.MustPost("/labels", p) })
	usual, all := test(right, 4)

	test(posting(1), 0)
	for _, tries := range []int{3, 5} { // two wrong fixes: the loss moves to the row of the retry
		r, played := test(posting(tries), 0)
		// After a loss by a final error, one more run tells whether a passing error loses the record too.
		played, last := played[:len(played)-1], played[len(played)-1]
		if len(last.Faults) == 0 || slices.ContainsFunc(last.Faults, schedule.Fault.Rejects) {
			t.Errorf("%d tries: the last run has the faults %v, want passing errors", tries, last.Faults)
		}
		if r.Failure == nil || len(played) > 3 || r.Table.Cell("POST api:80/labels (retry)", "refused").Verdict != "LOST" {
			t.Fatalf("%d tries: %d runs, want 3:\n%s", tries, len(played), r.Table)
		}
		if !strings.Contains(said, "one still fails") {
			t.Errorf("%d tries: it says %q", tries, said)
		}
	}
	if r, played := test(right, 4); len(played) <= len(all) || AsJSON(r) != AsJSON(usual) {
		t.Errorf("after %d runs, the report is\n%s\nwithout remembered cells:\n%s", len(played), AsJSON(r), AsJSON(usual))
	}
	if !strings.HasPrefix(said, "the cells that failed last time now hold") {
		t.Errorf("after the fix, it says %q", said)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 1 || left[0].Name() != ".gitignore" {
		t.Errorf("a test that holds has left %v, error %v", left, err)
	}
	for _, text := range []string{"", "\x00", `[{"cells":[{"row":`, `[null,{},{"input":"x"},{"cells":[{"row":"gone"},null]}]`} {
		if err := os.WriteFile(filepath.Join(dir, usual.World+".failed-cells"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if r, played := test(right, 4); len(played) != len(all) || AsJSON(r) != AsJSON(usual) {
			t.Errorf("the file %q changes the test:\n%s", text, AsJSON(r))
		}
	}
}

// TestShownOutageIsRemembered has a loss that a refusal finds, and that is then shown with an outage.
func TestShownOutageIsRemembered(t *testing.T) {
	retriesPassingErrors := EachParcel(func(j *Job, p Parcel) {
		for try, status := 0, 500; try < 3 && status >= 500; try++ {
			j.Failed(func() { status = j.Request("POST", "/labels", p.ID) })
		}
	})
	w, said := worldWith(t, retriesPassingErrors, "error", "rejection", "down"), ""
	first, _ := counted(t, campaign.Campaign{World: w}, campaign.Runner{})
	isOutage := func(way faultplan.Way) bool { return way.Cells[len(way.Cells)-1].Fault == "down" }
	if first.Failure == nil || first.Failure.Schedule.Faults[0].Verb != "down" || !slices.ContainsFunc(first.FailedCells, isOutage) {
		t.Fatalf("the failure is %v, and the cells are %v", first.Failure, first.FailedCells)
	}
	counted(t, campaign.Campaign{World: w, For: time.Hour, First: first.FailedCells}, campaign.Runner{Announce: func(text string) { said += text }})
	if !strings.Contains(said, "one still fails") {
		t.Errorf("a test with a time limit says %q", said)
	}
}

func TestEachWayToAFailureHasItsStory(t *testing.T) {
	effort.WholeOnly(t)
	w := worldWith(t, posting(1), "down")
	long, err := campaign.Campaign{World: w, Seed: 1, Schedules: 500}.Run(t)
	if err != nil || long.Failure == nil {
		t.Fatalf("no failure, error %v", err)
	}
	s := long.Failure.Schedule
	explored, err1 := campaign.Campaign{World: w, Seed: 1, Explores: 1}.Run(t)
	searched, err2 := campaign.Search(t, w, s)
	replayed, err3 := campaign.Replay(t, w, s)
	saved, err4 := campaign.Campaign{World: w, Saved: []campaign.Saved{{Schedule: s}}}.Run(t)
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		t.Fatal(err)
	}
	for way, f := range map[string]*campaign.Failure{
		"campaign": long.Failure, "explored": explored.Failure, "searched": searched.Failure, "replayed": replayed.Failure(w, s), "saved": saved.Failure,
	} {
		if f == nil || f.Story == nil || !slices.ContainsFunc(f.Result.History.Events(), func(e model.Event) bool {
			return e.Op == model.HTTP && strings.HasPrefix(e.Source, "problems_test.go:")
		}) {
			t.Errorf("%s: no failure with a story and a line", way)
		}
	}
}
