package hop

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/facts/topics"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// The user need not state the input topic or the consumer group. This file chooses both from what the program has done in a run,
// or says why it cannot. It also adds topics to the world.

// namesPrivateTopic matches names such as "app-counts-changelog", "repartition__orders" and "orders.retry-5m".
var namesPrivateTopic = regexp.MustCompile(`-(changelog|repartition)$|^(changelog|repartition)__|(?i:[._-]retry([._-]?\d+\w*)?)$`)

// OwnTopic reports whether a name is a usual one for a topic that a program fills itself: for state, to repartition,
// to retry, or for dead letters. Such a topic gets the input of a hop only if the program reads no other.
func OwnTopic(name string) bool {
	return namesPrivateTopic.MatchString(name) || props.NamesDeadLetters(name)
}

// inputTopic returns the topic to fill, from a run without input. A stated one is trusted: the program may begin to
// read it later.
func (h Hop) inputTopic(idle *model.History) (string, error) {
	if slices.ContainsFunc(idle.Events(), func(e model.Event) bool { return strings.HasPrefix(e.Op, "Share") }) {
		return "", ErrShareGroup
	}
	reads, _ := topicsAndGroups(idle)
	if h.Pipeline != nil {
		reads, _ = topicsAndGroupsOf(idle, h.Pipeline[0].Name)
	}
	reads = slices.DeleteFunc(reads, func(t string) bool { return slices.Contains(h.source.Others(), t) })
	switch others := slices.DeleteFunc(slices.Clone(reads), OwnTopic); {
	case h.Topic != "":
		return h.Topic, nil
	case len(reads) == 0 && whyIdle(idle).InGo == "" && slices.ContainsFunc(idle.Events(), searchesTopics):
		return "", message.Errorf("%w. If it subscribes by a regular expression, name a topic that matches in %s", errReadsNothing, message.TopicField)
	case len(reads) == 0 && exitsAfterListingTopics(idle):
		return "", message.Errorf("%w. Its last request asked for all topics. If it chooses from that list, name a topic that it takes in %s",
			readsNothing(idle), message.TopicField)
	case len(reads) == 0:
		return "", readsNothing(idle)
	case len(others) > 0:
		reads = others
	}
	topic, err := chooseOne(message.TopicField, "", "reads", reads)
	if err != nil && h.Pipeline == nil {
		err = message.Wrongf("the program reads %s. To test them all, give samples for each topic in %s. Or say in %s which one is meant",
			strings.Join(reads, ", "), message.InputField, message.TopicField)
	}
	return topic, err
}

// searchesTopics reports whether a request asks for all topics, or subscribes by a regular expression.
func searchesTopics(e model.Event) bool {
	return e.Setting == topics.All || strings.HasPrefix(e.Setting, topics.Matching)
}

// exitsAfterListingTopics reports whether the first process that has ended had asked for all topics, and for nothing since.
func exitsAfterListingTopics(h *model.History) bool {
	hasJustListed := make(map[model.Incarnation]bool)
	for _, e := range h.Events() {
		isOtherRequest := e.Kind == model.Request && !slices.Contains(connectionRequests, e.Op)
		switch {
		case e.Proc == engine.Feeder: // the test's own client
		case e.Kind == model.Exit:
			return hasJustListed[e.Incarnation()]
		case e.Setting == topics.All:
			hasJustListed[e.Incarnation()] = true
		case e.Kind == model.Call || isOtherRequest:
			hasJustListed[e.Incarnation()] = false
		}
	}
	return false
}

// connectionRequests are those that a client sends without being asked by its program.
var connectionRequests = []string{"ApiVersions", "Metadata", "FindCoordinator", "GetTelemetrySubscriptions", "InitProducerID"}

// readsNothing returns errReadsNothing, with the reason if the run shows one.
func readsNothing(h *model.History) error {
	return message.Errorf("%w%s", errReadsNothing, whyIdle(h))
}

// group returns the group to judge, from a run with input.
func (h Hop) group(history *model.History, topic string) (string, error) {
	reads, groups := topicsAndGroups(history)
	if len(reads) == 0 {
		return "", readsNothing(history)
	}
	if _, err := chooseOne(message.TopicField, topic, "reads", reads); err != nil {
		return "", err
	}
	if len(groups) == 0 {
		return "", fmt.Errorf("%w: the program is in no consumer group, so it is not known which records it is done with",
			verdict.ErrNotTested)
	}
	committing := groupsCommitting(history, topic)
	if h.Group == "" && len(committing) > 0 {
		groups = committing
	}
	group, err := chooseOne(message.GroupField, h.Group, "is in the group", groups)
	if err == nil && !slices.Contains(committing, group) {
		err = message.Errorf("the group %s committed nothing in a run without faults, so it is not known "+
			"which records the program is done with%s", group, whyIdle(history))
	}
	return group, err
}

// addTopic adds a topic to the world of a hop, unless it is there.
func addTopic(w *scenario.World, name string) {
	if !slices.ContainsFunc(w.Topics, func(t engine.Topic) bool { return t.Name == name }) {
		w.Topics = append(w.Topics, engine.Topic{Name: name, Partitions: w.Hop.Partitions})
	}
}

// chooseOne returns the topic or group that the user has stated in a field, or if stated is "" the only one in used. It returns an
// error if the program does not use the stated one, or if there are several to choose from. verb is for that error, such as
// "reads".
func chooseOne(field message.Words, stated, verb string, used []string) (string, error) {
	switch all := strings.Join(used, " and "); {
	case stated == "" && len(used) == 1:
		return used[0], nil
	case stated == "" && len(used) > 1:
		return "", message.Wrongf("the program %s %s: say in %s which one is meant", verb, all, field)
	case !slices.Contains(used, stated):
		return "", message.Wrongf("the program %s %s, not %q as %s says", verb, all, stated, field)
	}
	return stated, nil
}

// matchingTopic makes up a topic for a program that subscribes by a regular expression and has found none, or returns "".
func matchingTopic(idle *model.History) string {
	reads, _ := topicsAndGroups(idle)
	for _, e := range idle.Events() {
		if pattern, ok := strings.CutPrefix(e.Setting, topics.Matching); ok && len(reads) == 0 {
			return topics.Example(pattern)
		}
	}
	return ""
}

// addStatedTopics adds the sinks that are topics to the world of a hop.
func addStatedTopics(w *scenario.World, sinks []props.Sink) {
	for _, s := range sinks {
		if kind, name := props.SplitSink(s.Name); kind == props.TopicSink && !strings.Contains(name, "*") {
			addTopic(w, name)
		}
	}
}
