package baseline

import (
	"maps"

	"github.com/hopcheck/hopcheck/model"
)

// Without is what the sinks hold after a run without faults that lacks some records of the input.
type Without struct {
	States map[string]State `json:"states"` // by sink
}

// LearnWithout reads such a run. It is nil if it would have no record.
func LearnWithout(p *Program, h *model.History) *Without {
	w := &Without{States: make(map[string]State)}
	if h == nil {
		return w
	}
	run := Read(p, h)
	for name := range p.Ref.States {
		w.States[name] = run.Sink(name).State()
		maps.Copy(w.States[name], run.Sink(name).Filled())
	}
	return w
}
