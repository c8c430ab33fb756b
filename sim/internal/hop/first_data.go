package hop

import (
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/message"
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
		return message.Wrongf("%s: %w", message.FirstRowsField, err)
	}
	text := string(content)
	if input.Fill(text, rows.ID(0), 0) == input.Fill(text, rows.ID(1), 1) {
		return message.Wrongf("%s: %s has no {id}, {uuid}, {int} or {n}. Put rows that are the same for all input into the schema", message.FirstRowsField, f.FirstRows)
	}
	f.w.Hop.FirstRows = &serve.FirstRows{File: f.FirstRows, Text: text}
	return nil
}

// readObjects reads the folder of [Hop].Objects.
func (f *finder) readObjects() (err error) {
	if f.w.First, err = engine.FirstObjects(f.Objects); err != nil {
		return message.Wrongf("%s: %w", message.ObjectsField, err)
	}
	return nil
}
