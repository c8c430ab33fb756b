package hop

import (
	"github.com/hopcheck/hopcheck/sim/decode"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// The test puts a unique ID into each input record, and looks for it in all that the program writes. A [rows.Reader] does that. It
// must know how many IDs a run can have, so that it takes no other number for one.

// reader returns what finds the IDs of the input in the rows that the program writes.
func (h Hop) reader() rows.Reader {
	count := h.mostRecords() + h.extraIDs()
	return rows.Reader{Decoder: decode.Decoder{Formats: h.Formats}, Count: count, Small: true, Keys: h.Keys()}.With(h.schemas())
}

// mostRecords returns how many records a run can have. The IDs of further ones would not be recognized.
func (h Hop) mostRecords() int {
	count := h.recordsFor("", h.timing)
	if h.flood > 0 {
		count = max(count, h.recordsFor(schedule.Flood, h.timing))
	}
	return count
}

// Keys returns the fields and headers that Sinks name as idempotency keys.
func (h Settings) Keys() (names []string) {
	for _, s := range h.Sinks {
		if s.Key != "" {
			names = collection.Including(names, s.Key)
		}
	}
	return names
}

// schemas returns the schema registry among the services, or nil.
func (h Hop) schemas() input.Schemas {
	for _, s := range h.Services {
		if schemas, ok := s.(input.Schemas); ok {
			return schemas
		}
	}
	return nil
}
