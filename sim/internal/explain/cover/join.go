package cover

import (
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
)

// Join adds up the tables of shards. whole says that no shard is missing. It returns nil if all tables are nil.
func Join(tables []*Table, whole bool) *Table {
	whole = whole && !slices.ContainsFunc(tables, func(t *Table) bool { return t == nil || t.Left > 0 })
	if tables = slices.DeleteFunc(slices.Clone(tables), func(t *Table) bool { return t == nil }); len(tables) == 0 {
		return nil
	}
	sum := &Table{Settings: tables[0].Settings, Without: tables[0].Without}
	var names []string
	cells := make(map[[2]string][]Cell)
	for _, t := range tables {
		sum.Left, sum.CoreLeft, sum.Crashes = sum.Left+t.Left, sum.CoreLeft+t.CoreLeft, sum.Crashes.join(t.Crashes)
		sum.Writes, sum.Copied = joinWrites(sum.Writes, t.Writes), sortedUnion(sum.Copied, t.Copied)
		for _, r := range t.Rows {
			names = collection.Including(names, r.Name)
			for _, c := range r.Cells {
				at := [2]string{r.Name, c.Fault}
				sum.Columns, cells[at] = collection.Including(sum.Columns, c.Fault), append(cells[at], c)
			}
		}
	}
	for _, name := range names {
		row := Row{Name: name}
		for _, column := range sum.Columns {
			row.Cells = append(row.Cells, joined(column, cells[[2]string{name, column}], whole))
		}
		sum.Rows = append(sum.Rows, row)
	}
	return sum
}

func joined(column string, parts []Cell, whole bool) Cell {
	sum := Cell{Fault: column, Verdict: NoSuch}
	for _, c := range parts {
		if c.Schedule != nil {
			sum.Add(*c.Schedule, c.Broken, c.Unclaimed, c.Verdict == Unknown)
			sum.Runs += c.Runs - 1
		} else if sum.Verdict == NoSuch {
			sum.Verdict = c.Verdict
		}
		if c.Gap != nil && (sum.Gap == nil || c.Gap.Serious) {
			sum.Gap = c.Gap
		}
	}
	if sum.Gap != nil && sum.Runs > 0 { // another shard has struck the request
		sum.Gap = &Gap{Why: sum.Gap.Why}
	}
	planned := slices.ContainsFunc(parts, func(c Cell) bool { return c.Verdict != NoSuch && !c.Unplanned })
	sum.Unplanned = sum.Verdict == NotTried && !planned
	if sum.Verdict == OK && (!whole || sum.Gap != nil) {
		sum.Verdict = Partly
	}
	return sum
}
