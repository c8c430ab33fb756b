package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Traffic is the input of one run.
type Traffic struct {
	Asks   []Ask
	Inputs []Input
	// Lookups are written before the processes start, whatever part of Inputs a schedule selects.
	Lookups []Input `json:",omitempty"`
}

// Draw returns the input of a run under schedule s. Seed and Input of s decide it, and Only selects a part. It returns
// an error if w lacks that shape of input or the process of a request, or if Only has a number that is too high.
func (w World) Draw(s schedule.Schedule) (Traffic, error) {
	w = w.Synced()
	rng := trafficRand(s.Seed)
	var t Traffic
	if w.Asks != nil {
		t.Asks = w.Asks(rng)
	}
	for i := range t.Asks {
		a := &t.Asks[i]
		if a.Process == "" {
			a.Process = w.Processes[0].Name
		}
		if !slices.ContainsFunc(w.Processes, func(p Process) bool { return a.Process == p.Name }) {
			return t, fmt.Errorf("world %q: ask %s is for a process %q that it does not have",
				w.Name, a.ID, a.Process)
		}
	}
	input, err := w.inputFor(s)
	if err != nil {
		return t, err
	}
	if input != nil {
		t.Inputs = input(rng)
	}
	if w.hop.source != nil {
		for _, in := range w.hop.source.Fixed() {
			t.Lookups = append(t.Lookups, Input(in))
		}
		if err := w.hop.source.Err(); err != nil {
			return t, err
		}
	}
	if s.Only == nil {
		return t, nil
	}
	few := Traffic{Lookups: t.Lookups}
	for _, i := range s.Only {
		switch records := len(t.Inputs); {
		case i < records:
			few.Inputs = append(few.Inputs, t.Inputs[i])
		case i < t.size():
			few.Asks = append(few.Asks, t.Asks[i-records])
		default:
			return t, fmt.Errorf("world %q: no number %d (of the line \"only\") flows into a run with seed %d: "+
				"there are %d", w.Name, i, s.Seed, t.size())
		}
	}
	return few, nil
}

// size is how many records and requests there are.
func (t Traffic) size() int { return len(t.Inputs) + len(t.Asks) }

func trafficRand(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 0x68_6f_70)) }
