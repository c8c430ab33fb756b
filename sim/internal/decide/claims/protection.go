package claims

import (
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/decide/protect"
)

// A claim or a rule only adds to the check for losses. There are two exceptions. "At most once" accepts losses. And if the user states
// rules and no claim, the rules replace that check in each sink where they are shown to notice a loss.

// acceptsLosses reports whether the hop claims "at most once", and nothing that forbids a loss.
func (b Behaviour) acceptsLosses() bool {
	return b.ClaimsAny(AtMostOnce) && !b.ClaimsAny(AtLeastOnce, ExactlyOnce)
}

// Protect applies what package protect has found out. The properties of b may change.
func (b *Behaviour) Protect(found protect.Findings) {
	b.Blind = found.Blind
	if b.acceptsLosses() {
		return
	}
	b.Protection = found
	b.FirstQuestions = slices.Concat(b.FirstQuestions, found.Questions)
	switch {
	case !b.StatesOnlyRules:
	case found.RulesSuffice:
		b.Claims, b.FirstQuestions = nil, slices.DeleteFunc(b.FirstQuestions, ruleMayAnswer)
	case b.UsesBaseline():
		b.Ruled = found.Ruled
	}
}

// Protect is [Behaviour.Protect] for a judge that has not seen a run yet.
func (j *Judge) Protect(found protect.Findings) {
	j.Behaviour.Protect(found)
	j.CacheReviews()
	j.Profile.OnlyRules, j.Profile.ComparesValues = !j.UsesBaseline(), j.ComparesValues()
}
