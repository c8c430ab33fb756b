package sim

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/hopcheck/hopcheck/sim/overlay"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// createOnDemand creates every topic that a program asks for, and adds it to the world.
func (r *run) createOnDemand(names *tap.Names) {
	overlay.CreatesTopics()
	r.cluster.ControlKey(kmsg.Metadata.Int16(),
		func(req kmsg.Request) (kmsg.Response, error, bool) {
			r.cluster.KeepControl()
			var missing []Topic
			for _, t := range req.(*kmsg.MetadataRequest).Topics {
				known := t.Topic == nil || slices.ContainsFunc(r.world.Topics, func(known Topic) bool {
					return known.Name == *t.Topic
				})
				if !known {
					missing = append(missing, Topic{Name: *t.Topic, Partitions: r.world.hop.partitions})
				}
			}
			if len(missing) > 0 {
				r.world.Topics = append(slices.Clip(r.world.Topics), missing...)
				r.cluster.SleepControl(func() {
					_ = createTopics(r.admin, names, missing) // after an error, kfake says that there is no such topic
				})
			}
			return nil, nil, false
		})
}

// topicAdvice returns a sentence to put after the error of a program if it is about a missing topic, or else "".
func topicAdvice(said string) string {
	if !strings.Contains(strings.ToUpper(strings.ReplaceAll(said, " ", "_")), "UNKNOWN_TOPIC_OR_PART") {
		return ""
	}
	return `. A topic is created only if the program asks for it by name: add {Name: "topic NAME"} to Hop.Sinks`
}

// addStatedTopics adds the sinks that are topics to the world of a hop.
func (w *World) addStatedTopics(sinks []Sink) {
	for _, s := range sinks {
		if name, ok := strings.CutPrefix(s.Name, "topic "); ok && !strings.Contains(name, "*") {
			w.addTopic(name)
		}
	}
}
