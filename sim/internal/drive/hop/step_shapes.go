package hop

import (
	"math/rand/v2"

	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// findShapes is the last step of discovery, and plays no run. It adds the input that only a campaign has: the unusual records of
// Hop.With, and the shapes in which records can come, such as bursts or a flood. Discovery itself uses neither. So a program that
// fails on them gets the verdict "broken", and not "not tested".
func findShapes(runs *discoveryRuns, f Found) (Found, error) {
	h := f.Hop
	b := &f.Behaviour
	if len(h.With) > 0 {
		b.With = h.With
		f.World.Input = h.shaped(b.Topic, h.timing.Stamp(schedule.Schedule{}))
		f.World.Classify = input.Classify
	}
	flood, err := h.tryFlood(*b)
	if err != nil {
		return f, err
	}
	whyNoFlood, canMakeFlood := h.whyNoFlood(*b, flood)
	b.InputProfile = policy.InputProfile{
		FloodSize: h.flood, WhyNoFlood: whyNoFlood, WhyNoGaps: engine.WhyNoGaps(runs.last),
		TimePerRecord:      h.timing.TimePerRecord(engine.TimePerRecord(b.Baseline...), h.usualRecords()),
		WhyFixedPartitions: f.World.WhyFixedPartitions(runs.last), Partitions: int(h.Partitions), Replicas: f.World.Processes[0].Replicas,
		HasFurtherTopics: len(b.Joins) > 0, StatesPartitions: !h.anyPartitions,
	}
	if b.LaterRecords != nil {
		b.InputProfile.WhyFixedPartitions = "each partition needs a later record that closes its windows"
	}
	special, omissions := b.NewProfile().SpecialInputShapes(simulate.Capabilities)
	f.World.Hop.InputShapes = append([]string{schedule.Bursts, schedule.Backlog}, special...)
	f.World.Hop.UntestedInputShapes = omissions

	// From here on, h is only for the functions that make the input of later runs.
	h.makesWholeFloods = flood.end == ""
	if !canMakeFlood {
		h.flood = 0
	}
	in := h.inputInAllShapes(b.Topic)
	in.FloodWarning = flood.warning(h.usualRecords())
	for e := range b.Inputs(runs.last) {
		in.Keyless = in.Keyless || e.Record.Key == "" && b.Request == ""
	}
	for _, o := range omissions {
		if o.What == schedule.Flood {
			in.NoFlood = o.Why
		}
	}
	f.World.Hop.Input = in
	return f, nil
}

// inputInAllShapes returns what runs and campaigns need to make the records of h.
func (h Hop) inputInAllShapes(topic string) *scenario.HopInput {
	return &scenario.HopInput{
		For:    func(s schedule.Schedule) func(*rand.Rand) []engine.Input { return h.shaped(topic, s) },
		Values: h.valuesIn, RecordsMade: h.recordsMade,
		Records: h.usualRecords(), Generator: h.Generator, Run: h.Run, FromSamples: !h.makesRecords(), CanFlood: h.flood > 0,
	}
}
