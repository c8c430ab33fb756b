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
// Only a failure or a question needs more: see hop_confirm.go.
type referee struct {
	delivery
	uniform bool

	known map[string]*references // by the name of their records: a campaign tries many faults with one input
	asked map[string]bool        // questions that are confirmed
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
	c, by := confirming{referee: r, t: t, s: s, paces: p, known: r.referencesOf(name)}, r.Delivery
	if c.left = []Pace{BacklogPace, UsualPace, SlowPace}; s.Input == schedule.Flood || r.Entities {
		slices.Reverse(c.left) // what a flood loses, a backlog of its size loses too. And a backlog may mix up events
	}
	if r.infers() && r.NeedsInput() {
		if c.known.short == nil {
			if c.runs, err = p.play(simulated(t, s.Seed), c.left[0]); err != nil {
				return nil, err
			}
			c.known.short, c.left = r.Learn(c.runs...), c.left[1:]
		}
		by.Reference = c.known.short
	}
	res, err := runOnce(t, w, s)
	if err != nil {
		return nil, err
	}
	got := inputOf(res.History, r.Topic)
	if c.known.input = cmp.Or(c.known.input, got); c.known.input != got { // the records do not depend on the seed alone
		delete(r.known, name)
		return r.run(t, w, s)
	}
	judgeBy(by, w, res)
	return c.confirmed(judgedRun{Result: res, world: w, by: by, broken: res.Broken, history: res.History})
}

func judgeBy(d props.Delivery, w World, res *Result) {
	res.History.Append(d.Note(res.History))
	res.Broken = w.Judge(res.History)
}

// inputOf names the records of a run, whatever their order.
func inputOf(h *model.History, topic string) string {
	var all []string
	for e := range model.Inputs(h, topic) {
		all = append(all, e.Record.Key+e.Record.Digest)
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}
