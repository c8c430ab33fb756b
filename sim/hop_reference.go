package sim

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Pace is how the input comes in a run without faults. What is the same at all paces must be so under faults too.
type Pace int

// The paces. All but the usual one have one replica.
const (
	UsualPace   Pace = iota // as in runs with faults
	BacklogPace             // all records at once
	SlowPace                // one by one, the last partition first; in a simulation on another day, with another seed
	HalfPace                // half of the records, at once
	TailPace                // the last records, at once
)

const (
	// referenceBegins is when the input begins. Even a consumer that starts at the end has joined by then.
	referenceBegins = 10 * time.Second
	// slowGap is the time between two records at [SlowPace], unless all would take longer than slowInput.
	slowGap, slowInput = 1300 * time.Millisecond, 100 * time.Second
	// anotherDay changes each part of a date and a time.
	anotherDay = (401*24+7)*time.Hour + 13*time.Minute + 17*time.Second
)

// paces makes worlds with the input of one schedule at each pace.
type paces struct {
	world World
	only  []int
	hop   Hop     // for its claims
	first []Input // of the first run. Hop.Record may use the clock or a global random source
}

// pacesFor returns the paces for the records of a schedule, and a name for these records. Shapes that put the same
// records at the same offsets share both.
func pacesFor(w World, s schedule.Schedule) (p *paces, name string, err error) {
	if _, err := w.inputFor(s); err != nil {
		return nil, "", err
	}
	if !input.Spreads(s.Input) || s.Input != schedule.Flood && !w.hop.shapes.keyless {
		s.Input = ""
	}
	p = &paces{world: w, only: s.Only}
	if w.hop.referee != nil && w.hop.referee.claims(OncePerEvent) {
		p.hop.Claims = []Claim{OncePerEvent}
	}
	draw, err := w.inputFor(s)
	p.world.Input = func(*rand.Rand) []Input { return draw(trafficRand(s.Seed)) } // also in a run with another seed
	return p, fmt.Sprint(s.Seed, s.Only, s.Input), err
}

func (p *paces) at(pace Pace) World {
	w, draw := p.world, p.world.Input
	w.hop.referee, w.Rest.Expects = nil, true // no judge repeats these runs
	if pace != UsualPace {
		w.Processes, w.Topics = slices.Clone(w.Processes), slices.Clone(w.Topics)
		w.Processes[0].Replicas = 1
		for i := range w.Topics {
			w.Topics[i].Configs = nil // nothing is removed before it is read
		}
	}
	if pace == SlowPace {
		w.hop.later = anotherDay
	}
	w.Input = func(rng *rand.Rand) []Input {
		drawn := draw(rng) // for each run: some tests reset their fakes in Hop.Record
		if p.first == nil {
			for i, in := range drawn {
				if p.only == nil || slices.Contains(p.only, i) {
					p.first = append(p.first, in)
				}
			}
		}
		return pace.Of(p.hop.ReferenceInput(p.first), int(w.hop.partitions))
	}
	return w
}

// Of returns the input of a topic with so many partitions at this pace. The order within a partition stays.
func (pace Pace) Of(all []Input, partitions int) []Input {
	all = slices.Clone(all)
	var gap time.Duration
	switch pace {
	case UsualPace:
		return all
	case HalfPace:
		all = all[:len(all)/2]
	case TailPace:
		all = all[min(len(all)*3/7|1, len(all)):] // no round number, so that "every tenth record" is another
	case SlowPace:
		gap = min(slowGap, slowInput/time.Duration(max(len(all), 1)))
		byKey := kgo.StickyKeyPartitioner(nil).ForTopic("")
		partition := func(in Input) int {
			if in.Lane > 0 {
				return int(in.Lane) % partitions
			}
			return byKey.Partition(&kgo.Record{Key: in.Key}, partitions)
		}
		if !slices.ContainsFunc(all, func(in Input) bool { return in.Key == nil && in.Lane == 0 }) {
			slices.SortStableFunc(all, func(a, b Input) int { return cmp.Compare(partition(b), partition(a)) })
		}
	}
	for i := range all {
		all[i].At = referenceBegins + time.Duration(i)*gap
	}
	return all
}

// runner runs a world without faults. It may return nil for a pace that would show nothing new.
type runner = func(World, Pace) (*model.History, error)

// simulated returns the runner for the input of a seed.
func simulated(t *testing.T, seed uint64) runner {
	return func(w World, pace Pace) (*model.History, error) {
		s := schedule.Schedule{World: w.Name, Seed: seed}
		if pace == SlowPace {
			s.Seed = ^seed
		}
		res, err := runOnce(t, w, s)
		if err != nil {
			return nil, err
		}
		return res.History, nil
	}
}

