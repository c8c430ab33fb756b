package specs

import (
	"fmt"

	"github.com/hopcheck/hopcheck/model/check"
)

// The sizes of the states.
//
// Deprecated: Use [Entry].Params.
const (
	MaxEnrollmentKeys   = mostEnrollmentKeys
	MaxLandingMembers   = mostLandingMembers
	MaxManagers         = mostManagers
	MaxPublishers       = mostPublishers
	MaxTileRuns         = mostTileRuns
	MaxValidatedMembers = mostValidatedMembers
)

// The states of the specifications, and their parts.
//
// Deprecated: Use the functions of an [Entry], which do not show the states.
type (
	EnrollmentFaults = enrollmentFaults
	EnrollmentState  = enrollmentState
	LandingFaults    = landingFaults
	LandingMember    = landingMember
	LandingState     = landingState
	PlayerFaults     = playerFaults
	PlayerState      = playerState
	Publisher        = publisher
	TileFaults       = tileFaults
	TileRun          = tileRun
	TileState        = tileState
	ValidatedFaults  = validatedFaults
	ValidatedID      = validatedID
	ValidatedMember  = validatedMember
)

// TwoPhaseEarly is [TwoPhase] with a mistake: it commits when all but one resource manager have prepared.
//
// Deprecated: Check the entry "twophase" with its bug.
func TwoPhaseEarly(managers int) check.Spec[TwoPhaseState] {
	spec := twoPhase{managers: managers, enough: managers - 1}.spec()
	spec.Name = fmt.Sprintf("twophase-early-%d", managers)
	return spec
}
