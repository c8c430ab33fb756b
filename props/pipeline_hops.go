package props

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hopcheck/hopcheck/model"
)

// Deed is what one hop of a [Pipeline] has done with a record in a run.
type Deed struct {
	Hop string
	// Kind is [KindLost], [KindDuplicate] or [KindTotals] if the hop has caused that itself. It is [KindStuck] if the record
	// waits there, and else [PassesOn] or [Absorbs].
	Kind Kind
	// From is the hop from which it has got the record twice, or "".
	From string `json:",omitempty"`
	// Shares is such as "the group alarms with archive" if the hop has lost the record because another one has got it.
	Shares string `json:",omitempty"`
	// ID is that of the record, and "" for a sum. Sink is where it shows, and Witness how.
	ID, Sink, Witness string `json:"-"`

	seqs []int64
}

// What a hop can do with a record that it gets twice.
const (
	PassesOn Kind = "passes-on"
	Absorbs  Kind = "absorbs"
)

// String returns a sentence without its full stop, such as "billing repeats a record, and shipping absorbs that".
func (d Deed) String() string {
	if d.Shares != "" {
		return d.Hop + " never gets the record, because it shares " + d.Shares
	}
	return strings.NewReplacer("HOP", d.Hop, "FROM", d.From).Replace(map[Kind]string{
		KindLost: "HOP gets the record, and loses it", KindStuck: "HOP does not finish the record",
		KindDuplicate: "HOP gets the record once, and repeats it", KindTotals: "HOP gets each record once, and ends with other values",
		PassesOn: "FROM repeats a record, and HOP does not absorb that", Absorbs: "FROM repeats a record, and HOP absorbs that",
	}[d.Kind])
}

