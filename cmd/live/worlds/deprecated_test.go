package worlds

//lint:file-ignore SA1019 this tests deprecated names

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/cli"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/world"
)

var _ func(...world.World) = cli.Main

func TestOlderWorldOnServers(t *testing.T) {
	name := fmt.Sprint("shouter-", len(List())) // a name cannot be added twice
	err := Add(world.World{
		Name:      name,
		Processes: []world.Process{{Name: "shout", Run: func(context.Context, world.Env) error { return nil }}},
		Promises:  []props.Property{props.CommitMonotonic("shouter")},
		OnServers: func(w world.World) world.World {
			w.Promises, w.Faults.Liveness = append(w.Promises, props.Drains("words", "shouter")), time.Hour
			return w
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	w, err := Choice{World: name}.Find()
	if err != nil || len(w.Properties) != 2 || w.Liveness != time.Hour {
		t.Errorf("%d properties, liveness %s, error %v; want 2 and 1h", len(w.Properties), w.Liveness, err)
	}
}
