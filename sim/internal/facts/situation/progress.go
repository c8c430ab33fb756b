package situation

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// How far the record of a request is. With these labels, a kill waits for a crash state, in whichever order threads work.
const (
	Committed = " (after its commit)"     // the process has sent a commit past the record
	Overtaken = " (after a later record)" // it has sent such a request for a later record of the partition
	Unwritten = " (before other writes)"  // it has sent no write for the record
	Written   = " (after another write)"
)

// OfProgress are these labels.
var OfProgress = []string{Committed, Overtaken, Unwritten, Written}

// progress follows the records of a process.
type progress struct {
	fetched   map[string]model.Position // by ID
	written   map[string]bool
	committed map[model.Position]int64 // by partition
	furthest  map[lane]int64
}

// lane is a kind of request for the records of one partition.
type lane struct {
	kind string
	model.Position
}

func newProgress() progress {
	return progress{map[string]model.Position{}, map[string]bool{}, map[model.Position]int64{}, map[lane]int64{}}
}

func (p *progress) isCommitted(id string) bool {
	at, known := p.fetched[id]
	return known && at.Offset < p.committed[model.Position{Topic: at.Topic, Partition: at.Partition}]
}

func (p *progress) see(e *model.Event) {
	for _, part := range e.Parts {
		if e.Kind == model.Request && e.CommitsOffsetsAtOnce() && e.Outcome != model.NotDone {
			p.committed[model.Position{Topic: part.Topic, Partition: part.Partition}] = part.Offset
		}
		for _, r := range part.Records {
			if e.Kind == model.Reply && e.Op == "Fetch" {
				p.fetched[r.ID] = model.Position{Topic: part.Topic, Partition: part.Partition, Offset: r.Offset}
			} else if e.Kind == model.Request || e.Kind == model.Call && e.Meaning().Does != model.Reads {
				p.written[r.ID] = true
			}
		}
	}
}

// sends returns for each label in OfProgress whether it is true of some record in a request.
func (p *progress) sends(kind string, ids []string) (has [4]bool) {
	set := func(label string, is bool) {
		has[slices.Index(OfProgress, label)] = is || has[slices.Index(OfProgress, label)]
	}
	for _, id := range ids {
		set(Unwritten, !p.written[id])
		set(Written, p.written[id])
		if at, known := p.fetched[id]; known {
			in := lane{kind, model.Position{Topic: at.Topic, Partition: at.Partition}}
			set(Committed, p.isCommitted(id))
			set(Overtaken, at.Offset < p.furthest[in])
			p.furthest[in] = max(p.furthest[in], at.Offset)
		}
	}
	return has
}

// Commits follows the committed offsets of all processes of a run.
type Commits struct{ progress progress }

// NewCommits returns those at the start of a run.
func NewCommits() *Commits { return &Commits{newProgress()} }

// See takes the next event.
func (c *Commits) See(e *model.Event) { c.progress.see(e) }

// CoverAny reports whether a commit is past one of these records, so that Kafka would not deliver it again.
func (c *Commits) CoverAny(ids []string) bool {
	return slices.ContainsFunc(ids, c.progress.isCommitted)
}
