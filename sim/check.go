package sim

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/run"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// The flags of a test binary that uses Check.
var (
	replayFlag = flag.String("hopcheck.replay", "",
		"replay this schedule file instead of running a campaign")
	seedFlag = flag.Uint64("hopcheck.seed", 0,
		"seed of the campaign; 0: a new one from the clock, which is printed")
	schedulesFlag = flag.Int("hopcheck.schedules", 0,
		"how many schedules to run; 0: what the test says")
	keepGoingFlag = flag.Bool("hopcheck.keep-going", false, "fill the table even after a failure")
)

// savedSchedules is where Check keeps the schedules that broke a property.
const savedSchedules = "testdata/schedules"

// Option changes what [Check], [CheckHop] and [Explore] do.
type Option func(*Campaign)

// Schedules sets how many schedules Check runs. The default is at least 100, and as many as the table needs.
func Schedules(n int) Option { return func(c *Campaign) { c.Schedules = n } }

// Seed sets the seed of the schedules. The default is 1, so that a test runs the same schedules every time. The
// flag -hopcheck.seed overrides it.
func Seed(seed uint64) Option { return func(c *Campaign) { c.Seed = seed } }

// KeepGoing fills the table even after a failure, as the flag -hopcheck.keep-going does.
func KeepGoing() Option { return func(c *Campaign) { c.KeepGoing = true } }

// Check runs a [Campaign] of world w. It fails t when a property breaks, with the smallest
// schedule that shows it, and saves that schedule in testdata/schedules. Commit the file: later tests of the
// world run it first, and [Search] around it if its execution has changed.
//
// t must be a *testing.T without parallel siblings, because one run happens at a time.
func Check(t testing.TB, w World, opts ...Option) {
	t.Helper()
	defer run.Unsteady()
	check(t, w, nil, opts)
}

