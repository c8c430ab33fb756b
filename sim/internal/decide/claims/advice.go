package claims

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/confirm"
	"github.com/hopcheck/hopcheck/sim/internal/util/manual"
)

// A statement tells the test a fact about the program, such as that a topic has dead letters. This file words the statements
// ([props.Correction]) that answer a question or excuse a failure, so that the user can paste them: as fields of a Hop, or as
// flags of `live exec`.

// RulesPage is where the manual says how to write a rule.
const RulesPage = "docs/guides/rules.md"

// QuestionLines returns the questions with both answers, each after a newline. asFlags words statements for `live exec`. It is nil in a
// Go test, which gets them as fields of a Hop.
func QuestionLines(open []props.Question, asFlags func([]props.Correction) string) (text string) {
	answer := func(all []props.Correction) string {
		switch {
		case len(all) == 0:
			return "say it in a rule"
		case asFlags == nil:
			return goStatements(all)
		case all[0].Rule != "":
			return fmt.Sprintf("%s, with this in %s.sql:%s", asFlags(all), all[0].Rule, indented(all[0].Query))
		}
		return asFlags(all)
	}
	for _, q := range open {
		text += fmt.Sprintf("\nquestion: %s\n  %s\n  if yes:  %s\n  if no:   %s", q.Asks, q.Seen, answer(q.Yes), answer(q.No))
		if q.Hint != "" {
			text += "\n" + q.Hint
		}
	}
	if slices.ContainsFunc(open, ruleMayAnswer) {
		text += "\nOr say what is right in a rule. See: " + manual.Command(RulesPage)
	}
	return text
}

// indented returns a text on lines of its own, below an answer.
func indented(text string) string { return strings.ReplaceAll("\n"+text, "\n", "\n    ") }

// Advice returns what follows a failure that may rest on a guess: a rule or what was seen, then the statement to add.
// For a stuck program, it names the setting that waits longer. It returns "" for any other failure. asFlags is as in [QuestionLines].
func Advice(b props.Broken, asFlags func([]props.Correction) string) string {
	useRule := "If this result is right for your program, say so in a rule. See: " + manual.Command(RulesPage)
	isGoTest := asFlags == nil
	excuse := b.Unless // the statement under which the run would be correct, or nil
	switch {
	case b.Kind() == props.KindStuck && isGoTest:
		return "If the program waits that long on purpose, let the test wait longer: add Rest: 2 * time.Hour to the Hop"
	case b.Kind() == props.KindStuck:
		return "If the program waits that long on purpose, let the test wait longer: add --rest 2h"
	case excuse == nil && confirm.OfState(b.Kind()):
		return useRule
	case excuse == nil:
		return ""
	}
	word := asFlags
	if isGoTest {
		word = goStatements
	}
	opening := useRule + "\nOr, if"
	if excuse.Seen != "" {
		opening = excuse.Seen + ".\nIf"
	}
	return fmt.Sprintf("%s %s, add this. The test then no longer covers %s:\n  %s", opening, excuse.If,
		cmp.Or(excuse.Uncovers, "this"), word([]props.Correction{*excuse}))
}

// goStatements returns corrections as fields of a Hop. Each correction sets one field, or one field of its sink.
func goStatements(all []props.Correction) string {
	var sinks, fields []string
	for _, c := range all {
		switch s := c.Sink; {
		case c.Filters:
			fields = append(fields, "Filters: true,")
		case c.Input != "":
			fields = append(fields, fmt.Sprintf("Input: []sim.Samples{{Topic: %q, File: %q}},", c.Input, c.Input+".jsonl"))
		case c.FirstRows != "":
			fields = append(fields, fmt.Sprintf("FirstRows: %q,", c.FirstRows))
		case c.Objects != "":
			fields = append(fields, fmt.Sprintf("Objects: %q,", c.Objects))
		case c.Without != "":
			fields = append(fields, fmt.Sprintf("Without: []string{%q},", c.Without))
		case c.Rule != "":
			fields = append(fields, fmt.Sprintf("Rules: []sim.Rule{postgres.Rule(%q, `%s`)},", c.Rule, indented(c.Query)))
		case c.Claims != nil:
			fields = append(fields, fmt.Sprintf("Claims: []sim.Claim{%s},", goClaims(c.Claims)))
		case s.Role != "":
			roles := map[props.Role]string{props.Results: "Results", props.DeadLetters: "DeadLetters", props.Ignored: "Ignored", props.Temporary: "Temporary"}
			sinks = append(sinks, fmt.Sprintf("{Name: %q, Role: sim.%s}", s.Name, roles[s.Role]))
		case s.Varying != nil:
			sinks = append(sinks, fmt.Sprintf("{Name: %q, Varying: %#v}", s.Name, s.Varying))
		case s.Rows > 0:
			sinks = append(sinks, fmt.Sprintf("{Name: %q, Rows: %d}", s.Name, s.Rows))
		case s.Key != "":
			sinks = append(sinks, fmt.Sprintf("{Name: %q, Key: %q}", s.Name, s.Key))
		case s.Expires:
			sinks = append(sinks, fmt.Sprintf("{Name: %q, Expires: true}", s.Name))
		case s.Link != "":
			sinks = append(sinks, fmt.Sprintf("{Name: %q, Link: %q}", s.Name, s.Link))
		default:
			sinks = append(sinks, fmt.Sprintf("{Name: %q, Latest: true}", s.Name))
		}
	}
	if sinks != nil {
		fields = append(fields, "Sinks: []sim.Sink{"+strings.Join(sinks, ", ")+"},")
	}
	return strings.Join(fields, " ")
}

// goClaims returns the names of the constants for claims: "sim.ExactlyOnce" for "exactly once".
func goClaims(claims []string) string {
	names := make([]string, len(claims))
	for i, c := range claims {
		names[i] = "sim."
		for word := range strings.FieldsSeq(c) {
			names[i] += strings.ToUpper(word[:1]) + word[1:]
		}
	}
	return strings.Join(names, ", ")
}
