package worlds

import (
	"math/rand/v2"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/bus"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Describe calls [bus.Describe].
//
// Deprecated: Use package sim/bus.
func Describe(key string, body []byte) ([]model.Part, []model.Count) {
	return bus.Describe(key, body)
}

// DescribeTile calls [bus.DescribeTile].
//
// Deprecated: Use package sim/bus.
func DescribeTile(key string, body []byte) ([]model.Part, []model.Count) {
	return bus.DescribeTile(key, body)
}

// Generate calls [bus.Generate].
//
// Deprecated: Use package sim/bus.
func Generate(rng *rand.Rand, n int) [][]byte { return bus.Generate(rng, n) }

// OutcomeOf calls [bus.OutcomeOf].
//
// Deprecated: Use package sim/bus.
func OutcomeOf(err error) model.Outcome { return bus.OutcomeOf(err) }

// Promises returns the properties of the world.
//
// Deprecated: Use [EnrollmentSetup.Properties].
func (s EnrollmentSetup) Promises() []props.Property { return s.Properties() }

// LabWorld is the world of [IsolationLab].
//
// Deprecated: Use [Labs].
const LabWorld = "validated-one"

// IsolationLab returns a schedule under which one transaction aborts.
//
// Deprecated: Use [Labs].
func IsolationLab() schedule.Schedule {
	labs := Labs()
	return labs[slices.IndexFunc(labs, func(l Lab) bool { return l.Schedule.World == LabWorld })].Schedule
}

// LabReport says what the readers saw under [IsolationLab], in lines for people.
//
// Deprecated: Use [Lab.Show].
func LabReport(h *model.History) []string {
	lines, _ := isolationFound(h)
	return lines
}
