package cli

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/audit"
	"github.com/hopcheck/hopcheck/cmd/live/internal/proc"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/target"
	"github.com/hopcheck/hopcheck/cmd/live/internal/worlds"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Times of a run of `live exec`.
const (
	connectIn = 30 * time.Second // until a program must read a topic
	finishIn  = 2 * time.Minute  // until a program must have processed all records
	// firstPatience is how long a run without faults waits for the next write before it ends. Later runs wait
	// twice the longest pause that it has shown, and at least leastPatience.
	firstPatience = 10 * time.Second
	leastPatience = 2 * time.Second
	lookEvery     = 200 * time.Millisecond // between two calls of --sink
	slowInput     = 2 * time.Second        // for all records at [sim.SlowPace]
)

// trial is a program that is tested.
type trial struct {
	command  []string
	hop      sim.Hop
	values   []string // of records; idMark stands for their ID
	records  int      // in each run
	limit    time.Duration
	sink     string // a command that prints what the program has written, "" for none
	out      string
	brokers  *target.Target // nil: each run has a broker of its own
	workers  int            // runs at once
	patience time.Duration
	nextID   atomic.Int64
	usual    bool // the program uses an address from its source, such as localhost:9092
	tell     func(doing string)

	// What runs without faults have shown.
	startup time.Duration // until the program reads
	steps   float64       // of [activity], for each record
	calm    []*model.History
	judge   props.Delivery
}

// attempt is one run of the program.
type attempt struct {
	*trial
	folder proc.Folder
	seen   *activity
	plan   schedule.Schedule
	kept   bool // its files stay
	supervise.Verdict
}

// idMark stands for the ID of a record.
const idMark = "{id}"

// input returns the records of a run, and a reader for their IDs. At the usual pace they all come at once, because a
// program that commits too much shows that only with several records in hand. Each run has new IDs, because the
// program's output may still have those of earlier runs. Their last digits stay, for programs that look at them.
func (a *attempt) input(topic string, pace sim.Pace, earlier []byte) (all []sim.Input, reader rows.Reader) {
	const round, ids = 100, 9_000_000
	a.nextID.CompareAndSwap(0, time.Now().UnixMilli()/500*round%ids)
	size := int64((a.records + round - 1) / round * round)
	for range ids / size {
		reader = rows.Reader{First: int((a.nextID.Add(size) - size) % ids), Count: a.records}
		if len(reader.IDs("", earlier)) == 0 {
			break
		}
	}
	for i := range a.records {
		value := strings.ReplaceAll(a.values[i%len(a.values)], idMark, rows.ID(reader.First+i))
		all = append(all, sim.Input{Topic: topic, Key: fmt.Appendf(nil, "key-%d", i%8), Value: []byte(value)})
	}
	all = pace.Of(all, int(a.hop.Partitions))
	first := reader.First
	if pace == sim.TailPace {
		first += a.records - len(all)
	}
	for i := range all {
		a.seen.ids[rows.ID(first+i)], all[i].At = false, 0
		if pace == sim.SlowPace {
			all[i].At = a.startup + slowInput*time.Duration(i)/time.Duration(len(all))
		}
	}
	return all, reader
}

// play runs the program once.
func (t *trial) play(ctx context.Context, w sim.World, faults ...schedule.Fault) (*attempt, error) {
	return t.playAt(ctx, w, sim.UsualPace, faults)
}

