package engine

import "github.com/hopcheck/hopcheck/model"

// backlog has the input that a consumer is not done with. The zero value is ready to use.
type backlog struct {
	// uncommitted has the end of each partition whose last record is not committed.
	uncommitted map[model.Position]int64
	// buffered are the IDs that have no write since their last delivery.
	buffered map[string]bool
}

// isEmpty is false before the first record.
func (b *backlog) isEmpty() bool {
	return b.uncommitted != nil && len(b.uncommitted)+len(b.buffered) == 0
}

func (b *backlog) apply(e *model.Event) {
	isReply := e.Kind == model.Reply && e.Err == ""
	switch {
	case e.Proc == Feeder:
		if isReply && e.Op == "Produce" {
			b.addInput(e)
		}
	case b.uncommitted == nil:
	case isReply && e.Op == "Fetch":
		eachID(e, func(_, id string) { b.buffered[id] = true })
	case isReply && e.CommitsOffsetsAtOnce():
		for _, p := range e.Parts {
			at := model.Position{Topic: p.Topic, Partition: p.Partition}
			if p.Err == "" && p.Offset >= b.uncommitted[at] {
				delete(b.uncommitted, at)
			}
		}
	case len(b.buffered) > 0 && hasWritten(e):
		eachID(e, func(_, id string) { delete(b.buffered, id) })
	}
}

func (b *backlog) addInput(e *model.Event) {
	if b.uncommitted == nil {
		b.uncommitted, b.buffered = map[model.Position]int64{}, map[string]bool{}
	}
	for _, p := range e.Parts {
		if p.Err == "" {
			b.uncommitted[model.Position{Topic: p.Topic, Partition: p.Partition}] = p.Offset + int64(len(p.Records))
		}
	}
}
