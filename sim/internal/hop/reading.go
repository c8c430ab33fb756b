package hop

import (
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// reading returns the topics that a program reads and the groups that it is in.
func reading(h *model.History) (topics, groups []string) {
	return readingBy(h, func(proc string) bool { return proc != engine.Feeder })
}

// readingOf is reading for one program of a pipeline.
func readingOf(h *model.History, program string) (topics, groups []string) {
	return readingBy(h, func(proc string) bool { return props.HopOf(proc) == program })
}

func readingBy(h *model.History, such func(proc string) bool) (topics, groups []string) {
	read := make(map[string]bool)
	in := make(map[string]bool)
	watched := make(map[string]bool)
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Kind != model.Request || !such(e.Proc) {
			continue
		}
		if e.Group != "" {
			in[e.Group] = true
		}
		for _, p := range e.Parts {
			if e.Op == "Fetch" {
				read[p.Topic] = true
			} else if e.Op == "ListOffsets" {
				watched[p.Topic] = true
			}
		}
	}
	if len(read)+len(in) == 0 { // Spark fetches only when a topic has grown
		read = watched
	}
	controlTopics, controlGroups := model.IcebergControl(h) // they are no input, and are never committed to their end
	maps.DeleteFunc(read, func(topic string, _ bool) bool { return slices.Contains(controlTopics, topic) })
	maps.DeleteFunc(in, func(group string, _ bool) bool { return slices.Contains(controlGroups, group) })
	return slices.Sorted(maps.Keys(read)), slices.Sorted(maps.Keys(in))
}

// passedThrough returns the topics beside the input that the program reads and commits.
func passedThrough(seen *model.History, input string) []string {
	reads, _ := reading(seen)
	audit := model.Audit(seen)
	return slices.DeleteFunc(reads, func(topic string) bool {
		return topic == input || strings.HasSuffix(topic, "-changelog") || strings.HasPrefix(topic, "changelog__") || readAlone(audit, topic)
	})
}

// readAlone reports whether a topic has records, but no group commits it. Programs may read such a topic from the
// beginning at each start.
func readAlone(audit model.Audited, topic string) bool {
	return slices.ContainsFunc(audit.Topic(topic), func(l model.Log) bool { return l.End > 0 }) &&
		!slices.ContainsFunc(audit.Commits, func(c model.GroupOffset) bool {
			return c.Topic == topic && c.Offset >= 0
		})
}
