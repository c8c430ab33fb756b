package story

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// entry is one line of a column.
type entry struct {
	*trace.Step         // nil: it stands for steps that repeat earlier ones
	text         string // what it did, and its result
	marked       bool
	times        int
	echo         int64 // the Seq of the first step, if Step is nil
	since, until time.Duration
}

// column returns the entries for some steps. Once an error has come twice, or for good, steps that repeat earlier ones are
// only counted.
func (t teller) column(steps trace.Steps, one *trace.Record) (all []entry) {
	seen, errors, proc, echoing := make(map[string]bool), make(map[string]bool), "", false
	content := func(s *trace.Step) string { return s.Name() + s.Result() + t.details(s, one) }
	final := one.Unresolved().Where(func(s *trace.Step) bool { return !s.Applied() }).First()
	kills := severalKills(steps)
	for _, s := range steps {
		marked, last := one == t.Record && (slices.Contains(t.shows, s) || slices.Contains(kills, s)), len(all)-1
		repeats := last >= 0 && all[last].Step != nil && all[last].With(s) && content(all[last].Step) == content(s)
		switch {
		case s.Role == trace.Chore && errors[s.Result()] && !marked && all[last].Step != nil && all[last].Role != trace.Chore:
		case repeats && s.Role == trace.Commit && all[last].Seq == s.Seq:
			all[last].marked = all[last].marked || marked // one request, for several partitions
		case repeats:
			if all[last].times, all[last].until = all[last].times+1, s.At; marked && !all[last].marked || s == t.shows.First() {
				all[last].Step, all[last].marked = s, marked
			}
		case echoing && seen[content(s)] && !marked:
			if all[last].Step != nil {
				all, last = append(all, entry{text: t.words(s, one, proc, true), echo: s.Seq}), last+1
			}
			all[last].times, all[last].until = all[last].times+1, s.At
		default:
			all = append(all, entry{Step: s, text: t.words(s, one, proc, seen[content(s)]), marked: marked, times: 1, since: s.At})
			if s.Failed() || s.Err != "" {
				echoing = echoing || seen[content(s)] || t.Stuck() && (s == final || final == nil && s.Kind == model.Exit)
				errors[s.Result()] = true
			}
			seen[content(s)], proc = true, s.Proc
		}
	}
	return all
}

// words says a step. It names its process if that is not the one of the line before.
func (t teller) words(s *trace.Step, one *trace.Record, before string, again bool) string {
	text := s.Name()
	if one == t.Record && s == t.shows.First() {
		text = s.Statement()
	}
	switch {
	case s.Role == trace.Delivery && s.Part.Topic != one.Topic:
		text += " from " + s.Part.Topic
	case s.Role == trace.Delivery && again:
		text += " again"
	case s.Kind == model.Crash && t.wasKilledBefore(s):
		text = strings.Replace(text, "killed", "killed again", 1)
	case s.Role == trace.Commit && s.Part.Topic != one.Topic:
		text += " of " + s.Part.Topic
	}
	if s.Result() != "" {
		text += ": " + s.Result()
	}
	several := (one == t.Record || t.Run.Hop.Pipeline != nil) && slices.ContainsFunc(t.Run.Steps, func(other *trace.Step) bool { return other.Proc != s.Proc })
	switch {
	case several && s.Role == trace.Delivery:
		text += " to " + s.Proc
	case several && s.Proc != before:
		text = s.Proc + ": " + text
	}
	if s.Role == trace.Delivery && len(s.Records) > 1 {
		text += fmt.Sprintf(", with %d more", len(s.Records)-1)
	}
	return text + t.details(s, one)
}

// details returns what a step leaves in the row of the story, and for which other record it does so.
func (t teller) details(s *trace.Step, one *trace.Record) (text string) {
	for _, c := range s.Changes {
		if c.Sink+" "+c.Place == t.Row && c.Fields() != nil && t.compared() && t.values(c.Fields()) != "" {
			text = ", now " + t.values(c.Fields())
		}
	}
	if c := t.removes(s); c != nil && one == t.Record {
		by := "it"
		if model.Verb(s.Op) == "insert" || model.Verb(s.Op) == "update" {
			by = "a DELETE in the same request"
		}
		text += "; " + by + " removes " + c.Place
	}
	if s.IdempotencyKey() != "" && s.KeyHeader() != "" {
		text += " (" + s.KeyHeader() + ")"
	}
	if s.Works() && !s.Concerns(one) && len(s.Records) > 0 {
		text += forWhom(s)
	}
	if one == t.Record && slices.Contains(t.removals, s) && t.removes(s) == nil && !does(s, model.Removes) {
		text += "; it overwrites the record"
	}
	return text
}

// forWhom names the first record of a step, and says if that is only inferred from its turn. That says nothing about a read of an object.
func forWhom(s *trace.Step) string {
	one := s.Records[0]
	inRow := func(c *trace.Change) bool { return c.Has(one) || c.Before.Has(one) }
	switch {
	case s.Has(one), trace.Mention(s.Key, one.Key) >= 0, slices.ContainsFunc(s.Changes, inRow):
		return " (for " + one.Position.String() + ")"
	case s.Server() == model.ObjectStore && !does(s, model.Replaces):
		return ""
	}
	return " (probably for " + one.Position.String() + ")"
}

// compared reports whether the values of the row are wrong. They are not if the row should not be there, or is missing.
func (t teller) compared() bool {
	return t.Run.Holds(t.Row) != nil && (!t.Same || t.UsualRun.Holds(t.Row) != nil)
}

// values returns the fields of the row of the story that the failure names, or else those that end otherwise than without
// faults.
func (t teller) values(fields map[string]string) string {
	const most = 3
	is, should := t.Run.Holds(t.Row), t.UsualRun.Holds(t.Row)
	names := slices.AppendSeq(slices.Collect(maps.Keys(is)), maps.Keys(should))
	slices.Sort(names)
	if slices.Contains(names, t.Broken.Field) {
		names = []string{t.Broken.Field}
	}
	var all []string
	for _, name := range slices.Compact(names) {
		hidden := func(value string) bool { return strings.HasPrefix(value, "#") || strings.Contains(value, "{id}") }
		if strings.HasPrefix(name, model.Outer) || t.Same && is[name] == should[name] || hidden(is[name]) && hidden(should[name]) {
			continue
		}
		switch value := fields[name]; {
		case value == "":
			all = append(all, "no "+name)
		case hidden(value):
			all = append(all, name+" set")
		default:
			all = append(all, name+"="+value)
		}
	}
	return strings.Join(all[:min(len(all), most)], " ")
}

func (e entry) String() string {
	switch {
	case e.times == 1:
		return e.text
	case e.Step == nil:
		return fmt.Sprintf("... %s like these, until %v", fit.Count(e.times, "more step"), e.until.Round(time.Second))
	case e.Failed():
		return fmt.Sprintf("%s (%d times in %v)", e.text, e.times, (e.until - e.since).Round(time.Millisecond))
	}
	return fmt.Sprintf("%s (%d times)", e.text, e.times)
}
