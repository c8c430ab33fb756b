package hop

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/internal/util/manual"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// After the baseline runs, discovery refuses a test that could only pass in silence, or whose statements fit nothing. Each
// function here returns an error with one such reason, and with what to change.

// NoEffect is the error of discovery if a program reads Topic, but writes nothing that has the ID
// of a record, and no values that can be compared. Use errors.As to find it.
type NoEffect struct{ Topic string }

// Error implements error.
func (n NoEffect) Error() string {
	return fmt.Sprintf("the program reads %s, but none of the IDs in its records was found in what it "+
		"wrote, in a run without faults, and no sums or counts that can be compared. Topics, objects, databases, HTTP requests and "+
		"calls by EnvOf(ctx).Call were read. Local files are not simulated, and not read. If the program does not pass "+
		"on the field with the ID, or needs other fields, give it a real record in the Hop: "+
		`Input: []sim.Samples{{File: "orders.jsonl", ID: "order_id"}}`, n.Topic)
}

// notTestable returns a [verdict.ErrNotTested] with a reason, and with what the sinks hold without faults.
func notTestable(b claims.Behaviour, format string, args ...any) error {
	return message.Errorf("%w: %s\nwithout faults:%s", verdict.ErrNotTested, message.Wordsf(format, args...), props.HoldingLines(b.Holdings))
}

// checkTestable returns an error if the runs without faults leave nothing to judge for some claim. The most basic reason comes first.
func checkTestable(b claims.Behaviour) error {
	if why := whyTableIsUnread(b); why != "" {
		return notTestable(b, "%s", why)
	}
	mayBeJoin := len(b.Holdings) == 0 && len(b.UnfedTopics)+len(b.Streams) > 0 // discoverJoin needs the error NoEffect for its second try
	if !b.UsesBaseline() && !mayBeJoin {
		return nil
	}
	for _, check := range []func(claims.Behaviour) error{
		checkResultsReadable, checkNotAllDeadLetters, checkStatedSinksUsed, checkSomeSinkJudged, checkClaimsFitSinks,
	} {
		if err := check(b); err != nil {
			return err
		}
	}
	return nil
}

// checkResultsReadable returns an error if the verdict depends on a sink whose format the test cannot read.
func checkResultsReadable(b claims.Behaviour) error {
	for _, h := range b.Holdings {
		matters := h.IDs || h.Stated != "" || !b.HasSink(claims.HasIDs)
		if h.Role == props.Results && h.Unread != "" && matters {
			return notTestable(b, "%s. %s", h.Unread, message.AddFormat)
		}
	}
	return nil
}

// checkNotAllDeadLetters returns an error if the program has processed no record, and has set some aside.
func checkNotAllDeadLetters(b claims.Behaviour) error {
	deadLetters := 0
	for _, h := range b.Holdings {
		if h.Role == props.DeadLetters {
			deadLetters += h.Records
		}
	}
	fates := b.Account(b.Baseline[0]).Records
	someProcessed := slices.ContainsFunc(fates, func(f props.Fate) bool { return !f.DeadLetter && !f.Filtered })
	// Sums show no single record. Those that are no dead letters may have gone into them.
	someSummed := len(fates) == 0 && b.HasSink(claims.HasTotals) && deadLetters < claims.CountInput(b.Baseline[0], b.Topics()...)
	if deadLetters == 0 || someProcessed || someSummed {
		return nil
	}
	return notTestable(b, "all records are dead letters. Make records that the program understands by %s, or say by %s which sink "+
		"holds results", message.RecordField, message.ResultsField)
}

// checkStatedSinksUsed returns an error if a stated sink has no rows, unless it may get some after a fault, as a fallback sink does.
func checkStatedSinksUsed(b claims.Behaviour) error {
	for _, s := range b.UnusedSinks(b.Holdings) {
		mayGetRowsLater := b.HasSink(claims.HasIDs) || s.Role == props.Temporary
		if s.Rows > 0 || !mayGetRowsLater {
			return notTestable(b, "%s names %q, but no record has a row there", message.SinksField, s.Name)
		}
	}
	return nil
}

