package baseline

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// Bounds are the rows that a record must have in a sink, and those that it may have. Lost is Must minus what the sink holds.
// Repeated is what it holds minus May. For a transfer, both may be one debit and one credit. Two debits are then a loss and a duplicate.
type Bounds struct {
	Must, May Set
	// Usual is what runs without faults suggest, if that is narrower but not certain. Doubt says why it is not.
	Usual *Bounds
	Doubt Doubt
}

// Doubt is a reason why a record may have other rows than without faults.
type Doubt int

// The doubts.
const (
	Memory   Doubt = iota + 1 // earlier records decide, as with a row for every tenth one. A restart may change that
	Stopping                  // sequences of requests that end at the same request differ
	Uneven                    // runs without faults disagree. The rows may be summaries of batches, or get dropped if records come fast
)

// Unlimited is the size of May if it is not known.
const Unlimited = math.MaxInt

// Set is a multiset of rows. Without kinds, any Size rows will do.
type Set struct {
	Size  int
	kinds map[string]int
	by    []string // the fields that make the kind of a row
}

func setOf(rows []fields, by []string) Set {
	s := Set{len(rows), make(map[string]int), by}
	for _, f := range rows {
		s.kinds[s.kind(f)]++
	}
	return s
}

func (s Set) kind(f fields) string {
	return strings.Join(list.Map(s.by, func(name string) string { return f[name] }), "\x00")
}

// Has reports whether the set has a row of this kind.
func (s Set) Has(r *row) bool { return s.kinds[s.kind(r.Fields)] > 0 }

// without counts the rows that s has and other has not.
func (s Set) without(other Set) (n int) {
	for kind, rows := range s.kinds {
		n += max(rows-other.kinds[kind], 0)
	}
	return n
}

// either returns the bounds for rows that are those of a or those of b.
func either(a, b Set) (must, may Set) {
	must, may = Set{min(a.Size, b.Size), map[string]int{}, a.by}, Set{a.Size + b.without(a), map[string]int{}, a.by}
	for _, kind := range list.Keys(a.kinds, b.kinds) {
		must.kinds[kind], may.kinds[kind] = min(a.kinds[kind], b.kinds[kind]), max(a.kinds[kind], b.kinds[kind])
	}
	return must, may
}

// Missing counts the rows of the set that a record lacks. It holds some, and has so many in all: see [Sink.Count].
func (s Set) Missing(held []*row, has int) int {
	if s.kinds == nil {
		return max(s.Size-has, 0)
	}
	return max(s.Size-has, s.without(setOf(observe.FieldsOf(held), s.by)))
}

// Extra returns the rows that the set has no room for. One of another kind may be an old version, and takes any free place.
func (s Set) Extra(held []*row) []*row {
	if s.kinds == nil {
		return held[min(s.Size, len(held)):]
	}
	left := maps.Clone(s.kinds)
	return list.Filter(held, func(r *row) bool {
		left[s.kind(r.Fields)]--
		return left[s.kind(r.Fields)] < 0 && (s.Has(r) || len(held) > s.Size)
	})
}

// told returns the wanted rows as a set that tells their kinds apart. A field with a value that no wanted row has, such as a balance
// after a duplicate, is left out. It returns false if some row of the record fits none even then: only their number can be judged.
func (k *Sink) told(rec *record, want []fields) (Set, bool) {
	held := k.Held(rec)
	s := setOf(want, list.Filter(list.Without(list.Keys(want...), k.Carried), func(name string) bool {
		return list.Without(Column(observe.FieldsOf(held), name), Column(want, name)) == nil
	}))
	return s, !k.Latest && list.All(held, s.Has) && k.OwnCount(rec) == len(held)
}

// Wanted returns the rows of a record without faults. It is empty and not nil if only some runs have any.
func (k *Sink) Wanted(rec *record) []fields { return k.Run.Expected(rec).Rows[k.Name] }

// Counted reports whether it is known how many rows are too many. If chance decides which sink gets a record, runs disagree on each
// of them. But a record is still never twice in one.
func (k *Sink) Counted() bool {
	return !k.Uncounted || k.Stated.Rows > 0 || k.Most <= 1 && list.All(k.Run.Results, func(other *Sink) bool { return other.Uncounted })
}

// HasMemory reports whether earlier records decide how many rows a record has, and the user has not said that it needs them.
func (k *Sink) HasMemory() bool { return k.Remembers && !k.Stated.Results() }

