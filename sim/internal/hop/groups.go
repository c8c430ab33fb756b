package hop

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/collection"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/support/manual"
)

// A program may make up a new consumer group at each start. No commit then says which records it is done with, so it is
// judged at rest.

// renewal says that a program reads a topic in a new group at each start.
type renewal struct{ program, topic string }

func renewalOf(s props.Subscription) renewal { return renewal{props.HopOf(s.Proc), s.Topic} }

// errNewGroup ends the search for what a program does, because that has relied on its group. The search begins again.
var errNewGroup = errors.New("the program has a new group at each start")

// watchingGroups returns a player that compares the groups of each run with those of the first one.
func (runs *discoveryRuns) watchingGroups(play simulate.BaselinePlayer) simulate.BaselinePlayer {
	var first []props.Subscription
	return func(w scenario.World, pace simulate.Pace) (*model.History, error) {
		h, err := play(w, pace)
		if err != nil || h == nil {
			return h, err
		}
		now := props.Subscriptions(h)
		known := len(runs.renewing)
		for _, s := range now {
			if runs.mayRenew(s) && s.Renews(first, now) && !slices.Contains(runs.renewing, renewalOf(s)) {
				runs.renewing = append(runs.renewing, renewalOf(s))
			}
		}
		if !slices.ContainsFunc(first, runs.mayRenew) {
			first = now
		}
		if len(runs.renewing) > known && w.Hop.KeepFirstData == nil {
			return nil, errNewGroup
		}
		return h, nil
	}
}

// mayRenew reports whether a run would wait for the commits of a subscription, and the user has not named its group.
func (runs *discoveryRuns) mayRenew(s props.Subscription) bool {
	return runs.hop.Group == "" && s.Topic != "" && (runs.hop.Pipeline != nil || s.Topic == runs.inputTopic)
}

// lookForNewGroups starts the program once more without input, if its group looks made up. A run with records would show a new group
// too, but only after it has waited in vain for the old one.
func (runs *discoveryRuns) lookForNewGroups(idle scenario.World) error {
	all := slices.DeleteFunc(props.Subscriptions(runs.last), func(s props.Subscription) bool { return !runs.mayRenew(s) })
	if runs.renewing != nil || !hasMadeUpGroup(all) {
		return nil
	}
	pace := simulate.UsualPace
	if !runs.last.RealTime() { // with another seed and date
		pace = simulate.SlowPace
		idle.Hop.StartsLaterBy = simulate.AnotherDay
	}
	if runs.hop.Request == "" {
		idle.Topics = slices.Clone(idle.Topics)
		addTopic(&idle, runs.inputTopic)
	}
	_, err := runs.play(idle, pace)
	return err
}

// hasMadeUpGroup reports whether the name of some group has a digit, or the replicas of a program differ in it.
func hasMadeUpGroup(all []props.Subscription) bool {
	return slices.ContainsFunc(all, func(s props.Subscription) bool {
		differs := func(other props.Subscription) bool {
			return renewalOf(other) == renewalOf(s) && other.Proc != s.Proc && other.Group != s.Group
		}
		return strings.ContainsAny(s.Group, "0123456789") || slices.ContainsFunc(all, differs)
	})
}

// lastingGroups returns the groups of the last run that the next one will have too.
func (runs *discoveryRuns) lastingGroups() []string {
	_, groups := reading(runs.last)
	for _, s := range props.Subscriptions(runs.last) {
		if slices.Contains(runs.renewing, renewalOf(s)) {
			groups = slices.DeleteFunc(groups, func(group string) bool { return group == s.Group })
		}
	}
	return groups
}

// CommitsElsewhere returns an [verdict.ErrNotTested] if, in a run without faults, a group commits none of the topics that its
// members read, but one that they do not read. Otherwise it returns nil.
func CommitsElsewhere(h *model.History) error {
	commits := make(map[[2]string][]string) // topics, by program and group
	for i := range h.Events() {
		if e := &h.Events()[i]; e.Kind == model.Request && strings.HasSuffix(e.Op, "OffsetCommit") {
			for _, p := range e.Parts {
				by := [2]string{props.HopOf(e.Proc), e.Group}
				commits[by] = collection.Including(commits[by], p.Topic)
			}
		}
	}
	for _, s := range props.Subscriptions(h) {
		reads, _ := readingOf(h, props.HopOf(s.Proc))
		committed := commits[[2]string{props.HopOf(s.Proc), s.Group}]
		if s.Topic != "" && committed != nil && !slices.ContainsFunc(committed, func(topic string) bool { return slices.Contains(reads, topic) }) {
			return fmt.Errorf("%w: %s commits to a topic that it does not read. It reads %s, and commits offsets of %s. So the group %s "+
				"never advances, and each restart delivers all records again. Commit each offset under the topic of its record. See: %s",
				verdict.ErrNotTested, s.Proc, model.Printable(s.Topic), model.Printable(strings.Join(committed, " and ")), model.Printable(s.Group),
				manual.Command("docs/reference/causes.md#commits-to-a-topic-that-it-does-not-read"))
		}
	}
	return nil
}
