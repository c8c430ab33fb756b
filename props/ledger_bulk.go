package props

import (
	"strconv"

	"github.com/hopcheck/hopcheck/model"
)

// readItems applies the accepted items of a bulk request. A document with an ID is a place, as the URL of a PUT is.
// A mock without state also accepts items that a real server would drop as conflicts.
func (l *ledger) readItems(server string, like row, items []model.SinkRow) {
	for i, item := range items {
		r, at, action := like, slot{server, item.Key}, item.Fields[model.BulkAction]
		switch held := l.places[at]; {
		case item.Key == "" || action == "script":
			l.add(r, items[i:i+1])
		case action == "create" && held != nil && held.rows[0].Fields[model.BulkAction] != "delete":
			if s := l.byID[item.ID]; s != nil {
				s.refused = true
			}
		case held != nil && older(item, held.rows[0].SinkRow): // the result is as if it had come first
			r.style, r.cell, r.placed, r.line = resource, item.Key, true, ""
			r.in, r.Replaced, r.until = held, true, r.Since
			l.add(r, items[i:i+1])
		default:
			r.style, r.cell, r.placed = resource, item.Key, true
			l.replace(at, r, items[i:i+1], action == "delete")
		}
	}
}

// older reports whether an item has a lower external version than a document.
func older(item, held model.SinkRow) bool {
	version, err := strconv.ParseInt(item.Fields[model.BulkVersion], 10, 64)
	kept, _ := strconv.ParseInt(held.Fields[model.BulkVersion], 10, 64)
	return err == nil && version < kept
}
