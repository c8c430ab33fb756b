package hop

import (
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
)

// This file finds in the history of a run which topics a program reads, and in which consumer groups.

// topicsAndGroups returns the topics that the programs of a run read, and the groups that they are in. It leaves out the test's
// own client.
func topicsAndGroups(h *model.History) (topics, groups []string) {
	return topicsAndGroupsBy(h, func(proc string) bool { return proc != engine.Feeder })
}

// topicsAndGroupsOf is topicsAndGroups for one program of a pipeline.
func topicsAndGroupsOf(h *model.History, program string) (topics, groups []string) {
	return topicsAndGroupsBy(h, func(proc string) bool { return props.HopOf(proc) == program })
}

// topicsAndGroupsBy is topicsAndGroups for the processes for which selects is true.
func topicsAndGroupsBy(h *model.History, selects func(proc string) bool) (topics, groups []string) {
	fetched := make(map[string]bool)
	joined := make(map[string]bool)
	offsetsListed := make(map[string]bool)
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Kind != model.Request || !selects(e.Proc) {
			continue
		}
		if e.Group != "" {
			joined[e.Group] = true
		}
		for _, p := range e.Parts {
			if e.Op == "Fetch" {
				fetched[p.Topic] = true
			} else if e.Op == "ListOffsets" {
				offsetsListed[p.Topic] = true
			}
		}
	}
	if len(fetched)+len(joined) == 0 { // Spark only lists offsets, and fetches when a topic has grown
		fetched = offsetsListed
	}
	controlTopics, controlGroups := model.IcebergControl(h) // an Iceberg sink coordinates its commits there, so they are no input
	maps.DeleteFunc(fetched, func(topic string, _ bool) bool { return slices.Contains(controlTopics, topic) })
	maps.DeleteFunc(joined, func(group string, _ bool) bool { return slices.Contains(controlGroups, group) })
	return slices.Sorted(maps.Keys(fetched)), slices.Sorted(maps.Keys(joined))
}

// otherCommittedTopics returns the topics beside the input that the program reads and commits, such as one for retries. A run must
// wait for these commits too. The changelog of a state store is read without them.
func otherCommittedTopics(h *model.History, inputs []string) []string {
	reads, _ := topicsAndGroups(h)
	audit := model.Audit(h)
	return slices.DeleteFunc(reads, func(topic string) bool {
		isChangelog := strings.HasSuffix(topic, "-changelog") || strings.HasPrefix(topic, "changelog__")
		return slices.Contains(inputs, topic) || isChangelog || isReadWithoutCommits(audit, topic)
	})
}

// isReadWithoutCommits reports whether a topic has records, but no group commits it. Programs may read such a topic from the
// beginning at each start.
func isReadWithoutCommits(audit model.Audited, topic string) bool {
	return slices.ContainsFunc(audit.Topic(topic), func(l model.Log) bool { return l.End > 0 }) &&
		!slices.ContainsFunc(audit.Commits, func(c model.GroupOffset) bool {
			return c.Topic == topic && c.Offset >= 0
		})
}
