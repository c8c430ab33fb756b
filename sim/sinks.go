package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/spelling"
	"github.com/hopcheck/hopcheck/sim/serve"
)

// PrintedState is the sink with the rows without IDs in a database that `live exec --reset` restores, or of which
// exactly once is claimed. It is judged like a table.
//
// For Hopcheck's commands.
const PrintedState = "the state that --sink prints"

// Kinds of sinks.
func withIDs(h props.Holding) bool { return h.IDs }

func withoutIDs(h props.Holding) bool { return !h.IDs }

func withTotals(h props.Holding) bool { return !h.IDs && !h.Aside && h.Compared }

func withValues(h props.Holding) bool { return (h.IDs || h.Aside) && h.Compared }

func uncounted(h props.Holding) bool { return h.IDs && !h.Counted }

func judged(h props.Holding) bool { return h.IDs || withTotals(h) }

func blindTable(h props.Holding) bool {
	return withTotals(h) && (h.Database && (h.Kind() == props.TableSink || h.Kind() == props.CollectionSink) || h.Name == PrintedState || inLake(h))
}

func inLake(h props.Holding) bool { return model.LakeFolder(h.Name) != "" }

func topicWithIDs(h props.Holding) bool { return h.IDs && h.Kind() == props.TopicSink }

func tableWithIDs(h props.Holding) bool { return h.IDs && h.Atomic && !topicWithIDs(h) }

// names lists the sinks of results of some kind.
func (d delivery) names(such func(props.Holding) bool) string {
	var names []string
	for _, h := range d.holdings {
		if h.Role == Results && such(h) {
			names = append(names, h.Name)
		}
	}
	return strings.Join(names, ", ")
}

func (d delivery) any(such func(props.Holding) bool) bool { return d.names(such) != "" }

// writes reports whether a hop has a sink of results of some kind.
func (d delivery) writes(hop string, such func(props.Holding) bool) bool {
	return d.any(func(h props.Holding) bool { return such(h) && slices.Contains(d.Pipeline.Writes(hop), h.Name) })
}

// sinks returns the sinks without their paths.
func (d delivery) sinks() (all []string) {
	for _, h := range d.holdings {
		if (h.IDs || h.Compared) && h.Sink != "" && h.Role != Ignored {
			all = append(all, h.Sink)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// waived returns the sinks and the fields that statements take out of the test.
func (d delivery) waived() (names []string) {
	for _, h := range d.holdings {
		if h.Role == Ignored && h.Stated != "" && len(h.Inferred) == 0 {
			names = append(names, h.Name)
		}
		for _, s := range d.Sinks {
			for _, field := range s.Varying {
				if h.Role == Results && s.Names(h.Name) && slices.Contains(h.Varying, field) {
					names = including(names, field+" in "+h.Name)
				}
			}
		}
	}
	return names
}

// unused returns the stated sinks of results that are not among some sinks.
func (d delivery) unused(seen []props.Holding) []Sink {
	return slices.DeleteFunc(slices.Clone(d.Sinks), func(s Sink) bool {
		return s.Role != Results && s.Role != Temporary && s.Rows == 0 ||
			slices.ContainsFunc(seen, func(h props.Holding) bool { return s.Names(h.Name) && (h.IDs || s.Rows == 0) })
	})
}

// uncovered says which sinks a claim says nothing about, or returns "".
func (d delivery) uncovered(c Claim) string {
	if c == OncePerEvent {
		c = ExactlyOnce
	}
	var names []string
	several := strings.Contains(d.names(withIDs), ", ") // a row in one of them hides a loss in another
	for _, h := range d.holdings {
		switch {
		case h.Role != Results:
		case c == AtLeastOnce && (!h.IDs || several && !h.Counted), c == AtMostOnce && (!h.IDs || !h.Counted),
			c == AllOrNothing && (!h.IDs || !h.Atomic), c == ExactlyOnce && (!judged(h) || uncounted(h)):
			names = append(names, inSentence(h))
		case h.Unsure != "" && (c == AtLeastOnce || c == ExactlyOnce):
			names = append(names, h.Unsure+" in "+h.Name)
		case !h.IDs && h.Kind() == props.TopicSink && slices.ContainsFunc(d.Sinks, func(s Sink) bool { return s.Latest && s.Names(h.Name) }):
			names = append(names, "earlier records of a key in "+h.Name)
		}
	}
	if names = append(names, d.waived()...); len(names) == 0 {
		return ""
	}
	return "; it does not cover " + strings.Join(names, ", ")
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

// unmatched returns a warning for each statement whose sink no run has had. That is no failure: dead letters may never come.
func unmatched(statements []Sink, seen []props.Holding) (warnings []string) {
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
		warnings = including(warnings, fmt.Sprintf("the statement about %q has matched no row in any run. The nearest sink is %q", s.Name, nearest.Name))
	}
	return warnings
}
