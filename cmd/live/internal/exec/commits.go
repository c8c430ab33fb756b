package exec

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// commitIn is how long the first run waits for the first commit of a group. Kafka Connect commits once a minute.
const commitIn = 70 * time.Second

// haste has the schedules whose runs have ended too soon to be judged: see [sim.World.Hasty].
type haste struct {
	schedules sync.Map // by their text: a warning, or ""
}

// playToRest plays a schedule, and again with all patience if the run was hasty. If nothing is missing then, either the
// program was slow or the failure needs luck. In the second case it gets one more try.
func (t *Program) playToRest(ctx context.Context, s schedule.Schedule, in *campaign.Worker) (a *attempt, err error) {
	usual, patient := t.Found.World, t.Found.World
	patient.Rest = usual.Rest.Full()
	if _, known := t.haste.schedules.Load(s.String()); known {
		return t.play(ctx, patient, sim.UsualPace, s)
	}
	if a, err = t.playQuickly(ctx, usual, s, in); err != nil || !usual.Hasty(a.History) {
		return a, err
	}
	t.haste.schedules.Store(s.String(), "")
	first := a.Broken
	for range 2 {
		a.Forget()
		a, err = t.play(ctx, patient, sim.UsualPace, s)
		if err != nil || len(first) == 0 || len(a.Broken) > 0 || usual.Rest.After(a.History).Pause > usual.Rest.Short {
			return a, err
		}
	}
	t.haste.schedules.Store(s.String(), fmt.Sprintf("a run broke %s after %v of rest, but held twice with %v, so it does not "+
		"count. The test %s", first[0].Property, usual.Rest.Short, usual.Rest.Long, campaign.Describe(s)))
	return a, nil
}

func (h *haste) warnings() (all []string) {
	for _, warning := range h.schedules.Range {
		if warning != "" {
			all = append(all, warning.(string))
		}
	}
	return all
}

// restFirst judges the run without faults, and replaces it if it was hasty.
func (t *Program) restFirst(ctx context.Context) (err error) {
	if err = t.judgeAgain(t.first.Run); err == nil && t.Found.World.Hasty(t.first.History) {
		t.first.Forget()
		t.haste.schedules.Store(noFaults.String(), "")
		t.first, err = t.playToRest(ctx, noFaults, nil)
	}
	if err == nil {
		t.first, err = t.hear(ctx, t.first)
	}
	return err
}

// neverCommits reports whether the first run with records has waited long enough for a commit.
func (a *attempt) neverCommits() bool {
	return a.of.judge.Load() == nil && a.of.Hop.Group == "" && !a.seen.commits && a.seen.written > 0 && time.Since(a.seen.last) > commitIn
}

// beginsAnew returns an error if a later run without faults shows that a program still has the offsets of an earlier
// one. Its losses would not be real.
func (a *attempt) beginsAnew() error {
	if a.World.Rest.Long == 0 || a.of.Hop.Request != "" {
		return nil
	}
	topic := a.World.Topics[0].Name
	for _, x := range model.Requests(a.History, "Fetch") {
		if i := slices.IndexFunc(x.Request.Parts, func(p model.Part) bool { return p.Topic == topic }); i >= 0 {
			if x.Request.Parts[i].Offset == 0 {
				return nil
			}
			break
		}
	}
	return fmt.Errorf("%w: in its second run with records, the program did not read %s from offset 0. Each run has new "+
		"topics, so keep its checkpoint in the folder $HOPCHECK_DIR, or remove it by --reset", sim.ErrNotTested, topic)
}
