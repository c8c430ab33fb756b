// Package story explains a failure: what happened to one record, what happens to it without faults, and which usual
// mistake that shows. It reads only histories, so a simulation and live mode explain in the same way.
//
// Read story.go first, then tell.go. text.go writes a story for a terminal.
package story