// check runs a campaign, and logs its verdict. Only a hop has a tally.
func check(t testing.TB, w World, tally *Tally, opts []Option) {
	t.Helper()
	tt, c, ok := prepare(t, w, opts)
	if !ok {
		return
	}
	c.tally = tally
	c.helpIfAsked(tt)
	c.saveShard(tt, nil)
	whole := c.Shard.Of() == 1 // another shard may show what this one does not
	if !c.KeepGoing {          // a saved failure would end the test without a table
		checkSaved(tt, w)
	}
	report, err := c.runOnCores(tt)
	if err == nil && whole && !report.Stopped && report.Failure == nil && report.Untested(w) != nil {
		// The table may have left no room for the random faults that show what World.Sometimes requires.
		var more *Report
		c.Part, c.EveryFault = DrawsOnly, false
		if more, err = c.Run(tt); err == nil && (more.Failure != nil || len(more.Seen) > 0) {
			report.Merge(more)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	if f := report.Failure; f != nil {
		saveReport(t, "broken: "+f.Property+". This must hold: "+f.Says, report)
		c.saveShard(tt, report)
		failed(t, w, f)
	}
	if c.KeepGoing {
		checkSaved(tt, w)
	}
	if err := report.Untested(w); err != nil && whole {
		t.Error(err)
	}
	if !t.Failed() {
		c.conclude(tt, report)
	}
}

// conclude logs the verdict of a campaign in which no property broke. It fails t if a claim was not judged.
func (c Campaign) conclude(t *testing.T, r *Report) {
	t.Helper()
	text := fmt.Sprintf("%s held: %d schedules, %d kills, %d faults", c.World.Name, r.Schedules, sum(r.Kills), r.Faults)
	var err error
	if c.tally != nil {
		if text, err = c.tally.verdict(t, c.World, r); err != nil {
			t.Fatal(err)
		}
		err = c.tally.Err()
	}
	if c.EveryFault {
		text += fmt.Sprintf("\nsingle faults: %d of %d were tried", r.Singles, r.SinglesOf)
	}
	if c.Shard.Of() > 1 {
		text += fmt.Sprintf("\nthis is only shard %s: `simrun merge` gives the verdict", c.Shard)
	}
	announce(t, text, r)
	if c.saveShard(t, r); err != nil {
		t.Fatal(err)
	}
}

// prepare returns the campaign that options and flags ask for. It returns false if there is none to run, because a
// flag asked for a replay, or this process works for another campaign.
func prepare(t testing.TB, w World, opts []Option) (*testing.T, Campaign, bool) {
	t.Helper()
	c := Campaign{World: w, Seed: 1, KeepGoing: *keepGoingFlag}
	tt := frameOf(t)
	if tt == nil || passedOver(tt) {
		return nil, c, false
	}
	if err := canRun(); err != nil {
		t.Fatal(err)
	}
	if *replayFlag != "" {
		checkReplay(tt, w, *replayFlag)
		return tt, c, false
	}
	for _, o := range opts {
		o(&c)
	}
	if *schedulesFlag > 0 {
		c.Schedules = *schedulesFlag
	}
	if err := c.takeLongFlags(tt); err != nil {
		t.Fatal(err)
	}
	if seedSet() {
		if c.Seed = *seedFlag; c.Seed == 0 {
			c.Seed = clockSeed()
		}
		t.Logf("hopcheck: seed %d", c.Seed)
	}
	return tt, c, true
}

// frameOf returns t as a *testing.T, which runs need for virtual time. If t is something else, it fails t.
func frameOf(t testing.TB) *testing.T {
	t.Helper()
	tt, ok := t.(*testing.T)
	if !ok {
		t.Fatalf("hopcheck needs a *testing.T, not a %T: virtual time runs in its frame", t)
	}
	return tt
}

// failed saves the schedule of a failure, its history and its picture, and fails t with it.
func failed(t testing.TB, w World, f *Failure) {
	t.Helper()
	path, err := keep(f.Schedule)
	if err != nil {
		t.Fatalf("%s\nsaving the schedule: %v", f.Message("not saved"), err)
	}
	text := failureText(w, f, replayCommand(t.Name(), path))
	Summarize(t.Name(), strings.TrimSpace(text))
	t.Fatal(text)
}

// failureText saves the picture of a failure and returns the message. Its last line is the path of the picture.
func failureText(w World, f *Failure, replay string) string {
	page, err := savePage(w, f)
	if err != nil {
		page = err.Error()
	}
	return fmt.Sprintf("\n%spicture: %s", f.Message(replay), page)
}

func seedSet() bool {
	set := false
	flag.Visit(func(f *flag.Flag) { set = set || f.Name == "hopcheck.seed" })
	return set
}

func replayCommand(test, path string) string {
	return fmt.Sprintf("go test -run '^%s$' . -hopcheck.replay %s",
		regexp.QuoteMeta(test), path)
}

// SaveSchedule writes s to <world>-<seed>.schedule in dir, completely or not at all, and returns the path.
func SaveSchedule(dir string, s schedule.Schedule) (string, error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	path := schedulePath(dir, s)
	return path, s.Save(path)
}

func schedulePath(dir string, s schedule.Schedule) string {
	name := s.World
	if s.Mutant != "" {
		name += "-" + s.Mutant
	}
	return filepath.Join(dir, fmt.Sprintf("%s-%d.schedule", name, s.Seed))
}

func checkReplay(t *testing.T, w World, path string) {
	t.Helper()
	s, err := schedule.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	if s.World != w.Name {
		t.Skipf("%s is a schedule of world %s, not of %s", path, s.World, w.Name)
	}
	replayed(t, w, s, path)
}

// replayed runs a schedule once, and ends t if a property breaks.
func replayed(t *testing.T, w World, s schedule.Schedule, path string) *Replayed {
	t.Helper()
	r, err := Replay(t, w, s)
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	t.Logf("%s: %s", path, r.Says(s.Digest))
	for _, f := range r.Result.Unfired {
		t.Logf("%s: this fault did not strike, because its event did not come: %s", path, f)
	}
	if f := r.Failure(w, s); f != nil {
		t.Fatal(failureText(w, f, replayCommand(t.Name(), path)))
	}
	return r
}

// Failure returns the property that the replay broke, in the form of a campaign's failure, or nil if all held.
func (r *Replayed) Failure(w World, s schedule.Schedule) *Failure {
	if len(r.Result.Broken) == 0 {
		return nil
	}
	f := &Failure{
		Property: leading(r.Result.History, r.Result.Broken), Schedule: s, Found: s, Result: r.Result,
		Repeats: true, // a single run cannot show the opposite
	}
	f.Promise = f.Property
	for _, b := range r.Result.Broken {
		if b.Property == f.Property {
			f.Broken = append(f.Broken, b)
		}
	}
	f.Says = w.says(f.Property)
	return f
}

func clockSeed() uint64 { return uint64(time.Now().UnixNano()) }
