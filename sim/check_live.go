package sim

import (
	"reflect"
	"strings"

	"github.com/hopcheck/hopcheck/sim/support/staging"
)

// describeOptions returns what the options of CheckHop have set. An option is a function, so the user's own can set any field.
func describeOptions(opts []Option) (_ staging.Description, err error) {
	const advice = "of the options of CheckHop, it takes Schedules, Seed, KeepGoing, For and Workers"
	defer func() {
		if recover() != nil { // the world is empty here
			err = refusal{"an option that changes Campaign.World", advice}
		}
	}()
	c := Campaign{Seed: 1}
	for _, o := range opts {
		o(&c)
	}
	stated := staging.Description{Seed: c.Seed, Schedules: c.Schedules, Workers: c.workers, For: c.For, KeepGoing: c.KeepGoing}
	c.Seed, c.Schedules, c.workers, c.For, c.KeepGoing = 0, 0, 0, 0, false
	var others []string
	for field, value := range reflect.ValueOf(c).Fields() {
		if !value.IsZero() {
			others = append(others, "Campaign."+field.Name)
		}
	}
	if others != nil {
		return stated, refusal{"an option that changes " + strings.Join(others, " and "), advice}
	}
	return stated, nil
}
