package hop

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// drained returns a function that reports whether each partition of the input and of the other topics was committed to
// its end by some group, apart from records that may wait.
func drained(groups []string, input string, others []string, mayWait int) func(*model.View) bool {
	return func(v *model.View) bool {
		return committed(v, groups, input, true, uncommittedRecordsAllowed(v, input, mayWait)) &&
			!slices.ContainsFunc(others, func(topic string) bool { return !committed(v, groups, topic, false, 0) })
	}
}

// committed is drained for one topic. mayWait is how many records of each partition need no commit.
func committed(v *model.View, groups []string, topic string, input bool, mayWait int64) bool {
	for p := range v.Partitions(topic) {
		done := int64(0)
		end := v.DataEnd(topic, p)
		if input {
			end = v.InputEnd(topic, p)
		}
		for _, group := range groups {
			done = max(done, v.Committed(group, topic, p), v.Offered(group, topic, p))
		}
		if done < end-mayWait {
			return false
		}
	}
	return true
}

// uncommittedRecordsAllowed returns how many records of each partition of a topic need no commit. mayWait is
// [policy.Timing.MayWait]. A run with a single record allows none, because it must show that the last records wait.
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

// allCommitted returns a function that reports whether each group has committed all topics that it commits without faults.
func allCommitted(usual []model.GroupOffset, input string) func(*model.View) bool {
	return func(v *model.View) bool {
		return !slices.ContainsFunc(usual, func(c model.GroupOffset) bool {
			return c.Offset > 0 && !committed(v, []string{c.Group}, c.Topic, c.Topic == input, 0)
		})
	}
}
