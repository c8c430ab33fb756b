package props

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// Subscription says that a process reads a topic as a member of a consumer group.
type Subscription struct {
	model.Incarnation
	// Topic is "" for a member that has fetched nothing, as when its group has more members than partitions.
	Group, Topic string
}

// Subscriptions returns those of a run, in the order in which the processes have joined their groups. A process reads a
// topic for a group if it fetches the topic, and asks for or commits the group's offsets in it.
func Subscriptions(h *model.History) (all []Subscription) {
	var members []Subscription
	fetches, offsets := make(map[model.Incarnation][]string), make(map[Subscription]bool)
	for e := range events(h) {
		member := Subscription{Incarnation: e.Incarnation(), Group: e.Group}
		if (e.Op == "JoinGroup" || e.Op == "ConsumerGroupHeartbeat") && e.Group != "" && !slices.Contains(members, member) {
			members = append(members, member)
		}
		for _, p := range e.Parts {
			if e.Op == "OffsetFetch" || e.CommitsOffsets() {
				offsets[Subscription{member.Incarnation, e.Group, p.Topic}] = true
			} else if e.Op == "Fetch" && !slices.Contains(fetches[member.Incarnation], p.Topic) {
				fetches[member.Incarnation] = append(fetches[member.Incarnation], p.Topic)
			}
		}
	}
	_, controlGroups := model.IcebergControl(h) // these read no input
	members = slices.DeleteFunc(members, func(s Subscription) bool { return slices.Contains(controlGroups, s.Group) })
	for _, s := range members {
		if fetches[s.Incarnation] == nil {
			all = append(all, s)
		}
		for _, s.Topic = range fetches[s.Incarnation] {
			if offsets[s] {
				all = append(all, s)
			}
		}
	}
	return all
}

// Renews reports whether the process of s has read its topic before, but only in other groups than it does now. now has
// the subscriptions of the run of s.
func (s Subscription) Renews(before, now []Subscription) (known bool) {
	for _, old := range before {
		if old.Proc == s.Proc && old.Topic == s.Topic && s.Topic != "" {
			if known = true; slices.Contains(now, Subscription{s.Incarnation, old.Group, s.Topic}) {
				return false
			}
		}
	}
	return known
}

// SharedGroup is a consumer group in which several programs of a [Pipeline] read one topic.
type SharedGroup struct {
	Group, Topic string
	Hops         []string
}

// sharedGroups finds them in a run without faults. A member that has fetched nothing may want any topic of its group.
func sharedGroups(h *model.History) (all []SharedGroup) {
	subscriptions := Subscriptions(h)
	fetches := func(hop string) bool {
		return slices.ContainsFunc(subscriptions, func(s Subscription) bool { return HopOf(s.Proc) == hop && s.Topic != "" })
	}
	for _, s := range subscriptions {
		shared := SharedGroup{Group: s.Group, Topic: s.Topic}
		for _, other := range subscriptions {
			if hop := HopOf(other.Proc); other.Group == s.Group && (other.Topic == s.Topic || !fetches(hop)) {
				shared.Hops = append(shared.Hops, hop)
			}
		}
		shared.Hops = slices.Compact(slices.Sorted(slices.Values(shared.Hops)))
		known := slices.ContainsFunc(all, func(g SharedGroup) bool { return g.Group == s.Group && g.Topic == s.Topic })
		if len(shared.Hops) > 1 && s.Topic != "" && !known {
			all = append(all, shared)
		}
	}
	return all
}
