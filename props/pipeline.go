package props

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/explain"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// Pipeline describes several programs, of which one reads what another writes. The IDs of the input pass through all of
// them, so one [Delivery] judges the whole. A duplicate on its way to the next program is no duplicate of the whole.
type Pipeline struct {
	Hops []Hop
	// Steps are the writes for one record, in their order without faults.
	Steps []Step
	// Shared are the consumer groups in which several of the programs read one topic.
	Shared []SharedGroup `json:",omitempty"`
	// Decisions are where it branches: see [Delivery.Decisions].
	Decisions []Decision `json:",omitempty"`
}

// Hop is one program of a [Pipeline]. Its processes have its name: "billing/0".
type Hop struct {
	Name string
	// Reads are where it gets records: the input, and sinks of other programs, such as "topic invoices".
	Reads []string
	// Claims are as in [Delivery], for what it reads and writes itself.
	Claims []string `json:",omitempty"`
}

// Step says that a hop writes to a sink.
type Step struct{ Hop, Sink string }

// shape converts the hops and the steps. The pipeline may be nil.
func (p *Pipeline) shape() *baseline.Pipeline {
	if p == nil {
		return nil
	}
	return &baseline.Pipeline{
		Hops:  list.Map(p.Hops, func(h Hop) baseline.Hop { return baseline.Hop(h) }),
		Steps: list.Map(p.Steps, func(s Step) baseline.Step { return baseline.Step(s) }),
	}
}

func (p *Pipeline) inner() *baseline.Pipeline {
	all := p.shape()
	if p != nil {
		all.Shared = list.Map(p.Shared, func(g SharedGroup) baseline.SharedGroup { return baseline.SharedGroup(g) })
		all.Decisions = list.Map(p.Decisions, func(d Decision) baseline.Decision {
			branches := list.Map(append([]Branch{d.Branch}, d.Then...), func(b Branch) baseline.Branch { return baseline.Branch(b) })
			return baseline.Decision{Branches: branches, Rule: d.Rule(), Query: d.Query}
		})
	}
	return all
}

// HopOf returns the name of the program that a process runs.
func HopOf(proc string) string { return baseline.HopOf(proc) }

// Writes returns the sinks of a hop.
func (p *Pipeline) Writes(hop string) (sinks []string) { return p.shape().Writes(hop) }

// Writers returns the hops that write to a sink.
func (p *Pipeline) Writers(sink string) (hops []string) { return p.shape().Writers(sink) }

// Link reports whether a sink only leads to other programs that write something: a topic, or requests to one of them. If
// that is true of all sinks, the last one counts as the end. The pipeline may be nil.
func (p *Pipeline) Link(sink string) bool { return p.shape().LeadsOn(sink) }

// Connect returns the pipeline of some programs, from a run without faults. d must have a Reference.
func (d Delivery) Connect(h *model.History, hops []Hop) *Pipeline {
	p := baseline.Connect(d.read(h), (&Pipeline{Hops: hops}).shape().Hops)
	return &Pipeline{
		Hops:  list.Map(p.Hops, func(h baseline.Hop) Hop { return Hop(h) }),
		Steps: list.Map(p.Steps, func(s baseline.Step) Step { return Step(s) }), Shared: sharedGroups(h),
	}
}

// Branch says that, without faults, each record with a row in one of From has rows in exactly one of To. From may have
// [Delivery.Input].
type Branch struct{ From, To []string }

// Decision is a [Branch] with several sinks to choose from.
type Decision struct {
	Branch
	// Then are the branches with one sink that follow from it, such as a parcel for each paid order.
	Then []Branch `json:",omitempty"`
	// Query is the SQL of a rule that requires all that. It is "" if some sink has no column with the ID.
	Query string `json:",omitempty"`
}

// Rule returns the name of the rule that answers the question about the decision: "paid-or-declined".
func (d Decision) Rule() string { return explain.RuleName(d.To) }

// Decisions returns those of d.Pipeline, from its runs without faults. It returns nil unless they explain each sink that gets
// only some records: the answers would leave a loss in another one unchecked.
func (d Delivery) Decisions(runs ...*model.History) []Decision {
	all, convert := list.Map(runs, d.read), func(b baseline.Branch) Branch { return Branch(b) }
	return list.Map(baseline.Decisions(all), func(d baseline.Decision) Decision {
		return Decision{convert(d.Branches[0]), list.Map(d.Branches[1:], convert), explain.Query(d, all)}
	})
}

