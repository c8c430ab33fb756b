package story

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cause"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
	"github.com/hopcheck/hopcheck/sim/internal/facts/replication"
	"github.com/hopcheck/hopcheck/sim/internal/util/lazy"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
)

// Tell returns the story of one way in which a run of a hop breaks a property. calm are runs without faults, the first
// one with the same input if possible; there may be none. A run with faults among them only serves to tell two causes apart.
// It returns nil if the failure is about no record and no row.
func Tell(h *model.History, broken props.Broken, calm ...*model.History) *Story {
	c := trace.Open(h, broken, calm...)
	if c == nil {
		return nil
	}
	t, s := teller{Case: c}, &Story{Subject: shown(subject(c)), Beside: beside(c)}
	widen := t.narrow(s)
	if c.Is(props.KindLost) {
		t.removals = follower{c.Run, c.Record}.removals()
	}
	if f := cause.Find(c); f != nil && (c.Run.Hop.Pipeline == nil || s.Hop != "") {
		t.shows = f.Steps
		t.follow()
		if s.Cause = t.describe(f); f.Hop != "" && s.Hop != "" {
			s.Hop, s.Blame = f.Hop, f.Hop+" sends the event too early for "+s.Hop
		}
	} else {
		t.follow()
		t.shows, s.Differences = t.odd(), t.differences()
	}
	widen()
	s.Lines, s.Entity = t.lines(s.Hop), t.entity()
	decisive := t.shows.Where(func(step *trace.Step) bool {
		return t.here(step) && step.Kind.Boundary() && step.Role != trace.Delivery
	})
	setting := s.Cause != nil && slices.Contains(causesInSettings, s.Cause.Name)
	step := decisive.First()
	if mayBeAnotherEvent := s.Cause == nil && s.Entity != nil && c.Is(props.KindStuck); !mayBeAnotherEvent {
		step = cmp.Or(step, c.Done())
	}
	if step != nil && step.Kind.Boundary() && !setting {
		s.Decisive = step.Seq
	}
	if write := t.shows.Where(func(step *trace.Step) bool { return !t.here(step) && step.Role == trace.Write }).First(); write != nil && !setting {
		s.Missing, s.Usual = write.Seq, c.UsualRun.History
	}
	return s
}

// causesInSettings get no line of code, because that of their steps is right.
var causesInSettings = []string{
	cause.SharedGroup, cause.NewGroup, cause.StartsAtEnd, cause.SlowPoll, cause.Evictions, cause.StateBehind, cause.SlowStart,
	cause.TwoReaders, cause.NoLastCommit,
}

// teller tells one story.
type teller struct {
	*trace.Case
	shows trace.Steps // what went wrong, the decisive step first. Those that are missing are of the usual record
	// removals have overwritten or removed an object or a row with the record, if that is lost.
	removals trace.Steps
}

// here reports whether a step is of the run that failed, and not of the usual record.
func (t teller) here(s *trace.Step) bool {
	return s.Concerns(t.Record) || slices.Contains(t.Run.Steps, s) && (!s.Concerns(t.Usual) || slices.ContainsFunc(t.Steps, s.Meets))
}

// odd returns the steps to look at if no cause is known.
func (t teller) odd() trace.Steps {
	if t.Stuck() {
		return t.Unresolved()[:min(len(t.Unresolved()), 1)]
	}
	removes := t.Run.Steps.Where(func(s *trace.Step) bool { return t.removes(s) != nil })
	writes := t.Steps.Where((*trace.Step).Effective)
	if slices.ContainsFunc(t.Run.Steps, func(s *trace.Step) bool { return replication.Reads(s.Op) }) {
		removes = removes.Where(t.Names) // the log still has the row of an outbox
	}
	if !t.Is(props.KindLost, props.KindStale) {
		removes = nil
	} else if last := t.lastRemoval(); last != nil && len(removes) == 0 {
		removes = trace.Steps{last}
	} else if own := writes.Where(t.Names).Last(); own != nil && len(removes) == 0 {
		removes = t.Rivals(own).After(own).Where(func(s *trace.Step) bool { return !s.Has(t.Record) })
	}
	first := cmp.Or(removes.First(), t.Unresolved().First(), t.Missing().First(), t.Extra().First(), writes.Where(t.Names).Last(), writes.Last())
	if first == nil {
		return nil
	}
	return trace.Steps{first}
}

