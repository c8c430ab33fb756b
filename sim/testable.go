package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// NoEffect is the error of [Hop.Find] and [Hop.World] if a program reads Topic, but writes nothing that has the ID
// of a record, and no values that can be compared. Use errors.As to find it.
//
// For Hopcheck's commands.
type NoEffect struct{ Topic string }

// Error implements error.
func (n NoEffect) Error() string {
	return fmt.Sprintf("the program reads %s, but none of the IDs in its records was found in what it "+
		"wrote, in a run without faults, and no sums or counts that can be compared. Topics, objects, databases, HTTP requests and "+
		"calls by EnvOf(ctx).Call were read. Local files are not simulated, and not read. If the program does not pass "+
		"on the field with the ID, or needs other fields, give it a real record in the Hop: "+
		`Input: []sim.Samples{{File: "orders.jsonl", ID: "order_id"}}`, n.Topic)
}

// checkTestable returns an error if the runs without faults leave nothing to judge for some claim.
func checkTestable(d delivery) error {
	no := func(format string, args ...any) error {
		return errorf("%w: %s\nwithout faults:%s", ErrNotTested, wordsf(format, args...), props.HoldingLines(d.holdings))
	}
	if why := whyTableIsUnread(d); why != "" {
		return no("%s", why)
	}
	if !d.infers() && (len(d.holdings) > 0 || len(d.unfed) == 0) { // otherwise it may be a join
		return nil
	}
	fates, dead := d.Account(d.runs[0]).Records, 0
	for _, h := range d.holdings {
		if h.Role == Results && h.Unread != "" && (h.IDs || h.Stated != "" || !d.any(withIDs)) {
			return no("%s. %s", h.Unread, addFormat)
		}
		if h.Role == DeadLetters {
			dead += h.Records
		}
	}
	alive := slices.ContainsFunc(fates, func(f props.Fate) bool { return !f.DeadLetter && !f.Filtered })
	if dead > 0 && !alive && (len(fates) > 0 || !d.any(withTotals) || dead >= countInput(d.runs[0], d.Topic)) {
		return no("all records are dead letters. Make records that the program understands by %s, or say by %s which sink "+
			"holds results", recordField, resultsField)
	}
	for _, s := range d.unused(d.holdings) {
		if s.Rows > 0 || !d.any(withIDs) && s.Role != Temporary { // otherwise it may be a fallback
			return no("%s names %q, but no record has a row there", sinksField, s.Name)
		}
	}
	emptied := slices.IndexFunc(d.holdings, func(h props.Holding) bool { return h.Role == Temporary && h.IDs && h.Stated == "" })
	counted := d.any(func(h props.Holding) bool { return h.IDs && h.Counted })
	switch {
	case !d.any(judged) && d.waived() != nil:
		return no("nothing is left to judge without %s. Take back that statement, or say what is right in a rule", strings.Join(d.waived(), " and "))
	case !d.any(judged) && d.Entities && emptied >= 0:
		return no("the program deletes all that it writes to %s, as with an outbox. If these are its results, say so by %s",
			d.holdings[emptied].Name, resultsField)
	case !d.any(judged) && len(d.holdings) > 0:
		return fmt.Errorf("%w\nwithout faults:%s", NoEffect{d.Topic}, props.HoldingLines(d.holdings))
	case !d.any(judged):
		return NoEffect{d.Topic}
	case d.claims(InOrder, LatestWins) && !d.ordered:
		return no("%s: no two records with the same key have effects in one partition, one object "+
			"or calls to one server, in a run without faults: %v has no order to keep", claimsField, d.sinks())
	case d.claims(SameState) && !d.any(withTotals) && !d.any(withValues):
		return no("%q is claimed, but no sink has values that are the same in all runs without faults", SameState)
	case d.claims(AtMostOnce) && !d.any(withIDs):
		return no("%q is claimed, but no sink has IDs", AtMostOnce)
	case d.claims(AtMostOnce, ExactlyOnce) && d.any(withIDs) && !counted:
		return no("the rows of a record in %s depend on pace and batching, so it is not known how many are too many. "+
			"Say it by %s", d.names(uncounted), rowsField)
	}
	return nil
}

// checkStatedKeys returns an error if no request has a field that is stated to be its idempotency key.
func checkStatedKeys(d delivery) error {
	for _, s := range d.Sinks {
		has := func(r model.SinkRow) bool { return r.Fields[model.KeyField(s.Key)] != "" }
		if s.Key != "" && !slices.ContainsFunc(d.runs[0].Events(), func(e model.Event) bool {
			return e.Op == model.HTTP && s.Names(e.Key) && slices.ContainsFunc(e.Rows, has)
		}) {
			return wrongf("%s: no request to %s has a field or a header %q", keyField, s.Name, s.Key)
		}
	}
	return nil
}

// checkStatedLinks returns an error if a stated link leads to no record.
func checkStatedLinks(d delivery) error {
	for _, s := range d.Sinks {
		if s.Link != "" && s.Link != NoLink && !slices.ContainsFunc(d.holdings, func(h props.Holding) bool { return s.Names(h.Name) && h.IDs }) {
			return wrongf("%s: %s in %s links nothing. Each row there needs a value in that field which the rows of exactly one "+
				"record have too\nwithout faults:%s", linkField, s.Link, s.Name, props.HoldingLines(d.holdings))
		}
	}
	return nil
}

// checkRequestsHaveRecords returns an error if requests have no records. Their rows alone would pass, whatever the producer loses.
func checkRequestsHaveRecords(d delivery) error {
	stated := d.any(withIDs) && slices.ContainsFunc(d.Sinks, func(s Sink) bool { return s.Role == Results })
	if d.Request == "" || d.any(topicWithIDs) || stated || !d.infers() {
		return nil
	}
	advice := wordsf("If another program produces them, name it by %s", relayField)
	if slices.ContainsFunc(d.runs[0].Events(), func(e model.Event) bool { return e.Proc == "relay/0" }) {
		advice = wordsf("The relay has not produced them either%s", ending(d.runs[0]))
	}
	return errorf("%w: the program accepts requests, but no topic has their IDs after %v. Put the ID into a field that "+
		"its records have. %s\nwithout faults:%s", ErrNotTested, d.Rest, advice,
		cmp.Or(props.HoldingLines(d.holdings), " nothing was written"))
}

// whyTableIsUnread says why the runs without faults do not show the rows of a table, or returns "".
func whyTableIsUnread(d delivery) string {
	for _, h := range d.holdings {
		if inLake(h) && h.Role != Ignored && h.Unread != "" {
			return h.Unread
		}
	}
	for _, h := range d.runs[:min(len(d.runs), 1)] {
		table := tableWithoutRows(d, h)
		if table == "" {
			continue
		}
		if broken := props.BrokenTable(d.Delivery).Check(h); len(broken) > 0 {
			return "even without faults, " + broken[0].Witness
		}
		return "the program writes data files to " + table + ", but no version of that table has them, even without faults"
	}
	return ""
}

// tableWithoutRows names a table that has got data files in a run and is no sink, or returns "".
func tableWithoutRows(d delivery, h *model.History) string {
	for i := range h.Events() {
		e := &h.Events()[i]
		if !e.PutsDataFile() || len(e.Parts) == 0 {
			continue
		}
		isSink := slices.ContainsFunc(d.holdings, func(h props.Holding) bool { return h.Name == e.Lake.Table })
		ignored := slices.ContainsFunc(d.Sinks, func(s Sink) bool { return s.Role == Ignored && s.Names(e.Lake.Table) })
		if !isSink && !ignored {
			return e.Lake.Table
		}
	}
	return ""
}
