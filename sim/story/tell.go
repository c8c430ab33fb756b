package story

import (
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// Tell returns the story of one way in which a run of a hop breaks a property. calm are runs without faults, the first
// one with the same input if possible; there may be none. It returns nil if the failure is about no record and no row.
func Tell(h *model.History, broken props.Broken, calm ...*model.History) *Story {
	return nil
}
