package hop

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/collection"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/protect"
	"github.com/hopcheck/hopcheck/sim/support/staging"
)

// HopDescription is what check.CheckHop finds out about a program in runs without faults: see [DescribeEnv].
type HopDescription struct {
	Name     string
	Topics   []scenario.Topic
	Groups   []string
	Replicas int
	Claims   []claims.Claim
	Delivery props.Delivery
	Ordered  bool
	Schedule schedule.Schedule `json:",omitzero"` // an empty one cannot be read back
	Traffic  scenario.Traffic
	Without  []string
	Hangs    bool `json:",omitempty"` // see [scenario.Hang]
	IDs      int  // how many were given out
	// Requested are the faults in [Hop].With. An earlier release sets and reads only Hangs.
	Requested []string `json:",omitempty"`
	// Outage is as in [Hop].
	Outage time.Duration `json:",omitempty"`
	// Health is as in [Hop].
	Health string `json:",omitempty"`
	// Timing is what the simulation has measured.
	Timing policy.Timing `json:",omitzero"`
	// Services are those of the hop as JSON, by their protocols.
	Services map[string]json.RawMessage
	// Holdings are as in sim.FoundHop. Doubt is set if a run without faults lacks a record that the others have.
	Holdings []props.Holding
	Doubt    string
	// These two are as in the bounds of a campaign.Report.
	NotProtected, ProtectionUnknown []string `json:",omitempty"`

	// If one of these is set, the fields above are not. Calls is how often the test calls CheckHop, if that is more
	// than once. NotTested is the text of an [verdict.ErrNotTested].
	Calls     int
	NotTested string
}

// World returns a world that can judge runs on real servers. It does not have the program, so it cannot run.
func (d HopDescription) World() scenario.World {
	h := Hop{
		Settings:  Settings{Claims: d.Claims, Replicas: d.Replicas, Without: d.Without, Outage: d.Outage, Health: d.Health},
		requested: d.Requested, timing: d.Timing,
	}
	if d.Hangs {
		h.requested = collection.Including(h.requested, scenario.Hang)
	}
	w := h.Draft(d.Name)
	w.Topics = d.Topics
	w.Groups = d.Groups
	w.Naming = NamingBy(rows.Reader{Count: d.IDs, Small: d.IDs > 0})
	w.Drained = drained(d.Groups, d.Delivery.Topic, d.Delivery.Reads, d.Timing.MayWait())
	if d.Delivery.Rest > 0 {
		w.Drained = func(*model.View) bool { return true }
		w.Rest = engine.Patience{Long: d.Delivery.Rest}.Full()
	}
	if len(d.Delivery.With) > 0 {
		w.Classify = input.Classify
	}
	behaviour := claims.Behaviour{Delivery: d.Delivery, Holdings: d.Holdings, HasOrder: d.Ordered, Doubt: d.Doubt, Timing: d.Timing}
	behaviour.Protection = protect.Findings{Unprotected: d.NotProtected, Unknown: d.ProtectionUnknown}
	if d.Holdings == nil { // the test was built with an earlier release
		behaviour.Holdings = d.Delivery.Account(new(model.History)).Sinks
	}
	if len(behaviour.Claims) == 0 {
		behaviour.Claims = claims.Names(d.Claims)
	}
	w.Properties, w.Measured = behaviour.Properties()
	w.Hop.Judge = claims.NewJudge(behaviour)
	w.Closing = func(h *model.History) []model.Event { return []model.Event{behaviour.Note(h)} }
	return w
}

// descriptionFile is the file that [DescribeEnv] names.
type descriptionFile struct {
	HopDescription
	Staging staging.Description
}

// describing counts the calls of describe.
var describing int

