package sim

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Campaign is a series of runs of one world under random schedules. It stops at the first broken property, and
// then shrinks the schedule: it removes what is not needed to break the property.
type Campaign struct {
	World World
	// Mutant names the mistake of a program that is wrong on purpose. Schedule files record it.
	Mutant string
	// Target is the name of a property. If it is set, other broken properties are ignored.
	Target string
	// Seed decides which schedules are drawn.
	Seed uint64
	// Schedules is how many to run, default 100.
	Schedules int
	// Progress, if set, is called after every run with the report so far. If it returns false, the campaign ends.
	Progress func(*Report) bool
}

// Report is what a campaign found.
type Report struct {
	World     string `json:"world"`
	Mutant    string `json:"mutant,omitempty"`
	Seed      uint64 `json:"seed"`
	Schedules int    `json:"schedules"` // run so far, shrinking not counted
	Faults    int    `json:"faults"`    // faults that took effect
	// Events are the kinds of event in the runs without faults, such as "reply Fetch". A fault can strike at each.
	Events []string `json:"events,omitempty"`
	// Kills counts the crashes by the event at which they happened: "after request OffsetCommit". Seen counts the
	// schedules that showed each of World.Sometimes.
	Kills    map[string]int `json:"kills,omitempty"`
	Seen     map[string]int `json:"seen,omitempty"`
	VirtualS float64        `json:"virtual_s"` // virtual seconds, all runs together
	// Evidence is the sum of World.Evidence over all runs, by name.
	Evidence map[string]int `json:"evidence,omitempty"`
	// Measured has the properties of World.Measured that broke, by name, each with a run that shows it.
	Measured map[string]Counterexample `json:"measured,omitempty"`
	// Walked is the sum of World.Walked over all runs.
	Walked map[string]int `json:"walked,omitempty"`
	// Failure is nil when every property held.
	Failure *Failure `json:"failure,omitempty"`
	// Stopped says that Progress ended the campaign.
	Stopped bool `json:"stopped,omitempty"`
}

// Counterexample is a run that breaks a property: the one with the fewest faults so far.
type Counterexample struct {
	Witness  string            `json:"witness"`
	Schedule schedule.Schedule `json:"schedule"`
}

// Failure is a schedule under which a property breaks.
type Failure struct {
	// Property is the name of the broken property, Says what it requires.
	Property string `json:"property"`
	Says     string `json:"says"`
	// Schedule is the shrunk schedule, with the digest of its history.
	Schedule schedule.Schedule `json:"schedule"`
	// Found is the schedule before it was shrunk, and Nth its number in the campaign. In a replay, Nth is 0.
	Found schedule.Schedule `json:"found"`
	Nth   int               `json:"nth"`
	// Result is the run of Schedule.
	Result *Result `json:"result"`
	// Broken are the ways in which it breaks Property.
	Broken []props.Broken `json:"broken"`
	// Repeats reports whether a second run of Schedule gave the same history. If not, the program keeps something
	// between runs, such as a package variable, or uses something outside the simulation. In a replay it is always
	// true.
	Repeats bool `json:"repeats"`
	// Columns is how wide the lines of [Failure.Message] may be, 0 for 118.
	Columns int `json:"-"`
	// Promise has the value of Property.
	//
	// Deprecated: Use Property.
	Promise string `json:"-"`
}

// Run runs the campaign. A broken property is not an error: see Report.Failure. An error is [ErrKeepsState], or
// means that a run could not be finished. Run needs t for virtual time, and does not fail it. Do not call it
// concurrently.
func (c Campaign) Run(t *testing.T) (*Report, error) {
	if err := canRun(); err != nil {
		return nil, err
	}
	if c.Schedules == 0 {
		c.Schedules = 100
	}
	r := c.begin(t)
	if err := r.scout(); err != nil {
		return nil, err
	}
	r.decisiveFirst()
	if r.err == nil && r.found == nil && r.report.Schedules < r.Schedules {
		r.draw()
	}
	if r.err != nil {
		return nil, r.err
	}
	if r.found != nil {
		if err := r.shrink(); err != nil {
			return nil, err
		}
	}
	return r.report, nil
}

func (c Campaign) begin(t *testing.T) *hunt {
	return &hunt{
		Campaign: c, t: t, w: c.World.WithDefaults(),
		report: &Report{
			World: c.World.Name, Mutant: c.Mutant, Seed: c.Seed,
			Kills: make(map[string]int), Seen: make(map[string]int),
			Evidence: make(map[string]int), Walked: make(map[string]int),
			Measured: make(map[string]Counterexample),
		},
	}
}

