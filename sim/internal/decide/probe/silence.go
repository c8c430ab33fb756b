package probe

import (
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
)

// A run with an hour between its records waits as long as the look for later work. If the program has done nothing then, a test can
// save that second hour.

// Silence returns the longest time between two records of the input in which the program has soon written all, and then nothing more.
// A read of the object store ends a silence too: a compaction may only wait for more files.
func Silence(h *model.History) (longest time.Duration) {
	var inputAt, activeAt time.Duration
	for i := range h.Events() {
		e := &h.Events()[i]
		switch {
		case e.Proc == engine.Feeder && e.Op == "Produce":
			if inputAt > 0 && activeAt < inputAt+quickest {
				longest = max(longest, e.At-inputAt)
			}
			inputAt = e.At
		case e.Op == "Produce", e.Kind == model.Call && (e.Meaning().Does != model.Reads || e.Meaning().Sink == model.ObjectStore):
			activeAt = e.At
		}
	}
	return longest
}

// IsCoveredBy reports whether the probe would wait no longer than a [Silence] has lasted.
func (p *Probe) IsCoveredBy(silence time.Duration) bool { return silence >= p.Lasts-quickest }
