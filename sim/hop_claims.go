package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/serve"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/protect"
)

// delivery is what a hop does in runs without faults.
type delivery struct {
	props.Delivery
	holdings []props.Holding
	ordered  bool             // its effects have an order
	runs     []*model.History // that have shown it
	tail     *model.History   // at [TailPace], or nil
	// unfed are topics that it reads, and that get no records. copied are those that get input which nobody has stated.
	unfed, copied []string
	doubt         string // in place of runs, if another process has made them: see lostAtOnePace
	future        future
	entityHint    *words // proposes to make entities of the samples, or nil
	protection    protect.Findings
	input         []Input      // of the first run
	later         *input.Later // nil, unless records must close its windows
	inputProfile  policy.InputProfile
	timing        policy.Timing
	// timingOmissions say what the probes have not found out.
	timingOmissions []cover.Omission
	timingNote      *words // why the test does not follow the timing, or nil

	last *atomic.Pointer[reviewed] // may be nil: see review
}

// String names it: "orders -> topic invoices (group billing)".
func (d delivery) String() string {
	from := strings.Join(append([]string{cmp.Or(d.Request, d.Topic)}, d.Joins...), " + ")
	to := d.names(func(h props.Holding) bool { return judged(h) || !d.infers() })
	if d.Rest > 0 {
		return fmt.Sprintf("%s -> %s (judged at rest)", from, to)
	}
	return fmt.Sprintf("%s -> %s (group %s)", from, to, model.Printable(d.Group))
}

// Kinds of sinks.
func withIDs(h props.Holding) bool    { return h.IDs }
func withoutIDs(h props.Holding) bool { return !h.IDs }
func withTotals(h props.Holding) bool { return !h.IDs && !h.Aside && h.Compared }
func withValues(h props.Holding) bool { return (h.IDs || h.Aside) && h.Compared }
func uncounted(h props.Holding) bool  { return h.IDs && !h.Counted }
func judged(h props.Holding) bool     { return h.IDs || withTotals(h) }

func blindTable(h props.Holding) bool {
	return withTotals(h) && (h.Database && (h.Kind() == props.TableSink || h.Kind() == props.CollectionSink) || h.Name == PrintedState || inLake(h))
}

// sameTotals is [SameState] for sinks without IDs. It is claimed by default if one of them is a table: that each ID is
// in an inbox says nothing about a balance.
const sameTotals Claim = "same state without IDs"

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

func claimNames(claims []Claim) (names []string) {
	for _, c := range claims {
		names = append(names, string(c))
	}
	return names
}

func (d delivery) claims(any ...Claim) bool {
	return slices.ContainsFunc(any, func(c Claim) bool { return slices.Contains(d.Claims, string(c)) })
}

// guarantee is a claim and a property that checks it.
type guarantee struct {
	claim   Claim
	claimed bool
	props.Property
}

// guarantees returns all that can be judged.
func (d delivery) guarantees() (all []guarantee) {
	if all = append(d.ofLakes(), d.ofRules()...); !d.infers() {
		return slices.Concat(all, d.ofKinds(), d.ofTemporaries())
	}
	add := func(can bool, p func(props.Delivery) props.Property, claims ...Claim) {
		if can {
			all = append(all, guarantee{claims[0], d.claims(claims...), p(d.Delivery)})
		}
	}
	ids := d.any(withIDs) || d.Reference == nil
	add(ids, props.Lost, AtLeastOnce, ExactlyOnce)
	add(ids, props.Duplicate, AtMostOnce, ExactlyOnce)
	add(d.ordered, props.Reordered, InOrder)
	add(d.ordered, props.Stale, LatestWins)
	if ids {
		add(d.any(withTotals), props.SameTotals, SameState, ExactlyOnce, sameTotals)
	} else { // nothing else would notice a loss
		add(d.any(withTotals), props.SameTotals, SameState, ExactlyOnce, AtLeastOnce)
	}
	add(d.any(withValues), props.SameValues, SameState)
	return slices.Concat(all, d.ofRequests(), d.ofEntities(), d.ofKinds(), d.ofTemporaries(), d.ofHops())
}

// eventsInOrder is part of [AtLeastOnce] for entities: an event is as good as lost if an earlier one overwrites its change.
const eventsInOrder Claim = "events in order"

func (d delivery) ofEntities() []guarantee {
	if !d.any(func(h props.Holding) bool { return h.Changes }) {
		return nil
	}
	return []guarantee{{eventsInOrder, d.claims(AtLeastOnce, ExactlyOnce, InOrder), props.EventsInOrder(d.Delivery)}}
}

// nothingLeft is what a hop must guarantee if it states that a sink is [Temporary].
const nothingLeft Claim = "nothing left"

func (d delivery) ofTemporaries() []guarantee {
	if !slices.ContainsFunc(d.Sinks, func(s Sink) bool { return s.Role == Temporary }) {
		return nil
	}
	return []guarantee{{nothingLeft, true, props.Left(d.Delivery)}}
}

// claim adds properties for what the hop claims to a world, and measures the other guarantees.
func (d delivery) claim(w *World) {
	w.Properties, w.Measured = nil, nil
	for _, g := range d.guarantees() {
		if g.claimed {
			w.Properties = append(w.Properties, g.Property)
		} else {
			w.Measured = append(w.Measured, g.Property)
		}
	}
	w.Properties = append(w.Properties, props.Stuck(d.Delivery))
}

// testable returns an error if the runs without faults leave nothing to judge for some claim.
func (d delivery) testable() error {
	no := func(format string, args ...any) error {
		return errorf("%w: %s\nwithout faults:%s", ErrNotTested, wordsf(format, args...), props.HoldingLines(d.holdings))
	}
	if why := d.unreadTable(); why != "" {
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

// hasKeys returns an error if no request has a field that is stated to be its idempotency key.
func (d delivery) hasKeys() error {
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

// hasLinks returns an error if a stated link leads to no record.
func (d delivery) hasLinks() error {
	for _, s := range d.Sinks {
		if s.Link != "" && s.Link != NoLink && !slices.ContainsFunc(d.holdings, func(h props.Holding) bool { return s.Names(h.Name) && h.IDs }) {
			return wrongf("%s: %s in %s links nothing. Each row there needs a value in that field which the rows of exactly one "+
				"record have too\nwithout faults:%s", linkField, s.Link, s.Name, props.HoldingLines(d.holdings))
		}
	}
	return nil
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

func countInput(h *model.History, topic string) (n int) {
	for range model.Inputs(h, topic) {
		n++
	}
	return n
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
