package observe

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// Style is how a server keeps rows.
type Style int

// The styles.
const (
	Topic    Style = iota
	Appended       // calls that add
	Resource       // calls that replace or remove, and the rows of a real database
	Object
	Table // of a fake, which shows only its end
	Lake  // a table in the object store
)

// Row is one thing that a program has written: a record in a topic, a row of a table, a line of an object, a request.
type Row struct {
	model.SinkRow
	Style        Style
	Server, Path string // its address: "objects" and " lake/1.json", or "POST payments:80" and "/charges"
	Sink         string // the address without its variable parts. The next stage sets it
	Place        string // names it for people: an offset, the key of an object, a request
	Cell         string // the key or place under which the server keeps it
	Slot         *Slot  // nil if nothing can replace it

	IDs []string
	Of  []*Record // those of IDs that were given out

	Seq, Since, Until int64 // the events that show it, that wrote it, and that replaced it
	Replaced          bool  // or removed
	Rewrites          int   // how often its place got a row with the same IDs again
	Versions          []Version

	Request bool // it was sent to a server whose tables are known. Only its order counts
	Stored  bool // it is in a database, or was sent to one, whose committed writes are known
	Placed  bool // its call has a place, such as an idempotency key
	Blank   bool // it stands for a call whose data is not known

	Line string // rows have an order if Line and Server are the same
	Nth  int64  // position in the line
}

// Fields are the values of a row by name.
type Fields = map[string]string

// Version is what a row was after the write with this Seq.
type Version struct {
	Fields Fields
	Seq    int64
}

// Slot is an object, a URL or a key, where a write replaces the one before.
type Slot struct {
	Rows     []*Row
	Removals []int64 // Seq of each call that removed it
	Removed  int64   // the last of them, or 0
}

type address struct{ server, name string }

// HasKey reports whether the slot holds a record with this key.
func (s *Slot) HasKey(key string) bool {
	return key != "" && list.Any(Owners(s.Rows), func(rec *Record) bool { return rec.Key == key })
}

// Owners returns the records of each row.
func Owners(rows []*Row) []*Record {
	return slices.Concat(list.Map(rows, func(r *Row) []*Record { return r.Of })...)
}

// FieldsOf returns the fields of each row.
func FieldsOf(rows []*Row) []Fields { return list.Map(rows, func(r *Row) Fields { return r.Fields }) }

// Earlier compares rows by when they were written.
func Earlier(a, b *Row) int { return cmp.Compare(a.Since, b.Since) }

// Inner reports whether a field is of the data itself, and not a key or a header.
func Inner(name string) bool { return !strings.HasPrefix(name, model.Outer) }

// Data returns the names of the inner fields.
func Data(f Fields) []string { return list.Filter(list.Keys(f), Inner) }

// Held reports whether the row is there at the end.
func (r *Row) Held() bool { return !r.Replaced }

// Emptied reports whether the slot of a row was removed after its write, and has stayed empty.
func (r *Row) Emptied() bool {
	return r.Slot != nil && r.Slot.Removed >= r.Since && len(r.Slot.Rows) == 0
}

// SoftDelete returns the row without an ID that has taken the place of this one, such as {"deleted": true} or an empty object, or nil.
// Only a tombstone for its key can make that right.
func (r *Row) SoftDelete() *Row {
	if !r.Replaced || r.Slot == nil || len(r.Slot.Rows) != 1 {
		return nil
	}
	return list.Find(r.Slot.Rows, func(now *Row) bool { return now.IDs == nil && now.Err == "" && !now.Opaque })
}

// ClearedAt returns the Seq of the delete or the soft delete with which the slot of a row ends, or 0.
func (r *Row) ClearedAt() int64 {
	if r.Emptied() {
		return r.Slot.Removed
	}
	if marker := r.SoftDelete(); marker != nil {
		return marker.Since
	}
	return 0
}