// Once returns how many rows a record must and may have if it comes once, and is processed as without faults.
func (k *Sink) Once(rec *record) (must, may int) {
	must, may = k.LeastOf(rec), max(k.Most, 1)
	switch seen := k.Run.Expected(rec).Rows != nil; {
	case k.Stated.Rows > 0 && k.Role == Results && !k.IsForOthers(rec):
		if must, may = k.Stated.Rows, k.Stated.Rows; k.Run.Filters && seen && k.Wanted(rec) == nil {
			must = 0
		}
	case k.Stated.Results() && !k.IDs: // a fallback
		all := 0
		for _, other := range k.Run.Results {
			all += other.Most
		}
		may = max(may, all)
	case k.Uncounted:
		if must = min(must, 1); !k.Counted() {
			may = Unlimited
		}
	case seen:
		if must = len(k.Wanted(rec)); must > 0 && !k.Latest {
			may = must
		}
	}
	if k.Role == DeadLetters { // each event and each partner may have one
		if carried := Carried(rec, k.Held(rec)); rec.Events != nil || k.Run.Partners(carried) > 0 {
			may = max(may, min(len(carried), len(rec.Kin)))
		}
	}
	if k.Latest {
		must = min(must, 1)
	}
	return must, may
}

// Bounds returns those of a record. Each step after the first one is about one way in which a correct program may differ.
func (k *Sink) Bounds(rec *record) (b Bounds) {
	b.Must.Size, b.May.Size = k.Once(rec)
	if want := k.Wanted(rec); len(want) > 1 && len(want) == b.May.Size && (!k.Uncounted || k.Stated.Rows > 0) {
		if s, ok := k.told(rec, want); ok {
			b.Must, b.May = s, s
		}
	}
	for _, step := range []func(*Sink, *record, Bounds) Bounds{resent, uneven, remembering, inSequence} {
		b = step(k, rec, b)
	}
	return b
}

func between(must, may int) Bounds { return Bounds{Must: Set{Size: must}, May: Set{Size: may}} }

// resent lets a program process both copies of an event, or one.
func resent(k *Sink, rec *record, b Bounds) Bounds {
	switch {
	case rec.Resent == nil || b.May.Size == Unlimited:
		return b
	case k.Run.PerEvent || !k.Run.Exact() || k.Stated.Rows > 0:
		return between(b.Must.Size, 2*b.May.Size)
	}
	return between((b.Must.Size+1)/2, max(b.May.Size, 2*k.Most)) // the baseline has had both copies
}

// uneven expects a row if some run without faults has one, and no more than any record has there.
func uneven(k *Sink, rec *record, b Bounds) Bounds {
	if !k.Uncounted || k.Stated.Rows > 0 || k.Role != Results {
		return b
	}
	if b.Usual, b.Doubt = new(b), Uneven; k.Complete || k.Wanted(rec) != nil {
		b.Usual.Must.Size = 1
	}
	if rec.Resent == nil && !k.Latest {
		b.Usual.May.Size = max(k.Most, 1)
	}
	return b
}

// remembering allows the rows of any record, unless the program got this one once, and began to write before the first fault.
func remembering(k *Sink, rec *record, b Bounds) Bounds {
	if !k.HasMemory() || b.Doubt == Uneven {
		return b
	}
	fault := k.Run.First(func(e *model.Event) bool { return e.Kind == model.Fault || e.Kind == model.Crash })
	if fault != nil && len(rec.Fetches()) == 1 && list.Any(rec.Rows, func(r *row) bool { return r.Since < fault.Seq }) {
		return b
	}
	held := observe.FieldsOf(k.Held(rec))
	distinct := len(setOf(held, list.Without(list.Keys(held...), k.Carried)).kinds) == len(held)
	if b.Usual, b.Doubt, b.Must = new(b), Memory, (Set{Size: k.LeastOf(rec)}); distinct && len(held) <= k.Most {
		b.May = Set{Size: k.Most}
	}
	return b
}

// Carried returns the records with the ID of rec that some dead letters have, each once, and nil for each where that is not clear.
// It is the largest one whose fields are all in the dead letter, which may have an envelope around them.
func Carried(rec *record, dead []*row) (all []*record) {
	for _, letter := range dead {
		found, best := (*record)(nil), 1 // any dead letter has the ID
		for _, one := range rec.Kin {
			switch names := observe.Data(one.Fields()); {
			case !list.All(names, func(name string) bool { return hasField(letter, name, one.Fields()[name]) }):
			case len(names) > best:
				found, best = one, len(names)
			case len(names) == best:
				found = nil
			}
		}
		if found == nil || !slices.Contains(all, found) {
			all = append(all, found)
		}
	}
	return all
}

func hasField(r *row, name, value string) bool {
	return list.Any(list.Keys(r.Fields), func(own string) bool { return r.Fields[own] == value && strings.HasSuffix("."+own, "."+name) })
}

// Partners counts the partners of a join among some carried records.
func (p *Program) Partners(carried []*record) int {
	return len(list.Filter(carried, func(one *record) bool { return one != nil && slices.Contains(p.Joins, one.Topic) && !p.Entities }))
}