// Deed is what one hop of a [Pipeline] has done with a record in a run.
type Deed struct {
	Hop string
	// Kind is [KindLost], [KindDuplicate] or [KindTotals] if the hop has caused that itself. It is [KindStuck] if the record
	// waits there, and else [PassesOn] or [Absorbs]. Only [Delivery.AtFault] returns [KindPartial].
	Kind Kind
	// From is the hop from which it has got the record twice, or "".
	From string `json:",omitempty"`
	// Shares is such as "the group alarms with archive" if the hop has lost the record because another one has got it.
	Shares string `json:",omitempty"`
	// PutsBackFor is the hop that gets the record twice because this one has written it to Sink again, or "".
	PutsBackFor string `json:",omitempty"`
	// ID is that of the record, and "" for a sum. Sink is where it shows, and Witness how.
	ID, Sink, Witness string `json:"-"`

	about About
	seqs  []int64
}

// What a hop can do with a record that it gets twice.
const (
	PassesOn Kind = "passes-on"
	Absorbs  Kind = "absorbs"
)

// String returns a sentence without its full stop, such as "billing repeats a record, and shipping absorbs that".
func (d Deed) String() string {
	return explain.Deed{Step: baseline.Step{Hop: d.Hop}, Kind: string(d.Kind), From: d.From, Shares: d.Shares, PutsBackFor: d.PutsBackFor}.String()
}

// OfHop requires that one hop of d.Pipeline does not lose a record, repeat one, or end with wrong sums: kind is [KindLost],
// [KindDuplicate] or [KindTotals]. The hop is judged by what it gets. If billing sends an invoice twice and shipping
// sends two parcels, only billing has repeated a record.
func OfHop(d Delivery, hop string, kind Kind) Property {
	does := map[Kind]string{KindLost: "loses no record", KindDuplicate: "repeats no record", KindTotals: "has the right sums of the records"}
	return Property{
		Name: kind.OfHop(hop), Says: "The program " + hop + " " + does[kind] + " that it gets.", Topics: d.Topics(),
		Check: func(h *model.History) []Broken {
			var f Findings
			for _, deed := range d.Deeds(h) {
				if deed.Hop == hop && deed.Kind == kind {
					f.addAbout(deed.about, deed.Witness, deed.seqs...)
				}
			}
			return f
		},
	}
}

// OfHop returns the name of the property of this kind for one hop of a pipeline: "lost/@billing".
func (k Kind) OfHop(name string) string { return k.Of("@" + name) }

// Deeds says where in d.Pipeline each loss and each duplicate of a run begins and ends. Do not change the result.
func (d Delivery) Deeds(h *model.History) []Deed {
	if d.Pipeline == nil {
		return nil
	}
	if last := lastDeeds.Load(); last != nil && last.h == h && last.events == h.Len() && reflect.DeepEqual(last.by, d) {
		return last.all
	}
	all := list.Map(explain.Deeds(d.run(h)), deedOf)
	lastDeeds.Store(&foundDeeds{d, h, h.Len(), all})
	return all
}

func deedOf(d explain.Deed) Deed {
	return Deed{d.Hop, Kind(d.Kind), d.From, d.Shares, d.PutsBackFor, d.ID, d.Sink, d.Witness, About(d.About), d.Seqs}
}

// lastDeeds saves work: each hop has three properties that need the same ones.
var lastDeeds atomic.Pointer[foundDeeds]

type foundDeeds struct {
	by     Delivery
	h      *model.History
	events int
	all    []Deed
}

// AtFault returns the deed that explains how a record breaks a property, or nil.
func (d Delivery) AtFault(h *model.History, b Broken, id string) *Deed {
	if d.Pipeline != nil && b.Kind() == KindPartial {
		if half := explain.HalfDone(d.run(h), id); half != nil {
			deed := deedOf(*half)
			return &deed
		}
	}
	all := d.Deeds(h)
	if _, hop, isOfHop := strings.Cut(b.Property, "/@"); isOfHop {
		all = list.Filter(all, func(x Deed) bool { return x.Hop == hop && x.Kind == b.Kind() })
	}
	isWhatBreaks := func(x Deed) bool {
		isOfSum := x.ID == "" && b.Kind() == KindTotals
		isOfCopy := x.ID == id && b.Kind() == KindDuplicate && (x.Kind == KindDuplicate || x.Kind == PassesOn)
		beginsNeedlessCopy := x.ID == id && b.Kind() == KindNeedless && x.Kind == KindDuplicate
		return beginsNeedlessCopy || (isOfSum || isOfCopy) && list.Any(x.about.Sinks, func(sink string) bool { return slices.Contains(b.Sinks, sink) })
	}
	for _, fits := range []func(Deed) bool{
		isWhatBreaks,
		func(x Deed) bool { return x.ID == id && (x.Kind == KindLost || x.Kind == KindStuck) },
		func(x Deed) bool {
			return b.Kind() == KindRule && cmp.Or(x.ID, id) == id && x.Kind != Absorbs && !d.Pipeline.Link(x.Sink)
		},
	} {
		if i := slices.IndexFunc(all, fits); i >= 0 {
			return &all[i]
		}
	}
	return nil
}
