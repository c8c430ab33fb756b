package props

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/hopcheck/hopcheck/model"
)

// Reference is what a program writes in runs without faults, as far as these runs agree. [Delivery.Learn] makes it.
// It does not change, and can be saved as JSON.
type Reference struct{ all reference }

type reference struct {
	Folders []string           `json:"folders,omitempty"` // paths whose next part varies
	Sinks   map[string]*learnt `json:"sinks"`
	Mixed   bool               `json:"mixed,omitempty"`  // some records are dead letters
	Owners  map[string]string  `json:"owners,omitempty"` // by sink: which ID of a row is that of its record
	Either  [][]string         `json:"either,omitempty"` // sinks of which a record has exactly one
	Links   []link             `json:"links,omitempty"`  // each may need those before it

	// These hold only for the input of the runs.
	Exact   bool             `json:"exact,omitempty"`
	Ordered bool             `json:"ordered,omitempty"` // the runs have the order of the one that is judged
	Records []expected       `json:"records,omitempty"` // by rank
	States  map[string]state `json:"states,omitempty"`  // by sink
	Fixed   map[string]state `json:"fixed,omitempty"`   // by sink: measures that only raise questions
}

// learnt is what holds for a sink with any input.
type learnt struct {
	IDs       bool     `json:"ids,omitempty"`
	Least     int      `json:"least,omitempty"` // rows of a record
	Most      int      `json:"most,omitempty"`
	Uncounted bool     `json:"uncounted,omitempty"` // the runs disagree on the rows of some record
	Emptied   bool     `json:"emptied,omitempty"`   // all its rows are removed
	Latest    bool     `json:"latest,omitempty"`    // later rows replace earlier ones
	AnyKey    bool     `json:"any_key,omitempty"`   // also those of records with another key
	Skips     bool     `json:"skips,omitempty"`     // a row is not written if a later one would replace it
	Running   bool     `json:"running,omitempty"`   // each record has a new total of its key
	Gathers   bool     `json:"gathers,omitempty"`   // it adds one row for many records
	Unread    string   `json:"unread,omitempty"`    // why its rows are not all known
	Sealed    bool     `json:"sealed,omitempty"`    // its data cannot be read, but names may have all IDs
	Values    bool     `json:"values,omitempty"`    // it has values that can be compared
	Varying   []string `json:"varying,omitempty"`   // fields of the rows of a record
	Unstable  []string `json:"unstable,omitempty"`  // measures of its state
	Fixed     []string `json:"fixed,omitempty"`     // those of Unstable that are the same with half of the input
	LeftOut   []string `json:"left_out,omitempty"`  // fields that vary, and are compared in no way

	By        string   `json:"by,omitempty"`        // the field of the input by which it keeps the latest
	Collides  bool     `json:"collides,omitempty"`  // records with different keys replace each other, for no known reason
	Remembers bool     `json:"remembers,omitempty"` // earlier records decide how many rows a record has
	Carried   []string `json:"carried,omitempty"`   // fields whose values the record alone does not decide
	Decided   []string `json:"decided,omitempty"`   // varying fields whose values the order of records hands out
	Rewrites  int      `json:"rewrites,omitempty"`  // the most of one record, if there are such fields
	Summaries []string `json:"summaries,omitempty"` // forms of rows that are about batches
	Common    fields   `json:"common,omitzero"`     // fields of all rows of records; "" if the value differs
	Markers   bool     `json:"markers,omitempty"`   // its rows only say that a record was seen
	Aside     bool     `json:"aside,omitempty"`     // it has no IDs, and may be no state: lookups, metrics, notices
	Atomic    bool     `json:"atomic,omitempty"`    // see Holding
	Stored    bool     `json:"stored,omitempty"`    // it is in a database
	Complete  bool     `json:"complete,omitempty"`  // it is uncounted, but some run has a row of every record
	Keeps     bool     `json:"keeps,omitempty"`     // it removes a row only for a later record of its key

	Grows    bool             `json:"grows,omitempty"`    // it is in a database, has no IDs, and no row is removed
	Unjoined bool             `json:"unjoined,omitempty"` // a record gets a row there without its partner
	Trends   map[string]trend `json:"trends,omitempty"`   // by measure

	Unlinked *link `json:"unlinked,omitempty"` // it has no IDs, but this link would fit its values

	Changes  bool     `json:"changes,omitempty"`  // the events of an entity change its row
	Folds    bool     `json:"folds,omitempty"`    // several events may make one change
	Unsteady []string `json:"unsteady,omitempty"` // fields whose changes the events alone do not decide
}

// expected is what one record has.
type expected struct {
	Rows   map[string][]fields `json:"rows,omitempty"`   // by sink; nil: no run shows an effect
	Silent bool                `json:"silent,omitempty"` // some run shows no effect
	// Trails has the changes that the events of an entity make, by sink.
	Trails map[string]trail `json:"trails,omitempty"`
}

type fields = map[string]string

// MarshalJSON implements json.Marshaler.
func (r *Reference) MarshalJSON() ([]byte, error) { return json.Marshal(&r.all) }

