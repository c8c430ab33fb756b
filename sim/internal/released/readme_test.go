package released_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
)

func TestShouter(t *testing.T) {
	sim.Check(t, sim.World{
		Name:      "shouter",
		Topics:    []sim.Topic{{Name: "words", Partitions: 1}, {Name: "shouts", Partitions: 1}},
		Processes: []sim.Process{{Name: "shout", Replicas: 2, Run: shout}},
		Groups:    []string{"shouter"},
		Input:     words,
		Promises: []props.Property{
			props.CommitMonotonic("shouter"), props.Drains("words", "shouter"),
		},
		Sometimes: []props.Sometimes{props.SometimesCrash(), props.SometimesRebalance("shouter")},
		Drained: func(v *model.View) bool {
			return v.Committed("shouter", "words", 0) >= v.End("words", 0)
		},
	})
}

// words is what flows into shout.
func words(*rand.Rand) []sim.Input {
	in := make([]sim.Input, 20)
	for i := range in {
		at := time.Duration(i) * time.Second
		in[i] = sim.Input{At: at, Topic: "words", Value: fmt.Appendf(nil, "word %d", i)}
	}
	return in
}
