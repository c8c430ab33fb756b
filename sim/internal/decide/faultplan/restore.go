package faultplan

import (
	"github.com/hopcheck/hopcheck/model"
)

// restoreStep returns the first Fetch by which a restarted process reads its state, as from a changelog or from its own output. That is
// a topic other than the input, of which its program commits no offset. It returns nil if there is no such Fetch.
func (p *Plan) restoreStep(in *run, restarted model.Incarnation) *step {
	consumed := make(map[string]bool)
	for _, s := range in.every {
		if s.class == commits && program(s.Proc) == program(restarted.Proc) {
			for _, part := range s.Parts {
				consumed[part.Topic] = true
			}
		}
	}
	for i := range in.events {
		reply := &in.events[i]
		if reply.Incarnation() != restarted || !reply.Delivers() || reply.Of == 0 {
			continue
		}
		for _, part := range reply.Parts {
			if len(part.Records) > 0 && !consumed[part.Topic] && !p.namer.delivery.Judges(part.Topic) {
				kind := p.prefix(reply.Proc) + "Fetch " + model.Printable(part.Topic)
				return &step{Event: &in.events[reply.Of-1], cause: reply, class: restores, kind: kind, path: atRestart, row: kind + atRestart}
			}
		}
	}
	return nil
}
