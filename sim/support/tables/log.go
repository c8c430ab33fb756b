package tables

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/rows"
)

// Log turns the committed writes of a database into events: see [model.RowVersion].
type Log struct {
	Events []model.Event

	database string
	reader   rows.Reader
	numbered int // rows without a primary key
}

// NewLog returns the log of a database, such as [model.SQL]. The reader may be nil.
func NewLog(database string, reader *rows.Reader) *Log {
	return &Log{
		Events:   []model.Event{{Kind: model.Observe, Op: model.Table, Key: database}},
		database: database, reader: *cmp.Or(reader, new(rows.Reader)),
	}
}

// Apply takes one write: a row before and after a write, as JSON. Each is "" if there was no row.
func (l *Log) Apply(t *Table, mark, before, after string) {
	if before == "" && after == "" {
		l.Become(t, mark, nil)
		return
	}
	if t.places == nil {
		t.places, t.last = make(map[string][]string), make(map[string]string)
	}
	e := model.Event{Kind: model.Observe, Op: model.RowVersion, Key: l.database, Sink: model.TableIn(l.database, t.Name), LSN: mark}
	values := parse(after)
	was, place := t.take(before), t.place(values)
	if was != "" && (after == "" || place != "" && place != was) {
		e.Place, e.Does = was, model.Removes
		l.Events = append(l.Events, e)
	}
	if after == "" {
		return
	}
	if e.Place = cmp.Or(place, was); e.Place == "" {
		l.numbered++
		e.Place = fmt.Sprint("row ", l.numbered)
	}
	if place != "" { // the log may lack the end of the row that was there, as after ON DELETE CASCADE in MySQL
		delete(t.places, t.last[place])
		t.last[place] = after
	}
	e.Does, e.Rows = model.Replaces, t.decode(l.reader, values)
	l.Events, t.places[after] = append(l.Events, e), append(t.places[after], e.Place)
}

// Become adds the events after which a table has these rows. The log of a server lacks the first rows, and what ALTER TABLE does.
func (l *Log) Become(t *Table, mark string, rows []string) {
	wanted := make(map[string]int)
	for _, row := range rows {
		wanted[row]++
	}
	for _, row := range slices.Sorted(maps.Keys(t.places)) {
		for len(t.places[row]) > wanted[row] {
			l.Apply(t, mark, row, "")
		}
	}
	for _, row := range rows {
		if len(t.places[row]) < wanted[row] {
			l.Apply(t, mark, "", row)
		}
	}
}
