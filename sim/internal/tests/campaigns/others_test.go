package campaigns

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

var acks1 = []kgo.Opt{kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite()}

// ignoresErrors goes on if a post fails.
func ignoresErrors(j *Job, p Parcel) {
	j.Label(p)
	j.Failed(func() { j.MustPost("/labels", p) })
}

func TestWeakAcksComeFirstAndHideNothing(t *testing.T) {
	effort.WholeOnly(t)
	said := ""
	w := worldWith(t, EachParcel(ignoresErrors, acks1...), "leader", "crash", "error", "rejection")
	r, played := counted(t, campaign.Campaign{World: w}, campaign.Runner{Exact: true, Announce: func(text string) { said += text }})
	first := played[slices.IndexFunc(played, func(s schedule.Schedule) bool { return len(s.Faults) > 0 })]
	if first.Faults[0].Verb != "leader" || !strings.HasPrefix(said, "the test will fail: the producer has acks=1") {
		t.Errorf("it says %q, and begins with\n%s", said, first)
	}
	if r.Failure == nil {
		t.Fatal("no failure")
	}
	for _, want := range []string{"goes on after an error", "other problems:\n  seen: the producer has acks=1", "--keep-going"} {
		if text := r.Failure.Message(""); !strings.Contains(text, want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
}

func TestOtherProblems(t *testing.T) {
	effort.WholeOnly(t)
	commitsFirst := Polling(func(j *Job) {
		j.Commit()
		for _, p := range j.Parcels {
			ignoresErrors(j, p)
		}
	})
	for name, c := range map[string]struct {
		w    scenario.World
		want []string
	}{
		"none":          {w: worldWith(t, EachParcel(ignoresErrors), "leader", "error", "rejection")},
		"accepted":      {w: worldWith(t, EachParcel(ignoresErrors, acks1...), "error", "rejection")},
		"only acks":     {w: worldWith(t, EachParcel(labelling, acks1...), "leader", "crash")},
		"its own cause": {w: worldWith(t, commitsFirst, "crash")},
		"starts at the end": {
			worldWith(t, EachParcel(ignoresErrors, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd())), "error", "rejection", "new-group"),
			[]string{"likely: A group without offsets starts at the end"},
		},
	} {
		r, _ := counted(t, campaign.Campaign{World: c.w}, campaign.Runner{Exact: true})
		if r.Failure == nil || !slices.EqualFunc(r.Failure.Others, c.want, strings.HasPrefix) {
			t.Errorf("%s: want a failure with %q, got %+v", name, c.want, r.Failure)
		}
	}
}

// TestTimerOfCommitsComesFirst has runs that are taken for slow ones.
func TestTimerOfCommitsComesFirst(t *testing.T) {
	for pause, want := range map[time.Duration]string{0: "crash", 2 * time.Second: "delay"} {
		w := worldWith(t, Polling(func(j *Job) {
			for _, p := range j.Parcels {
				j.Label(p)
			}
			time.Sleep(pause)
		}), "crash", "delay")
		if _, played := counted(t, campaign.Campaign{World: w, Schedules: 2}, campaign.Runner{}); played[1].Faults[0].Verb != want {
			t.Errorf("with a commit after %v, it begins with\n%s", pause, played[1])
		}
	}
}
