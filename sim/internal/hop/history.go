package hop

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
)

// HopIn returns a world for [scenario.World.Judge] and campaign.PageOf, if a history is all that you have of a program. It has
// no processes. If the history has its claims (see [props.DeliveryIn]), the world judges it as its test did.
//
// Otherwise it has the properties Lost, Stuck, Reordered and Stale of package props. That is a guess: if they hold,
// the program may still have broken what it claimed. HopIn returns false if no program read and committed a topic that
// had input.
func HopIn(h *model.History) (scenario.World, bool) {
	if saved, ok := claims.BehaviourIn(h); ok {
		w := scenario.World{Name: saved.Topic, Hop: scenario.HopSettings{Partitions: 1}}
		w.Properties, w.Measured = saved.Properties()
		return w, true
	}
	topics, groups := reading(h)
	audit := model.Audit(h)
	for _, topic := range topics {
		for _, group := range groups {
			d := props.Delivery{Topic: topic, Group: group}
			input := slices.ContainsFunc(h.Events(), func(e model.Event) bool {
				return e.Proc == engine.Feeder && slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Topic == topic })
			})
			committed := slices.ContainsFunc(audit.Commits, func(c model.GroupOffset) bool {
				return c.Group == group && c.Topic == topic
			})
			if input && committed {
				return scenario.World{Name: topic, Properties: []props.Property{
					props.Lost(d), props.Stuck(d), props.Reordered(d), props.Stale(d),
				}}, true
			}
		}
	}
	return scenario.World{}, false
}
