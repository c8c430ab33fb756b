package claims

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/internal/util/spelling"
)

// A [props.Holding] describes one sink: what it holds after a run, and how it can be judged. A sink with the IDs of records shows
// each loss. One without, such as a table of balances, can only be compared with the baseline. This file selects sinks by such
// traits, as in b.HasSink(HasIDs), and says which of them a claim does not cover.

// PrintedState is the sink with the rows without IDs in a database that `live exec --reset` restores, or of which
// exactly once is claimed. It is judged like a table.
const PrintedState = "the state that --sink prints"

// HasIDs reports whether the rows of a sink have the IDs of records. It and the next functions are for [Behaviour.HasSink].
func HasIDs(h props.Holding) bool { return h.IDs }

// LacksIDs is the opposite of [HasIDs].
func LacksIDs(h props.Holding) bool { return !h.IDs }

// HasTotals reports whether a sink has no IDs, but sums or counts that can be compared with the baseline.
func HasTotals(h props.Holding) bool { return !h.IDs && !h.Aside && h.Compared }

// HasValues reports whether a sink has values beside its IDs that can be compared with the baseline.
func HasValues(h props.Holding) bool { return (h.IDs || h.Aside) && h.Compared }

// IsUncounted reports whether a sink has IDs, but it is not known how many rows a record should have there.
func IsUncounted(h props.Holding) bool { return h.IDs && !h.Counted }

// IsJudged reports whether a sink can show a loss, by its IDs or by its totals.
func IsJudged(h props.Holding) bool { return h.IDs || HasTotals(h) }

// IsTableWithoutIDs is [HasTotals] for a table or a collection, such as one with balances.
func IsTableWithoutIDs(h props.Holding) bool {
	return HasTotals(h) && (h.Database && (h.Kind() == props.TableSink || h.Kind() == props.CollectionSink) || h.Name == PrintedState || InLake(h))
}

// InLake reports whether a sink is a table in the object store.
func InLake(h props.Holding) bool { return model.LakeFolder(h.Name) != "" }

// IsTopicWithIDs is [HasIDs] for a topic.
func IsTopicWithIDs(h props.Holding) bool { return h.IDs && h.Kind() == props.TopicSink }

// IsTableWithIDs is [HasIDs] for a table, if the input is HTTP requests.
func IsTableWithIDs(h props.Holding) bool { return h.IDs && h.Atomic && !IsTopicWithIDs(h) }

// SinkNames returns the names of the sinks of results for which such is true, with commas between them.
func (b Behaviour) SinkNames(such func(props.Holding) bool) string {
	var names []string
	for _, h := range b.Holdings {
		if h.Role == props.Results && such(h) {
			names = append(names, h.Name)
		}
	}
	return strings.Join(names, ", ")
}

// HasSink reports whether such is true for some sink of results.
func (b Behaviour) HasSink(such func(props.Holding) bool) bool { return b.SinkNames(such) != "" }

// hasSeveralSinks reports whether [Behaviour.SinkNames] lists more than one.
func (b Behaviour) hasSeveralSinks(such func(props.Holding) bool) bool {
	return strings.Contains(b.SinkNames(such), ", ")
}

// ProgramWrites is [Behaviour.HasSink] for one program of a pipeline.
func (b Behaviour) ProgramWrites(hop string, such func(props.Holding) bool) bool {
	return b.HasSink(func(h props.Holding) bool { return such(h) && slices.Contains(b.Pipeline.Writes(hop), h.Name) })
}

