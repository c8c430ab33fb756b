package exec

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/cmd/live/internal/target"
	"github.com/hopcheck/hopcheck/cmd/live/internal/waits"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/scratch"
)

// Program is a program in any language. Call [Program.Find], and then [Program.Test].
type Program struct {
	Command []string
	Dir     string   // where it runs, as an absolute path, or ""
	Members []Member // of a pipeline, in the place of Command: see [Program.Add]
	Hop     sim.Hop
	Sink    string           // a command that prints what the program has written, "" for none
	Reset   string           // a command that runs before each run, "" for none
	Migrate string           // a command that creates the tables, "" for none
	Out     string           // for the folders of runs
	Brokers *target.Target   // nil: each run has a broker of its own
	Servers []servers.Server // beside Kafka and S3
	Start   Start
	// NewGroup leaves the group without committed offsets. NoFlood says that the user has chosen Hop.Records.
	NewGroup, NoFlood bool
	// Relay is a shell command for Hop.Relay. Port gets the requests; "": a free one for each life.
	Relay string
	Port  string
	// Alone says that runs share something, so only one can go on at a time.
	Alone bool
	// Replays says that the test has only one schedule.
	Replays bool
	// FastClock is the library that gives the program a faster clock in runs with faults, or "".
	FastClock string
	// LongWait is for how long a program that has committed all records must write nothing before something is missing.
	LongWait time.Duration
	// Given reports whether the user has set a flag. It may be nil.
	Given func(flag string) bool

	// Found is set by Find.
	Found sim.FoundHop

	nextID    atomic.Int64
	shortcuts shortcuts
	archive   archive
	haste     haste
	rounds    rounds
	appeals   appeals
	board     waits.Board
	withdrawn atomic.Int64 // suspicions
	unjudged  atomic.Bool  // see unreset
	// refusedLate says that the guard has ended only a run after the verdict.
	refusedLate bool

	// What runs without faults have shown.
	records   int // in each run
	patience  time.Duration
	startup   time.Duration // until the program reads
	memory    int64         // bytes that one replica has needed
	log       logReader
	starts    starts
	java      programs.Java
	hasStacks bool           // it runs in Python or on a JVM
	listens   bool           // at some port
	connect   bool           // it is Kafka Connect
	steps     float64        // of [activity], for each record
	idle      *model.History // without records and committed offsets
	first     *attempt       // at the usual pace
	calm      []*model.History
	judge     atomic.Pointer[props.Delivery] // with the reference of calm; nil during Find
}

// Stored returns for how many records the program has written something without faults, and how long that took.
func (t *Program) Stored() (int, time.Duration) {
	seen := t.first.seen
	return seen.written, seen.last.Sub(seen.began)
}

// Test runs a campaign. Only the folder of its failure stays.
func (t *Program) Test(ctx context.Context, o campaign.Options) (out *campaign.Outcome, err error) {
	t.board.Until(ctx)
	o.Tell("without faults")
	t.appeals.asking, t.appeals.listsAll = make(chan struct{}, 1), o.KeepGoing
	if err := t.addKinds(ctx); err != nil {
		return nil, err
	}
	if err := t.restFirst(ctx); err != nil {
		t.first.Forget()
		return nil, err
	}
	kept := []*campaign.Run{t.first.Run}
	defer func() {
		for _, r := range kept {
			if out == nil || r != out.Failed {
				r.Forget()
			}
		}
		if out != nil && out.Failed != nil {
			scratch.Keep(string(out.Failed.Folder))
		}
	}()
	if len(t.first.Broken) > 0 {
		o.Replay, o.Saved = nil, nil // a campaign reports its first run
	} else if err := t.outlastTimer(ctx); err != nil {
		return nil, err
	}
	if o.Workers = cmp.Or(o.Workers, campaign.WorkersFor(t.memory*int64(len(t.Found.World.Procs())), t.Brokers != nil)); t.Alone || t.sharesPorts() {
		o.Workers = 1
	}
	t.planRounds()
	var reused atomic.Bool
	play := func(ctx context.Context, s schedule.Schedule, w *campaign.Worker) (*campaign.Run, error) {
		if o.Replay == nil && !saved(o.Saved, s) && !reused.Swap(true) {
			return t.first.Run, nil
		}
		a, err := t.playToRest(ctx, s, w)
		if err == nil {
			a, err = t.hear(ctx, a)
		}
		return a.Run, err
	}
	out, err = campaign.Subject{
		World: t.Found.World, Inputs: t.inputs(), ShrinkFor: min(3*t.first.Took, time.Minute),
		Out: t.Out, Reference: t.first.History, Drop: (*campaign.Run).Forget, Confirms: t.stopsAgain,
		Play: func(ctx context.Context, s schedule.Schedule) (*campaign.Run, error) { return play(ctx, s, nil) }, PlayIn: play,
		Shares: func(s schedule.Schedule) bool { return t.rounds.open() && t.rounds.Has(s) },
		Locate: func(f *sim.Failure, _ []*model.History) { t.locate(ctx, f, o.Tell) },
		Accept: func(ctx context.Context, r *campaign.Run) error {
			if len(r.Broken) == 0 {
				r.Forget()
				return nil
			}
			kept = append(kept, r)
			defer t.accept(r)
			return t.confirm(ctx, r)
		},
	}.Test(ctx, o)
	if err == nil {
		t.seeStart(out)
		out.Warn(slices.Concat(t.haste.warnings(), t.shortcuts.warnings(), t.log.warnings(), t.Found.FlagNotes)...)
		if t.unjudged.Load() {
			out.Warn(unreset)
		}
	}
	return out, err
}

// saved reports whether a schedule is a saved one that differs from the first run of a campaign.
func saved(all []sim.Saved, s schedule.Schedule) bool {
	return (len(s.Faults) > 0 || s.Input != "") && slices.ContainsFunc(all, func(one sim.Saved) bool { return one.Schedule.String() == s.String() })
}

// seeStart adds to an outcome where a new group starts. Runs with committed offsets do not show it.
func (t *Program) seeStart(out *campaign.Outcome) {
	settings := new(cover.Settings)
	if out.Table != nil {
		settings = &out.Table.Settings
	}
	if settings.See(t.idle); slices.Contains(settings.Start, "end") && !t.NewGroup && t.Found.Group != "" {
		out.Warn("a new group of this program starts at the end, so it loses records if it dies " +
			"before its first commit. This test committed offset 0 for it. Set auto.offset.reset=earliest, or test it by --new-group")
	}
}
