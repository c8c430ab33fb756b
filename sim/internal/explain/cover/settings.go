package cover

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
)

// Settings are those of the programs' Kafka clients, as their requests show them. A field has several values if
// clients differ, and none if no request has shown it.
type Settings struct {
	Acks        []string `json:"acks,omitempty"`        // "0", "1", "all"
	Idempotence []string `json:"idempotence,omitempty"` // "not idempotent", "idempotent", "transactional"
	Isolation   []string `json:"isolation,omitempty"`   // "read_uncommitted", "read_committed"
	Start       []string `json:"start,omitempty"`       // of a group without offsets: "beginning", "end"
}

// String returns one line: "acks=all, idempotent, read_uncommitted, starts at the beginning".
func (s Settings) String() string {
	var all []string
	say := func(before string, values []string) {
		if len(values) > 0 {
			all = append(all, before+strings.Join(values, " and "))
		}
	}
	say("acks=", s.Acks)
	say("", s.Idempotence)
	say("", s.Isolation)
	say("starts at the ", s.Start)
	return strings.Join(all, ", ")
}

// StartOf returns the field Start of the settings that one run shows.
func StartOf(h *model.History) []string {
	var s Settings
	s.seeStarts(h)
	return s.Start
}

// MayStartAtEnd reports whether a run without committed offsets fails to show a start at the beginning. A client that asks for both
// ends of an empty partition does not show there which one it takes.
func MayStartAtEnd(withoutOffsets *model.History) bool {
	return !slices.Equal(StartOf(withoutOffsets), []string{"beginning"})
}

// See adds what the requests of a run show.
func (s *Settings) See(h *model.History) {
	for i := range h.Events() {
		switch e := &h.Events()[i]; {
		case e.Kind != model.Request || e.Proc == engine.Feeder:
		case e.Op == "Fetch":
			include(&s.Isolation, cmp.Or(e.Note, "read_uncommitted"))
		case e.Op == "Produce":
			include(&s.Acks, e.Acks())
			include(&s.Idempotence, idempotence(e))
		}
	}
	s.seeStarts(h)
}

func idempotence(produce *model.Event) string {
	switch {
	case produce.TxnID != "":
		return "transactional"
	case produce.Producer != 0:
		return "idempotent"
	}
	return "not idempotent"
}

// seeStarts compares the first Fetch of a partition without a committed offset with the offsets that the client has
// asked for. Some clients ask for both ends, which tells nothing while the partition is empty.
func (s *Settings) seeStarts(h *model.History) {
	type reader struct {
		model.Incarnation
		topic     string
		partition int32
	}
	ends := map[int64]string{-2: "beginning", -1: "end"} // by the timestamp in ListOffsets
	listed := make(map[reader]map[int64][]string)        // names of ends, by offset
	for i := range h.Events() {
		e := &h.Events()[i]
		for j, p := range e.Parts {
			switch at := (reader{e.Incarnation(), p.Topic, p.Partition}); {
			case p.Err != "" || e.Err != "":
			case e.Kind == model.Reply && e.Op == "OffsetFetch":
				if delete(listed, at); p.Offset < 0 {
					listed[at] = make(map[int64][]string)
				}
			case listed[at] == nil:
			case e.Kind == model.Reply && e.Op == "ListOffsets" && e.Of > 0:
				if asked := h.Events()[e.Of-1].Parts; j < len(asked) && ends[asked[j].Offset] != "" {
					listed[at][p.Offset] = append(listed[at][p.Offset], ends[asked[j].Offset])
				}
			case e.Kind == model.Request && e.Op == "Fetch":
				if names := slices.Compact(listed[at][p.Offset]); len(names) == 1 {
					include(&s.Start, names[0])
				}
				delete(listed, at)
			}
		}
	}
}

func include(sorted *[]string, value string) {
	if i, there := slices.BinarySearch(*sorted, value); !there {
		*sorted = slices.Insert(slices.Clone(*sorted), i, value)
	}
}
