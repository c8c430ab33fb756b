package exec

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/protect"
	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/round"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// discoveredProgram is what is known of the program. Each run gets a copy.
type discoveredProgram struct {
	observedBehavior
	hop hop.Found
	// protection has been applied to hop.
	protection protect.Findings
	// knowsSinks says that hop is complete, and hasBaseline that the baseline has its runs too.
	knowsSinks, hasBaseline bool

	topicsAfterMigration []engine.FirstTopic // as --migrate has left them
	firstBaselineHistory *model.History      // without faults, at the usual pace
	// roundEligibility says which schedules can share a run. It is nil if none can.
	roundEligibility *round.Fit
}

// observedBehavior are what the first runs measure and observe of the program. Workers get them as JSON.
type observedBehavior struct {
	RequestPort           string // that of the Config, or the one at which the program listens
	RecordsPerRun         int
	WriteTimeout          time.Duration // for the next write, after the last commit
	StartupTime           time.Duration // until the program reads
	TimeBetweenWrites     time.Duration // in the first run
	SinksWrittenPerRecord float64
	CommitsRarely         bool
	// SuffersFromLongJumps says that a run without faults has had a rebalance or an exit after such a jump.
	SuffersFromLongJumps bool
	InitialData          *engine.First // what the stores hold when a run begins

	ReplicaMemory    int64         // bytes that one replica has needed
	ServerMemory     int64         // bytes that the servers of a run need
	CPUTime          time.Duration // that the processes of a run have needed
	ListensOnPort    bool          // at some port
	OnJVM            bool
	CanDumpStacks    bool
	IsKafkaConnect   bool
	IsSpark          bool
	Replication      postgresReplicationUsage
	StartupByProgram startupByProgram // in the run without input
}

// setTimingFrom sets how long later runs wait for the program.
func (f *observedBehavior) setTimingFrom(firstRun writeStats) {
	f.WriteTimeout = max(minWriteTimeout, 2*firstRun.LongestWritePause)
	f.StartupTime = firstRun.StartupTime
	f.TimeBetweenWrites = firstRun.TimePerRecord
	f.SinksWrittenPerRecord = firstRun.SinksWrittenPerRecord
}

func (d *discoveredProgram) profile() policy.ProgramProfile { return d.hop.World.Profile() }

// hasChangelogTopic reports whether the program keeps its state as Kafka Streams does.
func (d *discoveredProgram) hasChangelogTopic() bool {
	return slices.ContainsFunc(d.hop.World.Topics, func(topic engine.Topic) bool { return strings.HasSuffix(topic.Name, "-changelog") })
}

// digest is the same in two processes if they give a run the same input and judge it alike. A file may have changed in between.
func (d *discoveredProgram) digest(reference *props.Reference) string {
	delivery := d.hop.Delivery
	delivery.Reference = reference
	text, _ := json.Marshal(delivery.Note(d.firstBaselineHistory)) // a history has it
	for i := range d.RecordsPerRun * d.hop.World.Hop.Source.Turns() {
		r := d.hop.World.Hop.Source.Record(rows.ID(i), i)
		text = fmt.Appendf(text, "%q %q", r.Key, r.Value)
	}
	return fmt.Sprintf("%x", sha256.Sum256(text))
}

// inExec words notes for `live exec`.
func inExec(notes []message.Words) (all []string) {
	for _, note := range notes {
		all = append(all, note.InExec)
	}
	return all
}
