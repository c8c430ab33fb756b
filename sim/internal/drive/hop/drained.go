package hop

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// A world is drained when its programs are done with all input. This file makes the function World.Drained for programs whose
// commits show that. For those without commits, see rest.go.

// drained returns a function that reports whether each partition of the input and of the other topics was committed to
// its end by some group. For mayWait, see uncommittedRecordsAllowed.
func drained(groups, inputs, others []string, mayWait int) func(*model.View) bool {
	return func(v *model.View) bool {
		inputWaits := func(topic string) bool {
			return !isCommitted(v, groups, topic, true, uncommittedRecordsAllowed(v, topic, mayWait))
		}
		otherWaits := func(topic string) bool { return !isCommitted(v, groups, topic, false, 0) }
		return !slices.ContainsFunc(inputs, inputWaits) && !slices.ContainsFunc(others, otherWaits)
	}
}

// isCommitted reports whether some group has committed each partition of a topic, but for at most allowed records at its end.
// isInput says that the test fills the topic, and not a program.
func isCommitted(v *model.View, groups []string, topic string, isInput bool, allowed int64) bool {
	for p := range v.Partitions(topic) {
		done := int64(0)
		end := v.DataEnd(topic, p)
		if isInput {
			end = v.InputEnd(topic, p)
		}
		for _, group := range groups { // an offered commit was refused, but shows that the program is done with those records
			done = max(done, v.Committed(group, topic, p), v.Offered(group, topic, p))
		}
		if done < end-allowed {
			return false
		}
	}
	return true
}

// uncommittedRecordsAllowed returns how many records of each partition of a topic need no commit. A program that flushes only full
// batches leaves fewer than mayWait records waiting. For any other, mayWait is 0. A run with a single record allows none, because
// it must show that the last records wait.
func uncommittedRecordsAllowed(v *model.View, topic string, mayWait int) int64 {
	if mayWait == 0 {
		return 0
	}
	var records int64
	for p := range v.Partitions(topic) {
		records += v.InputEnd(topic, p)
	}
	if records <= 1 {
		return 0
	}
	return int64(mayWait - 1)
}

// allCommitted is drained for a pipeline. Its function reports whether each group has committed to their end all topics that it
// has in usual, the commits of a run without faults.
func allCommitted(usual []model.GroupOffset, inputs []string) func(*model.View) bool {
	return func(v *model.View) bool {
		return !slices.ContainsFunc(usual, func(c model.GroupOffset) bool {
			return c.Offset > 0 && !isCommitted(v, []string{c.Group}, c.Topic, slices.Contains(inputs, c.Topic), 0)
		})
	}
}
