package hop

import (
	"errors"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
)

// A program may make up a new consumer group at each start, such as "cache-81f3". No commit then says which records it is done
// with, so it is judged at rest. Discovery notices that by comparing the groups of its runs, and then begins again.

// renewal says that a program reads a topic in a new group at each start.
type renewal struct{ program, topic string }

func renewalOf(s props.Subscription) renewal { return renewal{props.HopOf(s.Proc), s.Topic} }

// errNewGroup makes discovery begin again, because what it has found so far relies on a group that does not last.
var errNewGroup = errors.New("the program has a new group at each start")

// watchingGroups returns a player that compares the groups of each run with those of an earlier one, and adds the new ones to
// runs.renewing. It then returns errNewGroup, except in the setup run: nothing relies on a group before that has ended.
func (runs *discoveryRuns) watchingGroups(play simulate.BaselinePlayer) simulate.BaselinePlayer {
	var earlier []props.Subscription // those of the first run that has one for which mayRenew is true
	return func(w scenario.World, pace input.Pace) (*model.History, error) {
		h, err := play(w, pace)
		if err != nil || h == nil {
			return h, err
		}
		now := props.Subscriptions(h)
		known := len(runs.renewing)
		for _, s := range now {
			if runs.mayRenew(s) && s.Renews(earlier, now) && !slices.Contains(runs.renewing, renewalOf(s)) {
				runs.renewing = append(runs.renewing, renewalOf(s))
			}
		}
		if !slices.ContainsFunc(earlier, runs.mayRenew) {
			earlier = now
		}
		if foundNew := len(runs.renewing) > known; foundNew && !w.Hop.IsSetupRun() {
			return nil, errNewGroup
		}
		return h, nil
	}
}

// mayRenew reports whether a run would wait for the commits of a subscription, and the user has not named its group.
func (runs *discoveryRuns) mayRenew(s props.Subscription) bool {
	return runs.hop.Group == "" && s.Topic != "" && (runs.hop.Pipeline != nil || slices.Contains(runs.inputTopics, s.Topic))
}

// lookForNewGroups starts the program once more without input, if its group looks made up. A run with records would show a new group
// too, but only after it has waited in vain for the old one.
func (runs *discoveryRuns) lookForNewGroups(idle scenario.World) error {
	all := slices.DeleteFunc(props.Subscriptions(runs.last), func(s props.Subscription) bool { return !runs.mayRenew(s) })
	if runs.renewing != nil || !hasMadeUpGroup(all) {
		return nil
	}
	pace := input.UsualPace
	if !runs.last.RealTime() { // with another seed and date
		pace = input.SlowPace
		idle.Hop.StartsLaterBy = simulate.AnotherDay
	}
	if runs.hop.Request == "" {
		idle.Topics = slices.Clone(idle.Topics)
		addTopic(&idle, runs.inputTopics[0])
	}
	_, err := runs.play(idle, pace) // watchingGroups compares the groups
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
	_, groups := topicsAndGroups(runs.last)
	for _, s := range props.Subscriptions(runs.last) {
		if slices.Contains(runs.renewing, renewalOf(s)) {
			groups = slices.DeleteFunc(groups, func(group string) bool { return group == s.Group })
		}
	}
	return groups
}
