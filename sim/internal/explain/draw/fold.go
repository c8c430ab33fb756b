package draw

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
)

// deadLetters are the topics for records that a program could not handle. Only their names say so.
var deadLetters = regexp.MustCompile(`(?i)^topic .*(dlq|dlt|dead|reject|error|fail|poison)`)

// fold turns a history into strips. It applies a response at the event of its request, because the request took
// effect then.
type fold struct {
	i       int // number of the event
	strips  []*Strip
	groups  map[string][]string // that commit a topic, by topic
	members map[string][]string // processes by group, without the replica's number
	cells   map[model.Position][]*Cell
	ids     map[string][]model.Position
	objects map[string]*object
	open    map[string][]pending // by transactional id
	alerted bool
	judged  bool
}

// object has the records in an object, and the process that wrote it.
type object struct {
	writer string
	cells  []*Cell
}

// pending is something that a transaction does if it commits.
type pending struct {
	at model.Position // of an appended record; zero for offsets
	i  int
	do func()
}

// newFold looks for the groups that commit topics, and their members.
func newFold(h *model.History) *fold {
	f := &fold{
		groups: map[string][]string{}, members: map[string][]string{}, cells: map[model.Position][]*Cell{},
		ids: map[string][]model.Position{}, objects: map[string]*object{}, open: map[string][]pending{},
	}
	hop, judged := props.DeliveryIn(h)
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Group == "" {
			continue
		}
		add(f.members, e.Group, program(e.Proc))
		for _, p := range e.Parts {
			// `live exec` commits offset 0 of all topics for the group, also of those that the program only writes.
			reads := p.Offset > 0 || p.Offset == 0 && (!judged || hop.Judges(p.Topic))
			if e.CommitsOffsets() || e.Op == "commit" && reads {
				add(f.groups, p.Topic, e.Group)
			}
		}
	}
	return f
}

func add(to map[string][]string, key, value string) {
	to[key] = collection.Including(to[key], value)
}

// program returns the name of a process without the number of its replica.
func program(proc string) string {
	name, _, _ := strings.Cut(proc, "/")
	return name
}

