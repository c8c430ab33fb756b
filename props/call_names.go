package props

import (
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// AddressOf returns where an HTTP request or a call to the object store goes, with the variable parts of the path
// taken out as in the names of sinks. The call may be one that reads or fails. keys are those of the input records.
// For other events it returns "".
func (d Delivery) AddressOf(e *model.Event, keys map[string]bool) string {
	var r row
	switch r.Sink = e.Meaning().Sink; {
	case e.Op == model.HTTP:
		r.path = strings.TrimPrefix(e.Key, r.Sink)
	case r.Sink == model.ObjectStore:
		r.path = " " + e.Key
	default:
		return ""
	}
	if d.Reference == nil {
		d.Reference = new(Reference)
	}
	return (&ledger{Delivery: d}).target(&r, keys)
}
