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

// watchingGroups returns a runner that compares the groups of each run with those of the first one.
func (f *finder) watchingGroups(play simulate.BaselinePlayer) simulate.BaselinePlayer {
	var first []props.Subscription
	return func(w scenario.World, pace simulate.Pace) (*model.History, error) {
		h, err := play(w, pace)
		if err != nil || h == nil {
			return h, err
		}
		now := props.Subscriptions(h)
		known := len(f.renewing)
		for _, s := range now {
			if f.mayRenew(s) && s.Renews(first, now) && !slices.Contains(f.renewing, renewalOf(s)) {
				f.renewing = append(f.renewing, renewalOf(s))
			}
		}
		if !slices.ContainsFunc(first, f.mayRenew) {
			first = now
		}
		if len(f.renewing) > known && w.Hop.KeepFirstData == nil {
			return nil, errNewGroup
		}
		return h, nil
	}
}

// mayRenew reports whether a run would wait for the commits of a subscription, and the user has not named its group.
func (f *finder) mayRenew(s props.Subscription) bool {
	return f.Group == "" && s.Topic != "" && (f.Pipeline != nil || s.Topic == f.d.Topic)
}

// findNewGroups starts the program once more without input, if its group looks made up: the name has a digit, or its
// replicas differ in it. A run with records would show that too, but only after it has waited in vain for the old group.
func (f *finder) findNewGroups(idle scenario.World) error {
	all := slices.DeleteFunc(props.Subscriptions(f.seen), func(s props.Subscription) bool { return !f.mayRenew(s) })
	if f.renewing == nil && slices.ContainsFunc(all, func(s props.Subscription) bool {
		return strings.ContainsAny(s.Group, "0123456789") || slices.ContainsFunc(all, func(other props.Subscription) bool {
			return renewalOf(other) == renewalOf(s) && other.Proc != s.Proc && other.Group != s.Group
		})
	}) {
		pace := simulate.UsualPace
		if !f.seen.RealTime() { // with another seed and date
			pace = simulate.SlowPace
			idle.Hop.StartsLaterBy = simulate.AnotherDay
		}
		if f.Request == "" {
			idle.Topics = slices.Clone(idle.Topics)
			addTopic(&idle, f.d.Topic)
		}
		if _, err := f.play(idle, pace); err != nil {
			return err
		}
	}
	f.w.Hop.NewGroups = f.renewing != nil && f.Request == ""
	return nil
}

// lastingGroups returns the groups of the last run that the next one will have too.
func (f *finder) lastingGroups() []string {
	_, groups := reading(f.seen)
	for _, s := range props.Subscriptions(f.seen) {
		if slices.Contains(f.renewing, renewalOf(s)) {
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
