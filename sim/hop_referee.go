package sim

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// referee gives each simulated run of a hop the reference that it needs. Each seed has other input, and a reference
// for it takes three more runs. So most runs are judged by what holds for any input, or by one short run with a backlog.
// Only an accusation or a question needs more: see hop_appeal.go.
type referee struct {
	delivery
	uniform bool

	known map[string]*references // by the name of their records: a campaign tries many faults with one input
	asked map[string]bool        // questions that have stood after an appeal
}

// references are those of one input. Each is nil until a run needs it.
type references struct {
	input       string // see inputOf
	short, full *props.Reference
	ordered     map[string]*props.Reference // by the order of the records
}

func (r *referee) referencesOf(name string) *references {
	const most = 32
	if r.known[name] == nil {
		if r.known == nil || len(r.known) == most {
			r.known = make(map[string]*references)
		}
		r.known[name] = &references{ordered: make(map[string]*props.Reference)}
	}
	return r.known[name]
}

func (r *referee) run(t *testing.T, w World, s schedule.Schedule) (*Result, error) {
	p, name, err := pacesFor(w, s)
	if err != nil {
		return nil, err
	}
	a := appeal{referee: r, t: t, w: w, s: s, paces: p, known: r.referencesOf(name), by: r.Delivery}
	if a.left = []Pace{BacklogPace, UsualPace, SlowPace}; s.Input == schedule.Flood {
		slices.Reverse(a.left) // what a flood loses, a backlog of its size loses too
	}
	if r.infers() && r.NeedsInput() {
		if a.known.short == nil {
			if a.runs, err = p.play(simulated(t, s.Seed), a.left[0]); err != nil {
				return nil, err
			}
			a.known.short, a.left = r.Learn(a.runs...), a.left[1:]
		}
		a.by.Reference = a.known.short
	}
	res, err := runOnce(t, w, s)
	if err != nil {
		return nil, err
	}
	got := inputOf(res.History, r.Topic)
	if a.known.input = cmp.Or(a.known.input, got); a.known.input != got { // the records do not depend on the seed alone
		delete(r.known, name)
		return r.run(t, w, s)
	}
	judgeBy(a.by, w, res)
	return a.hear(res)
}

func judgeBy(d props.Delivery, w World, res *Result) {
	res.History.Append(d.Note(res.History))
	res.Broken = w.Judge(res.History)
}

func ofState(kind props.Kind) bool { return kind == props.KindTotals || kind == props.KindValues }

// inputOf names the records of a run, whatever their order.
func inputOf(h *model.History, topic string) string {
	var all []string
	for e := range model.Inputs(h, topic) {
		all = append(all, e.Record.Key+e.Record.Digest)
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}