// SinksWithoutPaths returns the sinks that are judged, by their Holding.Sink. That name has no path: all folders of the object
// store are "objects".
func (b Behaviour) SinksWithoutPaths() (all []string) {
	for _, h := range b.Holdings {
		if (h.IDs || h.Compared) && h.Sink != "" && h.Role != props.Ignored {
			all = append(all, h.Sink)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Waived returns the sinks and the fields that statements take out of the test.
func (b Behaviour) Waived() (names []string) {
	for _, h := range b.Holdings {
		if h.Role == props.Ignored && h.Stated != "" && len(h.Inferred) == 0 {
			names = append(names, h.Name)
		}
		for _, s := range b.Sinks {
			for _, field := range s.Varying {
				if h.Role == props.Results && s.Names(h.Name) && slices.Contains(h.Varying, field) {
					names = collection.Including(names, field+" in "+h.Name)
				}
			}
		}
	}
	return names
}

// UnusedSinks returns the statements that expect rows in a sink, if seen has no such sink.
func (b Behaviour) UnusedSinks(seen []props.Holding) []props.Sink {
	return slices.DeleteFunc(slices.Clone(b.Sinks), func(s props.Sink) bool {
		expectsRows := s.Role == props.Results || s.Role == props.Temporary || s.Rows != 0
		fits := func(h props.Holding) bool { return s.Names(h.Name) && (h.IDs || s.Rows == 0) } // rows for each record need IDs
		return !expectsRows || slices.ContainsFunc(seen, fits)
	})
}

// uncovered says which sinks a claim says nothing about, or returns "".
func (b Behaviour) uncovered(c Claim) string {
	if c == OncePerEvent {
		c = ExactlyOnce
	}
	var names []string
	for _, h := range b.Holdings {
		if h.Role != props.Results {
			continue
		}
		switch {
		case slices.Contains(b.Ruled, h.Name) && c != InOrder && c != AtMostOnce && c != NoNeedlessDuplicates:
			names = append(names, "what the rules check in "+h.Name)
		case !b.covers(c, h):
			names = append(names, inSentence(h))
		case h.Unsure != "" && (c == AtLeastOnce || c == ExactlyOnce):
			names = append(names, h.Unsure+" in "+h.Name)
		case !h.IDs && h.Kind() == props.TopicSink && slices.ContainsFunc(b.Sinks, func(s props.Sink) bool { return s.Latest && s.Names(h.Name) }):
			names = append(names, "earlier records of a key in "+h.Name)
		}
	}
	names = append(names, b.Waived()...)
	if len(names) == 0 {
		return ""
	}
	return "; it does not cover " + strings.Join(names, ", ")
}

// covers reports whether a sink of results can show that a claim is broken.
func (b Behaviour) covers(c Claim, h props.Holding) bool {
	switch c {
	case AtLeastOnce: // unless its rows are counted, a row in another sink hides a loss in this one
		return h.IDs && (h.Counted || !b.hasSeveralSinks(HasIDs))
	case AtMostOnce, NoNeedlessDuplicates:
		return h.IDs && h.Counted
	case AllOrNothing:
		return h.IDs && h.Atomic
	case ExactlyOnce:
		return IsJudged(h) && !IsUncounted(h)
	}
	return true
}

// inSentence names a sink. One that only has the name of a call, such as "increment", would read as a verb.
func inSentence(h props.Holding) string {
	switch {
	case h.Name == serve.Sends:
		return "the messages to a database whose protocol the test does not read"
	case h.Kind() == "":
		return fmt.Sprintf("the sink %q", h.Name)
	}
	return h.Name
}

// UnmatchedStatements returns a warning for each statement whose sink no run has had. That is no failure: dead letters may never come.
func UnmatchedStatements(statements []props.Sink, seen []props.Holding) (warnings []string) {
	for _, s := range statements {
		if len(seen) == 0 || slices.ContainsFunc(seen, func(h props.Holding) bool { return s.Names(h.Name) || s.Name == h.Stated }) {
			continue
		}
		name, _, _ := strings.Cut(s.Name, " where ")
		distance := func(h props.Holding) int {
			_, short := props.SplitSink(h.Name)
			return min(spelling.Distance(name, h.Name), spelling.Distance(name, short))
		}
		nearest := slices.MinFunc(seen, func(a, b props.Holding) int { return cmp.Compare(distance(a), distance(b)) })
		warning := fmt.Sprintf("the statement about %q has matched no row in any run. The nearest sink is %q", s.Name, nearest.Name)
		warnings = collection.Including(warnings, warning)
	}
	return warnings
}

// CountInput returns how many records the test has written to some topics in a run.
func CountInput(h *model.History, topics ...string) (n int) {
	for _, topic := range topics {
		for range model.Inputs(h, topic) {
			n++
		}
	}
	return n
}
