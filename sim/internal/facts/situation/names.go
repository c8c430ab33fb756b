package situation

import (
	"path"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Names says where a request goes: "INSERT orders", "POST api:80/orders/17". A Produce has one name for each topic.
func Names(e *model.Event) (all []string) {
	switch {
	case e.Op == "Produce":
		for _, p := range e.Parts {
			all = append(all, e.Op+" "+p.Topic)
		}
		return slices.Compact(all)
	case e.Kind == model.Request:
		return []string{e.Op}
	}
	return []string{strings.TrimSpace(callName(e))}
}

func callName(e *model.Event) string {
	switch sink := e.Meaning().Sink; {
	case e.Op == model.HTTP:
		return e.Key
	case e.Command() != "":
		return e.Command()
	case sink == model.ObjectStore:
		return e.Op + " " + e.Key
	case sink != e.Op:
		return e.Op + " " + sink
	case e.Op == "exec" || e.Op == "query":
		return e.Op + " " + beginning(e.Key)
	}
	return e.Op
}

// beginning returns the first words of a statement, before any value: "INSERT INTO invoices".
func beginning(statement string) string {
	if i := strings.IndexAny(statement, "0123456789('\"$?="); i >= 0 {
		statement = statement[:i]
	}
	words := strings.Fields(statement)
	return strings.Join(words[:min(len(words), 3)], " ")
}

// literal quotes the special characters of [path.Match], except for the star.
var literal = strings.NewReplacer(`\`, `\\`, `?`, `\?`, `[`, `\[`)

// Fits reports whether a name is of a kind. In a kind, * stands for any text without a slash. For its topic, see [Situation.IsFor].
func Fits(kind, name string) bool {
	kind, _ = CutTopic(kind)
	if !strings.Contains(kind, "*") {
		return kind == name
	}
	fits, _ := path.Match(literal.Replace(kind), name) // a quoted pattern is well formed
	return fits
}
