package engine

import (
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// Advance tells a slow consumer from a stuck one. Only steps that cannot go on for ever count: new input, a higher
// commit in a topic of the input, and the first write of an ID to a sink. The zero value is ready to use.
type Advance struct {
	// At is the time of the last step.
	At time.Duration

	written   map[[2]string]bool       // by sink and ID
	committed map[model.Position]int64 // by partition of the input
}

// Apply takes the next event of a run.
func (a *Advance) Apply(e *model.Event) {
	if e.Kind != model.Reply && e.Kind != model.Return || e.Err != "" || e.Op == "Fetch" {
		return
	}
	if a.written == nil {
		a.written, a.committed = make(map[[2]string]bool), make(map[model.Position]int64)
	}
	for i := range e.Parts {
		p := &e.Parts[i]
		partition := model.Position{Topic: p.Topic, Partition: p.Partition}
		switch done, input := a.committed[partition]; {
		case p.Err != "":
		case e.Proc == Feeder && e.Op == "Produce":
			a.At, a.committed[partition] = e.At, done
		case e.Op == "OffsetCommit" || e.Op == "TxnOffsetCommit":
			if input && p.Offset > done {
				a.At, a.committed[partition] = e.At, p.Offset
			}
		default:
			for _, r := range p.Records {
				if step := [2]string{e.Op + p.Topic, r.ID}; !a.written[step] {
					a.At, a.written[step] = e.At, true
				}
			}
		}
	}
}