// strips folds a history. If it is judged, effects are left to [showAccount].
func strips(h *model.History, judged bool) []*Strip {
	f := newFold(h)
	f.judged = judged
	answers := make([][]*model.Event, h.Len()+1)
	for i := range h.Events() {
		e := &h.Events()[i]
		if at := e.Took(); e.Kind == model.Return || e.Kind == model.Reply && e.Op != "Fetch" {
			answers[at-1] = append(answers[at-1], e)
		}
	}
	audited := false
	for i := range h.Events() {
		e := &h.Events()[i]
		f.i = i
		if e.Kind == model.Observe && !audited {
			audited = true
			f.audit(model.Audit(h))
		}
		f.event(e)
		for _, a := range answers[i] {
			f.answer(a)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(f.open)) {
		f.settle(f.open[id], Open)
	}
	for _, s := range f.strips {
		f.repeated(s)
		slices.SortFunc(s.Cells, func(a, b *Cell) int { return cmp.Compare(a.Offset, b.Offset) })
	}
	if !judged {
		f.copies(h)
	}
	f.strips = slices.DeleteFunc(f.strips, func(s *Strip) bool { return len(s.Cells) == 0 })
	slices.SortFunc(f.strips, func(a, b *Strip) int {
		return cmp.Or(cmp.Compare(b.Group, "")-cmp.Compare(a.Group, ""), strings.Compare(a.Topic, b.Topic),
			strings.Compare(a.Group, b.Group), cmp.Compare(a.Partition, b.Partition))
	})
	return f.strips
}

// event applies Fetch responses, and all events that are no response.
func (f *fold) event(e *model.Event) {
	for i := range e.Parts {
		p := &e.Parts[i]
		switch {
		case e.Kind == model.Fault: // the log begins here now
			f.removed(p, func(offset int64) bool { return offset < p.Offset })
		case e.Kind == model.Request && e.Op == "Fetch":
			for _, s := range f.of(p.Topic, p.Partition) {
				if f.member(s, e.Proc) {
					s.Readers = set(s.Readers, f.i, e.Proc)
				}
			}
		case e.Kind == model.Reply && e.Op == "Fetch" && e.Outcome != model.Unknown:
			for _, r := range p.Records {
				for _, c := range f.cells[model.Position{Topic: p.Topic, Partition: p.Partition, Offset: r.Offset}] {
					if f.member(c.strip, e.Proc) {
						c.read = true
						f.touch(c)
					}
				}
			}
		}
	}
	f.alerted = f.alerted || e.Kind == model.Alert && e.Proc != ""
}

// answer applies what a broker, a store or another server has done.
func (f *fold) answer(e *model.Event) {
	switch {
	case e.Err != "":
	case e.Op == "EndTxn" || e.Op == "InitProducerID" && e.TxnID != "":
		end := Aborted
		if e.Note == "commit" {
			end = Kept
		}
		f.settle(f.open[e.TxnID], end)
		delete(f.open, e.TxnID)
	case e.Op == "put" || e.Op == "putif":
		f.put(e.Key, e.Proc, e.Parts)
	case e.Op == "delete":
		f.put(e.Key, e.Proc, nil)
	case e.Kind == model.Return:
		if sink, name := props.Call(e); name != "" {
			for _, c := range f.sources(e.Parts, e.Proc) {
				f.effect(c, place{sink: sink, name: name})
			}
		}
	}
	for i := range e.Parts {
		switch p := &e.Parts[i]; {
		case p.Err != "" || e.Err != "":
		case e.Op == "Produce":
			f.produced(p, e)
		case e.CommitsOffsetsAtOnce():
			f.commit(e.Group, p)
		case e.Op == model.TxnOffsetCommit:
			f.open[e.TxnID] = append(f.open[e.TxnID], pending{i: f.i, do: func() { f.commit(e.Group, p) }})
		}
	}
}

// of returns the strips of a partition. If there are none, it adds them.
func (f *fold) of(topic string, partition int32) (all []*Strip) {
	for _, s := range f.strips {
		if s.Topic == topic && s.Partition == partition {
			all = append(all, s)
		}
	}
	if all != nil || topic == "" || partition < 0 {
		return all
	}
	groups := f.groups[topic]
	if groups == nil {
		groups = []string{""}
	}
	for _, g := range groups {
		all = append(all, &Strip{Topic: topic, Partition: partition, Group: g})
	}
	f.strips = append(f.strips, all...)
	return all
}

// member reports whether a process may have worked for the group of a strip. "" is an unknown process or group.
func (f *fold) member(s *Strip, proc string) bool {
	return s.Group == "" || proc == "" || slices.Contains(f.members[s.Group], program(proc))
}

// touch adds the current state of a record to its runs.
func (f *fold) touch(c *Cell) { c.Runs = set(c.Runs, f.i, c.state()) }

func (f *fold) commit(group string, p *model.Part) {
	for _, s := range f.of(p.Topic, p.Partition) {
		if s.Group == group {
			s.committed = p.Offset
			s.Commits = set(s.Commits, f.i, p.Offset)
			for _, c := range s.Cells {
				f.touch(c)
			}
		}
	}
}

// removed marks records that are no longer in their log.
func (f *fold) removed(p *model.Part, gone func(offset int64) bool) {
	for _, s := range f.of(p.Topic, p.Partition) {
		for _, c := range s.Cells {
			if gone(c.Offset) {
				c.gone = true
				f.touch(c)
			}
		}
	}
}

// produced appends records, and adds them as effects of the records that they come from.
func (f *fold) produced(p *model.Part, e *model.Event) {
	for i := range p.Records {
		r := &p.Records[i]
		at := model.Position{Topic: p.Topic, Partition: p.Partition, Offset: r.Offset}
		if r.Offset < 0 || f.cells[at] != nil {
			continue
		}
		f.append(at, r)
		left := func() { f.written(at, r, e.Proc) }
		if e.TxnID == "" {
			left()
			continue
		}
		f.open[e.TxnID] = append(f.open[e.TxnID], pending{at, f.i, left})
		for _, c := range f.cells[at] {
			c.open = true
			f.touch(c)
		}
	}
}

func (f *fold) append(at model.Position, r *model.Record) {
	for _, s := range f.of(at.Topic, at.Partition) {
		c := &Cell{Offset: at.Offset, ID: r.ID, strip: s, key: r.Key, rejected: r.Class != "" && r.Class != model.InputLarge && r.Class != model.InputUnstorable}
		s.Cells = append(s.Cells, c)
		f.cells[at] = append(f.cells[at], c)
		f.touch(c)
	}
	for id := range strings.SplitSeq(r.ID, props.And) {
		if id != "" {
			f.ids[id] = append(f.ids[id], at)
		}
	}
}
