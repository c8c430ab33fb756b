package sim

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// appeal checks an accusation or a question before it is made. The run may have had too short a reference, it may have ended
// before a relay or a sweeper had its turn, or its result may depend on the order of its records.
type appeal struct {
	*referee
	t     *testing.T
	w     World
	s     schedule.Schedule
	paces *paces
	known *references

	runs []*model.History // without faults, so far
	left []Pace           // of those that the full reference still needs
	by   props.Delivery   // judges the run
	last *Result          // the run that was played last, or nil after one without faults
}

// charge is what a run is accused of, or asks.
type charge struct {
	kind props.Kind
	text string
	asks bool
}

// settles reports whether a check has changed the charges. It must not turn a question into an accusation: after a long wait, a
// program may have removed old rows on purpose.
func settles(before, after []charge) bool {
	return !slices.Equal(before, after) && (len(after) == 0 || after[0].asks || !before[0].asks)
}

// hear returns the run as it is to be judged: the same one, or one that has waited longer.
func (a *appeal) hear(res *Result) (_ *Result, err error) {
	if a.last = res; !appealable(a.charges(res.History, res.Broken)) {
		return res, nil
	}
	first := a.by.Reference
	if err := a.learnAll(res); err != nil {
		return nil, err
	}
	if res, err = a.waitLong(res); err != nil {
		return nil, err
	}
	if err := a.keepOrder(res); err != nil {
		return nil, err
	}
	if a.last != res { // again, so that the user's fakes are left as this run leaves them
		if res, err = runOnce(a.t, a.w, a.s); err != nil {
			return nil, err
		}
		judgeBy(a.by, a.w, res)
	} else if first != a.by.Reference || res.Broken == nil {
		res.History = unjudged(res.History)
		judgeBy(a.by, a.w, res)
	}
	if len(res.Broken) == 0 {
		for _, q := range a.open(res.History) {
			a.asked[q.Asks] = true
		}
	}
	return res, nil
}

// charges returns the broken properties of a judged run, or else its new questions.
func (a *appeal) charges(h *model.History, broken []props.Broken) (all []charge) {
	for _, b := range broken {
		all = append(all, charge{b.Kind(), b.Witness, false})
	}
	if len(all) > 0 {
		return all
	}
	for _, q := range a.open(h) {
		if !a.asked[q.Asks] {
			all = append(all, charge{props.KindValues, q.Seen, true}) // any of the three checks may settle it
		}
	}
	return all
}

// chargesNow judges a run by the present reference. It leaves out the user's own properties, which may read their fakes.
func (a *appeal) chargesNow(res *Result) []charge {
	h := unjudged(res.History)
	h.Append(a.by.Note(h))
	return a.charges(h, props.Judge(h, slices.DeleteFunc(slices.Clone(a.w.Properties), func(p props.Property) bool {
		return !appealable([]charge{{kind: p.Kind()}})
	})))
}

func charged(all []charge, such func(props.Kind) bool) bool {
	return slices.ContainsFunc(all, func(c charge) bool { return such(c.kind) })
}

func appealable(all []charge) bool { return charged(all, inferred) || charged(all, WaitingMends) }

// inferred reports whether a kind of property compares with the reference.
func inferred(kind props.Kind) bool {
	return ofState(kind) || slices.Contains([]props.Kind{props.KindLost, props.KindDuplicate, props.KindResent, props.KindPartial}, kind)
}

// WaitingMends reports whether a later write may mend a property of this kind.
func WaitingMends(kind props.Kind) bool {
	return ofState(kind) || slices.Contains([]props.Kind{props.KindLost, props.KindStale, props.KindLeft, props.KindRule}, kind)
}

// OrderMends returns a function that reports whether a run may keep a property of some kind by a reference in its own order
// of the records. uniform is as [props.Delivery.Uniform] says.
func OrderMends(d props.Delivery, h *model.History, uniform bool) func(props.Kind) bool {
	removed := sync.OnceValue(func() bool {
		return slices.ContainsFunc(d.Account(h).Records, func(f props.Fate) bool { return f.Overwritten > 0 })
	})
	return func(kind props.Kind) bool { return ofState(kind) || inferred(kind) && (!uniform || removed()) }
}

// unjudged returns a history without the note of its claims.
func unjudged(judged *model.History) *model.History {
	h := new(model.History)
	h.Grow(judged.Len())
	for _, e := range judged.Events() {
		if e.Op != model.Claims || e.Proc != "" {
			h.Append(e)
		}
	}
	return h
}

// learnAll replaces the reference by the one of all paces.
func (a *appeal) learnAll(res *Result) error {
	if !charged(a.charges(res.History, res.Broken), inferred) {
		return nil
	}
	if a.known.full == nil {
		more, err := a.paces.play(simulated(a.t, a.s.Seed), a.left...)
		if err != nil {
			return err
		}
		a.known.full, a.last = a.Learn(append(a.runs, more...)...), nil
	}
	a.by.Reference = a.known.full
	return nil
}

// waitLong plays the schedule again, and lets it go on for minutes after its last commit. If that changes nothing, the
// short run stays: it is easier to read. A program without commits has its own wait: see [World.Hasty].
func (a *appeal) waitLong(short *Result) (*Result, error) {
	if a.Rest > 0 || !short.Drained {
		return short, nil
	}
	before := a.chargesNow(short)
	if !charged(before, WaitingMends) {
		return short, nil
	}
	patient := a.w
	patient.hop.linger = simulatedRest.Long
	long, err := runOnce(a.t, patient, a.s)
	if a.last = long; err != nil || !settles(before, a.chargesNow(long)) {
		return short, err
	}
	a.w = patient
	return long, nil
}

// keepOrder replaces the reference by one of runs that have processed the records in the order of this run.
func (a *appeal) keepOrder(res *Result) error {
	before, h := a.chargesNow(res), unjudged(res.History) // its note has an earlier reference
	if !charged(before, OrderMends(a.by, h, a.uniform)) {
		return nil
	}
	orders, known := a.by.Orders(h)
	name := fmt.Sprint(orders, known)
	if a.known.ordered[name] == nil {
		var err error
		a.known.ordered[name], err = LearnInOrder(a.by, h, func(order []int) (*model.History, error) {
			a.last = nil
			return simulated(a.t, a.s.Seed)(a.paces.inOrder(order), UsualPace)
		})
		if err != nil {
			return err
		}
	}
	full := a.by.Reference
	if a.by.Reference = a.known.ordered[name]; !settles(before, a.chargesNow(res)) {
		a.by.Reference = full
	}
	return nil
}