// checkSomeSinkJudged returns an error if no sink can show a loss.
func checkSomeSinkJudged(b claims.Behaviour) error {
	if b.HasSink(claims.IsJudged) {
		return nil
	}
	emptied := slices.IndexFunc(b.Holdings, func(h props.Holding) bool { return h.Role == props.Temporary && h.IDs && h.Stated == "" })
	switch {
	case b.Waived() != nil:
		return notTestable(b, "nothing is left to judge without %s. Take back that statement, or say what is right in a rule",
			strings.Join(b.Waived(), " and "))
	case b.Entities && emptied >= 0:
		return notTestable(b, "the program deletes all that it writes to %s, as with an outbox. If these are its results, say so by %s",
			b.Holdings[emptied].Name, message.ResultsField)
	case len(b.Holdings) > 0:
		return fmt.Errorf("%w\nwithout faults:%s", NoEffect{b.Topic}, props.HoldingLines(b.Holdings))
	}
	return NoEffect{b.Topic}
}

// checkClaimsFitSinks returns an error for a claim that no sink can show to be broken.
func checkClaimsFitSinks(b claims.Behaviour) error {
	counted := b.HasSink(func(h props.Holding) bool { return h.IDs && h.Counted })
	switch {
	case b.ClaimsAny(claims.InOrder, claims.LatestWins) && !b.HasOrder:
		return notTestable(b, "%s: no two records with the same key have effects in one partition, one object "+
			"or calls to one server, in a run without faults: %v has no order to keep", message.ClaimsField, b.SinksWithoutPaths())
	case b.ClaimsAny(claims.SameState) && !b.HasSink(claims.HasTotals) && !b.HasSink(claims.HasValues):
		return notTestable(b, "%q is claimed, but no sink has values that are the same in all runs without faults", claims.SameState)
	case b.ClaimsAny(claims.AtMostOnce) && !b.HasSink(claims.HasIDs):
		return notTestable(b, "%q is claimed, but no sink has IDs", claims.AtMostOnce)
	case b.ClaimsAny(claims.NoNeedlessDuplicates) && (b.Request != "" || !b.HasSink(claims.HasIDs)):
		return notTestable(b, "%q is claimed, but that needs a topic as input, and a sink with IDs", claims.NoNeedlessDuplicates)
	case b.ClaimsAny(claims.AtMostOnce, claims.ExactlyOnce, claims.NoNeedlessDuplicates) && b.HasSink(claims.HasIDs) && !counted:
		return notTestable(b, "the rows of a record in %s depend on pace and batching, so it is not known how many are too many. "+
			"Say it by %s", b.SinkNames(claims.IsUncounted), message.RowsField)
	}
	return nil
}

// checkStatedKeys returns an error if no request has a field that is stated to be its idempotency key.
func checkStatedKeys(b claims.Behaviour) error {
	for _, s := range b.Sinks {
		has := func(r model.SinkRow) bool { return r.Fields[model.KeyField(s.Key)] != "" }
		if s.Key != "" && !slices.ContainsFunc(b.Baseline[0].Events(), func(e model.Event) bool {
			return e.Op == model.HTTP && s.Names(e.Key) && slices.ContainsFunc(e.Rows, has)
		}) {
			return message.Wrongf("%s: no request to %s has a field or a header %q", message.KeyField, s.Name, s.Key)
		}
	}
	return nil
}

// checkStatedLinks returns an error if a stated link leads to no record.
func checkStatedLinks(b claims.Behaviour) error {
	for _, s := range b.Sinks {
		if s.Link != "" && s.Link != props.NoLink && !slices.ContainsFunc(b.Holdings, func(h props.Holding) bool { return s.Names(h.Name) && h.IDs }) {
			return message.Wrongf("%s: %s in %s links nothing. Each row there needs a value in that field which the rows of exactly one "+
				"record have too\nwithout faults:%s", message.LinkField, s.Link, s.Name, props.HoldingLines(b.Holdings))
		}
	}
	return nil
}