// lastRemoval returns the step that has taken a lost record from the place that the failure names, or else from its last place. It may
// be nil.
func (t teller) lastRemoval() *trace.Step {
	named := t.removals.Where(func(s *trace.Step) bool { return t.NamesPlace(placeOf(s)) })
	last := cmp.Or(named.Last(), t.removals.Last())
	storesAgain := func(s *trace.Step) bool { return s.Effective() && s.Has(t.Record) && s.Seq > last.Seq }
	if last == nil || len(named) == 0 && slices.ContainsFunc(t.Steps, storesAgain) {
		return nil
	}
	return last
}

// removes returns the change by which a step removes a row of the record, or of one of the others.
func (t teller) removes(s *trace.Step) *trace.Change {
	for _, c := range s.Changes {
		if c.Does == model.Removes && c.Before.Fields() != nil && slices.ContainsFunc(append([]*trace.Record{t.Record}, t.Others...),
			func(one *trace.Record) bool { return trace.Mention(c.Before.Rows[0].ID, one.ID) >= 0 }) {
			return c
		}
	}
	return nil
}

func subject(c *trace.Case) string {
	if c.Row == "" {
		return c.Name()
	}
	server, row, _ := strings.Cut(c.Row, " ")
	if table, key, ok := strings.Cut(c.Row, " row "); ok {
		row = "row " + key + " of " + table
	} else if server == model.ObjectStore {
		row = "object " + row
	} else if server == "keys" {
		row = "key " + row[strings.Index(row, " ")+1:]
	}
	return row + ", and " + c.Name()
}

func beside(c *trace.Case) string {
	switch {
	case len(c.Usual.Steps) == 0:
		return ""
	case !c.Same:
		return "another record"
	case !c.Run.Faulty:
		return "with other input timing"
	}
	return "without faults"
}

func (t teller) describe(f *cause.Finding) *Cause {
	for _, s := range f.Steps {
		if !t.here(s) {
			f.Why = strings.ReplaceAll(f.Why, s.Name(), t.missingName(s))
		}
	}
	c := &Cause{Name: f.Name, Why: t.short(f.Why), Cure: f.Cure, Client: f.Client, Setting: f.Setting, Page: pageOf(f.Name)}
	if f.Or != "" {
		c.Or = &OtherCause{Name: f.Or, Why: t.short(f.OrWhy), Cure: cause.Named(f.Or).Cure, Page: pageOf(f.Or)}
	}
	return c
}

func (t teller) differences() (all []string) {
	if t.Guessed { // some steps may be for another event of its entity
		return nil
	}
	for _, sentence := range cause.Differences(t.Case) {
		for _, s := range t.Missing() {
			sentence = strings.ReplaceAll(sentence, s.Name(), t.missingName(s))
		}
		all = append(all, t.short(sentence))
	}
	return all
}

func pageOf(cause string) string {
	return "docs/reference/causes.md#" + strings.ReplaceAll(cause, " ", "-")
}

// short cuts the record's UUID in a text to its first part, and calls [shown]. The subject has the whole UUID.
func (t teller) short(text string) string {
	for _, one := range []*trace.Record{t.Record, t.Usual} {
		if start, _, long := strings.Cut(one.OwnID(), "-"); long && one.OwnID() != one.ID {
			text = strings.ReplaceAll(text, one.OwnID(), start+"-...")
		}
	}
	return shown(hash().ReplaceAllString(text, "$1..."))
}

// hash matches a digest, whose first letters are enough to tell it from another.
var hash = lazy.MustCompile(`\b([0-9a-f]{8})[0-9a-f]{32,}\b`)

// shown returns text of a program without control characters and credentials.
func shown(text string) string { return model.Printable(secret.Hide(text)) }
