package sim

import (
	"strconv"

	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/serve"
	"github.com/hopcheck/hopcheck/sim/support/bounded"
)

// readFirstRows reads the file of [Hop].FirstRows.
func (f *finder) readFirstRows() error {
	if f.FirstRows == "" {
		return nil
	}
	content, err := bounded.ReadFile(f.FirstRows, bounded.Settings)
	if err != nil {
		return wrongf("%s: %w", firstRowsField, err)
	}
	text := string(content)
	if input.Fill(text, rows.ID(0), 0) == input.Fill(text, rows.ID(1), 1) {
		return wrongf("%s: %s has no {id}, {uuid}, {int} or {n}. Put rows that are the same for all input into the schema", firstRowsField, f.FirstRows)
	}
	f.w.hop.firstRows = &serve.FirstRows{File: f.FirstRows, Text: text}
	return nil
}

// FirstRows returns the file of [Hop].FirstRows with each distinct ID of some input. It returns nil if there is no file or no ID.
// A simulation calls it by itself.
//
// For Hopcheck's commands.
func (w World) FirstRows(all []Input) *serve.FirstRows {
	if w.hop.firstRows == nil {
		return nil
	}
	w = w.Synced()
	file, seen := *w.hop.firstRows, map[string]bool{"": true}
	first, _ := strconv.Atoi(rows.ID(w.Rows.First))
	for _, in := range all {
		if id := ownID(w.Identify, in); !seen[id] {
			number, _ := strconv.Atoi(id) // only {n} depends on it
			seen[id], file.Each = true, append(file.Each, func(text string) string { return input.Fill(text, id, number-first) })
		}
	}
	if file.Each == nil {
		return nil
	}
	return &file
}