func (t *trial) playAt(ctx context.Context, w sim.World, pace sim.Pace, faults []schedule.Fault) (*attempt, error) {
	replicas := len(w.Procs())
	servers, err := programs.NewServers(replicas, t.usual, t.brokers)
	if err != nil {
		return nil, exit.Failed(err)
	}
	defer servers.Close()
	id := worlds.NewID(time.Now())
	a := &attempt{
		trial: t, folder: proc.Folder(filepath.Join(t.out, id)), seen: newActivity(),
		plan: schedule.Schedule{World: w.Name, Seed: 1, Faults: faults},
	}
	o := supervise.Options{
		Manifest: proc.Manifest{ID: id, Target: servers.Target, Choice: worlds.Choice{
			World: w.Name, Program: &programs.Command{
				Args: t.command, State: a.state(), Replicas: replicas, Partitions: t.hop.Partitions, Usual: t.usual,
			},
		}},
		Schedule: a.plan, Folder: a.folder, Safety: finishIn, Liveness: finishIn, Tell: t.tell,
		Quick: true, Leaves: true, Inherit: servers.Fronts, Progress: a.seen,
	}
	var before []byte // what --sink prints
	if w.Input == nil {
		o.Liveness, w.Drained = connectIn, a.started
	} else {
		if t.sink != "" {
			before, _ = a.printed(ctx) // it may have nothing to print yet
		}
		var reader rows.Reader
		o.Traffic.Inputs, reader = a.input(w.Topics[0].Name, pace, before)
		w.Naming = sim.NamingBy(reader)
		w.Drained = a.finished(ctx, w)
	}
	var closing []model.Event
	w.Closing = func(h *model.History) []model.Event {
		if t.judge.Reference == nil {
			return closing
		}
		return append(closing, t.judge.Note(h))
	}
	o.World = w.WithDefaults()
	err = supervise.Run(ctx, o)
	if _, none := a.folder.Manifest(); none == nil && t.brokers != nil { // the run had begun
		defer t.clean(id)
	}
	if err == nil && t.sink != "" && w.Input != nil {
		table, err := a.table(ctx, len(bytes.TrimSpace(before)) == 0)
		if err != nil {
			return a, exit.Failed(err)
		}
		closing = append(closing, table)
	}
	a.Verdict, err = judged(ctx, o, err)
	return a, err
}

// started reports whether a run without input has shown what the program reads. A stream processor first reads its
// own topics.
func (a *attempt) started(*model.View) bool {
	all := len(a.seen.connected) == a.hop.Replicas || a.seen.usual
	reads := slices.ContainsFunc(a.seen.reads, func(topic string) bool { return !sim.OwnTopic(topic) || topic == a.hop.Topic })
	return all && reads || a.seen.ends > a.hop.Replicas
}

// finished returns a function that reports whether the program has committed all records, and has written all that it
// will.
func (a *attempt) finished(ctx context.Context, w sim.World) func(*model.View) bool {
	var looked time.Time
	return func(v *model.View) bool {
		seen := a.seen
		if a.sink != "" && time.Since(looked) > lookEvery {
			out, _ := a.printed(ctx) // it may have nothing to print yet
			seen.wrote(printedSink, w.Rows.IDs("", out))
			looked = time.Now()
		}
		if a.calm == nil && !slices.Contains(seen.reads, w.Topics[0].Name) && time.Since(seen.began) > connectIn {
			return true // it does not read the topic that the user has named
		}
		if !w.Drained(v) {
			seen.drained = time.Time{}
			return false
		}
		if seen.drained.IsZero() {
			seen.drained = time.Now()
		}
		complete := seen.written == len(seen.ids) && float64(len(seen.steps)) >= a.steps*float64(len(seen.ids))
		return complete || min(time.Since(seen.last), time.Since(seen.drained)) > a.patience
	}
}

// judgeAgain judges the run by the reference of now, and writes its files again.
func (a *attempt) judgeAgain(w sim.World) (err error) {
	h := new(model.History)
	for _, e := range a.History.Events() {
		if e.Op != model.Claims {
			h.Append(e)
		}
	}
	h.Append(a.judge.Note(h))
	a.Verdict, err = supervise.Conclude(a.folder, w, a.plan, h, true)
	return exit.Failed(err)
}

// clean removes the topics and groups of a run from brokers that others use, too.
func (t *trial) clean(id string) {
	if _, err := audit.Remove(context.Background(), id, *t.brokers); err != nil { // also after an interrupt
		fmt.Fprintf(os.Stderr, "live: run %s has left topics or groups, which `live clean --all` removes: %v\n", id, err)
	}
}

// state is the folder for files of the program.
func (a *attempt) state() string {
	path, _ := filepath.Abs(filepath.Join(string(a.folder), "state")) // it fails only if no folder can be made either
	return path
}

// forget removes the files of the run.
func (a *attempt) forget() {
	if a != nil && !a.kept {
		_ = os.RemoveAll(string(a.folder))
	}
}

// output returns the last lines that the program printed before its first restart.
func (a *attempt) output() string {
	const most = 10
	b, _ := os.ReadFile(a.folder.Log(engine.Replica(programs.World, 0), 1))
	text, _, _ := strings.Cut(string(b), "live: "+programs.Ended)
	lines := strings.Split(strings.TrimSpace(text), "\n")
	lines = lines[max(0, len(lines)-most):]
	for i, line := range lines {
		lines[i] = model.Printable(engine.WithoutTokens(strings.ReplaceAll(line, "\t", "    ")))
	}
	return strings.Join(lines, "\n")
}
