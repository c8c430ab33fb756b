package hop

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/staging"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/util/release"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// `live run ./pkg` first starts the Go test with the variable [DescribeEnv]. CheckHop then tests nothing. It simulates the program
// without faults, and writes what it has found into that file: see [Description].

// describeCalls counts the calls of [Hop.Describe].
var describeCalls int

// The file descriptors of the pipes that `live run` passes to the test for [Hop.serveLive].
const requestsFD, responsesFD = 3, 4

// Describe writes the description of the hop to path, or why `live run` cannot test it. With [staging.Serve], it answers the
// requests of that command instead. options has what the options of CheckHop have set.
//
// On real servers only the first call of CheckHop in a test runs. So a later call only writes how many there were.
func (h Hop) Describe(t *testing.T, path string, options staging.Description) {
	t.Helper()
	var about Description
	var err error
	describeCalls++
	switch otherRelease := release.Check("live", os.Getenv(staging.ReleaseEnv), release.Number()); {
	case otherRelease != nil:
		about.Staging.Refused = otherRelease.Error()
	case describeCalls > 1:
		about.Calls = describeCalls
	case os.Getenv(staging.Env) == staging.Serve:
		if err := h.serveLive(t, os.NewFile(requestsFD, "requests"), os.NewFile(responsesFD, "responses")); err != nil {
			t.Fatal(err)
		}
		return
	default:
		about, err = h.description(t, options)
	}
	switch {
	case errors.Is(err, verdict.ErrNotTested):
		about = Description{NotTested: err.Error()}
	case errors.As(err, new(Refusal)), errors.As(err, new(*rule.Mistake)):
		about = Description{Staging: staging.Description{Refused: err.Error()}}
	case err != nil:
		t.Fatal(err)
	}
	about.Staging.Release = release.Number()
	if err := about.write(path); err != nil {
		t.Fatal(err)
	}
}

func (about Description) write(path string) error {
	text, err := json.Marshal(about)
	if err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o600)
}

// description runs the program without faults, with the input of the schedule that [ScheduleEnv] names.
func (h Hop) description(t *testing.T, options staging.Description) (about Description, err error) {
	if err := h.refuseFields(); err != nil {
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
	if b.Rest > 0 && h.Rest == 0 { // the rest of a simulation would take too long on the real clock
		b.Rest = max(w.Hop.ExtendWait(realRest.Long), w.Rest.Short)
	}
	if options.First, err = engine.FirstObjects(h.Objects); err != nil {
		return about, err
	}
	options.HasRelay = h.Relay != nil
	options.Changes = h.Changes
	options.Samples = secret.Samples()
	options.Input = b.InputProfile
	about = Description{
		Name: w.Name, Topics: w.Topics, Groups: w.Groups, Replicas: w.Processes[0].Replicas, Claims: h.Claims, Without: h.Without,
		Requested: w.Hop.RequestedFaults, Outage: h.Outage,
		Timing: h.timing, Health: h.Health, Staging: options,
		Delivery: b.Delivery, Ordered: b.HasOrder, Schedule: w.BaselineSchedule(1), IDs: w.Rows.Count,
		Holdings: b.Holdings, Doubt: b.LostAtOnePace(), Services: make(map[string]json.RawMessage),
		NotProtected: b.Protection.Unprotected, ProtectionUnknown: b.Protection.Unknown, Questions: b.FirstQuestions,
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

// addBaseline adds the input of the schedule, and what runs without faults make of it. With Hop.Date, it returns a [Refusal] if
// the program has other results today.
func (about *Description) addBaseline(t *testing.T, w scenario.World) error {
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
	about.Staging.StartsAtBeginning = len(finished) > 0 && !cover.MayStartAtEnd(finished[0])
	for _, h := range finished {
		if writesAfterCommit := w.Hop.EndWait > 0; writesAfterCommit {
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