// hunt is a running campaign.
type hunt struct {
	Campaign
	t        *testing.T
	w        World
	alphabet schedule.Alphabet
	crashes  bool // whether the server in World.Outside can crash
	report   *Report

	err      error
	property string
	found    *schedule.Schedule // as drawn
	best     schedule.Schedule  // the smallest so far
	shrinks  int
}

func (r *hunt) schedule(seed uint64, faults []schedule.Fault) schedule.Schedule {
	return schedule.Schedule{World: r.w.Name, Mutant: r.Mutant, Seed: seed, Faults: faults}
}

// scouts is how many runs without faults a campaign starts with. One is not enough, because its random input may
// not cause all kinds of event.
const scouts = 3

// scout runs the world without faults and learns its boundary events. The runs
// count as schedules, and may break a property like any other.
func (r *hunt) scout() error {
	var all model.History
	for i := range uint64(min(scouts, r.Schedules)) {
		if r.report.Stopped {
			return nil
		}
		s := r.schedule(r.Seed+i, nil)
		res, err := Run(r.t, r.w, s)
		if err == nil && i == 0 {
			err = r.startsTwice(s, res)
		}
		if err != nil {
			return err
		}
		r.crashes = res.crashes
		for _, e := range res.History.Events() {
			all.Append(e)
		}
		r.report.Events = kinds(r.w.Alphabet(&all))
		if r.judge(res, s) {
			return nil
		}
	}
	r.alphabet = r.w.Alphabet(&all)
	return nil
}

// kinds returns the kinds of boundary event, each once.
func kinds(a schedule.Alphabet) []string {
	var all []string
	for _, seen := range a.Points {
		all = append(all, string(seen.Kind)+" "+seen.Op)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// draw lets rapid draw and shrink schedules. Rapid takes its seed and limits only from flags of the process, so
// draw sets these, and restores them at the end.
func (r *hunt) draw() {
	defer setFlags(map[string]string{
		"rapid.checks":     strconv.Itoa(r.Schedules - r.report.Schedules),
		"rapid.seed":       strconv.FormatUint(max(r.Seed, 1), 10), // 0 means "any"
		"rapid.nofailfile": "true",
		"rapid.shrinktime": "1h", // shrinking is limited by runs, not by time
	})()
	rapid.Check(&silent{name: r.w.Name}, func(rt *rapid.T) {
		if r.err != nil || r.report.Stopped || r.shrinks >= rapidShrinks {
			return
		}
		s := r.drawOne(rt)
		res, err := Run(r.t, r.w, s)
		if err != nil {
			r.err = err
			return
		}
		if r.judge(res, s) {
			rt.Fatalf("%s", r.property)
		}
	})
}

// startsTwice repeats a run without faults. Runs repeat exactly, so if a property breaks only the second time, the
// program has kept something in the process. A real restart would lose it, so failures after a crash would not be
// real.
func (r *hunt) startsTwice(s schedule.Schedule, first *Result) error {
	if len(first.Broken) > 0 {
		return nil
	}
	res, err := Run(r.t, r.w, s)
	if err != nil || len(res.Broken) == 0 {
		return err
	}
	why := res.Broken[0].Witness
	for i := range res.History.Events() {
		if e := &res.History.Events()[i]; e.Kind == model.Exit && e.Err != "" {
			why = e.Proc + ": " + e.Err
			break
		}
	}
	return fmt.Errorf("world %s: %w (%s)", r.w.Name, ErrKeepsState, why)
}

// ErrKeepsState means that a program worked in a first run without faults, and broke a property when the same run
// was repeated. [Campaign.Run] returns it, and tests fail with it.
var ErrKeepsState = errors.New("a program cannot start twice in one process, since a package " +
	"variable or a file keeps something: make that anew in Run")

func (r *hunt) drawOne(rt *rapid.T) schedule.Schedule {
	c := chooser{rt}
	seed := uint64(c.Intn("seed", 1<<20))
	o := r.w.options(r.crashes)
	o = schedule.DrawSwarm(c, o).Narrow(o)
	return r.schedule(seed, schedule.Draw(c, r.alphabet, o))
}

// judge counts a run, and reports whether it breaks a property that the campaign looks for.
func (r *hunt) judge(res *Result, s schedule.Schedule) bool {
	shrinking := r.found != nil
	broken := r.broken(res)
	if !shrinking {
		r.count(res, s)
	} else {
		r.shrinks++
	}
	if len(broken) == 0 {
		return false
	}
	if !shrinking {
		r.property = leading(res.History, broken)
		r.found = &s
		r.report.Failure = &Failure{Property: r.property, Promise: r.property, Found: s, Nth: r.report.Schedules}
		r.best = s
	}
	if len(s.Faults) <= len(r.best.Faults) {
		r.best = s
	}
	return true
}

// broken returns the broken properties that the campaign looks for.
func (r *hunt) broken(res *Result) []props.Broken {
	target := r.Target
	if target == "" {
		target = r.property
	}
	var out []props.Broken
	for _, b := range res.Broken {
		if target == "" || b.Property == target {
			out = append(out, b)
		}
	}
	return out
}

func (r *hunt) count(res *Result, s schedule.Schedule) {
	rep := r.report
	rep.Schedules++
	rep.VirtualS += res.Virtual.Seconds()
	for where, n := range res.Kills {
		rep.Kills[where] += n
	}
	for i := range res.History.Events() {
		switch res.History.Events()[i].Kind {
		case model.Fault, model.Crash, model.Pause, model.Stop:
			rep.Faults++
		}
	}
	for _, s := range r.w.Sometimes {
		if s.Seen(res.History) {
			rep.Seen[s.Name]++
		}
	}
	for _, e := range r.w.Evidence {
		rep.Evidence[e.Name] += e.Count(res.History)
	}
	for _, p := range r.w.Measured {
		if rep.measured(p.Name, Counterexample{Schedule: s}) {
			if broken := props.Judge(res.History, []props.Property{p}); len(broken) > 0 {
				rep.Measured[p.Name] = Counterexample{broken[0].Witness, s}
			}
		}
	}
	if r.w.Walked != nil {
		add(&rep.Walked, r.w.Walked(res.History))
	}
	if r.Progress != nil && !r.Progress(rep) {
		rep.Stopped = true
	}
}

// Merge adds the counts of o to r, which must be empty or of the same world. If both have a Failure, r keeps its
// own.
func (r *Report) Merge(o *Report) {
	r.Events = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Events, o.Events))))
	r.Schedules += o.Schedules
	r.Faults += o.Faults
	r.VirtualS += o.VirtualS
	add(&r.Kills, o.Kills)
	add(&r.Seen, o.Seen)
	add(&r.Evidence, o.Evidence)
	add(&r.Walked, o.Walked)
	for name, c := range o.Measured {
		if r.measured(name, c) {
			r.Measured[name] = c
		}
	}
	if r.Failure == nil {
		r.Failure = o.Failure
	}
	r.Stopped = r.Stopped || o.Stopped
}

