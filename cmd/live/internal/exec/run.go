package exec

import (
	"bytes"
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/round"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/cmd/live/internal/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/waits"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Times of a run of `live exec`.
const (
	// firstPatience is how long a run without faults waits for the next write before it ends. Later runs wait
	// twice the longest pause that it has shown, and at least leastPatience.
	firstPatience = 10 * time.Second
	leastPatience = 2 * time.Second
	lookEvery     = 200 * time.Millisecond // between two calls of --sink
)

// attempt is one run of a program.
type attempt struct {
	*campaign.Run
	of      *Program
	seen    *activity
	output  []string
	culprit string // see toBlame
	watch   *watch // nil after the first runs
	others  servers.All
	fence   *fence
	// sink and resets run the commands of --sink and --reset. They may be nil.
	sink, resets *programs.Shell
	series       *series // nil outside of a pool
	hasRounds    bool    // it may get further ones
	// inputs returns the records of a round.
	inputs func(s schedule.Schedule, pace sim.Pace, round int) []sim.Input

	fresh bool          // the sink of --sink began empty, or was reset
	held  []model.Event // what the servers beside Kafka and S3 held at the last audit
	rules ruling
	wait  waiting

	behind bool // a program of a pipeline has not committed all records
	course course
	place  *waits.Run
	end    settling

	reference bool      // the reference learns from it
	order     *ordering // nil: that of its pace
	locating  *locating // nil: it is judged
	// See shortcuts.
	clock   string
	aborts  func()
	aborted atomic.Bool

	recording *recording // nil: it makes no class archive
}

// play runs the program once. It also returns a run that has failed.
func (t *Program) play(ctx context.Context, w sim.World, pace sim.Pace, s schedule.Schedule) (*attempt, error) {
	return t.playAs(ctx, new(attempt), w, pace, s)
}

func (t *Program) playAs(ctx context.Context, a *attempt, w sim.World, pace sim.Pace, s schedule.Schedule) (*attempt, error) {
	a.Run, a.of, a.seen = new(campaign.Run), t, newActivity()
	end, err := a.open(ctx, w, s)
	defer end()
	if err != nil {
		return a, exit.Failed(err)
	}
	a.seen = newActivity() // the start of the servers is no time of the program
	if a.Aborts, a.Program.FastClock = a.aborts, a.clock; a.clock != "" {
		// The timers of the program end sooner, but it starts no faster. If it hangs on this clock, a run on the real
		// clock decides whether it is stuck.
		a.Liveness = a.Liveness/programs.ClockSpeed + t.Start.connectIn()
		defer a.Program.RemoveClocks()
	}
	a.Program.ShortLifetimes = round.Demotes(s)
	if a.hasRounds = a.shares(); w.Input != nil && (w.Rest.Long == 0 || t.Members != nil) {
		a.Next = func() (*supervise.Round, bool) { return a.next(ctx) }
	}
	if w.Input == nil {
		a.Liveness, w.Drained = t.Start.connectIn(), a.started
	} else {
		var before []byte // what --sink prints
		if t.Sink != "" {
			before, _ = a.printed(ctx) // it may have nothing to print yet
		}
		a.fresh = t.Reset != "" || len(bytes.TrimSpace(before)) == 0
		w.Naming = sim.NamingBy(a.feed(w.Source(), pace, before))
		w.Naming.Classify = w.Classify
		a.Traffic, a.AwaitsFetch = w.Route(a.Traffic), a.AwaitsFetch || w.Rest.Long > 0
		w.Drained = a.finished(ctx, w)
	}
	w.Closing = func(h *model.History) []model.Event { return a.closing(ctx, h) }
	a.World, a.rules.sent = w.WithDefaults(), sentOf(a.Traffic)
	if a.rules.withoutProgram {
		a.removeProgram()
	}
	a.watch.attach()
	if t.Brokers != nil {
		defer a.Clean()
	}
	if a.locating != nil {
		a.locating.play(ctx, a.Options)
		return a, nil
	}
	if err := a.Play(ctx, func() error {
		a.place.Set(waits.Wait{For: "the audit of its sinks"})
		return a.collect(ctx)
	}); err != nil {
		return a, err
	}
	if a.dropIdleEnd(); a.wait.served && len(a.Broken) > 0 && !a.reference && (a.series == nil || a.series.number == 0) {
		t.appeals.inVain.Store(s.String(), true)
	}
	return a, cmp.Or(a.rules.err, a.learnLog())
}

// started reports whether a run without input has shown what the program reads. A stream processor first reads its
// own topics.
func (a *attempt) started(*model.View) bool {
	if a.awaitsStream() && a.failingRelay() == nil && a.watch.exits < mostExits*a.of.Hop.Replicas {
		return false
	}
	if name, _ := a.unready(); a.of.Members != nil {
		p := a.course.failing() // it may need a table that another program creates
		return name == "" || p != nil && p.last-p.first > 2*relayRecovers
	}
	if a.of.Hop.Request != "" {
		return a.seen.listens || a.watch.exits >= mostExits*a.of.Hop.Replicas
	}
	all := len(a.seen.connected) >= a.of.Hop.Replicas || a.of.untraced()
	reads := slices.ContainsFunc(a.seen.reads, func(topic string) bool { return !sim.OwnTopic(topic) || topic == a.of.Hop.Topic })
	return all && (reads || a.seen.matchesNone(a.World.Topics)) || a.watch.exits >= mostExits*a.of.Hop.Replicas
}

// finished returns a function that reports whether the program has committed all records, and has written all that it
// will.
func (a *attempt) finished(ctx context.Context, w sim.World) func(*model.View) bool {
	var looked time.Time
	return func(v *model.View) bool {
		seen := a.seen
		if a.of.Sink != "" && time.Since(looked) > lookEvery {
			out, _ := a.printed(ctx) // it may have nothing to print yet
			seen.wrote(PrintedSink, w.Rows.IDs("", out))
			looked = time.Now()
		}
		if a.awaitsConfirmation() {
			return false
		}
		if w.Rest.Long > 0 { // the run itself waits for the writes that it sees
			a.behind = !w.Drained(v)
			return !a.behind && (a.of.Sink == "" || time.Since(seen.last) > w.Rest.Short)
		}
		if a.of.judge.Load() == nil && !slices.Contains(seen.reads, w.Topics[0].Name) && time.Since(seen.began) > a.of.Start.connectIn() {
			return true // it does not read the topic that the user has named
		}
		if !w.Drained(v) {
			seen.drained = time.Time{}
			return a.neverCommits()
		}
		if seen.drained.IsZero() {
			seen.drained = time.Now()
		}
		complete := seen.written == len(seen.ids) && a.hasAllSteps()
		return complete || min(time.Since(seen.last), time.Since(seen.drained)) > a.of.patience
	}
}

// hasAllSteps reports whether the records have reached as many sinks as in the first run.
func (a *attempt) hasAllSteps() bool {
	return float64(len(a.seen.steps)) >= a.of.steps*float64(len(a.seen.ids))
}

// state is the folder for files of the program.
func (a *attempt) state() string {
	path, _ := filepath.Abs(filepath.Join(string(a.Folder), "state")) // it fails only if no folder can be made either
	return path
}