// OfHop requires that one hop of d.Pipeline does not lose a record, repeat one, or end with wrong sums: kind is [KindLost],
// [KindDuplicate] or [KindTotals]. The hop is judged by what it gets. If billing sends an invoice twice and shipping
// sends two parcels, only billing has repeated a record.
func OfHop(d Delivery, hop string, kind Kind) Property {
	does := map[Kind]string{KindLost: "loses no record", KindDuplicate: "repeats no record", KindTotals: "has the right sums of the records"}
	return Property{
		Name: kind.OfHop(hop), Says: "The program " + hop + " " + does[kind] + " that it gets.", Topics: []string{d.Topic},
		Check: func(h *model.History) []Broken {
			var f Findings
			for _, deed := range d.Deeds(h) {
				if deed.Hop == hop && deed.Kind == kind {
					f.Add(deed.Witness, deed.seqs...)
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
	l := d.of(h).read(h)
	var all []Deed
	for _, f := range l.account().Records {
		all = slices.Concat(all, l.losses(f), l.repetitions(f))
	}
	all = l.withTotals(all)
	lastDeeds.Store(&foundDeeds{d, h, h.Len(), all})
	return all
}

// lastDeeds saves work: each hop has three properties that need the same ones.
var lastDeeds atomic.Pointer[foundDeeds]

type foundDeeds struct {
	by     Delivery
	h      *model.History
	events int
	all    []Deed
}

// feeding returns the earlier steps of other hops from which a step gets its records. If it is not known what its hop
// reads, as with logical replication, that is the last of them.
func (p *Pipeline) feeding(s Step) []Step {
	i := slices.IndexFunc(p.Hops, func(h Hop) bool { return h.Name == s.Hop })
	if i < 0 {
		return nil
	}
	earlier := slices.DeleteFunc(slices.Clone(p.Steps[:slices.Index(p.Steps, s)]), func(e Step) bool { return e.Hop == s.Hop })
	if p.Hops[i].Reads == nil {
		return earlier[max(len(earlier)-1, 0):]
	}
	return slices.DeleteFunc(earlier, func(e Step) bool { return !slices.Contains(p.Hops[i].Reads, e.Sink) })
}

// rowsBy returns those among some rows that a step has written.
func (l *ledger) rowsBy(s Step, rows []*row) []*row {
	shared := len(l.Pipeline.Writers(s.Sink)) > 1
	return slices.DeleteFunc(slices.Clone(rows), func(r *row) bool { return r.Target != s.Sink || shared && l.writer(r) != s.Hop })
}

// losses follows each missing row of a record back to the last hop that has got the record.
func (l *ledger) losses(f Fate) (all []Deed) {
	p, kind := l.Pipeline, KindLost
	if f.withheld != nil {
		return f.withheld
	} else if deeds := l.lossesAtBranches(f); deeds != nil {
		return deeds
	} else if f.lacks == "" || !f.Lost && unfinished(l.h) == nil {
		return nil
	} else if !f.Lost {
		kind = KindStuck
	}
	wrote := func(s Step) bool { return len(l.rowsBy(s, l.byID[f.ID].rows)) > 0 || !l.learnt(s.Sink).IDs }
	short := func(s Step) bool {
		return slices.Contains(f.short, s.Sink) && (len(p.Writers(s.Sink)) == 1 || !wrote(s))
	}
	for _, s := range p.Steps {
		if !short(s) || slices.ContainsFunc(p.feeding(s), short) {
			continue
		}
		for from := p.feeding(s); len(from) > 0 && !slices.ContainsFunc(from, wrote); from = p.feeding(s) {
			s = from[0]
		}
		if !slices.ContainsFunc(all, func(d Deed) bool { return d.Hop == s.Hop }) {
			witness := fmt.Sprintf("%s has reached %s, and is missing in %s", f.name(), s.Hop, s.Sink)
			all = append(all, Deed{Hop: s.Hop, Kind: kind, ID: f.ID, Sink: s.Sink, Witness: witness, seqs: []int64{f.appended}})
		}
	}
	return all
}

// repetitions says of each hop whether it has repeated a record, or has got it twice.
func (l *ledger) repetitions(f Fate) (all []Deed) {
	p, repeats := l.Pipeline, slices.Concat(f.repeats, f.underWay)
	repeatOf := func(s Step) int {
		return slices.IndexFunc(repeats, func(x repeat) bool { return len(l.rowsBy(s, x.rows)) >= min(len(p.Writers(s.Sink)), 2) })
	}
	for _, s := range p.Steps {
		deed := Deed{Hop: s.Hop, Kind: Absorbs, ID: f.ID, Sink: s.Sink, seqs: []int64{f.appended}}
		for _, from := range p.feeding(s) {
			if repeatOf(from) >= 0 {
				deed.From = from.Hop
			}
		}
		if i := repeatOf(s); i >= 0 {
			if deed.Kind, deed.Witness = PassesOn, f.name()+" has "+repeats[i].says; deed.From == "" && l.byID[f.ID].resent == nil {
				deed.Kind = KindDuplicate
			}
			deed.From = cmp.Or(deed.From, map[Kind]string{PassesOn: "the input"}[deed.Kind])
		}
		if known := l.learnt(s.Sink); deed.Kind != Absorbs || deed.From != "" && (known.IDs && l.counted(s.Sink) || !known.IDs && l.compares()) {
			all = append(all, deed)
		}
	}
	return all
}

// withTotals adds the hops whose sums are wrong, unless an earlier hop has lost a record or has wrong sums too.
func (l *ledger) withTotals(all []Deed) []Deed {
	p, wrong := l.Pipeline, make(map[string]bool) // by hop: its output is not what it should be
	for _, d := range all {
		wrong[d.Hop] = wrong[d.Hop] || d.Kind == KindLost
	}
	for _, s := range p.Steps {
		excused := slices.ContainsFunc(p.feeding(s), func(from Step) bool { return wrong[from.Hop] })
		if wrong[s.Hop] = wrong[s.Hop] || excused; excused || !l.hasState(s.Sink, false) || !l.compares() {
			continue
		}
		for _, one := range l.differences(s.Sink) {
			deed := Deed{Hop: s.Hop, Kind: KindTotals, Sink: s.Sink, Witness: one.witness, seqs: one.seqs}
			if i := slices.IndexFunc(all, func(d Deed) bool { return d.Hop == s.Hop && d.From != "" }); i >= 0 {
				deed.Kind, deed.From = PassesOn, all[i].From
			}
			all, wrong[s.Hop] = append(all, deed), wrong[s.Hop] || p.Link(s.Sink)
		}
	}
	return all
}

// AtFault returns the deed that explains how a record breaks a property, or nil.
func (d Delivery) AtFault(h *model.History, b Broken, id string) *Deed {
	all := d.Deeds(h)
	for _, fits := range []func(Deed) bool{
		func(x Deed) bool { return x.Witness != "" && strings.HasPrefix(b.Witness, x.Witness) },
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

// lostInPipeline is the check of [Lost] for several programs. It says where each record has ended.
func (d Delivery) lostInPipeline(h *model.History) (f Findings) {
	for _, r := range d.Account(h).Records {
		if !r.Lost {
			continue
		}
		witness := r.name() + " has " + r.lacks
		if deed := d.AtFault(h, Broken{}, r.ID); deed != nil {
			witness = deed.Witness
		}
		f.Add(fmt.Sprintf("%s, after %v of rest", witness, d.Rest), r.appended, r.Overwritten)
		f[len(f)-1].Unless = r.unlessLost
	}
	return f
}
