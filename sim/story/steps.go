package story

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// mostRivals is how many writes of other records a story has on each side of an own write.
const mostRivals = 2

// steps returns those of the record, and the others that explain them.
func (t teller) steps() trace.Steps {
	all := slices.Concat(t.Steps, t.shows.Where(t.here))
	for _, other := range t.Others {
		all = append(all, other.Steps.In(trace.Write)...)
	}
	for _, s := range t.Steps.Where((*trace.Step).Effective).Where(t.Names) {
		rivals := t.Rivals(s)
		if before := rivals.Before(s); t.OfState() {
			all = append(all, before[max(len(before)-mostRivals, 0):]...)
		}
		if after := rivals.After(s); t.OfState() || t.Is(props.KindLost) {
			all = append(all, after[:min(len(after), mostRivals)]...)
		}
	}
	for _, s := range all { // what a process had read shows why it has removed too much
		if t.removes(s) != nil && s.Server() == model.Redis {
			reads := t.Run.Steps.In(trace.Read).Where(s.With).Before(s).Where(func(read *trace.Step) bool { return read.Key == s.Key })
			all = append(all, reads[max(len(reads)-1, 0):]...)
		}
	}
	all = append(all, t.upsets(all)...)
	slices.SortStableFunc(all, func(a, b *trace.Step) int { return cmp.Compare(a.Seq, b.Seq) })
	return slices.Compact(all)
}

// upsets returns what has happened to the processes of the record while it mattered.
func (t teller) upsets(steps trace.Steps) (all trace.Steps) {
	first, end := make(map[model.Incarnation]int64), int64(0)
	for _, s := range steps {
		end = max(end, s.Seq)
	}
	for _, s := range slices.Backward(t.Steps) {
		first[s.Incarnation()] = s.Seq
	}
	// After the last step, the end of a process matters only if it explains why no more steps come.
	open := t.Stuck() || len(t.Missing()) > 0
	over := t.Run.Unfinished()
	for _, s := range t.Run.Steps.In(trace.Upset) {
		since, has := first[s.Incarnation()]
		closes := s.Leaves() && slices.ContainsFunc(t.Upsets(s), func(next *trace.Step) bool { return next.Kind == model.Exit && (over == nil || next.Seq < over.Seq) })
		if (has && s.Seq > since || len(t.Steps.In(trace.Delivery)) == 0) && (s.Seq < end || open) && !closes && (over == nil || s.Seq < over.Seq) {
			all = append(all, s)
		}
	}
	return all
}

// entry is one line of a column.
type entry struct {
	*trace.Step        // nil for a remark
	text        string // what it did, and its result
	marked      bool
	times       int
	until       time.Duration
}

// column returns the entries for some steps. Steps that repeat earlier ones are counted, and not shown again.
func (t teller) column(steps trace.Steps, one *trace.Record) (all []entry) {
	allowed := 2
	if t.Stuck() {
		allowed = 1
	}
	seen, proc, echoing := make(map[string]int), "", false
	for _, s := range steps {
		e := entry{Step: s, marked: one == t.Record && slices.Contains(t.shows, s), times: 1}
		same := s.Name() + s.Result() + t.details(s, one)
		if s.Role == trace.Chore && seen[s.Refusal()] > 0 {
			continue
		}
		last := len(all) - 1
		switch {
		case last >= 0 && all[last].Step != nil && all[last].With(s) && all[last].Name()+all[last].Result()+t.details(all[last].Step, one) == same:
			all[last].times, all[last].until, all[last].marked = all[last].times+1, s.At, all[last].marked || e.marked
			continue
		case echoing && seen[same] >= allowed && !e.marked:
			if all[last].Step != nil {
				all, last = append(all, entry{}), last+1
			}
			all[last].times++
			all[last].text = fmt.Sprintf("... %s like these, until %v", trace.Count(all[last].times, "more step"), s.At.Round(time.Second))
			continue
		}
		e.text = t.words(s, one, proc, seen[same] > 0)
		seen[same]++
		if s.Failed() || s.Err != "" {
			seen[s.Refusal()], echoing = len(s.Refusal()), echoing || !t.Stuck() || s.Kind == model.Exit || slices.Contains(one.Unresolved(), s)
		}
		all, proc = append(all, e), s.Proc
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
	case s.Result() != "":
		text += ": " + s.Result()
	}
	several := one == t.Record && slices.ContainsFunc(t.Run.Steps, func(other *trace.Step) bool { return other.Proc != s.Proc })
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
		if c.Sink+" "+c.Place == t.Row && c.Fields() != nil && t.values(c.Fields()) != "" {
			text = ", now " + t.values(c.Fields())
		}
	}
	if c := t.removes(s); c != nil && one == t.Record {
		text += "; it removes " + c.Place
	}
	if s.IdempotencyKey() != "" && s.Setting != "" {
		text += " (" + s.Setting + ")"
	}
	if s.Works() && !s.Concerns(one) && len(s.Records) > 0 {
		text += " (for " + s.Records[0].Position.String() + ")"
	}
	return text
}

// values returns the fields of the row of the story that end otherwise than without faults.
func (t teller) values(fields map[string]string) string {
	const most = 3
	is, should := t.Run.Holds(t.Row), t.UsualRun.Holds(t.Row)
	names := slices.AppendSeq(slices.Collect(maps.Keys(is)), maps.Keys(should))
	slices.Sort(names)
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
	case e.Step == nil || e.times == 1:
		return e.text
	case e.Failed():
		return fmt.Sprintf("%s (%d times in %v)", e.text, e.times, (e.until - e.At).Round(time.Millisecond))
	}
	return fmt.Sprintf("%s (%d times)", e.text, e.times)
}
