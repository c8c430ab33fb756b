package explain

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// This file writes the rule that answers the question about a decision.

var (
	notInName = regexp.MustCompile(`[^A-Za-z0-9]+`)
	// plainPath is the name of a field, a topic or a table that needs no escape in SQL.
	plainPath = regexp.MustCompile(`^[\w-]+(\.[\w-]+)*$`)
)

// RuleName returns the name of the rule for a decision between some sinks: "paid-or-declined".
func RuleName(sinks []string) string {
	return strings.Join(list.Map(sinks, func(sink string) string { return strings.Trim(shortName(sink), "-") }), "-or-")
}

func shortName(sink string) string {
	_, name := baseline.Split(sink)
	return notInName.ReplaceAllString(name, "-")
}

// Query returns the SQL that finds the records that break a decision, or "" if it cannot read one of the sinks.
func Query(d baseline.Decision, runs []*baseline.Run) string {
	var parts []string
	for _, b := range d.Branches {
		from := list.Map(b.From, func(sink string) string { return selectIDs(runs, sink, "") })
		to := list.Map(b.To, func(sink string) string {
			return selectIDs(runs, sink, fmt.Sprintf(", %d as branch", slices.Index(b.To, sink)+1))
		})
		if slices.Contains(from, "") || slices.Contains(to, "") {
			return ""
		}
		const union = "\n  union "
		parts = append(parts, fmt.Sprintf("select id, '%s' as after, count(distinct branch) as branches from (\n  %s\n) reached left join (\n  %s\n"+
			") taken using (id) group by id having count(distinct branch) <> 1", shortName(b.From[0]), strings.Join(from, union), strings.Join(to, union)))
	}
	return strings.Join(parts, "\nunion all\n")
}

// selectIDs returns a query for the IDs in the input, a topic or a table, with more columns. For other sinks it returns "".
func selectIDs(runs []*baseline.Run, sink, more string) string {
	var all []observe.Fields
	kind, name := baseline.Split(sink)
	for _, run := range runs {
		rows := run.Sink(sink).Rows
		if all = append(all, observe.FieldsOf(rows)...); kind == "topic" && len(list.Set(list.Map(rows, func(r *row) string { return r.Place }))) < len(rows) {
			return "" // one record has a list of rows
		}
	}
	id, from := "", "output where topic = '"+name+"'"
	if sink == runs[0].Source() {
		all, from = list.Map(runs[0].Records, (*observe.Record).Fields), "input where topic = '"+name+"'"
	}
	field, around := idField(all)
	switch {
	case field == "" || !plainPath.MatchString(name) || runs[0].Sink(sink).HasMadeUpID():
		return ""
	case kind == "topic" && strings.Contains(field, "."):
		id = "v#>>'{" + strings.ReplaceAll(field, ".", ",") + "}'"
	case kind == "topic":
		id = "v->>'" + field + "'"
	case kind == "table" && !strings.Contains(field, "."):
		id, from = `"`+field+`"::text`, `"`+strings.ReplaceAll(name, ".", "_")+`"`
	default:
		return ""
	}
	for _, text := range list.Without(around, []string{""}) {
		id = fmt.Sprintf("replace(%s, '%s', '')", id, strings.ReplaceAll(text, "'", "''"))
	}
	return fmt.Sprintf("select %s as id%s from %s", id, more, from)
}

// idField returns the field that has the ID in all rows with the least text around it, and the text before and after the ID.
func idField(rows []observe.Fields) (field string, around []string) {
	for _, name := range list.Keys(rows...) {
		values := slices.Compact(baseline.Column(rows, name))
		parts := strings.Split(values[0], "{id}")
		shorter := field == "" || len(strings.Join(parts, "")) < len(strings.Join(around, ""))
		if len(values) == 1 && len(parts) == 2 && observe.Inner(name) && plainPath.MatchString(name) && shorter {
			field, around = name, parts
		}
	}
	return field, around
}
