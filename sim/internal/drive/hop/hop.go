package hop

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/decode"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
	"github.com/hopcheck/hopcheck/sim/rule"
)

// Hop is a program under test: what the user has stated, with the defaults, and with what discovery has found out about its input.
type Hop struct {
	Settings
	// Replays says that only one schedule is played. That covers little, so a topic without input is no question.
	Replays bool

	// These follow from the settings.

	source        *input.Source // has the samples
	anyReplicas   bool          // the user has not stated Replicas, so discovery may change it
	anyPartitions bool          // nor Partitions, so some runs may have others
	unclaimed     bool          // the user has claimed nothing about losses and duplicates, so discovery may add claims
	onlyRules     bool          // the user has stated rules, and no claim at all
	requested     []string      // the faults that With had: see withImplied
	retries       bool          // With had Retries
	flood         int           // the number of records in a flood, or 0 if the hop has none

	// Discovery finds these out.

	renewing []renewal     // what it reads in a new group at each start: see groups.go
	joins    bool          // its further topics need the IDs of the first one: see samples.go
	later    *input.Later  // nil, unless further records must close its windows: see windows.go
	timing   policy.Timing // when it flushes, if it is a slow sink: see timing.go
	// makesWholeFloods says that Record can make all records of a flood. A panic of it is then a failure, and not the end of its
	// examples: see flood.go.
	makesWholeFloods bool
}

// Settings are what the user states. They have the fields of sim.Hop, which explains them.
//
// A new field goes into both types. Check its value in check.go, and describe or refuse it for `live run`: see live_refuse.go.
type Settings struct {
	Run          func(ctx context.Context) error
	Topic, Group string
	Record       func(id string, rng *rand.Rand) engine.Input
	Generator    func(id string) *rapid.Generator[engine.Input]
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

// defaultKeys is how many different keys the records have if the user states no input.
const defaultKeys = 8

// withDefaults returns h with the default of each empty field.
func (h Hop) withDefaults() Hop {
	if h.Partitions == 0 {
		h.Partitions = 2
		h.anyPartitions = true
	}
	// A stated number of records rules out a flood, unless the program flushes by size: only a flood fills its batches.
	if h.Records == 0 || h.timing.Batch > 0 {
		h.flood = input.FloodSize(int(h.Partitions))
	}
	if h.Records == 0 {
		h.Records = input.DefaultRecords(h.Input, h.sampleOptions())
	}
	if h.Replicas == 0 {
		h.Replicas = 2
		h.anyReplicas = true
	}
	if !slices.ContainsFunc(h.Claims, claims.IsAboutDelivery) {
		h.onlyRules = len(h.Rules) > 0 && len(h.Claims) == 0 && !h.claimsForPrograms()
		h.Claims = append([]claims.Claim{claims.AtLeastOnce}, h.Claims...)
		h.unclaimed = true
	}
	if !h.makesRecords() && len(h.Input) == 0 {
		h.Record = func(id string, rng *rand.Rand) engine.Input {
			return engine.Input{Key: fmt.Appendf(nil, "key-%d", rng.IntN(defaultKeys)), Value: fmt.Appendf(nil, `{"id":%q}`, id)}
		}
	}
	return h.withImplied()
}

// world returns the hop as a world. Every topic that the program asks for is created.
func (h Hop) world(name string) scenario.World {
	w := scenario.World{
		Settings: scenario.Settings{
			Name: name, Processes: h.processes(), Services: h.Services, Date: h.Date, Changes: h.Changes, Without: h.Without,
			BrokerConfigs: map[string]string{"log.cleaner.backoff.ms": "5000"},
		},
		Hop: scenario.HopSettings{
			Stated: scenario.Stated{Partitions: h.Partitions, RequestedFaults: h.requested, Outage: h.Outage, Health: h.healthChecks()},
			Timing: h.timing, InputTiming: h.timing,
		},
	}
	w.ReadBy(h.reader())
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
