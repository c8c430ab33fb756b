package props

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	notInName = regexp.MustCompile(`[^A-Za-z0-9]+`)
	// plainPath is the name of a field, a topic or a table that needs no escape in SQL.
	plainPath = regexp.MustCompile(`^[\w-]+(\.[\w-]+)*$`)
)

// queryFor returns the SQL that finds the records that break a decision, or "" if it cannot read one of the sinks.
func (l *ledger) queryFor(d Decision, runs []*ledger) string {
	var parts []string
	for _, b := range d.branches() {
		var from, to []string
		for _, sink := range b.From {
			from = append(from, l.selectIDs(sink, "", runs))
		}
		for i, sink := range b.To {
			to = append(to, l.selectIDs(sink, fmt.Sprintf(", %d as branch", i+1), runs))
		}
		if slices.Contains(from, "") || slices.Contains(to, "") {
			return ""
		}
		const union = "\n  union "
		_, first := SplitSink(b.From[0])
		parts = append(parts, fmt.Sprintf("select id, '%s' as after, count(distinct branch) as branches from (\n  %s\n) reached left join (\n  %s\n"+
			") taken using (id) group by id having count(distinct branch) <> 1", notInName.ReplaceAllString(first, "-"), strings.Join(from, union), strings.Join(to, union)))
	}
	return strings.Join(parts, "\nunion all\n")
}

// selectIDs returns a query for the IDs in the input, a topic or a table, with more columns. For other sinks it returns "".
func (l *ledger) selectIDs(sink, more string, runs []*ledger) string {
	var all []fields
	for _, run := range runs {
		places := make(map[string]bool)
		for _, r := range run.bySink[sink] {
			if places[r.Place] && r.style == topic { // one record has a list of rows
				return ""
			}
			all, places[r.Place] = append(all, r.Fields), true
		}
	}
	kind, name := SplitSink(sink)
	from := "output where topic = '" + name + "'"
	if sink == l.Input() {
		all, from = nil, "input where topic = '"+name+"'"
		for _, s := range l.sources {
			all = append(all, l.fieldsOf(s))
		}
	}
	field, around := idField(all)
	var id string
	switch {
	case field == "" || !plainPath.MatchString(name) || l.hasMadeUpID(sink):
		return ""
	case kind == TopicSink && strings.Contains(field, "."):
		id = "v#>>'{" + strings.ReplaceAll(field, ".", ",") + "}'"
	case kind == TopicSink:
		id = "v->>'" + field + "'"
	case kind == TableSink && !strings.Contains(field, "."):
		id, from = `"`+field+`"::text`, `"`+strings.ReplaceAll(name, ".", "_")+`"`
	default:
		return ""
	}
	for _, text := range around {
		if text != "" {
			id = fmt.Sprintf("replace(%s, '%s', '')", id, strings.ReplaceAll(text, "'", "''"))
		}
	}
	return fmt.Sprintf("select %s as id%s from %s", id, more, from)
}

// idField returns the field that has the ID in all rows with the least text around it, and the text before and after the ID.
func idField(rows []fields) (field string, around []string) {
	for _, name := range fieldNames(rows) {
		values := slices.Compact(column(rows, name))
		parts := strings.Split(values[0], "{id}")
		shorter := field == "" || len(strings.Join(parts, "")) < len(strings.Join(around, ""))
		if len(values) == 1 && len(parts) == 2 && inner(name) && plainPath.MatchString(name) && shorter {
			field, around = name, parts
		}
	}
	return field, around
}
