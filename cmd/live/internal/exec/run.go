package exec

import (
	"bytes"
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/round"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// Times of a run of `live exec`.
const (
	// firstPatience is how long a run without faults waits for the next write before it ends. Later runs wait
	// twice the longest pause that it has shown, and at least leastPatience.
	firstPatience = 10 * time.Second
	leastPatience = 2 * time.Second
	lookEvery     = 200 * time.Millisecond // between two calls of --sink
)

// attempt is one run of a program. Its starter sets the fields up to shared, and those that say what it is for.
type attempt struct {
	config Config
	base   discovered
	site   *Start
	shared *shared

	tester *policy.Tester

	// What it is for.
	spec     policy.RunSpec
	watch    *watch      // nil after the first runs
	files    *stateWatch // nil after [Program.Find]
	locating *locating   // nil: it looks for no line
	series   *series     // nil outside of a pool

	*campaign.Run
	others servers.All
	fence  *fence
	// sink and resets run the commands of --sink and --reset. They may be nil.
	sink, resets *programs.Shell
	// inputs returns the records of a round.
	inputs    func(s schedule.Schedule, pace sim.Pace, round int) []sim.Input
	hasRounds bool // it may get further ones
	fresh     bool // the sink of --sink began empty, or was reset
	place     *waits.Run

	// What it has shown so far.
	traits  traits
	seen    *activity   // what it has written
	course  course      // what its processes are doing
	behind  bool        // a program of a pipeline has not committed all records
	aborted atomic.Bool // the test has aborted a transaction
	audit   sharedAudit
	rules   ruling
	wait    waiting  // for late writes
	end     earlyEnd // whether it may end before it has drained, and whether it has
	// stall begins anew at each progress. advanced is the time of the last one.
	stall    clock.Stall
	advanced time.Duration
	jumped   time.Duration // the part of Took over which its clock has jumped
	output   []string
	culprit  string // see toBlame
}

func (a *attempt) isBaselineRun() bool { return a.spec.Purpose == policy.BaselineRun }

func (a *attempt) hadShortcuts() bool {
	return a.spec.Shortcuts.FastClock || a.spec.Shortcuts.SkipQuietTime || a.aborted.Load()
}

// play runs the program once.
func (a *attempt) play(ctx context.Context, w sim.World) error {
	s, pace := a.spec.Schedule, sim.Pace(a.spec.Pace)
	clock.Start()
	defer clock.Stop()
	a.Run, a.traits, a.seen = new(campaign.Run), a.base.traits, newActivity()
	end, err := a.open(ctx, w, s)
	defer end()
	if err != nil {
		return exit.Failed(err)
	}
	a.seen = newActivity() // the start of the servers is no time of the program
	if a.Rushes = a.spec.Shortcuts.SkipQuietTime; a.spec.Shortcuts.AbortDeadTransactions {
		a.Aborts = func() { a.aborted.Store(true) }
	}
	if a.spec.Shortcuts.FastClock {
		a.Program.FastClock = a.config.FastClock
		// The timers of the program end sooner, but it starts no faster. If it hangs on this clock, a run on the real
		// clock decides whether it is stuck.
		a.Liveness = a.Liveness/programs.ClockSpeed + a.site.connectIn()
		defer a.Program.RemoveClocks()
	}
	a.Program.ShortLifetimes = round.Demotes(s)
	if a.hasRounds = a.shares(); w.Input != nil && (w.Rest.Long == 0 || a.config.Members != nil) {
		a.Next = func() (*supervise.Round, bool) { return a.next(ctx) }
		a.Owes = func(waited time.Duration) bool { return a.wait.KeepFaultArmed(ctx, waited) }
	}
	if a.base.canJudge && !a.isBaselineRun() && a.locating == nil {
		a.Hasty = func() bool { return a.needsFullRest(ctx) }
	} else if a.ofBaseline() {
		a.Hasty = func() bool { return a.hasUncommittedFiles(ctx) }
	}
	if w.First = a.base.Stores.Without(a.config.inputOf(w)); w.Input == nil {
		a.Liveness, w.Drained = a.site.connectIn(), func(v *model.View) bool {
			return a.started(v) && (!clock.Jumps() || !a.course.takes || a.stall.Jumped) // so a busy process is found before the table
		}
	} else {
		w.First = w.First.Without(w.Source().Further...)
		var before []byte // what --sink prints
		if a.config.Sink != "" {
			before, _ = a.printed(ctx) // it may have nothing to print yet
		}
		a.fresh = a.config.Reset != "" || len(bytes.TrimSpace(before)) == 0
		w.Naming = sim.NamingBy(a.feed(w.Source(), pace, before))
		w.Naming.Classify = w.Classify
		if err := a.others.Fill(ctx, w.FirstRows(a.Traffic.Inputs)); err != nil {
			return exit.Wrong("--first-rows: %w", err)
		}
		a.Traffic, a.AwaitsFetch = w.Route(a.Traffic), a.AwaitsFetch || w.Rest.Long > 0
		w.Drained = a.finished(ctx, w)
	}
	w.Closing = func(h *model.History) []model.Event { return a.closing(ctx, h) }
	a.World, a.rules.sent = w.WithDefaults(), campaign.SentOf(a.Traffic)
	if a.rules.withoutProgram {
		a.removeProgram()
	}
	a.watch.attach()
	if a.config.Brokers != nil {
		defer a.Clean()
	}
	if a.locating != nil {
		a.Written = supervise.EventsIn(a.Folder)
		a.locating.play(ctx, a.Options)
		return nil
	}
	if err := a.Play(ctx, func() error {
		a.place.Set(waits.Wait{For: "the audit of its sinks"})
		a.rules.ended = true
		return a.collect(ctx)
	}); err != nil {
		return err
	}
	if w.Input == nil {
		a.traits.Stores, err = a.Kept(ctx)
	}
	a.dropIdleEnd()
	return cmp.Or(exit.Failed(err), a.rules.err, a.learnLog())
}

// inputOf returns the topic that gets the input of a world, or "" if that is not known.
func (c *Config) inputOf(w sim.World) string {
	if w.Input == nil || c.Hop.Request != "" {
		return c.Hop.Topic
	}
	return w.Topics[0].Name
}

// started reports whether a run without input has shown what the program reads. A stream processor first reads its
// own topics.
func (a *attempt) started(*model.View) bool {
	if a.awaitsStream() && a.failingRelay() == nil && a.watch.exits < mostExits*a.config.Hop.Replicas {
		return false
	}
	if name, _ := a.unready(); a.config.Members != nil {
		p := a.course.failing() // it may need a table that another program creates
		return name == "" || p != nil && p.last-p.first > 2*relayRecovers
	}
	if a.config.Hop.Request != "" {
		return a.seen.listens || a.watch.exits >= mostExits*a.config.Hop.Replicas
	}
	all := len(a.seen.connected) >= a.config.Hop.Replicas || a.site.untraced()
	reads := slices.ContainsFunc(a.seen.reads, func(topic string) bool { return !sim.OwnTopic(topic) || topic == a.config.Hop.Topic })
	return all && (reads || a.seen.matchesNone(a.World.Topics)) || a.watch.exits >= mostExits*a.config.Hop.Replicas
}

// finished returns a function that reports whether the program has committed all records, and has written all that it
// will.
func (a *attempt) finished(ctx context.Context, w sim.World) func(*model.View) bool {
	var looked time.Time
	return func(v *model.View) bool {
		seen := a.seen
		if a.config.Sink != "" && time.Since(looked) > max(lookEvery, byClock(0, time.Since(seen.last)/10)) {
			out, _ := a.printed(ctx) // it may have nothing to print yet
			seen.wrote(PrintedSink, w.Rows.IDs("", out))
			looked = time.Now()
		}
		if a.awaitsConfirmation() {
			return false
		}
		if w.Rest.Long > 0 { // the run itself waits for the writes that it sees
			a.behind = !w.Drained(v)
			return !a.behind && (a.config.Sink == "" || time.Since(seen.last) > w.Rest.Short)
		}
		if !a.base.canJudge && !slices.Contains(seen.reads, w.Topics[0].Name) && time.Since(seen.began) > a.site.connectIn() {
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
		return complete || min(time.Since(seen.last), time.Since(seen.drained)) > a.base.Patience
	}
}

// hasAllSteps reports whether the records have reached as many sinks as in the first run.
func (a *attempt) hasAllSteps() bool {
	return float64(len(a.seen.steps)) >= a.base.Steps*float64(len(a.seen.ids))
}

const stateFolder = "state"

// state is the folder for files of the program.
func (a *attempt) state() string {
	path, _ := filepath.Abs(filepath.Join(string(a.Folder), stateFolder)) // it fails only if no folder can be made either
	return path
}