// play returns the histories of the runs that have processed all input.
func (p *paces) play(run runner, some ...Pace) (all []*model.History, err error) {
	for _, pace := range some {
		h, err := run(p.at(pace), pace)
		if err != nil {
			return nil, err
		}
		if h != nil && !stalled(h) {
			all = append(all, h)
		}
	}
	return all, nil
}

func stalled(h *model.History) bool {
	return slices.ContainsFunc(h.Events(), func(e model.Event) bool { return e.Proc == "" && e.Op == engine.NotDrained })
}

// referee gives each simulated run of a hop the reference that it needs. Each seed has other input, and a reference
// for it takes three more runs. So most runs are judged by what holds for any input, or by one short run with a backlog.
// Only an accusation needs all three.
type referee struct {
	delivery
	uniform bool

	known map[string]*references // by the name of their records: a campaign tries many faults with one input
}

// references are those of one input. Each is nil until a run needs it.
type references struct {
	input       string // see inputOf
	short, full *props.Reference
}

func (r *referee) referencesOf(name string) *references {
	const most = 32
	if r.known[name] == nil {
		if r.known == nil || len(r.known) == most {
			r.known = make(map[string]*references)
		}
		r.known[name] = new(references)
	}
	return r.known[name]
}

func (r *referee) run(t *testing.T, w World, s schedule.Schedule) (*Result, error) {
	p, name, err := pacesFor(w, s)
	if err != nil {
		return nil, err
	}
	d, known, calm := r.Delivery, r.referencesOf(name), simulated(t, s.Seed)
	var runs []*model.History
	left := []Pace{BacklogPace, UsualPace, SlowPace}
	if s.Input == schedule.Flood {
		slices.Reverse(left) // what a flood loses, a backlog of its size loses too
	}
	if r.needsInput(w, s) {
		if known.short == nil {
			if runs, err = p.play(calm, left[0]); err != nil {
				return nil, err
			}
			known.short, left = r.Learn(runs...), left[1:]
		}
		d.Reference = known.short
	}
	res, err := runOnce(t, w, s)
	if err != nil {
		return nil, err
	}
	got := inputOf(res.History, d.Topic)
	if known.input = cmp.Or(known.input, got); known.input != got { // the records do not depend on the seed alone
		delete(r.known, name)
		return r.run(t, w, s)
	}
	if judgeBy(d, w, res); !r.inferred(res, s) {
		return res, nil
	}
	if known.full == nil {
		more, err := p.play(calm, left...)
		if err != nil {
			return nil, err
		}
		known.full = r.Learn(append(runs, more...)...)
	}
	// Again, so that the user's fakes are left as this run leaves them.
	if res, err = runOnce(t, w, s); err != nil {
		return nil, err
	}
	d.Reference = known.full
	judgeBy(d, w, res)
	return res, nil
}

func judgeBy(d props.Delivery, w World, res *Result) {
	res.History.Append(d.Note(res.History))
	res.Broken = w.Judge(res.History)
}

// needsInput reports whether a run needs a reference for its own input. Values that are not claimed are compared only
// after single crashes, where lost state shows.
func (r *referee) needsInput(w World, s schedule.Schedule) bool {
	claimed := slices.ContainsFunc(w.Properties, func(p props.Property) bool { return ofState(p.Kind()) })
	crash := len(s.Faults) == 1 && s.Faults[0].Action.Do == schedule.Kill
	return !r.uniform || claimed || crash && r.any(func(h props.Holding) bool { return h.Compared })
}

func ofState(kind props.Kind) bool { return kind == props.KindTotals || kind == props.KindValues }

// inferred reports whether a run is accused of something that a full reference may explain or excuse.
func (r *referee) inferred(res *Result, s schedule.Schedule) bool {
	return slices.ContainsFunc(Verdict(res.Broken), func(name string) bool {
		switch name {
		case props.KindDuplicate.Of(r.Topic), props.KindResent.Of(r.Topic), props.KindPartial.Of(r.Topic):
			return true
		case props.KindLost.Of(r.Topic):
		default:
			return ofState(props.KindOf(name))
		}
		tables := r.any(func(h props.Holding) bool { return h.Kind() == props.TableSink }) // they overwrite unseen
		return len(s.Faults) == 0 || !r.uniform || tables || slices.ContainsFunc(r.Account(res.History).Records,
			func(f props.Fate) bool { return f.Lost && (len(f.Effects) > 0 || f.Overwritten != 0) })
	})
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
