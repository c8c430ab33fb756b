package cover

import (
	"slices"
	"strings"
)

// Bounds say how far a campaign has gone. "Held" says nothing about what lies beyond. The zero value is ready to use.
type Bounds struct {
	// LeftOut are the accepted risks, and the faults that the test had no time for.
	LeftOut []string `json:"left_out,omitempty"`
}

// Leave adds to LeftOut.
func (b *Bounds) Leave(what ...string) {
	b.LeftOut = slices.Compact(slices.Sorted(slices.Values(slices.Concat(b.LeftOut, what))))
}

// Lines returns the bounds for people. Each line is indented, and comes after a newline.
func (b Bounds) Lines() (text string) {
	if len(b.LeftOut) > 0 {
		text += "\n  left out: " + strings.Join(b.LeftOut, ", ")
	}
	return text
}
