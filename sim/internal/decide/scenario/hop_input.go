package scenario

import (
	"context"
	"math/rand/v2"
	"slices"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// HopInput makes the input of a hop in each shape. A shape is a value of Schedule.Input, such as "bursts" or "flood", and says how
// many records come and when. Package hop fills in the functions, so that runs and campaigns need not import it.
type HopInput struct {
	// For returns World.Input in the shape of a schedule.
	For func(schedule.Schedule) func(*rand.Rand) []engine.Input
	// Values returns what the input looks like apart from its IDs: the samples, or else the records of a run with their IDs replaced.
	Values func(schedule.Schedule) []tap.Raw
	// RecordsMade returns how many records are made for a run, with those for Hop.With.
	RecordsMade func(schedule.Schedule) int
	// Records counts those of a usual run, in all topics. Generator and Run are those of the hop.
	Records   int
	Generator func(id string) *rapid.Generator[engine.Input]
	Run       func(context.Context) error
	// FromSamples says that samples make the records, and no function.
	FromSamples bool
	// CanFlood says that a schedule can have a flood, even if no campaign plans one.
	CanFlood bool
	// Keyless says that some records have no key, so their partition depends on the shape.
	Keyless bool
	// NoFlood says why the inputs of the world have no flood, or is "".
	NoFlood string
	// FloodWarning says that the flood is shorter than usual, or is "".
	FloodWarning string
}

// ForgetInput removes the hop's input and its shapes. Call it when World.Input is replaced: a schedule with a shape would bring
// the hop's own records back.
func (h *HopSettings) ForgetInput() {
	h.Input = nil
	h.InputShapes = nil
}

// JudgedTopics returns the first topic of w, and those of its further streams.
func (w World) JudgedTopics() []engine.Topic {
	isStream := func(name string) bool {
		return w.Hop.Source != nil && slices.Contains(w.Hop.Source.Streams, name) || w.Hop.Judge != nil && w.Hop.Judge.Judges(name)
	}
	return slices.DeleteFunc(slices.Clone(w.Topics), func(t engine.Topic) bool { return t.Name != w.Topics[0].Name && !isStream(t.Name) })
}

// HasGenerator reports whether the input of w comes from Hop.Generator.
func (w World) HasGenerator() bool { return w.Hop.Input != nil && w.Hop.Input.Generator != nil }

// BaselineSchedule returns a schedule without faults, whose run gets World.Input as it is. For a slow sink, it states the timing
// for which that input was made.
func (w World) BaselineSchedule(seed uint64) schedule.Schedule {
	return w.Hop.InputTiming.Stamp(schedule.Schedule{World: w.Name, Seed: seed})
}
