package model

// A bulk request in Elasticsearch's format has a row for each of its items. Its Key is the index and the ID of the
// document, or "" if the server makes up the ID. The [Return] has only the rows of accepted items. If a fault has refused
// items, their IDs are in a [Part] with Err.
const (
	// BulkAction is the field of such a row that says "index", "create", "update", "script" or "delete".
	BulkAction = Outer + "action"
	// BulkVersion is its field with an external version.
	BulkVersion = Outer + "version"
)

// ItemRefused is that Err.
const ItemRefused = "429 for its item, in a response with 200"

// Bulk reports whether an event has items of a bulk request.
func (e *Event) Bulk() bool {
	return e.Op == HTTP && len(e.Rows) > 0 && e.Rows[0].Fields[BulkAction] != ""
}