// UnmarshalJSON implements json.Unmarshaler.
func (r *Reference) UnmarshalJSON(text []byte) error {
	err := json.Unmarshal(text, &r.all)
	r.all.Links = slices.DeleteFunc(r.all.Links, func(one link) bool { return len(one.From) == 0 })
	maps.DeleteFunc(r.all.Sinks, func(_ string, s *learnt) bool { return s == nil })
	return err
}

// General returns the part of r that does not depend on the input.
func (r *Reference) General() *Reference {
	all := r.all
	all.Exact, all.Ordered, all.Records, all.States, all.Fixed = false, false, nil, nil, nil
	return &Reference{all}
}

// Uniform reports whether every record has one row in each sink of results, or as many as stated. Then
// [Reference.General] finds lost and repeated records for any input.
func (d Delivery) Uniform() bool {
	l := d.read(new(model.History))
	return d.Reference != nil && !d.Filters && !d.Entities && !d.Reference.all.Mixed && !slices.ContainsFunc(l.results(), func(sink string) bool {
		s := l.learnt(sink)
		return !s.Uncounted && (s.Least != 1 || s.Most != 1)
	})
}

// NeedsInput reports whether a Reference for the input of a run shows more than [Reference.General]: rows that depend on the
// record, or values. These raise questions even if they are not claimed.
func (d Delivery) NeedsInput() bool {
	l := d.read(new(model.History))
	return !d.Uniform() || slices.ContainsFunc(l.sinks(), func(sink string) bool {
		s := l.learnt(sink)
		return l.role(sink) == Results && (s.Values || s.Uncounted || len(s.Fixed) > 0) || s.Markers && !s.IDs
	})
}

// Note returns the event that saves d in a history. Append it last. Properties of the same topic and group then
// judge the history by the Reference in it.
func (d Delivery) Note(h *model.History) model.Event {
	text, _ := json.Marshal(d) // strings and numbers cannot fail
	e := model.Event{Kind: model.Note, Op: model.Claims, Note: string(text)}
	if n := h.Len(); n > 0 {
		e.At = h.Events()[n-1].At
	}
	return e
}

// DeliveryIn returns the delivery that [Delivery.Note] has saved in a history. It returns false if there is none, or
// if it is damaged.
func DeliveryIn(h *model.History) (d Delivery, ok bool) {
	ok = json.Unmarshal([]byte(claimsNote(h)), &d) == nil
	return d, ok && d.Reference != nil && d.Topic != ""
}

// claimsNote returns the text that [Delivery.Note] has saved, or "".
func claimsNote(h *model.History) string {
	if n := h.Len(); n > 0 {
		if e := &h.Events()[n-1]; e.Kind == model.Note && e.Op == model.Claims && e.Proc == "" {
			return e.Note
		}
	}
	return ""
}

// of returns d with the reference for the input of h. A delivery without a reference keeps its own rules.
func (d Delivery) of(h *model.History) Delivery {
	if d.Reference == nil {
		return d
	}
	last := lastNote.Load()
	if note := claimsNote(h); last == nil || last.text != note {
		last = &parsedNote{text: note}
		last.Delivery, last.ok = DeliveryIn(h)
		lastNote.Store(last)
	}
	if last.ok && last.Topic == d.Topic && last.Group == d.Group {
		d.Reference = last.Reference
	}
	return d
}

// lastNote saves work: each property of a run reads the same note, and so do all runs with the same input.
var lastNote atomic.Pointer[parsedNote]

type parsedNote struct {
	text string
	Delivery
	ok bool
}

// learnt returns what is known of a sink. Without a reference, it follows from Always and Times.
func (l *ledger) learnt(sink string) (s learnt) {
	if l.Reference == nil {
		s = learnt{IDs: true, Most: max(l.Times[sink], 1), Latest: true, AnyKey: sink != model.ObjectStore}
		if slices.Contains(l.Always, sink) {
			s.Least = 1
		}
	} else if known := l.Reference.all.Sinks[sink]; known != nil {
		s = *known
	}
	if l.statement(sink).Latest {
		s.Latest, s.AnyKey = true, true
	}
	return s
}

// expected returns what the reference knows of a record, and false if it is for another input.
func (l *ledger) expected(s *source) (expected, bool) {
	if !l.exact() {
		return expected{}, false
	}
	return l.Reference.all.Records[s.rank], true
}

func (l *ledger) exact() bool {
	return l.Reference != nil && l.Reference.all.Exact && len(l.Reference.all.Records) == len(l.sources)
}

// sinks returns the names of the sinks of the run and of the reference.
func (l *ledger) sinks() []string {
	all := slices.Collect(maps.Keys(l.bySink))
	if l.Reference == nil {
		all = append(all, l.Always...)
	} else {
		all = slices.AppendSeq(all, maps.Keys(l.Reference.all.Sinks))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// results returns the sinks of results that have IDs.
func (l *ledger) results() []string {
	return slices.DeleteFunc(l.sinks(), func(sink string) bool { return l.role(sink) != Results || !l.learnt(sink).IDs })
}

// plural returns a number with its noun: "2 rows".
func plural(n int, noun string) string {
	if n != 1 && noun == "entity" {
		noun = "entities"
	} else if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}
