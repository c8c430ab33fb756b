package baselineerrors

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
)

// Store is a table or a bucket.
type Store struct {
	Name     string // such as "table orders", or "uploads" for a bucket
	IsBucket bool
}

// String returns "table orders" or "the bucket uploads".
func (s Store) String() string {
	if s.IsBucket {
		return "the bucket " + s.Name
	}
	return s.Name
}

// ShortName returns "orders" or "uploads".
func (s Store) ShortName() string { return s.Name[strings.LastIndex(s.Name, " ")+1:] }

// Lookups are what a program has asked one store in a run.
type Lookups struct {
	Store
	// Missed has each lookup that found nothing: the ID of its record or "", or the key without its bucket.
	Missed []string
	// InUse says that the store has had data for the records, or that the program writes what it looks for, as with a check for duplicates.
	InUse bool

	hasID       bool            // a lookup that missed has the ID of a record
	beforeInput bool            // one came before the first record, as from a timer
	missed      map[string]bool // by key
	firstFound  string          // a key
}

// EmptyStores returns those in which the program looks for the data of its records, and never finds any. Their lookups have the ID of a
// record, or begin with the input. One is enough: it may be for a batch, or for a rare kind of record.
func EmptyStores(h *model.History) []*Lookups {
	return slices.DeleteFunc(lookupsIn(h), func(l *Lookups) bool { return l.InUse || !l.areForRecords() })
}

// StoresInUse returns those that are not empty in a run.
func StoresInUse(h *model.History) (stores []Store) {
	for _, l := range lookupsIn(h) {
		if l.InUse {
			stores = append(stores, l.Store)
		}
	}
	return stores
}

// lookupsIn returns the stores of a run in the order of their first calls.
func lookupsIn(h *model.History) (all []*Lookups) {
	byStore, hasInput := make(map[Store]*Lookups), false
	for e := range ofProgram(h) {
		hasInput = hasInput || (e.Delivers() || e.OfHTTPRequest()) && len(e.RecordIDs()) > 0
		a, isAccess := accessOf(h, e)
		if !isAccess {
			continue
		}
		l := byStore[a.store]
		if l == nil {
			l = &Lookups{Store: a.store, missed: make(map[string]bool)}
			all, byStore[a.store] = append(all, l), l
		}
		if !a.misses {
			l.addHit(a)
			continue
		}
		l.Missed = append(l.Missed, a.keys...)
		l.beforeInput = l.beforeInput || !hasInput
		l.hasID = l.hasID || a.hasID
		l.missed[a.keys[0]] = true
	}
	return all
}

func (l *Lookups) areForRecords() bool { return l.hasID || len(l.Missed) > 0 && !l.beforeInput }

// HowToFill says how a user gives the store its data. It follows the name of the option that takes the folder or the file.
func (l *Lookups) HowToFill() string {
	if l.IsBucket {
		return fmt.Sprintf("The program asks for %q first. Put such a file into the subfolder %s, with the mark of its sample, such as {id}, "+
			"for the ID in its name", model.Printable(l.Missed[0]), model.Printable(l.Name))
	}
	return "The file runs for each record, as in `insert into orders (id) values ('{id}');`. Rows for all records go into the schema"
}

// addHit takes a call that has found or written something. A bucket may also hold the results under other keys, and one object with settings.
func (l *Lookups) addHit(a access) {
	key := a.keys[0]
	switch {
	case !l.IsBucket || l.missed[key]:
		l.InUse = true
	case a.isGet && l.firstFound == "" && !a.hasID:
		l.firstFound = key
	case a.isGet && key != l.firstFound:
		l.InUse = true
	}
}

// access is the answer of a store.
type access struct {
	store Store
	keys  []string // at least one: see [Lookups].Missed
	// misses says that none of them was there.
	misses, hasID, isGet bool
}

func accessOf(h *model.History, e *model.Event) (a access, isAccess bool) {
	if e.Kind != model.Return || e.Of == 0 || e.Outcome != model.Done {
		return a, false
	}
	call := &h.Events()[e.Of-1]
	switch {
	case model.DatabaseOf(e.Op) != "":
		a.store, a.keys = Store{Name: call.Meaning().Sink}, call.RecordIDs()
		a.misses = strings.HasSuffix(e.Note, " 0") // such as "SELECT 0"
		if a.hasID = a.keys != nil; !a.hasID {
			a.keys = []string{""}
		}
	case e.Meaning().Sink == model.ObjectStore:
		bucket, key, _ := strings.Cut(e.Key, "/")
		a.store, a.keys = Store{Name: bucket, IsBucket: true}, []string{key}
		a.isGet = e.Op == "get"
		a.misses = a.isGet && e.Err != ""
		a.hasID = a.isGet && len(rows.Reader{}.IDs("", []byte(key))) > 0
	}
	return a, a.store.Name != ""
}