// Removal reports whether it stands for a request that removes, such as an HTTP DELETE with an ID in its path.
func (r *Row) Removal() bool { return r.Slot != nil && slices.Contains(r.Slot.Removals, r.Since) }

// Deleted reports whether a database has removed this very row, and nothing has taken its place.
func (r *Row) Deleted() bool {
	return r.Stored && r.Replaced && r.Slot.Removed == r.Until && len(r.Slot.Rows) == 0
}

// NeutralCell returns Cell with ranks for IDs, so that runs with other IDs agree on it.
func (r *Row) NeutralCell() string {
	cell := r.Cell
	for _, rec := range r.Of {
		cell = strings.ReplaceAll(cell, rec.ID, "{id "+strconv.Itoa(rec.Rank)+"}")
	}
	if quoted := strconv.Quote(cell); quoted[1:len(quoted)-1] != cell { // JSON cannot hold all bytes
		return quoted
	}
	return cell
}

// Attribute gives each record the rows that have its ID.
func (run *Run) Attribute() {
	for _, rec := range run.Records {
		rec.Rows, rec.Requests = nil, nil
	}
	for _, r := range run.Rows {
		r.Of = nil
		for _, id := range r.IDs {
			if rec := run.ByID[id]; rec != nil && r.Request {
				r.Of, rec.Requests = append(r.Of, rec), append(rec.Requests, r)
			} else if rec != nil {
				r.Of, rec.Rows = append(r.Of, rec), append(rec.Rows, r)
			}
		}
	}
}

// add adds a row like the given one for each of data.
func (run *Run) add(like Row, data ...model.SinkRow) []*Row {
	like.Since = cmp.Or(like.Since, like.Seq)
	for _, one := range data {
		r := like
		if r.SinkRow, r.Versions = one, []Version{{one.Fields, r.Since}}; one.ID != "" {
			r.IDs = strings.Split(one.ID, And)
		}
		run.Rows = append(run.Rows, &r)
	}
	return run.Rows[len(run.Rows)-len(data):]
}

// replace makes data the content of a slot. A row with the same IDs as before stays the same row, so that it keeps
// its position in the order of writes.
func (run *Run) replace(at address, like Row, removes bool, data ...model.SinkRow) {
	s := cmp.Or(run.slots[at], new(Slot))
	if run.slots[at] = s; removes {
		s.Removed, s.Removals = like.Since, append(s.Removals, like.Since)
	}
	before := make(map[string][]*Row, len(s.Rows))
	for _, r := range s.Rows {
		r.Replaced, r.Until, before[r.ID] = true, like.Since, append(before[r.ID], r)
	}
	like.Slot, s.Rows = s, nil
	for _, one := range data {
		same := before[one.ID]
		if len(same) == 0 || same[0].Server != like.Server {
			s.Rows = append(s.Rows, run.add(like, one)...)
			continue
		}
		r := same[0]
		showsOnlyUpload := r.Style == Object && r.Rewrites == 0 && r.Fields == nil && run.Event(like.Seq).Kind == model.Observe
		if showsOnlyUpload { // an object is read at the end of the run
			r.Versions = []Version{{one.Fields, r.Since}}
		} else if !maps.Equal(r.Fields, one.Fields) {
			r.Versions = append(r.Versions, Version{one.Fields, like.Since})
		}
		r.Rewrites++
		r.SinkRow, r.Seq, r.Replaced, r.Until = one, like.Seq, false, 0
		before[one.ID], s.Rows = same[1:], append(s.Rows, r)
	}
}

// Writer returns the process that has written a row, or "". The rows of an object may be known only from the end of the run.
func (run *Run) Writer(r *Row) string {
	by := run.Event(r.Since).Proc
	for seq := int64(run.History.Len()); seq > 0 && by == "" && r.Style == Object; seq-- {
		if e := run.Event(seq); e.Kind == model.Call && e.Key == r.Place && e.Meaning().Does == model.Replaces {
			by = e.Proc
		}
	}
	return by
}
