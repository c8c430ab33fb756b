package sim

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/baselineerrors"
)

// checkSinksWork returns an error if a sink has never worked without faults. No later run would miss its rows.
func checkSinksWork(d delivery) error {
	for _, h := range d.runs {
		if line, name := baselineerrors.MissingTopic(h); line != "" {
			return errorf("%w: without faults, the program reports a topic that does not exist:\n  %s\n%s", ErrNotTested, line, createTopic(name))
		}
	}
	for _, r := range baselineerrors.RefusingSinks(countInput(d.runs[0], d.Topic), d.runs...) {
		ignored := slices.ContainsFunc(d.Sinks, func(s Sink) bool { return s.Role == Ignored && s.Names(r.Sink) })
		if ignored || slices.ContainsFunc(d.holdings, func(h props.Holding) bool { return h.Name == r.Sink && h.Records > 0 }) {
			continue
		}
		ignore := words{"Sinks", fmt.Sprintf("{Name: %q, Role: sim.Ignored} to Hop.Sinks", r.Sink), "--ignore '" + r.Sink + "'"}
		return errorf("%w: without faults, no write to %s has worked:\n  %s\nGive the program the schema, the responses and the "+
			"records (%s) that it expects. To test it without that sink, add %s", ErrNotTested, r.Sink, r.Err, recordField, ignore)
	}
	return nil
}

// createTopic says how a program gets a topic. The name may be "".
func createTopic(name string) words {
	const why = "The test creates a topic only if the program asks for it by name. To create it, add "
	sink := "topic " + cmp.Or(name, "NAME")
	return words{
		"Sinks", fmt.Sprintf("%s{Name: %q} to Hop.Sinks. If it is the input, set Hop.Topic", why, sink),
		fmt.Sprintf("%s--rows '%s=1' if each record has one row there, or else --results '%[2]s' or --dead-letters '%[2]s'. "+
			"If it is the input, name it by --from", why, sink),
	}
}

// topicAdvice returns sentences to put after an error if the program lacks a topic, or else none.
func topicAdvice(h *model.History) words {
	line, name := baselineerrors.MissingTopic(h)
	if line == "" {
		return words{}
	}
	return wordsf(". %s", createTopic(name))
}
