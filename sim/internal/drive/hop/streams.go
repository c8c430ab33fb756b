package hop

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// A program may read several topics. Each is a stream that is judged, or has the partners of one, or is the program's own. This file
// finds the group of each stream, and the topics that are none of these.

// errUncommittedStream is in the error for a stream that no group commits.
var errUncommittedStream = errors.New("no group commits it in a run without faults")

// streamsWithGroups returns the streams of b, each with the group that has committed it in a run. That may be another one for each.
func streamsWithGroups(b claims.Behaviour, h *model.History) ([]props.Stream, error) {
	all := slices.Clone(b.Streams)
	for i, s := range all {
		switch groups := groupsCommitting(h, s.Topic); {
		case slices.Contains(groups, b.Group):
			all[i].Group = b.Group
		case len(groups) == 1:
			all[i].Group = groups[0]
		case len(groups) == 0:
			return b.Streams, message.Errorf("the program reads %s, but %w%s. If it only looks things up there, say so by %s",
				s.Topic, errUncommittedStream, whyIdle(h), message.About("Input", "Lookup: true in Hop.Input", "--lookup"))
		default:
			return b.Streams, message.Wrongf("the groups %s all read %s. Give that topic a test of its own, and say there in %s which one is meant",
				strings.Join(groups, " and "), s.Topic, message.GroupField)
		}
	}
	return all, nil
}

// groupsCommitting returns the groups that have committed some record of a topic in a run.
func groupsCommitting(h *model.History, topic string) (groups []string) {
	for _, c := range model.Audit(h).Commits {
		if c.Topic == topic && c.Offset > 0 {
			groups = collection.Including(groups, c.Group)
		}
	}
	return groups
}

// checkReads returns an error if the program does not read one of some topics that get records.
func checkReads(h *model.History, topics []string) error {
	reads, _ := topicsAndGroups(h)
	for _, topic := range topics {
		if !slices.Contains(reads, topic) {
			return asInputError(fmt.Errorf("topic %s gets records, but the program reads %s", topic, strings.Join(reads, " and ")))
		}
	}
	return nil
}

// joinedTopics returns the topics that get records from the test, and are not judged.
func joinedTopics(b claims.Behaviour, h *model.History) []string {
	joins := b.Joins
	for _, x := range model.Applied(model.Requests(h, "Produce")) {
		for _, p := range x.Request.Parts {
			if x.Request.Proc == engine.Feeder && !b.Judges(p.Topic) {
				joins = collection.Including(joins, p.Topic)
			}
		}
	}
	return joins
}

// unfedTopics returns those that the program reads although nothing writes to them, unless they are its own or the user accepts that.
func (h Hop) unfedTopics(run *model.History) []string {
	audit := model.Audit(run)
	hasRecords := func(log model.Log) bool { return log.End > 0 }
	reads, _ := topicsAndGroups(run)
	return slices.DeleteFunc(reads, func(topic string) bool {
		isFed := slices.ContainsFunc(audit.Topic(topic), hasRecords) || claims.ProducesTo(run, topic)
		return isFed || OwnTopic(topic) || slices.Contains(h.Without, claims.TopicRisk+topic)
	})
}

// hasIdleStream reports whether the records of one of several streams have no effect with their IDs, in the first run without faults.
func hasIdleStream(b claims.Behaviour) bool {
	if b.Streams == nil || b.Filters || !b.HasSink(claims.HasIDs) {
		return false
	}
	records := b.Account(b.Baseline[0]).Records
	return slices.ContainsFunc(b.Topics(), func(topic string) bool {
		return !slices.ContainsFunc(records, func(f props.Fate) bool { return f.Position.Topic == topic && len(f.Effects) > 0 })
	})
}
