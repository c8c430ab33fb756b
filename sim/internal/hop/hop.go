package hop

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/decode"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/serve"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// Hop is a program under test: what the user has stated, with the defaults, and with what discovery has found out about its input.
type Hop struct {
	Settings

	renewing    []renewal     // what it reads in a new group at each start
	source      *input.Source // has the samples
	anyReplicas bool          // Replicas is the default
	requested   []string      // the faults that With had
	retries     bool          // With had Retries
	later       *input.Later  // nil, unless records must close its windows
	unclaimed   bool          // Claims is the default
	flood       int           // records in a flood, 0 if Records was stated and the program has no batch to fill
	timing      policy.Timing // when it flushes, if probes have measured that
	// makesWholeFloods says that discovery has got all records of a flood. A later panic of Record is then no end of its examples.
	makesWholeFloods bool
}

// Settings are what the user states. They have the fields of sim.Hop, which explains them.
//
// A new field goes into both types. Check its value in check.go, and describe or refuse it for `live run`: see live_refuse.go.
type Settings struct {
	Run          func(ctx context.Context) error
	Topic, Group string
	Record       func(id string, rng *rand.Rand) scenario.Input
	Generator    func(id string) *rapid.Generator[scenario.Input]
	Input        []input.Samples
	Records      int
	With         []string
	Date         time.Time
	Request      string
	Relay        func(ctx context.Context) error
	Pipeline     []Program
	Rest         time.Duration
	Health       string
	Partitions   int32
	Replicas     int
	Config       map[string]string
	Changes      []string
	Without      []string
	Outage       time.Duration
	Servers      map[string]http.Handler
	Fakes        map[string]func() Fake
	Services     []serve.Service
	FirstRows    string
	Objects      string
	Sinks        []props.Sink
	Filters      bool
	Formats      []decode.Format
	Claims       []claims.Claim
	Rules        []rule.Rule
	Strict       bool
}

func (h Hop) withDefaults() Hop {
	if h.Partitions == 0 {
		h.Partitions = 2
	}
	if h.Records == 0 || h.timing.Batch > 0 { // only a flood shows the flush of a full batch
		h.flood = input.FloodSize(int(h.Partitions))
	}
	if h.Records == 0 {
		h.Records = input.DefaultRecords(h.Input, h.Topic, h.makesRecords())
	}
	if h.Replicas == 0 {
		h.Replicas = 2
		h.anyReplicas = true
	}
	h.Strict = h.Strict || len(h.Rules) > 0
	if len(h.Claims) == 0 && (len(h.Rules) == 0 || h.claimsForPrograms()) {
		h.Claims = []claims.Claim{claims.AtLeastOnce}
		h.unclaimed = true
	}
	if !h.makesRecords() && len(h.Input) == 0 {
		h.Record = func(id string, rng *rand.Rand) scenario.Input {
			return scenario.Input{Key: fmt.Appendf(nil, "key-%d", rng.IntN(8)), Value: fmt.Appendf(nil, `{"id":%q}`, id)}
		}
	}
	return h.withImplied()
}

// world returns the hop as a world. Every topic that the program asks for is created.
func (h Hop) world(name string) scenario.World {
	w := scenario.World{
		Name: name, Services: h.Services, Date: h.Date,
		Hop: scenario.HopSettings{
			Partitions: h.Partitions, RequestedFaults: h.requested, Outage: h.Outage, Timing: h.timing, InputTiming: h.timing, Health: h.healthChecks(),
		},
		Processes: h.processes(),
		Naming:    NamingBy(h.reader()),
		Faults:    scenario.Faults{Changes: h.Changes, Without: h.Without},
		Servers:   scenario.Servers{BrokerConfigs: map[string]string{"log.cleaner.backoff.ms": "5000"}},
	}
	if len(h.Servers)+len(h.Fakes) > 0 {
		w.Outside = func() any { return h.serve(nil) }
		w.Hop.StartFakes = h.serve
	}
	return w
}

// Draft returns a world with the program, but without topics, input and properties.
func (h Hop) Draft(name string) scenario.World {
	h = h.withDefaults()
	h.Records = 0 // the input may have any IDs
	h.flood = 0
	h.With = nil
	return h.world(name)
}
