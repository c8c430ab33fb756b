package cover

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
)

// Gap marks an untested cell: its fault has not met the situation that the cell stands for, although the test has tried to
// arrange that.
type Gap struct {
	Why string `json:"why"`
	// Serious says that the request is a write that came in each try, and has met no kill, or no refusal.
	Serious bool `json:"serious,omitempty"`
}

// UntestedRisk begins an accepted risk that names a row: "untested:Produce parcels-dlq". The untested cells of that row are
// then not named, and do not fail the test.
const UntestedRisk = "untested:"

// GapRisk is an earlier spelling of [UntestedRisk], with the same meaning.
const GapRisk = "gap:"

// accepts reports whether Without names a risk that begins with [UntestedRisk], in either spelling.
func (t *Table) accepts(risk string) bool {
	return slices.Contains(t.Without, risk) || slices.Contains(t.Without, GapRisk+strings.TrimPrefix(risk, UntestedRisk))
}

// gaps calls f for each untested cell that is not accepted. The table may be nil.
func (t *Table) gaps(f func(row string, c Cell)) {
	if t == nil {
		return
	}
	for _, r := range t.Rows {
		for _, c := range r.Cells {
			if c.Gap != nil && !t.accepts(gapRisk(r.Name)) {
				f(r.Name, c)
			}
		}
	}
}

// gapRisk leaves out the characters that have a meaning in a list of flags or in a shell's quotes.
func gapRisk(row string) string {
	return UntestedRisk + strings.NewReplacer(",", "", `"`, "", "'", "").Replace(row)
}

// Gaps names the untested cells, in one sentence for each reason, and the writes that lack their kill or their refusal.
func (t *Table) Gaps() (all []string) {
	cells := make(map[string]string)
	t.gaps(func(row string, c Cell) {
		at := " at " + row + "; "
		if earlier, sameRow := strings.CutSuffix(cells[c.Gap.Why], at); sameRow {
			cells[c.Gap.Why] = earlier + ", "
		}
		cells[c.Gap.Why] += strconv.Quote(c.Fault) + at
	})
	for _, why := range slices.Sorted(maps.Keys(cells)) {
		all = append(all, "untested cells, because "+why+": "+strings.TrimSuffix(cells[why], "; "))
	}
	if gap := t.crashGap(); gap != "" {
		all = append(all, gap)
	}
	for _, unmet := range t.unmetWrites() {
		all = append(all, unmet.String())
	}
	return all
}

// Untested says why the test of a hop with this table has not held, and how to accept that. It returns "" unless its core
// has not run, the table is complete and has a serious [Gap], a [Write] lacks its kill or its refusal, or no kill has met a state in which a record is
// committed and not stored.
func (t *Table) Untested() string {
	if t != nil && t.CoreLeft > 0 {
		return "the test has ended before each write had its kill and its refusal"
	}
	var lacks, flags, fields []string
	t.gaps(func(row string, c Cell) {
		if c.Gap.Serious && t.Left == 0 {
			lacks = append(lacks, fmt.Sprintf("the fault %q never struck the write %s: %s", c.Fault, row, c.Gap.Why))
			flags, fields = collection.Including(flags, "--without '"+gapRisk(row)+"'"), collection.Including(fields, strconv.Quote(gapRisk(row)))
		}
	})
	for _, unmet := range t.unmetWrites() {
		if flag := "--without '" + gapRisk(unmet.name) + "'"; unmet.excuse == "" && !slices.Contains(flags, flag) {
			lacks, flags, fields = append(lacks, unmet.String()), append(flags, flag), append(fields, strconv.Quote(gapRisk(unmet.name)))
		}
	}
	if gap := t.crashGap(); gap != "" {
		lacks, flags, fields = append(lacks, gap), append(flags, "--without "+crashRisk), append(fields, strconv.Quote(crashRisk))
	}
	if lacks == nil {
		return ""
	}
	reason, accept := strings.Join(lacks, "; "), "To accept that"
	if t.Left > 0 {
		accept = "The test was cut short, so try a longer one. To accept the risk instead"
	}
	return fmt.Sprintf("%s. %s: %s, or in Go, Without: []string{%s}", reason, accept, strings.Join(flags, " "), strings.Join(fields, ", "))
}