// checkRequestsHaveRecords returns an error if HTTP requests lead to no Kafka records, unless the user has stated where the
// results are. Their rows in tables alone would pass, whatever the producer loses.
func checkRequestsHaveRecords(b claims.Behaviour) error {
	stated := b.HasSink(claims.HasIDs) && slices.ContainsFunc(b.Sinks, func(s props.Sink) bool { return s.Role == props.Results || s.Rows > 0 })
	if b.Request == "" || b.HasSink(claims.IsTopicWithIDs) || stated || !b.UsesBaseline() {
		return nil
	}
	advice := message.Wordsf("If another program produces them, name it by %s", message.RelayField)
	if slices.ContainsFunc(b.Baseline[0].Events(), func(e model.Event) bool { return e.Proc == "relay/0" }) {
		advice = message.Wordsf("The relay has not produced them either%s", whyIdle(b.Baseline[0]))
	}
	return message.Errorf("%w: the program accepts requests, but no topic has their IDs after %v. Put the ID into a field that "+
		"its records have. %s\nwithout faults:%s", verdict.ErrNotTested, b.Rest, advice,
		cmp.Or(props.HoldingLines(b.Holdings), " nothing was written"))
}

// whyTableIsUnread says why the runs without faults do not show the rows of a table in the object store, or returns "".
func whyTableIsUnread(b claims.Behaviour) string {
	for _, h := range b.Holdings {
		if claims.InLake(h) && h.Role != props.Ignored && h.Unread != "" {
			return h.Unread
		}
	}
	if len(b.Baseline) == 0 {
		return ""
	}
	table := tableWithoutRows(b, b.Baseline[0])
	if table == "" {
		return ""
	}
	if broken := props.BrokenTable(b.Delivery).Check(b.Baseline[0]); len(broken) > 0 {
		return "even without faults, " + broken[0].Witness
	}
	return "the program writes data files to " + table + ", but no version of that table has them, even without faults"
}

// tableWithoutRows names a table that has got data files in a run and is no sink, or returns "".
func tableWithoutRows(b claims.Behaviour, h *model.History) string {
	for i := range h.Events() {
		e := &h.Events()[i]
		if !e.PutsDataFile() || len(e.Parts) == 0 {
			continue
		}
		isSink := slices.ContainsFunc(b.Holdings, func(h props.Holding) bool { return h.Name == e.Lake.Table })
		ignored := slices.ContainsFunc(b.Sinks, func(s props.Sink) bool { return s.Role == props.Ignored && s.Names(e.Lake.Table) })
		if !isSink && !ignored {
			return e.Lake.Table
		}
	}
	return ""
}

// CommitsElsewhere returns a [verdict.ErrNotTested] if, in a run without faults, a group commits none of the topics that its
// members read, but one that they do not read. Otherwise it returns nil.
func CommitsElsewhere(h *model.History) error {
	type committer struct{ program, group string }
	commits := make(map[committer][]string) // the topics that each commits
	for i := range h.Events() {
		if e := &h.Events()[i]; e.Kind == model.Request && e.CommitsOffsets() {
			for _, p := range e.Parts {
				by := committer{props.HopOf(e.Proc), e.Group}
				commits[by] = collection.Including(commits[by], p.Topic)
			}
		}
	}
	for _, s := range props.Subscriptions(h) {
		reads, _ := topicsAndGroupsOf(h, props.HopOf(s.Proc))
		committed := commits[committer{props.HopOf(s.Proc), s.Group}]
		if s.Topic != "" && committed != nil && !slices.ContainsFunc(committed, func(topic string) bool { return slices.Contains(reads, topic) }) {
			return fmt.Errorf("%w: %s commits to a topic that it does not read. It reads %s, and commits offsets of %s. So the group %s "+
				"never advances, and each restart delivers all records again. Commit each offset under the topic of its record. See: %s",
				verdict.ErrNotTested, s.Proc, model.Printable(s.Topic), model.Printable(strings.Join(committed, " and ")), model.Printable(s.Group),
				manual.Command("docs/reference/causes.md#commits-to-a-topic-that-it-does-not-read"))
		}
	}
	return nil
}
