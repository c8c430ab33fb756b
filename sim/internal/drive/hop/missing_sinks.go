package hop

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/baselineerrors"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// If each write to a sink fails even without faults, the baseline has no rows there, and the test would pass without that sink.
// The usual reasons are a missing topic or schema. This file refuses such a test, and says what to add.

// checkSinksWork returns an error if a sink has never worked without faults. No later run would miss its rows.
func checkSinksWork(b claims.Behaviour) error {
	for _, h := range b.Baseline {
		if line, name := baselineerrors.MissingTopic(h); line != "" {
			return message.Errorf("%w: without faults, the program reports a topic that does not exist:\n  %s\n%s", verdict.ErrNotTested, line, createTopic(name))
		}
	}
	for _, r := range baselineerrors.RefusingSinks(claims.CountInput(b.Baseline[0], b.Topics()...), b.Baseline...) {
		ignored := slices.ContainsFunc(b.Sinks, func(s props.Sink) bool { return s.Role == props.Ignored && s.Names(r.Sink) })
		if ignored || slices.ContainsFunc(b.Holdings, func(h props.Holding) bool { return h.Name == r.Sink && h.Records > 0 }) {
			continue
		}
		ignore := message.About("Sinks", fmt.Sprintf("{Name: %q, Role: sim.Ignored} to Hop.Sinks", r.Sink), "--ignore '"+r.Sink+"'")
		return message.Errorf("%w: without faults, no write to %s has worked:\n  %s\nGive the program the schema, the responses and the "+
			"records (%s) that it expects. To test it without that sink, add %s", verdict.ErrNotTested, r.Sink, r.Err, message.RecordField, ignore)
	}
	return nil
}

// createTopic returns the advice on how to get a topic created. The name may be "".
func createTopic(name string) message.Words {
	const why = "The test creates a topic only if the program asks for it by name. To create it, add "
	sink := "topic " + cmp.Or(name, "NAME")
	return message.About(
		"Sinks", fmt.Sprintf("%s{Name: %q} to Hop.Sinks. If it is the input, set Hop.Topic", why, sink),
		fmt.Sprintf("%s--rows '%s=1' if each record has one row there, or else --results '%[2]s' or --dead-letters '%[2]s'. "+
			"If it is the input, name it by --from", why, sink),
	)
}

// topicAdvice returns sentences to put after an error if the program lacks a topic, or else none.
func topicAdvice(h *model.History) message.Words {
	line, name := baselineerrors.MissingTopic(h)
	if line == "" {
		return message.Words{}
	}
	return message.Wordsf(". %s", createTopic(name))
}
