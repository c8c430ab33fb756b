package exec

import (
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/round"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// discovered is what the first runs have shown of the program. It never changes: [Program.learn] makes a new one for later runs.
type discovered struct {
	traits
	found sim.FoundHop
	// knowsSinks says that found is complete, and canJudge that the baseline has its runs too.
	knowsSinks, canJudge bool

	first *model.History // at the usual pace
	// rounds says which schedules can share a run. It is nil if none can.
	rounds *round.Fit
}

// traits are what the first runs show of the program. A run begins with those that are known, and adds to its own copy.
// Workers get them as JSON.
type traits struct {
	Port              string        // that gets the requests: that of the Config, or the one at which the program listens
	Records           int           // in each run
	Patience          time.Duration // for the next write, after the last commit
	Startup           time.Duration // until the program reads
	TimeBetweenWrites time.Duration // in the first run
	Steps             float64       // of [activity], for each record
	CommitsRarely     bool
	Stores            *engine.First // what they hold when a run begins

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

func (b *discovered) profile() policy.Profile { return b.found.World.Profile() }

// hasChangelog reports whether the program keeps its state as Kafka Streams does.
func (b *discovered) hasChangelog() bool {
	return slices.ContainsFunc(b.found.World.Topics, func(topic sim.Topic) bool { return strings.HasSuffix(topic.Name, "-changelog") })
}