// measured reports whether c is the first counterexample with this name, or has fewer faults than the stored one.
func (r *Report) measured(name string, c Counterexample) bool {
	if r.Measured == nil {
		r.Measured = make(map[string]Counterexample)
	}
	old, there := r.Measured[name]
	return !there || len(c.Schedule.Faults) < len(old.Schedule.Faults)
}

func add(to *map[string]int, counts map[string]int) {
	if *to == nil {
		*to = make(map[string]int)
	}
	for k, n := range counts {
		(*to)[k] += n
	}
}

// chooser lets rapid choose, so that it can shrink the choices. It builds numbers from random bits, because
// rapid's integers prefer small values, and would choose the first points of the alphabet four times as often as
// the rest.
type chooser struct{ t *rapid.T }

// spare is how many extra bits are drawn, so that no number is more than 1/16 more likely than another.
const spare = 4

// Intn implements [schedule.Chooser].
func (c chooser) Intn(label string, n int) int {
	width := bits.Len(uint(n-1)) + spare
	drawn := uint64(0)
	for range width {
		drawn <<= 1
		if rapid.Bool().Draw(c.t, label) {
			drawn |= 1
		}
	}
	return int(drawn * uint64(n) >> width)
}

// silent is the test that rapid fails. It discards rapid's messages.
type silent struct {
	name   string
	failed bool
}

func (s *silent) Helper()               {}
func (s *silent) Name() string          { return s.name }
func (s *silent) Logf(string, ...any)   {}
func (s *silent) Log(...any)            {}
func (s *silent) Skipf(string, ...any)  {}
func (s *silent) Skip(...any)           {}
func (s *silent) SkipNow()              {}
func (s *silent) Errorf(string, ...any) { s.failed = true }
func (s *silent) Error(...any)          { s.failed = true }
func (s *silent) Fatalf(string, ...any) { s.failed = true }
func (s *silent) Fatal(...any)          { s.failed = true }
func (s *silent) FailNow()              { s.failed = true }
func (s *silent) Fail()                 { s.failed = true }
func (s *silent) Failed() bool          { return s.failed }

// setFlags sets flags of the process and returns a function that restores them.
func setFlags(values map[string]string) (restore func()) {
	old := make(map[string]string)
	set := func(m map[string]string) {
		for _, name := range slices.Sorted(maps.Keys(m)) {
			if err := flag.Set(name, m[name]); err != nil {
				panic(fmt.Sprintf("sim: setting -%s: %v", name, err))
			}
		}
	}
	for name := range values {
		old[name] = flag.Lookup(name).Value.String()
	}
	set(values)
	return func() { set(maps.Clone(old)) }
}
