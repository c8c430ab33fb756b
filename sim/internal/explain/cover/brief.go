package cover

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// Brief returns the table for a screen, in several forms: the longest first, and each without a newline at its end. The first has
// the rows of the usual path, and those that have found something else. A table in which no fault has struck has no form.
func (t *Table) Brief(width int) (forms []string) {
	if t == nil {
		return nil
	}
	flow := strings.Trim(t.Flow.Text(width), "\n")
	t, _ = t.triedRows()
	if flow != "" && len(t.Rows) > 0 { // it says more than the rows of several programs
		flow = "\n\n" + flow
	}
	usual, _ := t.byPath()
	findings := slices.DeleteFunc(slices.Clone(usual), func(r Row) bool { return !r.found(nil) })
	broken := slices.DeleteFunc(slices.Clone(findings), func(r Row) bool { return !slices.ContainsFunc(r.Cells, Cell.broke) })
	for _, rows := range [][]Row{usual, findings, broken} {
		if len(rows) > 0 {
			forms = append(forms, t.brief(rows, width)+flow)
		}
	}
	if flow != "" {
		forms = append(forms, strings.TrimLeft(flow, "\n"))
	}
	return forms
}

// byPath returns the rows that a short table has, and those that it folds: the retries, shutdowns and rebalances that show nothing new.
func (t *Table) byPath() (usual, folded []Row) {
	var known []string
	isUsual := func(r Row) bool {
		_, label := situation.Cut(r.Name)
		return label == "" || slices.Contains(situation.Turns, label)
	}
	for _, r := range t.Rows {
		for _, c := range r.Cells {
			if isUsual(r) && !c.broke() && c.Verdict != Unknown {
				known = collection.Including(known, c.Verdict)
			}
		}
	}
	for _, r := range t.Rows {
		if isUsual(r) || r.found(known) {
			usual = append(usual, r)
		} else {
			folded = append(folded, r)
		}
	}
	return usual, folded
}

func (c Cell) broke() bool { return len(c.Broken) > 0 }

// found reports whether a fault has had a result that is neither good nor among some verdicts.
func (r Row) found(known []string) bool {
	return slices.ContainsFunc(r.Cells, func(c Cell) bool {
		return c.Runs > 0 && c.Verdict != OK && c.Verdict != Partly && !slices.Contains(known, c.Verdict)
	})
}

// brief shows some rows, and sums up the others. If the columns do not fit side by side, it leaves out the last ones that show nothing new.
func (t *Table) brief(rows []Row, width int) string {
	shown := &Table{Columns: t.Columns, Rows: rows}
	columns, _ := shown.shown()
	word := func(c Cell) string {
		if c.Unplanned || c.Runs == 0 && t.Left > 0 {
			return NoSuch
		}
		return c.label()
	}
	var left []string
	for i := len(columns) - 1; i > 0 && strings.Count(shown.grid(columns, word, width), "\n") > len(rows)+1; i-- {
		if !slices.ContainsFunc(rows, func(r Row) bool {
			w := word(r.Cells[columns[i]])
			return w != NoSuch && w != OK && !slices.ContainsFunc(columns[:i], func(j int) bool { return word(r.Cells[j]) == w })
		}) {
			left, columns = append([]string{t.Columns[columns[i]]}, left...), slices.Delete(columns, i, i+1)
		}
	}
	sums := t.whereTwice(rows)
	if left != nil {
		sums = append(sums, "nothing new with "+strings.Join(left, ", "))
	}
	if rest := t.without(rows); len(rest) > 0 {
		sums = append(sums, fmt.Sprintf("%s in the report: %s", fit.Count(len(rest), "more row"), verdictsOf(rest)))
	}
	return strings.TrimRight(shown.grid(columns, word, width)+"  "+strings.Join(sums, "; "), " \n")
}

func (t *Table) without(rows []Row) []Row {
	return slices.DeleteFunc(slices.Clone(t.Rows), func(r Row) bool {
		return slices.ContainsFunc(rows, func(other Row) bool { return other.Name == r.Name })
	})
}

// verdictsOf returns such as "ok or twice".
func verdictsOf(rows []Row) string {
	var all []string
	for _, r := range rows {
		for _, c := range r.Cells {
			if c.Runs > 0 {
				all = collection.Including(all, c.label())
			}
		}
	}
	return strings.Join(all, " or ")
}

// Unfinished returns a line that says what a campaign has not come to, after a newline. It is "" for a complete table, and for nil.
func (t *Table) Unfinished() string {
	if t == nil || t.Left == 0 {
		return ""
	}
	text := "\n  " + t.leftNote()
	if _, untried := t.shown(); untried != nil {
		text += ", among them all of " + strings.Join(untried, ", ")
	}
	return text
}
