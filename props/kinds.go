package props

import (
	"strings"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
)

// Kind says what a property checks, whatever topic it is about. It is the part of the name before the slash: the
// kind of "lost/orders" is "lost". Saved tables and results have only names, so the name alone decides.
type Kind string

// The kinds that Hopcheck itself tells apart.
const (
	KindLost      Kind = "lost"       // [Lost]
	KindDuplicate Kind = "duplicate"  // [Duplicate]
	KindNeedless  Kind = "needless"   // [NeedlessDuplicate]
	KindReordered Kind = "reordered"  // [Reordered]
	KindStale     Kind = "stale"      // [Stale]
	KindStuck     Kind = "stuck"      // [Stuck]
	KindTotals    Kind = "totals"     // [SameTotals]
	KindValues    Kind = "values"     // [SameValues]
	KindResent    Kind = "resent"     // [OncePerEvent]
	KindPartial   Kind = "partial"    // [Partial]
	KindAborted   Kind = "aborted"    // [AbortedInput]
	KindLeft      Kind = "left"       // [Left]
	KindPoison    Kind = "poison"     // [PoisonPill]
	KindRule      Kind = "rule"       // [Rule]
	KindDrains    Kind = "drains"     // all input of a world is processed
	KindCrashLoop Kind = "crash-loop" // no process keeps restarting with the same error

	KindBrokenTable Kind = "broken-table" // [BrokenTable]
)

// KindOf returns the kind of the property with this name, or "" if the name has no slash.
func KindOf(name string) Kind {
	if kind, _, ok := strings.Cut(name, "/"); ok {
		return Kind(kind)
	}
	return ""
}

// Of returns the name of the property of this kind for a topic or a world.
func (k Kind) Of(subject string) string { return string(k) + "/" + subject }

// Kind returns the kind of the property.
func (p Property) Kind() Kind { return KindOf(p.Name) }

// Kind returns the kind of the broken property.
func (b Broken) Kind() Kind { return KindOf(b.Property) }

// SinkKind is the first word in the name of a sink.
type SinkKind string

// The kinds of sink that Hopcheck itself tells apart.
const (
	TopicSink SinkKind = "topic"
	TableSink SinkKind = "table"
	// CollectionSink is judged like a table.
	CollectionSink SinkKind = "collection"
)

// SplitSink returns the kind of a sink and the rest of its name: "topic" and "invoices". A name of one word has no kind.
func SplitSink(name string) (kind SinkKind, rest string) {
	first, rest := baseline.Split(name)
	return SinkKind(first), rest
}

// Kind returns the kind of the sink.
func (h Holding) Kind() SinkKind {
	kind, _ := SplitSink(h.Name)
	return kind
}
