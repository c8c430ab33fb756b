package props

import (
	"fmt"
	"slices"
	"strings"
)

// A record that takes another branch raises a question about each sink on its way. One question for each [Decision] replaces
// them. Only a rule of the user answers it, and that rule then does the checking.

// askAboutDecisions replaces the questions that a record raises by taking another branch. It asks about all decisions, because
// the record may have been lost at a later one.
func (j judge) askAboutDecisions(f *Fate) {
	if j.Pipeline == nil || len(j.Pipeline.Decisions) == 0 {
		return
	}
	var replaced []Question
	f.asks = slices.DeleteFunc(f.asks, func(q Question) bool {
		onBranch := slices.ContainsFunc(j.Pipeline.Decisions, func(d Decision) bool { return d.leadsTo(q.sink) }) ||
			j.Pipeline.Link(q.sink) && j.learnt(q.sink).IDs && j.learnt(q.sink).Least == 0
		if !onBranch || q.Fails != nil || j.has(j.byID[f.ID], q.sink) > max(j.learnt(q.sink).Most, 1) {
			return false
		}
		if replaced = append(replaced, q); f.Doubt == q.Seen {
			f.Doubt = ""
		}
		return true
	})
	kept := f.asks
	f.asks = nil
	for _, q := range kept { // one of them may be the doubt now
		f.ask(q)
	}
	for _, d := range j.Pipeline.Decisions {
		if replaced != nil && !slices.Contains(j.Rules, d.Rule()) {
			own := slices.IndexFunc(replaced, func(q Question) bool { return d.leadsTo(q.sink) })
			f.ask(j.askDecision(d, replaced[max(own, 0)].Seen))
		}
	}
}

func (l *ledger) askDecision(d Decision, seen string) Question {
	then := ""
	for _, b := range d.Then {
		then += fmt.Sprintf(", and each of %s in %s", strings.Join(b.From, " or "), b.To[0])
	}
	q := ask(KindLost, seen, "Does each record of %s end in exactly one of %s, whichever it is%s?", strings.Join(d.From, " or "), list(d.To), then)
	if d.Query == "" {
		q.Seen += ". A rule with the name " + d.Rule() + " answers this"
		return q
	}
	q.Yes = []Correction{{Rule: d.Rule(), Query: d.Query}}
	// With a rule, there is no default claim.
	if claims := slices.DeleteFunc(slices.Clone(l.Claims), func(c string) bool { return strings.HasPrefix(c, SameStateClaim+" ") }); len(claims) > 0 {
		q.Yes = append(q.Yes, Correction{Claims: claims})
	}
	return q
}

// lossesAtBranches names the programs that have got a record, and have sent it down no branch. That is a loss if the user has
// the rule of the decision. Otherwise it only places a loss that is known.
func (l *ledger) lossesAtBranches(f Fate) (all []Deed) {
	s := l.byID[f.ID]
	if f.DeadLetter || s.failed() || unfinished(l.h) != nil {
		return nil
	}
	for _, d := range l.Pipeline.Decisions {
		for _, b := range d.branches() {
			i := slices.IndexFunc(l.Pipeline.Hops, func(h Hop) bool {
				writes := l.Pipeline.Writes(h.Name)
				return containsAll(slices.Concat(h.Reads, writes), b.From) && (containsAll(writes, b.To) || !f.written())
			})
			if i >= 0 && l.reached(s, b) && s.oneOfEach(b.To) == nil && (f.Lost || slices.Contains(l.Rules, d.Rule())) {
				hop := l.Pipeline.Hops[i].Name
				witness := fmt.Sprintf("%s has reached %s, and is missing in %s", f.name(), hop, list(b.To))
				all = append(all, Deed{Hop: hop, Kind: KindLost, ID: f.ID, Sink: b.To[0], Witness: witness, seqs: []int64{f.appended}})
			}
		}
	}
	return all
}

func containsAll(all, some []string) bool {
	return !slices.ContainsFunc(some, func(one string) bool { return !slices.Contains(all, one) })
}
