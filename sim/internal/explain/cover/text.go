package cover

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// String is [Table.Text] for a log.
func (t *Table) String() string { return t.Text(140) }

// Text returns the settings, the table and its notes, each line with its newline. Columns that do not fit into the
// width go into a further block. A nil table has no text.
func (t *Table) Text(width int) string {
	if t == nil {
		return ""
	}
	var b strings.Builder
	if s := t.Settings.String(); s != "" {
		b.WriteString("settings: " + s + "\n")
	}
	flow := t.Flow.Text(width)
	t, rows := t.triedRows()
	columns, untried := t.shown()
	b.WriteString(t.grid(columns, Cell.word, width))
	if slices.ContainsFunc(columns, t.hasUnplanned) {
		b.WriteString("  " + unplannedNote + "\n")
	}
	b.WriteString(list("not tried:", untried, width) + list("no fault at:", rows, width))
	for _, note := range append(t.legend(), t.notes()...) {
		b.WriteString("  " + note + "\n")
	}
	return b.String() + flow
}

// grid returns some columns, each line with its newline. Those that do not fit into the width go into a further block.
func (t *Table) grid(columns []int, word func(Cell) string, width int) string {
	var b strings.Builder
	names := t.column("", func(r Row) string { return r.Name })
	var block []string
	flush := func() {
		for _, line := range block {
			b.WriteString(strings.TrimRight(line, " ") + "\n")
		}
		block = slices.Clone(names)
	}
	for _, i := range columns {
		next := t.column(t.Columns[i], func(r Row) string { return word(r.Cells[i]) })
		if block == nil || len(block[0])+len(next[0]) > width {
			flush()
		}
		for line := range block {
			block[line] += next[line]
		}
	}
	flush()
	return b.String()
}

const unplannedNote = ". is not planned: the fault is not possible there, or is tested only on the usual path"

// word returns what a table shows of the cell.
func (c Cell) word() string {
	if c.Unplanned {
		return "."
	}
	return c.label()
}

// label returns the verdict for people.
func (c Cell) label() string {
	if c.Verdict == weaker {
		return allowed
	}
	return c.Verdict
}

// legend explains the labels in the table that do not explain themselves.
func (t *Table) legend() (lines []string) {
	var unclaimed []string
	partly := false
	for _, r := range t.Rows {
		for _, c := range r.Cells {
			if c.Verdict == weaker {
				unclaimed = sortedUnion(unclaimed, c.Unclaimed)
			}
			partly = partly || c.Verdict == Partly
		}
	}
	if len(unclaimed) > 0 {
		lines = append(lines, allowed+": broke only what is not guaranteed: "+strings.Join(unclaimed, ", "))
	}
	lines = append(lines, t.whereTwice(t.Rows)...)
	if partly {
		lines = append(lines, Partly+": nothing broke, but not all cases of this fault were tried")
	}
	return lines
}

// whereTwice returns a line that says which sinks have the copies, if some rows have "twice" and the program has several kinds of write.
// A row only says where the fault has struck: a failed UPDATE of an outbox repeats a record in a topic.
func (t *Table) whereTwice(rows []Row) []string {
	saysTwice := func(r Row) bool {
		return slices.ContainsFunc(r.Cells, func(c Cell) bool { return strings.EqualFold(c.Verdict, "twice") })
	}
	if len(t.Writes) < 2 || len(t.Copied) == 0 || !slices.ContainsFunc(rows, saysTwice) {
		return nil
	}
	return []string{"twice: the copies are in " + strings.Join(t.Copied, ", ")}
}

func (t *Table) hasUnplanned(column int) bool {
	return slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Cells[column].Unplanned })
}

// list returns lines with some items after a head, or "" if there are no items.
func list(head string, items []string, width int) (text string) {
	if len(items) == 0 {
		return ""
	}
	words := fit.WithCommas(items)
	words[0] = head + " " + words[0]
	return strings.TrimPrefix(fit.Fill(words, "    ", width), "  ")
}

// triedRows returns the table with the rows in which some fault has struck, and the names of the others.
func (t *Table) triedRows() (tried *Table, untried []string) {
	tried = new(*t)
	tried.Rows = nil
	for _, r := range t.Rows {
		if slices.ContainsFunc(r.Cells, func(c Cell) bool { return c.Runs > 0 }) {
			tried.Rows = append(tried.Rows, r)
		} else {
			untried = append(untried, r.Name)
		}
	}
	return tried, untried
}

// shown returns the columns in which some fault has struck, and the names of the others.
func (t *Table) shown() (columns []int, untried []string) {
	for i, name := range t.Columns {
		if slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Cells[i].Runs > 0 }) {
			columns = append(columns, i)
		} else {
			untried = append(untried, name)
		}
	}
	return columns, untried
}

// column returns the lines of a column, all of one width.
func (t *Table) column(head string, cell func(Row) string) []string {
	lines, width := []string{head}, len(head)
	for _, r := range t.Rows {
		lines = append(lines, cell(r))
		width = max(width, utf8.RuneCountInString(cell(r)))
	}
	for i, line := range lines {
		lines[i] = fmt.Sprintf("  %-*s", width, line)
	}
	return lines
}

// notes say what the campaign has left out.
func (t *Table) notes() (all []string) {
	if len(t.Without) > 0 {
		all = append(all, "accepted risks: "+strings.Join(t.Without, ", "))
	}
	if t.Left > 0 {
		all = append(all, t.leftNote())
	}
	return all
}

func (t *Table) leftNote() string {
	return fmt.Sprintf("the table is not complete: at least %d of its schedules did not run", t.Left)
}
