package exec

import (
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/round"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
)

// Baseline is what the runs without faults have shown. It never changes: [Program.learn] makes a new one for later runs.
type Baseline struct {
	traits
	found sim.FoundHop
	// runs are the histories without faults for the input of each run. judge has their reference. Both are nil until
	// [Program.Find] has found the program's topics and sinks.
	runs  []*model.History
	judge *props.Delivery

	first *model.History // at the usual pace
	// rounds says which schedules can share a run. It is nil if none can.
	rounds *round.Fit
}

// traits are what the first runs show of the program. A run begins with those of its baseline, and adds to its own copy.
// Workers get them as JSON.
type traits struct {
	Port          string        // that gets the requests: that of the Config, or the one at which the program listens
	Records       int           // in each run
	Patience      time.Duration // for the next write, after the last commit
	Startup       time.Duration // until the program reads
	PerRecord     time.Duration // see [engine.TimePerRecord]
	Steps         float64       // of [activity], for each record
	CommitsRarely bool
	Stores        *engine.First // what they hold when a run begins

	Memory    int64         // bytes that one replica has needed
	Servers   int64         // bytes that the servers of a run need
	CPU       time.Duration // that the processes of a run have needed
	Listens   bool          // at some port
	OnJVM     bool
	HasStacks bool // its runtime can be asked for them
	Connect   bool // it is Kafka Connect
	Log       logReader
	Starts    starts // of the programs of a pipeline
}

// anyInput reports whether the claims can be judged without a reference for the same input.
func (b *Baseline) anyInput() bool { return len(b.found.Delivery.With) == 0 && b.uniform() }

// uniform is anyInput for input without unusual records.
func (b *Baseline) uniform() bool { return b.found.Delivery.Uniform() && !b.comparesValues() }

func (b *Baseline) comparesValues() bool {
	return slices.ContainsFunc(b.found.World.Properties, func(p props.Property) bool { return b.found.Claims[p.Name] == sim.SameState })
}

// note returns the event with the claims and the reference for a run. last are the events that its history still lacks.
func (b *Baseline) note(s schedule.Schedule, h *model.History, last ...model.Event) model.Event {
	d := b.found.Delivery
	switch {
	case !isSituation(s):
	case !b.findsLosses(s.Input) && len(s.Faults) == 0: // it is its own reference
		whole := confirm.Unjudged(h)
		for _, e := range last {
			whole.Append(e)
		}
		d.Reference = d.Learn(whole)
		return d.Note(h)
	case b.uniform() || s.Input == schedule.Flood:
		d.With = b.kindsIn(s)
		return d.Note(h)
	}
	return b.judge.Note(h)
}

// stuck reports whether a run has not come to rest. One that has not drained may only lack its last commit.
func (b *Baseline) stuck(h *model.History) bool {
	return slices.ContainsFunc(h.Events(), func(e model.Event) bool { return e.Proc == "" && e.Op == engine.NotDrained }) &&
		(b.judge == nil || len(props.Stuck(b.found.Delivery).Check(h)) > 0)
}

// hasChangelog reports whether the program keeps its state as Kafka Streams does.
func (b *Baseline) hasChangelog() bool {
	return slices.ContainsFunc(b.found.World.Topics, func(topic sim.Topic) bool { return strings.HasSuffix(topic.Name, "-changelog") })
}
