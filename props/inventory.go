package props

import (
	"fmt"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Holding says what a sink holds at the end of a run, and how it is judged.
type Holding struct {
	// Name is the [Effect].Target of its rows, and Sink their Effect.Sink, if the run has any.
	Name string `json:"name"`
	Sink string `json:"-"`
	Role Role   `json:"role"`
	// Stated is the Name of the [Sink] that is about it, if there is one.
	Stated string `json:"stated,omitempty"`
	// Rows is how many it holds. Records is how many input records have been there.
	Rows    int `json:"rows"`
	Records int `json:"records"`
	// Others is how many of Rows belong to no input record, if it has IDs.
	Others int `json:"others,omitempty"`
	// IDs: its rows have IDs. Counted: it is known how many rows of a record are too many. Compared: it has values
	// for [SameTotals] or [SameValues].
	IDs      bool `json:"ids"`
	Counted  bool `json:"counted"`
	Compared bool `json:"compared"`
	// Aside: it has no IDs and may hold no results, as with lookups or metrics by POST. Only [SameValues] compares it.
	Aside bool `json:"aside,omitempty"`
	// Database: it is a table or a kind of key in a real database.
	Database bool `json:"database,omitempty"`
	// Atomic: it is a topic or a table, and the input is HTTP requests. [Partial] looks at it.
	Atomic bool `json:"atomic,omitempty"`
	// Entities: Records counts entities. Changes: their events change their rows, so [EventsInOrder] looks at it.
	Entities bool `json:"entities,omitempty"`
	Changes  bool `json:"changes,omitempty"`
	// Unsure names the rows whose loss would not be found, if it is only some: "overwritten rows".
	Unsure string `json:"unsure,omitempty"`
	// Unread says why it may have more rows.
	Unread string `json:"unread,omitempty"`
	// Inferred is what runs without faults have shown, in words. Varying are the fields that are not compared.
	Inferred []string `json:"inferred,omitempty"`
	Varying  []string `json:"varying,omitempty"`
}

func (l *ledger) inventory() (all []Holding) {
	for _, sink := range l.sinks() {
		known := l.learnt(sink)
		role, why := l.roleAndReason(sink)
		one := Holding{
			Name: sink, Role: role, Stated: l.statement(sink).Name, Counted: l.counted(sink), Compared: known.Values,
			Unread: known.Unread, Varying: known.LeftOut, Aside: known.Aside, Unsure: l.unsure(sink),
			Database: l.inDatabase(sink), Atomic: known.Atomic, Entities: l.Entities, Changes: known.Changes,
		}
		records, others := make(map[*source]bool), 0
		for _, r := range l.bySink[sink] {
			if one.Sink = r.Sink; !r.Replaced {
				one.Rows++
				if len(r.of) == 0 {
					others++
				}
			}
			for _, s := range r.of {
				records[s] = true
			}
		}
		if one.Records, one.IDs = len(records), known.IDs || len(records) > 0; one.IDs {
			one.Others = others
		}
		if why != "" {
			one.Inferred = []string{why}
		} else if len(l.Rules) > 0 && len(l.Claims) == 0 { // only rules judge it, and they see all fields
			one.Varying = nil
		} else if role == Results && l.Reference != nil {
			one.Inferred = known.inWords(l.statement(sink), one)
			if l.Reference.all.Sinks[sink] == nil {
				one.Inferred = []string{"written only under faults"}
			}
			if words := l.linkWords(sink); words != "" {
				one.Inferred = append(one.Inferred, words)
			}
			if owner := l.owner(sink); owner != "" {
				one.Inferred = append(one.Inferred, "a row counts for its "+owner+" ID")
			}
		}
		all = append(all, one)
	}
	return all
}

func (l *ledger) unsure(sink string) string {
	switch known := l.learnt(sink); {
	case known.Collides:
		return "overwritten rows"
	case known.Changes && (known.Folds || l.statement(sink).Latest):
		return overwrittenEvents
	case l.statement(sink).Expires:
		return "deleted rows"
	case l.remembers(sink):
		return "rows that depend on earlier records"
	case !l.counted(sink) && len(known.Summaries) == 0:
		return "further rows of a record"
	}
	return ""
}

func (s learnt) inWords(stated Sink, now Holding) (words []string) {
	switch {
	case s.Unread != "":
	case s.Running:
		words = append(words, "running totals")
	case !s.IDs && !s.Values:
		words = append(words, "nothing in it can be compared")
	case s.Aside:
		words = append(words, "may be lookups, metrics or notices")
	case !s.IDs, stated.Rows > 0:
	case s.Uncounted:
		words = append(words, "the rows of a record differ between runs without faults")
	case s.Least == s.Most && (now.Records == 0 || now.Rows-now.Others > s.Most*now.Records):
		words = append(words, "a record has "+plural(s.Most, "row")+" without faults")
	case s.Least == s.Most:
		words = append(words, plural(s.Most, "row")+" for each "+now.unit())
	default:
		words = append(words, fmt.Sprintf("%d to %d rows, as the record has without faults", s.Least, s.Most))
	}
	if s.Changes && (s.Folds || stated.Latest) {
		words = append(words, "only the last change of each field is required")
	} else if s.Changes {
		words = append(words, "each change by an event is required")
	}
	if s.By != "" && s.By != anyField {
		words = append(words, "it keeps the latest record for each "+s.By)
	} else if s.Latest && !stated.Latest {
		words = append(words, "later rows replace earlier ones")
	}
	return words
}

// String returns one line: "topic ledger: 80 rows for 40 records (inferred: 2 rows for each record)".
func (h Holding) String() string {
	text := h.Name + ": " + h.contents()
	text += map[Role]string{DeadLetters: ", dead letters", Ignored: ", ignored", Temporary: ", temporary"}[h.Role]
	if len(h.Inferred) > 0 {
		text += " (inferred: " + strings.Join(h.Inferred, "; ") + ")"
	}
	if len(h.Varying) > 0 {
		text += "; not compared: " + list(h.Varying)
	}
	if h.Unread != "" && h.Role != Ignored {
		text += "; " + h.Unread
	}
	return model.Printable(text)
}

// unit names what has one ID.
func (h Holding) unit() string {
	if h.Entities {
		return "entity"
	}
	return "record"
}

func (h Holding) contents() string {
	switch {
	case h.Rows == 0 && h.Records == 0:
		return "empty"
	case h.Rows == 0:
		return "empty, after it had rows for " + plural(h.Records, h.unit())
	case !h.IDs || h.Records == 0:
		return plural(h.Rows, "row") + " without IDs"
	}
	text := plural(h.Rows-h.Others, "row") + " for " + plural(h.Records, h.unit())
	if h.Others > 0 {
		text += ", and " + plural(h.Others, "row") + " for no record"
	}
	return text
}

// HoldingLines returns an indented line for each sink, each after a newline.
func HoldingLines(all []Holding) (text string) {
	for _, h := range all {
		text += "\n  " + h.String()
	}
	return text
}
