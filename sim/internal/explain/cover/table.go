package cover

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Table says which kinds of request have met which kinds of fault.
type Table struct {
	Columns  []string `json:"columns"`
	Rows     []Row    `json:"rows"`
	Settings Settings `json:"settings"`
	// Left is how many planned schedules did not run, because the campaign ended before.
	Left int `json:"left"`
	// CoreLeft is how many of those belong to the core, without which the test of a hop does not pass.
	CoreLeft int `json:"core_left,omitempty"`
	// Without are the risks that the user has accepted.
	Without []string `json:"without,omitempty"`
	// Writes are the kinds of write that have records in runs without faults.
	Writes []Write `json:"writes,omitempty"`
	// Copied are the sinks that have had a record twice in some run.
	Copied []string `json:"copied,omitempty"`
	// Flow is set for a pipeline.
	Flow *Flow `json:"flow,omitempty"`
	// Crashes is set for a hop or a pipeline.
	Crashes *Crashes `json:"crashes,omitempty"`
}

// IsShortened reports whether the campaign has ended before its table was complete. The table may be nil.
func (t *Table) IsShortened() bool { return t != nil && t.Left > 0 }

// Row is one kind of request, such as "Produce invoices" or "POST payments:80/charges (retry)".
type Row struct {
	Name string `json:"name"`
	// Cells has one cell for each column.
	Cells []Cell `json:"cells"`
}

// Cell is what one kind of fault has done at one kind of request.
type Cell struct {
	Fault string `json:"fault"` // its column
	// Verdict is one of the constants below, or a word for the first of Broken or Unclaimed: "LOST", "twice".
	Verdict string `json:"verdict"`
	// Runs counts the schedules in which the fault has struck.
	Runs int `json:"runs"`
	// Broken are properties that must hold and did not. Unclaimed are those that may break and did.
	Broken    []string `json:"broken,omitempty"`
	Unclaimed []string `json:"unclaimed,omitempty"`
	// Schedule is a run that shows the verdict. It is nil if Runs is 0.
	Schedule *schedule.Schedule `json:"schedule,omitempty"`
	// Gap is nil if the cell lacks nothing, or its schedules have not run.
	Gap *Gap `json:"gap,omitempty"`
	// Unplanned says that a cell which was not tried has no schedule, so it is no gap.
	Unplanned bool `json:"unplanned,omitempty"`
}

// The verdicts of cells in which no property broke.
const (
	OK       = "ok"        // all planned schedules ran, and the fault struck
	Partly   = "partly"    // it struck, but the campaign ended before all schedules of the cell ran, or it has a [Gap]
	Unknown  = "unknown"   // it struck, but what became of some record is not known
	NotTried = "not tried" // it did not strike, or not in the situation that the cell stands for
	NoSuch   = "-"         // there is no such fault for this request
)

// weaker is the verdict for a property of Unclaimed that has no word of its own. People see it as allowed.
const weaker, allowed = "weaker", "allowed"

// words has the verdict for each kind of property. The worst comes first.
var words = []struct {
	kind props.Kind
	word string
}{
	{props.KindBrokenTable, "broken"},
	{props.KindLost, "lost"}, {props.KindRule, "rule"}, {props.KindLeft, "left"}, {props.KindPartial, "half"}, {props.KindStuck, "stuck"}, {props.KindDrains, "stuck"},
	{props.KindCrashLoop, "stuck"}, {props.KindDuplicate, "twice"}, {props.KindTotals, "differs"}, {props.KindValues, "differs"},
	{props.KindStale, "stale"}, {props.KindReordered, "order"}, {props.KindResent, "twice"}, {props.KindAborted, "aborted"},
	{props.KindNeedless, "twice"}, {props.KindPoison, "blocks"},
}

// Add counts a run in which the fault has struck. It keeps the first schedule with the worst verdict.
func (c *Cell) Add(s schedule.Schedule, broken, unclaimed []string, unknown bool) {
	c.Runs++
	c.Broken, c.Unclaimed = sortedUnion(c.Broken, broken), sortedUnion(c.Unclaimed, unclaimed)
	if verdict := c.verdict(unknown || c.Verdict == Unknown); verdict != c.Verdict {
		c.Verdict, c.Schedule = verdict, &s
	}
}

func (c *Cell) verdict(unknown bool) string {
	switch {
	case len(c.Broken) > 0:
		return strings.ToUpper(word(c.Broken, "broken"))
	case unknown:
		return Unknown
	case len(c.Unclaimed) > 0:
		return word(c.Unclaimed, weaker)
	}
	return OK
}

func word(properties []string, otherwise string) string {
	for _, w := range words {
		if slices.ContainsFunc(properties, func(name string) bool { return props.KindOf(name) == w.kind }) {
			return w.word
		}
	}
	return otherwise
}

// Doubt takes back that a property of Unclaimed broke. Cells whose verdict rests on it become unknown.
func (t *Table) Doubt(property string) {
	for _, r := range t.Rows {
		for i := range r.Cells {
			c := &r.Cells[i]
			if at := slices.Index(c.Unclaimed, property); at >= 0 {
				c.Unclaimed = slices.Delete(slices.Clone(c.Unclaimed), at, at+1)
				c.Verdict = c.verdict(c.verdict(false) != c.Verdict)
			}
		}
	}
}

// Cell returns a cell by the names of its row and column. It is the zero Cell if there is no such cell.
func (t *Table) Cell(row, column string) Cell {
	for _, r := range t.Rows {
		if i := slices.Index(t.Columns, column); r.Name == row && i >= 0 {
			return r.Cells[i]
		}
	}
	return Cell{}
}
