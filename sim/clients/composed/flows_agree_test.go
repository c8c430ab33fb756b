package composed

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
)

// TestJudgeAgreesOnFlows wants the judge to find the same harms as the count. Each kind gets a quarter of -composed.programs,
// and every third flow is correct.
func TestJudgeAgreesOnFlows(t *testing.T) {
	for _, kind := range names(kinds) {
		t.Run(kind, func(t *testing.T) {
			n, wanted := max(*programsFlag/len(kinds), 3), []string{held, lost, repeated}
			if kind == "requests" { // they have more to show
				n, wanted = max(n, 6), append(wanted, failed, resent, partial)
			}
			runs := make(map[string]int) // by what they show
			questions := make(map[string]int)
			for _, tr := range trials(t, n) {
				f := flows(kind, tr.number%3 == 1, tr.number%2 == 0).Example(seed(tr.number, 0))
				for r := range tr.play(t, f) {
					shows, differences := f.compare(r)
					if runs["all"]++; len(differences) > 0 {
						runs["disagree"]++
						r.disagree(t, differences)
					}
					for _, q := range claims.QuestionsIn(r.History) {
						questions[q.Asks]++
					}
					for _, what := range shows {
						runs[what]++
					}
				}
			}
			t.Log("runs:", runs, "questions:", questions)
			if *onlyFlag == "" && (slices.ContainsFunc(wanted, func(what string) bool { return runs[what] == 0 }) || 4*runs[asks] > runs["all"]) {
				t.Errorf("want a run of each of %q, and at most a quarter with a question", wanted)
			}
		})
	}
}

// What can happen to a request without any harm.
const (
	failed = "failed"
	resent = "resent"
)

// properties has the kind of property that each harm breaks.
var properties = map[string]props.Kind{
	lost: props.KindLost, repeated: props.KindDuplicate, partial: props.KindPartial, reordered: props.KindReordered,
}

// compare returns what a run shows, and where the judge differs from the count: for each ID, and for each property. The judge may
// say less than the count only if it asks a question about that.
func (f flow) compare(r played) (shows, differences []string) {
	d, _ := props.DeliveryIn(r.History)
	c := comparison{Review: d.Review(r.History), differences: r.brokenParts()}
	count, judged := f.count(r.outcome), f.judged(r, d, c.Records)
	// A pipeline in which some group lags has not come to rest. What it lacks then must count as stuck, and not as lost.
	isStuck := slices.ContainsFunc(r.Broken, func(b props.Broken) bool { return b.Kind() == props.KindStuck })
	if len(f.programs) > 1 && !f.correct && r.History.TimedOut() && isStuck {
		for _, deed := range d.Deeds(r.History) {
			maps.DeleteFunc(count.harms, func(h harm, _ bool) bool { return deed.Kind == props.KindStuck && h.what == lost && h.id == deed.ID })
		}
		shows = append(shows, "stuck")
	}
	counted := make(harms)
	for h := range count.harms {
		counted[harm{h.what, "", h.program}] = true
		counted.addIf(h.what != reordered, h) // a Fate says nothing about order
		if h.program == "" {
			shows = append(shows, h.what)
		}
		if f.correct && h.what == lost {
			c.differs("the flow should be correct, but the count finds %v", h)
		}
	}
	both := maps.Clone(counted)
	maps.Copy(both, judged)
	for h := range both {
		if counted[h] != judged[h] && (judged[h] || !c.asksAbout(properties[h.what])) {
			c.differs("%+v: the count says %v, the judge %v%s", h, counted[h], judged[h], count.found(h.id))
		}
	}
	// sarama's Commit reports no error, so a program may never commit its last records.
	lags := slices.ContainsFunc(f.events(r.outcome), func(e event) bool { return !e.accepted && e.tries == 0 })
	if isStuck && lags && !f.correct {
		shows = append(shows, "stuck")
	}
	switch {
	case len(c.Questions) > 0:
		shows = append(shows, asks)
	case len(shows) > 0:
	case len(r.Broken) > 0:
		c.differs("the count finds no harm, but a claim is broken")
	case r.faulty:
		shows = append(shows, held)
	}
	for _, e := range f.events(r.outcome) {
		if e.tries > 0 && !e.accepted {
			shows = append(shows, failed)
		}
		if e.tries > 1 {
			shows = append(shows, resent)
		}
	}
	slices.Sort(shows)
	slices.Sort(c.differences)
	return slices.Compact(shows), c.differences
}

// judged returns the harms that the judge finds. One without an ID is a broken property.
func (f flow) judged(r played, d props.Delivery, fates []props.Fate) harms {
	all := make(harms)
	for _, fate := range fates {
		all.addIf(fate.Lost, harm{what: lost, id: fate.ID})
		all.addIf(fate.Repeated, harm{what: repeated, id: fate.ID})
		all.addIf(fate.Partial, harm{what: partial, id: fate.ID})
	}
	var deeds []props.Deed
	if len(f.programs) > 1 {
		deeds = d.Deeds(r.History)
	}
	// The count knows "events in order", which is claimed, but not the stricter "in order".
	measured := slices.DeleteFunc(props.Judge(r.History, r.world.Measured), func(b props.Broken) bool { return b.Kind() == props.KindReordered })
	for what, kind := range properties {
		for _, deed := range deeds {
			all.addIf(deed.Kind == kind, harm{what, deed.ID, deed.Hop})
		}
		for _, b := range slices.Concat(r.Broken, measured) {
			_, program, _ := strings.Cut(b.Property, "/@")
			all.addIf(b.Kind() == kind, harm{what, "", program})
		}
	}
	return all
}
