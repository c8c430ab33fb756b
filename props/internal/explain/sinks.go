package explain

import (
	"fmt"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// Contents says how much a sink holds: see props.Holding.
type Contents struct {
	Rows, Records, Others int
	IDs, Entities         bool
}

// ContentsOf counts.
func ContentsOf(k *sink) Contents {
	ranks := list.Set(list.Map(observe.Owners(k.Rows), func(rec *observe.Record) int { return rec.Rank }))
	c := Contents{Rows: len(k.Left()), Records: len(ranks), IDs: k.IDs || ranks != nil, Entities: k.Run.Entities}
	c.Others = len(list.Filter(k.Left(), func(r *row) bool { return c.IDs && r.Of == nil }))
	return c
}

// unit names what has one ID.
func (c Contents) unit() string { return map[bool]string{false: "record", true: "entity"}[c.Entities] }

func (c Contents) String() string {
	switch records := Plural(c.Records, c.unit()); {
	case c.Rows == 0 && c.Records == 0:
		return "empty"
	case c.Rows == 0:
		return "empty, after it had rows for " + records
	case !c.IDs || c.Records == 0:
		return Plural(c.Rows, "row") + " without IDs"
	case c.Others > 0:
		return Plural(c.Rows-c.Others, "row") + " for " + records + ", and " + Plural(c.Others, "row") + " for no record"
	default:
		return Plural(c.Rows, "row") + " for " + records
	}
}

// Unsure names the rows of a sink whose loss would not be found, or returns "".
func Unsure(k *sink) string {
	switch {
	case k.Collides:
		return "overwritten rows"
	case k.Changes && k.LastOnly():
		return overwrittenEvents
	case k.Stated.Expires:
		return "deleted rows"
	case k.HasMemory():
		return "rows that depend on earlier records"
	case !k.Counted() && len(k.Summaries) == 0:
		return "further rows of a record"
	}
	return ""
}

var guesses = map[baseline.Guess]string{
	baseline.NamedDead:      "by its name",
	baseline.NamedChangelog: "the state of a stream processor, by its name",
	baseline.ControlTopic:   "the control topic of Iceberg's sink",
	baseline.NamedPosition:  "how far the program has come, by its name",
	baseline.UnderFaults:    "written only under faults",
	baseline.OnlyMarkers:    "markers or locks: they hold no data, and the results are elsewhere",
	baseline.UnusualState:   "no row has this state without faults",
	baseline.AlwaysEmptied:  "empty at the end of runs without faults",
}

func linkOf(k *sink) baseline.Link {
	return list.Find(k.Run.Ref.Links, func(l baseline.Link) bool { return l.Sink == k.Name })
}

// Inferred says what runs without faults have shown of a sink, and which fields are not compared.
func Inferred(k *sink) (words, varying []string) {
	switch {
	case k.Guess != 0:
		return []string{guesses[k.Guess]}, k.LeftOut
	case k.Ruled(), len(k.Run.Rules) > 0 && len(k.Run.Claims) == 0: // only rules judge it, and they see all fields
		return nil, nil
	case k.Role != baseline.Results || k.Run.Plain:
		return nil, k.LeftOut
	}
	add := func(condition bool, text string) {
		if condition && text != "" {
			words = append(words, text)
		}
	}
	by, owner := k.By != "" && k.By != baseline.AnyField, k.Run.Ref.Owners[k.Name]
	add(k.Unread == "", rowsOf(k, ContentsOf(k)))
	add(k.Changes && k.LastOnly(), "only the last change of each field is required")
	add(k.Changes && !k.LastOnly(), "each change by an event is required")
	add(by, "it keeps the latest record for each "+k.By)
	add(!by && k.Latest && !k.Stated.Latest, "later rows replace earlier ones")
	if link := linkOf(k); link.From != nil {
		add(true, fmt.Sprintf("linked by %s, which is %s", link.Field, link.From[0]))
	} else if link := k.Unlinked; k.MayLink() {
		add(true, fmt.Sprintf("%s has the values of %s, but that may be chance: state the link if it is one", link.Field, link.From[0]))
	}
	add(owner != "", "a row counts for its "+owner+" ID")
	return words, k.LeftOut
}

func rowsOf(k *sink, now Contents) string {
	switch {
	case !k.Known:
		return guesses[baseline.UnderFaults]
	case k.Running:
		return "running totals"
	case !k.IDs && !k.Values:
		return "nothing in it can be compared"
	case k.Aside:
		return "may be lookups, metrics or notices"
	case !k.IDs, k.Stated.Rows > 0, k.Most == 0 && now.Rows > 0:
		return ""
	case k.Uncounted:
		return "the rows of a record differ between runs without faults"
	case k.Least < k.Most && k.Fewest() == k.Most:
		return Plural(k.Most, "row") + " for each " + now.unit() + " of " + List(list.Keys(k.Topics))
	case k.Least < k.Most:
		return fmt.Sprintf("%d to %d rows, as the record has without faults", k.Least, k.Most)
	case now.Records == 0 || now.Rows-now.Others > k.Most*now.Records:
		return "a record has " + Plural(k.Most, "row") + " without faults"
	}
	return Plural(k.Most, "row") + " for each " + now.unit()
}
