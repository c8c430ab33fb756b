package schedule

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
)

// counter numbers the requests of one incarnation as the points with [Point].Among do.
type counter struct {
	*situation.Process
	kinds  map[string][]string // by Op
	counts map[Point]int       // by a point without Nth
	// The further points of each request: by its plain point until it is recorded, and then by its Seq.
	unsent map[Point][]Point
	open   map[int64][]Point
}

func newCounter() *counter {
	return &counter{situation.NewProcess(), map[string][]string{}, map[Point]int{}, map[Point][]Point{}, map[int64][]Point{}}
}

func (c *counter) watch(at Point) {
	if kind, _ := situation.Cut(at.Among); !slices.Contains(c.kinds[at.Op], kind) {
		c.kinds[at.Op] = append(c.kinds[at.Op], kind)
	}
}

// meet counts a boundary event, and returns its points with Among. A response has the numbers of its request.
func (c *counter) meet(e *model.Event) (all []Point) {
	if e.Kind == model.Reply || e.Kind == model.Return {
		for _, at := range c.open[e.Of] {
			at.Kind = e.Kind
			all = append(all, at)
		}
		if delete(c.open, e.Of); e.Delivers() {
			all = append(all, c.next(e, situation.Deliveries))
		}
		if c.GetsCommitted(e) {
			all = append(all, c.next(e, situation.Deliveries+situation.Committed))
		}
		return all
	}
	kinds := slices.DeleteFunc(slices.Clone(c.kinds[e.Op]), func(kind string) bool {
		return !slices.ContainsFunc(situation.Names(e), func(name string) bool { return situation.Fits(kind, name) })
	})
	for i, s := range c.Sends(e, kinds) {
		for _, label := range situation.Labels {
			if s.Has(label) && s.IsFor(kinds[i]) {
				all = append(all, c.next(e, kinds[i]+label))
			}
		}
	}
	if all != nil {
		c.unsent[PointOf(e)] = all
	}
	return all
}

func (c *counter) next(e *model.Event, among string) Point {
	at := Point{Proc: e.Proc, Life: e.Life, Kind: e.Kind, Op: e.Op, Among: among}
	c.counts[at]++
	at.Nth = c.counts[at]
	return at
}

func (c *counter) see(e *model.Event) {
	c.See(e)
	if points := c.unsent[PointOf(e)]; points != nil {
		c.open[e.Seq] = points
		delete(c.unsent, PointOf(e))
	}
}

// Strike is a fault that has struck in a run.
type Strike struct {
	Fault Fault
	// Note is the event that records it.
	Note *model.Event
	// At is the event that it has struck, as [PointOf] has it. For a stop that comes later, it may be a later event.
	At Point
}

// Strikes returns the faults of a history.
func Strikes(h *model.History) (all []Strike) {
	for i := range h.Events() {
		if e := &h.Events()[i]; e.Kind.Injected() {
			if f, err := ParseFault(e.Note); err == nil {
				all = append(all, Strike{f, e, plainPoint(f, e, h.Events()[:i], all)})
			}
		}
	}
	return all
}

// plainPoint returns the point of a fault without Among. Events get their numbers as they come, so the fault has struck the
// one after all that were recorded or held back before it.
func plainPoint(f Fault, note *model.Event, before []model.Event, earlier []Strike) Point {
	at := f.At
	if at.ForRecord {
		at = Point{Proc: note.Proc, Life: note.Life, Kind: at.Kind, Op: at.Op}
	} else if at.Among == "" {
		return at
	}
	at.Among, at.Nth = "", 0
	pass := func(other Point) {
		if other.Op == at.Op && other.Kind == at.Kind && other.Proc == at.Proc && other.Life == at.Life {
			at.Nth = max(at.Nth, other.Nth)
		}
	}
	for _, s := range earlier {
		if s.Fault.At == f.At {
			return s.At
		} else if s.Fault.Action.Do == Delay {
			pass(s.At)
		}
	}
	for i := range before {
		pass(PointOf(&before[i]))
	}
	if !f.Action.After {
		at.Nth++
	}
	return at
}
