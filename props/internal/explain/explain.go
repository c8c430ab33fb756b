// Package explain is stage 5 of the judge. It has the sentences: for each broken property, for each question and its answers, and
// for what was inferred of a sink. It also offers advice, and names the program of a pipeline in which a mistake begins.
//
// Change it if a verdict is right, but its words, its advice or the program that it names are not.
package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

type (
	row       = observe.Row
	sink      = baseline.Sink
	statement = baseline.Statement
	verdict   = excuse.Verdict
)

// Finding is one way in which a run breaks a property: see props.Broken.
type Finding struct {
	Witness string
	Seqs    []int64
	Unless  *Correction
	About
}

// About is what a finding is about: see props.About.
type About struct {
	Records       []model.Position
	Sinks, Places []string
	Field         string
}

// of adds records to a finding.
func (f Finding) of(records ...model.Position) Finding {
	f.Records = append(f.Records, records...)
	return f
}

// in adds a sink to a finding, and places in it.
func (f Finding) in(sink string, places ...string) Finding {
	f.Sinks, f.Places = append(f.Sinks, sink), append(f.Places, list.Without(places, []string{""})...)
	return f
}

// unless adds a correction to a finding. It may be nil.
func (f Finding) unless(c *Correction) Finding {
	f.Unless = c
	return f
}

// Correction is the statement that corrects a guess: see props.Correction. A statement can hide a bug as well. So a failure offers
// one only if it rests on that guess, and says what the test would no longer cover.
type Correction struct {
	Seen, If, Uncovers, Rule, Query string
	Sink                            statement
	Filters                         bool
	Claims                          []string
}

// AnyField stands for an idempotency key if no field looks like one.
const AnyField = "FIELD"

// unlessKeyed is for a request that a server has got twice. The server may know it by a field.
func unlessKeyed(d *diff.Diff) *Correction {
	r := d.Rows[0]
	if call := r.Style == observe.Appended && !r.Placed && r.Path != ""; !call || d.Kind != diff.Extra || d.Sink.Run.Plain || d.Sink.Stated.Key != "" {
		return nil
	}
	// Any field with the ID is the same in both requests, so to propose that one would hide every duplicate.
	return &Correction{
		If: "the server drops a repeated request by an idempotency key in a field or a header", Uncovers: "requests that repeat the key",
		Sink: statement{Name: r.Sink, Key: cmp.Or(list.Find(observe.Data(r.Fields), baseline.KeyName.MatchString), AnyField)},
	}
}

const overwrittenEvents = "events whose change a later one overwrites"

// unlessLost is for an entity that ends right, and for a record in a server or a table that is written only under faults.
func unlessLost(v *verdict) *Correction {
	if !v.Lost || v.Withheld != nil {
		return nil
	}
	if d := list.Find(v.Short, func(d *diff.Diff) bool { return d.Change != nil && d.Change.Ends }); d != nil {
		return &Correction{If: "only the last state of an entity counts", Uncovers: overwrittenEvents, Sink: statement{Name: d.Sink.Name, Latest: true}}
	}
	if state := v.Run.Parked(v.Record); state != "" && v.Rejected() && len(v.Dead) == 0 {
		return &Correction{If: "the rows of " + state + " are dead letters", Uncovers: "records with such a row", Sink: statement{Name: state, Role: baseline.DeadLetters}}
	}
	for _, k := range list.Map(v.Rows, v.Run.Of) {
		if unstated := k.Role == baseline.Ignored && k.Guess != 0; unstated && !k.Known && !k.Is("topic") && !baseline.ReportName.MatchString(k.Name) {
			return &Correction{If: k.Name + " holds dead letters", Uncovers: "records with a row there", Sink: statement{Name: k.Name, Role: baseline.DeadLetters}}
		}
	}
	return nil
}

// unlessVarying is for a field that differs from the baseline.
func unlessVarying(k *sink, field string) *Correction {
	switch keyed := k.Keeping(observe.Topic) && k.Rows[0].Cell != ""; {
	case k.MayLink():
		return &Correction{If: fmt.Sprintf("%s is %s", k.Unlinked.FieldIn, k.Unlinked.From[0]), Uncovers: "its totals", Sink: statement{Name: k.Name, Link: k.Unlinked.Field}}
	case keyed && !k.IDs && !k.Stated.Latest && !k.Running:
		return &Correction{If: "only the last record of each key counts", Uncovers: "its earlier records", Sink: statement{Name: k.Name, Latest: true}}
	case observe.Inner(field) && baseline.AttemptName.MatchString(field):
		return &Correction{If: field + " may differ after a fault", Uncovers: "that field", Sink: statement{Name: k.Name, Varying: []string{field}}}
	}
	return nil
}

// clock returns a time as text for people.
func clock(at time.Duration) string { return at.Round(time.Millisecond).String() }

// Plural returns a number with its noun: "2 rows".
func Plural(n int, noun string) string {
	if n != 1 {
		noun = strings.Replace(noun+"s", "entitys", "entities", 1)
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// List joins words as in English: "a, b and c".
func List[T any](things []T) string {
	const most = 6
	all := list.Map(things, func(x T) string { return fmt.Sprint(x) })
	if more := len(all) - most; more > 0 {
		all = append(all[:most], fmt.Sprintf("%d more", more))
	}
	if len(all) < 2 {
		return cmp.Or(all...)
	}
	return strings.Join(all[:len(all)-1], ", ") + " and " + list.Last(all)
}

// ranges names offsets: "@3", or "@3 to @9" for three or more in a row.
func ranges(offsets []int64) (all []string) {
	offsets = slices.Sorted(slices.Values(offsets))
	for len(offsets) > 0 {
		n := 1
		for n < len(offsets) && offsets[n] == offsets[0]+int64(n) {
			n++
		}
		if n < 3 {
			n = 1
		}
		text := fmt.Sprintf("@%d", offsets[0])
		if n > 1 {
			text += fmt.Sprintf(" to @%d", offsets[n-1])
		}
		all, offsets = append(all, text), offsets[n:]
	}
	return all
}

// ending says how the process that sent an event ended, if it did.
func ending(run *baseline.Run, e *model.Event) string {
	end := list.Find(run.Ends(e.Incarnation()), func(end *model.Event) bool { return end.Seq > e.Seq })
	if end == nil {
		return ""
	}
	return map[model.Kind]string{model.Crash: " and was killed at ", model.Exit: " and ended at "}[end.Kind] + clock(end.At)
}
