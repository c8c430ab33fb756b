package hop

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/util/harness"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// A flood is more input at once than one poll usually returns: about a thousand records. Not each Hop.Record can make so many. So
// discovery makes the records of one flood, without a run, and finds out whether the test can have floods.

// triedFlood is what a hop has made when it was asked for a flood.
type triedFlood struct {
	// records is how many it has made.
	records int
	// end is the text of the panic with which Hop.Record has run out of records, or "" if it has not.
	end string
}

// tryFlood makes the records of one flood. Hop.Record may have a fixed list: it may panic after the records of a usual run, or later by
// an index that is out of range. Any other panic is a failure of the test.
func (h Hop) tryFlood(b claims.Behaviour) (flood triedFlood, _ error) {
	if h.flood == 0 || b.Rest > 0 || b.Entities { // no run has a flood: see whyNoFlood
		return flood, nil
	}
	plain := h
	plain.With = nil
	plain.makesWholeFloods = true // so that a panic of Hop.Record gets here
	plan := plain.plan(b.Topic, schedule.Schedule{Input: schedule.Flood}, rand.New(rand.NewPCG(1, 1)))
	record := plan.Record
	plan.Record = func(n int) engine.Input {
		made := record(n)
		flood.records++
		return made
	}
	err := harness.Call("making a record", func() error {
		plan.Draw()
		return nil
	})
	if err == nil {
		return flood, nil
	}
	runtimeErr, _ := errors.AsType[runtime.Error](err)
	isPastList := runtimeErr != nil && strings.Contains(runtimeErr.Error(), "out of range")
	isAfterUsualRun := flood.records >= h.usualRecords() && flood.records <= h.usualRecords()+h.extraIDs()
	if !isPastList && !isAfterUsualRun {
		return flood, fmt.Errorf("%w\nThat was record %d of a flood. If there are no more, set Hop.Records", err, flood.records+1)
	}
	flood.end, _, _ = strings.Cut(harness.In(err).Err.Error(), "\n")
	return flood, nil
}

// warning says that the flood has fewer records than it should, or returns "". usual is the number of records in a usual run: with
// no more than those, there is no flood at all.
func (f triedFlood) warning(usual int) string {
	if f.end == "" || f.records <= usual {
		return ""
	}
	return fmt.Sprintf("a flood has only %d records, because Hop.Record makes no more (%s)", f.records, f.end)
}

// whyNoFlood returns the setting of the hop that rules out a flood, or "". canMake says that a saved schedule can still have one.
func (h Hop) whyNoFlood(b claims.Behaviour, tried triedFlood) (why string, canMake bool) {
	hasLimit := func(setting string) bool { return h.Config[setting] != "" && h.Config[setting] != "-1" }
	switch {
	case b.Rest > 0 || b.Entities: // it is judged at rest or has entities, and package policy names that reason
		return "", false
	case h.flood == 0:
		return "Hop.Records says how many records a run has", false
	case tried.records <= h.usualRecords() && tried.end != "":
		return "Hop.Record makes too few records (" + tried.end + ")", false
	case tried.records <= h.usualRecords():
		return "Hop.Record makes too large records", false
	case hasLimit("retention.bytes") || hasLimit("max.message.bytes"):
		return "Hop.Config limits the bytes of the topic", true
	}
	return "", true
}
