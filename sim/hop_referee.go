package sim

import (
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// referee has what all runs of a hop are judged by: what discovery has learnt, and what package policy remembers.
type referee struct {
	delivery
	// profile is computed once. [World.Profile] adds the parts that can change.
	profile           policy.ProgramProfile
	baselines         policy.BaselineCache
	confirmedFindings policy.ConfirmedFindings
}

func newReferee(d delivery) *referee { return &referee{delivery: d, profile: d.newProfile()} }

func (d delivery) newProfile() policy.ProgramProfile {
	return policy.ProgramProfile{
		Delivery: d.Delivery, UniformResults: d.Uniform(), ComparesValues: d.comparesValues(), OnlyRules: !d.infers(),
		Input: d.inputProfile, Timing: d.timing,
	}
}
