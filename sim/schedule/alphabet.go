package schedule

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Alphabet lists the boundary events of a run, sorted by process, kind and operation. Faults are made for these
// events.
type Alphabet struct {
	Points []Seen
}

// Seen is all boundary events of one process that have the same kind and operation.
type Seen struct {
	Proc, Op string
	Kind     model.Kind
	Most     int // greatest Point.Nth in one life
	Lives    int // greatest life that had one
}

// Observe returns the alphabet of a history, best of a run without faults. It leaves out events that a schedule
// cannot name (see [ValidName]).
func Observe(h *model.History) Alphabet {
	type key struct {
		proc, op string
		kind     model.Kind
	}
	var a Alphabet
	index := map[key]int{}
	for i := range h.Events() {
		e := &h.Events()[i]
		if !e.Kind.Boundary() || !validName(e.Proc) || !validName(e.Op) {
			continue
		}
		k := key{e.Proc, e.Op, e.Kind}
		at, ok := index[k]
		if !ok {
			at = len(a.Points)
			index[k] = at
			a.Points = append(a.Points, Seen{Proc: e.Proc, Op: e.Op, Kind: e.Kind})
		}
		s := &a.Points[at]
		s.Most, s.Lives = max(s.Most, e.Nth), max(s.Lives, e.Life)
	}
	slices.SortFunc(a.Points, compareSeen)
	return a
}

func compareSeen(a, b Seen) int {
	return cmp.Or(strings.Compare(a.Proc, b.Proc), compareKinds(a.Kind, b.Kind),
		strings.Compare(a.Op, b.Op))
}

// has reports whether a verb is possible for a process.
func (a Alphabet) has(v Verb, proc string) bool {
	return !v.needsGroup || slices.ContainsFunc(a.Points, func(s Seen) bool {
		return s.Proc == proc && (s.Op == "JoinGroup" || s.Op == "ConsumerGroupHeartbeat")
	})
}

// frequent holds the operations that a process repeats all the time and that
// seldom decide anything. They come last in enumerations and are drawn less.
var frequent = []string{
	"ApiVersions", "ConsumerGroupHeartbeat", "Fetch", "GetTelemetrySubscriptions", "Heartbeat", "Metadata",
	"PushTelemetry", "next", "slot", "redis-ping", "redis-script",
	"sql-connect", "sql-define", "sql-ping", "sql-prepare", "sql-replicate", "sql-rollback", "sql-session",
	"mongo-connect", "mongo-define", "mongo-ping", "mongo-rollback", "mongo-session",
}

// Frequent reports whether programs repeat an operation all the time, such as Fetch or Heartbeat. Faults there
// seldom show a bug.
func Frequent(op string) bool { return slices.Contains(frequent, op) }

func (s Seen) frequent() bool { return Frequent(s.Op) }

// ranked returns the points with the frequent ones last, otherwise in order.
func ranked(points []Seen) []Seen {
	out := slices.Clone(points)
	slices.SortStableFunc(out, func(a, b Seen) int {
		switch {
		case a.frequent() == b.frequent():
			return 0
		case b.frequent():
			return -1
		}
		return 1
	})
	return out
}

// Enumerate returns every single fault that is possible at the events of the alphabet, with the verbs, durations,
// codes and changes of o. The order is always the same, with [Frequent] operations last. It panics if o.Verbs has
// an unknown verb.
func Enumerate(a Alphabet, o Options) iter.Seq[Fault] {
	vs := verbsNamed(o.Verbs)
	o = o.withDefaults()
	return func(yield func(Fault) bool) {
		for _, s := range ranked(a.Points) {
			in := slices.DeleteFunc(slices.Clone(vs), func(v Verb) bool { return !a.has(v, s.Proc) })
			for life := 1; life <= s.Lives; life++ {
				for nth := 1; nth <= s.Most; nth++ {
					p := Point{Proc: s.Proc, Life: life, Kind: s.Kind, Op: s.Op, Nth: nth}
					if !yieldAll(in, p, o, yield) {
						return
					}
				}
			}
		}
	}
}

func yieldAll(vs []Verb, p Point, o Options, yield func(Fault) bool) bool {
	for _, v := range vs {
		for _, f := range v.All(p, o) {
			if !yield(f) {
				return false
			}
		}
	}
	return true
}
