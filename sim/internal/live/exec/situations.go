package exec

import (
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/quickstart"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/supervise"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// inputShapes returns the shapes of input for a campaign, and what it leaves out.
func inputShapes(env *testEnv, p policy.ProgramProfile, firstRun *runResult) ([]string, []cover.Omission) {
	p.Input = policy.InputProfile{
		FloodSize: input.FloodSize(int(env.config.Hop.Partitions)), WhyNoGaps: engine.WhyNoGaps(firstRun.History),
		TimePerRecord: p.Input.TimePerRecord, TimeBetweenWrites: firstRun.Writes.TimePerRecord, StuckAfter: env.startOptions.progressTimeout(),
		WhyFixedPartitions: firstRun.World.WhyFixedPartitions(firstRun.History), Partitions: int(env.config.Hop.Partitions),
		Replicas: env.config.Hop.Replicas, HasFurtherTopics: len(p.Delivery.Joins) > 0, StatesPartitions: env.config.FixedPartitions,
	}
	if env.config.NoFlood && p.Timing.Batch == 0 {
		p.Input.WhyNoFlood = "--records is set"
	}
	situations, omissions := p.SpecialInputShapes(env.config.policyCapabilities())
	needsSetting := func(what, setting string) {
		omissions = append(omissions, cover.Omission{What: what, Kind: cover.NeedsSetting, Why: setting})
	}
	if env.config.webStubsHaveNoDelay && slices.Contains(situations, schedule.Flood) { // 560 responses of 80 ms outlast a session of 30 s
		needsSetting("a flood with real response times", `"delay" in a file of --web`)
	}
	if env.jvms.ExtractedJars() != nil {
		needsSetting("the jar in its own folder", quickstart.KeepJarSetting)
	}
	if at := env.config.Brokers; at != nil {
		omissions = append(omissions, supervise.OmittedBrokerFaults(*at)...)
	}
	if env.config.State == nil {
		needsSetting(scenario.Wipe, "--with and --state")
	}
	return append([]string{schedule.Steady, schedule.Bursts}, situations...), omissions
}
