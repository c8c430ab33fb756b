package props

import (
	"fmt"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/explain"
)

// Rule requires that the user's rule with this name has found no bad row: see [model.Rule]. It concludes nothing if the
// history has no result of the rule, as after a run that did not come to rest.
func Rule(name string) Property {
	example := "1 9s - observe rule key=NAME note=\"%s\" (bad %d)\n"
	return Property{
		Name: KindRule.Of(name), Says: "The rule finds no bad row when a run has come to rest.",
		Check: func(h *model.History) []Broken { return checkRule(h, name) },
		Holds: Fill(fmt.Sprintf(example, "", 0), "NAME", name), Breaks: Fill(fmt.Sprintf(example, "cents=692", 1), "NAME", name),
	}
}

// RuleResult returns the event with the result of a rule, or nil if the run has none.
func RuleResult(h *model.History, name string) *model.Event {
	for i := h.Len() - 1; i >= 0; i-- {
		if e := &h.Events()[i]; e.Kind == model.Observe && e.Op == model.Rule && e.Key == name {
			return e
		}
	}
	return nil
}

func checkRule(h *model.History, name string) (f Findings) {
	e := RuleResult(h, name)
	if e == nil || e.Count("bad") == 0 {
		return nil
	}
	rows, bad := strings.Split(e.Note, "\n"), int(e.Count("bad"))
	if bad > len(rows) {
		rows = append(rows, "...")
	}
	f.Add(fmt.Sprintf("the rule %q finds %s: %s", name, explain.Plural(bad, "bad row"), strings.Join(rows, "; ")), e.Seq)
	return f
}