// Describe does what `live run` asks of the test. On real servers only the first call of CheckHop runs, so a second one must
// not be described in its place. options returns what the options of that call have set.
func (h Hop) Describe(t *testing.T, path string, options func() (staging.Description, error)) {
	t.Helper()
	var about descriptionFile
	var err error
	describing++
	switch {
	case describing > 1:
		about.Calls = describing
	case os.Getenv(staging.Env) == staging.Serve:
		if err := h.serveLive(t, os.NewFile(3, "requests"), os.NewFile(4, "responses")); err != nil {
			t.Fatal(err)
		}
		return
	default:
		about, err = h.description(t, options)
	}
	switch {
	case errors.Is(err, verdict.ErrNotTested):
		about = descriptionFile{HopDescription: HopDescription{NotTested: err.Error()}}
	case errors.As(err, new(Refusal)), errors.As(err, new(*rule.Mistake)):
		about = descriptionFile{Staging: staging.Description{Refused: err.Error()}}
	case err != nil:
		t.Fatal(err)
	}
	if err := errors.Join(err, about.write(path)); err != nil {
		t.Fatal(err)
	}
}

func (about descriptionFile) write(path string) error {
	text, err := json.Marshal(about)
	if err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o600)
}

// description runs the program without faults, with the input of the schedule that [ScheduleEnv] names.
func (h Hop) description(t *testing.T, options func() (staging.Description, error)) (about descriptionFile, err error) {
	if err := h.refuseFields(); err != nil {
		return about, err
	}
	if about.Staging, err = options(); err != nil {
		return about, err
	}
	found, err := h.Discover(t)
	if err != nil {
		return about, err
	}
	h = found.Hop
	w := found.World
	b := found.Behaviour
	if err := refuseSinks(b); err != nil {
		return about, err
	}
	if b.Rest > 0 && h.Rest == 0 {
		b.Rest = max(w.Hop.Patience(realRest.Long), w.Rest.Short)
	}
	if about.Staging.First, err = engine.FirstObjects(h.Objects); err != nil {
		return about, err
	}
	about.Staging.HasRelay = h.Relay != nil
	about.Staging.Changes = h.Changes
	about.Staging.Input = &b.InputProfile
	about.HopDescription = HopDescription{
		Name: w.Name, Topics: w.Topics, Groups: w.Groups, Replicas: w.Processes[0].Replicas, Claims: h.Claims, Without: h.Without,
		Requested: w.Hop.RequestedFaults, Hangs: slices.Contains(w.Hop.RequestedFaults, scenario.Hang), Outage: h.Outage,
		Timing: h.timing, Health: h.Health,
		Delivery: b.Delivery, Ordered: b.HasOrder, Schedule: w.BaselineSchedule(1), IDs: w.Rows.Count,
		Holdings: b.Holdings, Doubt: b.LostAtOnePace(), Services: make(map[string]json.RawMessage),
		NotProtected: b.Protection.Unprotected, ProtectionUnknown: b.Protection.Unknown,
	}
	for _, s := range h.Services {
		if about.Services[s.Protocol()], err = json.Marshal(s); err != nil {
			return about, fmt.Errorf("describing %s: %w", s.Protocol(), err)
		}
	}
	if saved := os.Getenv(ScheduleEnv); saved != "" {
		if about.Schedule, err = schedule.Load(saved); err != nil {
			return about, err
		}
	}
	err = about.addBaseline(t, w)
	return about, err
}

// addBaseline adds the input of the schedule, and what runs without faults make of it.
func (about *descriptionFile) addBaseline(t *testing.T, w scenario.World) error {
	backend, err := simulate.NewBackend(t, w, about.Schedule)
	if err != nil {
		return err
	}
	if about.Traffic, err = w.Draw(about.Schedule); err != nil {
		return err
	}
	if again, _ := w.Draw(about.Schedule); !reflect.DeepEqual(again, about.Traffic) { // Hop.Record does not depend on the seed alone
		backend.SetInput(about.Traffic.Inputs)
	}
	reference, finished, err := backend.FullBaseline(about.Schedule)
	if err != nil {
		return err
	}
	about.Delivery.Reference = reference
	for _, h := range finished {
		if w.Hop.EndWait > 0 {
			about.Staging.Pause = max(about.Staging.Pause, engine.Patience{}.After(h).Pause)
		}
	}
	if w.Date.IsZero() || len(finished) == 0 {
		return nil
	}
	today, err := backend.BaselineAt(time.Now(), about.Schedule)
	if err != nil {
		return err
	}
	return refuseDate(about.Delivery, finished[0], today)
}
