package sim

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/input"
)

// inputNotes say beside a verdict what was assumed about the input, and what was not tried.
func (d delivery) inputNotes() (all []words) {
	all = d.idleRequests()
	for _, topic := range d.copied {
		all = append(all, wordsf("%s got a copy of each record, because %s alone had no effect. Give it samples by %s", topic, d.Topic, inputField))
	}
	if d.timingNote != nil {
		all = append(all, *d.timingNote)
	}
	if d.entityHint != nil {
		all = append(all, *d.entityHint)
	}
	for _, topic := range d.unfed {
		all = append(all, wordsf("the program also reads %s, which got no records. Give it samples by %s", topic, inputField))
	}
	return all
}

// idleRequests names the requests of a sequence for which no loss can be found. One that only reads needs no note.
func (d delivery) idleRequests() (all []words) {
	for _, r := range d.Idle() {
		if !strings.HasPrefix(r, "GET ") && !strings.HasPrefix(r, "HEAD ") {
			all = append(all, wordsf("%s is not judged: it adds or changes no row or record with the ID. That is right for a login. "+
				"Otherwise put {id} into a field that it writes", r))
		}
	}
	return all
}

// ruleWarnings warns if nothing in a test can see a loss.
func (d delivery) ruleWarnings() []string {
	if len(d.Rules) == 0 || len(d.Blind) < len(d.Rules) || d.claims(AtLeastOnce, ExactlyOnce) {
		return nil
	}
	return []string{"each rule " + cannotSeeLoss + ". Compare with the input in a rule, or claim at least once"}
}

// hopWarnings names the programs of which the verdict says nothing.
func (d delivery) hopWarnings() (all []string) {
	for _, hop := range cmp.Or(d.Pipeline, new(props.Pipeline)).Hops {
		if d.infers() && !d.writes(hop.Name, judged) {
			all = append(all, hop.Name+" writes nothing that can be judged, so the verdict does not cover what it loses or repeats")
		}
	}
	return all
}

// laterWarning says that the input has later records.
func laterWarning(later *input.Later) string {
	where := "its timestamp"
	for _, field := range slices.Sorted(maps.Keys(later.Fields)) {
		where += " and in " + strings.TrimPrefix(field, "value.")
	}
	return fmt.Sprintf("the program writes when a window ends, so the test sends each record again at the end of a run: with its key, a new ID, and "+
		"%.0f days later in %s. These later records are not judged", later.By.Hours()/24, where)
}

// warnings returns those that go with the answers.
func (t *Tally) warnings() []string {
	return slices.Concat(t.d.ruleWarnings(), t.d.hopWarnings(), t.seen.Commits.warnings())
}
