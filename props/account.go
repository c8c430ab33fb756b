package props

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Account says what became of each input record of a run. [Lost], [Duplicate] and the picture show it.
type Account struct {
	// Records are those with an ID. It is empty if the sinks were not read at the end, or if no sink has IDs.
	Records []Fate
	// Sinks are by name.
	Sinks []Holding
}

// Fate is what became of one record.
type Fate struct {
	ID       string
	Position model.Position
	// Lost: it is below the committed offset, lacks a row, and has no dead letter. Repeated: it has a row too often,
	// or both a result and a dead letter.
	Lost, Repeated bool
	// Partial: it is an HTTP request without 2xx, and has only some of its rows.
	Partial bool
	// Unknown says that one of these cannot be concluded. If the loss cannot, Doubt says why. Unread says that the
	// reason is data that could not be read.
	Unknown bool
	Doubt   string
	Unread  bool
	// DeadLetter: it has one. Filtered: the program skips it on purpose.
	DeadLetter, Filtered bool
	// Waits is the topic of [Delivery].Reads in which it waits for its rows.
	Waits string
	// Effects are its results and dead letters, and Extra those among them that are too many.
	Effects, Extra []Effect
	// Overwritten is the Seq of the call that replaced or removed a row that it lacks, or 0.
	Overwritten int64

	appended   int64
	answer     *model.Event
	lacks      string // "no effect in topic invoices"
	fallback   string // the sink that has what it lacks
	unlessLost *Correction
	repeats    []repeat
}

func (f Fate) written() bool { return len(f.Effects) > 0 }

// repeat are rows of a record that should not all be there.
type repeat struct {
	says   string // "2 effects in topic invoices"
	rows   []*row
	unless *Correction
}

// Account compares what the sinks hold at the end of a run with what they should hold.
func (d Delivery) Account(h *model.History) (a Account) {
	l := d.of(h).read(h)
	j := judge{ledger: l, all: l.sinks(), resultSinks: l.results(), waiting: l.waiting(), rested: d.Rest > 0 && unfinished(h) == nil}
	if a.Sinks = l.inventory(); !l.audit.Ran() || l.Reference != nil && len(j.resultSinks) == 0 {
		return a
	}
	if slices.ContainsFunc(j.resultSinks, l.remembers) {
		j.sameMemory = l.undisturbed()
	}
	for _, s := range l.sources {
		a.Records = append(a.Records, j.fate(s))
	}
	return a
}

// judge finds the fates of records.
type judge struct {
	*ledger
	all, resultSinks []string
	waiting          map[string]string // topics by ID
	sameMemory       map[*source]bool
	rested           bool
}

func (j judge) fate(s *source) Fate {
	f := Fate{ID: s.id, Position: s.Position, appended: s.seq, answer: s.answer}
	results, dead := j.rowsAs(s, Results), j.rowsAs(s, DeadLetters)
	for _, r := range slices.Concat(results, dead) {
		f.Effects = append(f.Effects, r.Effect)
	}
	want, exact := j.expected(s)
	f.DeadLetter, f.Filtered = len(dead) > 0, j.Filters && exact && want.Rows == nil
	var short []string // sinks
	for _, sink := range j.all {
		if role := j.role(sink); role == Results || role == DeadLetters {
			if j.compare(&f, s, sink) {
				short = append(short, sink)
			}
		}
	}
	if len(dead) > 0 && len(results) > 0 && s.resent == nil && j.Reference != nil && len(want.Rows[dead[0].Target]) == 0 {
		f.Extra = append(f.Extra, dead[0].Effect)
		f.repeats = append(f.repeats, repeat{
			"a result in " + results[0].Target + " and a dead letter in " + dead[0].Target, []*row{results[0], dead[0]},
			j.unlessIgnored(dead[0].Target, "dead letters"),
		})
	}
	if two := j.inTwoSinks(s, len(short) == 0); two != nil {
		f.Extra = append(f.Extra, two[1].Effect)
		f.repeats = append(f.repeats, repeat{
			"a result both in " + two[0].Target + " and in " + two[1].Target, two, j.unlessIgnored(two[1].Target, "results"),
		})
	}
	f.Repeated, f.fallback = len(f.repeats) > 0, j.fallback(s, short)
	switch {
	case f.DeadLetter || f.Filtered, f.fallback != "" && j.role(f.fallback) == Results:
		f.lacks = ""
	case s.failed():
		j.concludeFailed(&f, s, short)
	case !j.hasResult(s, j.resultSinks):
		j.lacksAll(&f, s, short)
		j.conclude(&f, s, j.all)
	case len(short) > 0:
		j.conclude(&f, s, short)
	}
	return f
}

// unlimited is the most rows of a record in a sink whose count is not known.
const unlimited = math.MaxInt

// allowed returns how many rows a record must and may have in a sink, and their fields if these are known.
func (j judge) allowed(s *source, sink string) (least, most int, rows []fields) {
	known, stated := j.learnt(sink), j.statement(sink)
	want, _ := j.expected(s)
	least, most = known.Least, max(known.Most, 1)
	switch rows = want.Rows[sink]; {
	case stated.Rows > 0 && j.role(sink) == Results:
		least, most = stated.Rows, stated.Rows
		if j.Filters && want.Rows != nil && rows == nil {
			least = 0
		}
	case stated.results() && !known.IDs: // a fallback
		all := 0
		for _, other := range j.resultSinks {
			all += j.learnt(other).Most
		}
		most = max(most, all)
	case known.Uncounted:
		if least, rows = min(least, 1), nil; !j.counted(sink) {
			most = unlimited
		}
	case want.Rows != nil:
		if least = len(rows); least > 0 && !known.Latest {
			most = least
		}
	}
	if known.Latest || len(rows) != most {
		rows = nil
	}
	if known.Latest {
		least = min(least, 1)
	}
	return least, most, rows
}

// counted reports whether it is known how many rows are too many in a sink. If chance decides which sink gets a
// record, runs disagree on each of them. But a record is still never twice in one.
func (l *ledger) counted(sink string) bool {
	known := l.learnt(sink)
	return !known.Uncounted || l.statement(sink).Rows > 0 || known.Most <= 1 && !slices.ContainsFunc(l.results(),
		func(other string) bool { return !l.learnt(other).Uncounted })
}

// compare adds to f what a record has too much or too little in a sink, and reports whether it has too little.
func (j judge) compare(f *Fate, s *source, sink string) bool {
	least, most, want := j.allowedPerRecord(s, sink)
	held, _ := s.in(sink)
	has, known := j.has(s, sink), j.learnt(sink)
	if known.onlySummaries(held) {
		has = 0
	}
	missing, extra, matched := match(want, held, known.Carried)
	if !matched || has != len(held) {
		missing, extra = max(least-has, 0), held[min(most, len(held)):]
	}
	if j.remembers(sink) && !j.sameMemory[s] {
		f.Unknown = f.Unknown || missing > 0
		if missing = max(known.Least-has, 0); len(held) <= known.Most && distinct(held, known.Carried) {
			extra = nil
		}
	}
	if len(extra) > 0 && j.statement(sink).Latest && (held[0].style == topic || held[0].style == appended) {
		extra = nil // the user says that its readers see only the last one
	}
	f.Unknown = f.Unknown || most == unlimited && has > 0
	if len(extra) > 0 {
		x := repeat{says: fmt.Sprintf("%d effects in %s", len(held), sink), rows: held}
		if len(held) <= most {
			x.says = "the same row twice in " + sink
		} else if most > 1 {
			x.says += fmt.Sprintf(", not %d", most)
		}
		if len(j.resultSinks) > 1 {
			x.unless = j.unlessIgnored(sink, "results")
		}
		f.repeats = append(f.repeats, x)
		for _, r := range extra {
			f.Extra = append(f.Extra, r.Effect)
		}
	}
	if missing == 0 || j.role(sink) == DeadLetters && j.succeeded(s) {
		return false
	}
	if f.lacks == "" {
		f.lacks = "no effect in " + sink
		if has > 0 {
			f.lacks = fmt.Sprintf("%d of %d rows in %s", least-missing, least, sink)
		}
		if len(j.resultSinks) > 1 {
			f.unlessLost = j.unlessIgnored(sink, "results")
		}
	}
	return true
}

// succeeded reports whether a record has a result that it does not have in the reference.
func (j judge) succeeded(s *source) bool {
	want, _ := j.expected(s)
	return slices.ContainsFunc(j.rowsAs(s, Results), func(r *row) bool { return len(want.Rows[r.Target]) == 0 })
}

// unmoved reports whether a record is still in a folder from which the program removes objects, as compaction does.
func (j judge) unmoved(s *source) bool {
	return slices.ContainsFunc(j.rowsAs(s, Results), func(r *row) bool {
		return r.style == object && !r.Replaced && slices.ContainsFunc(j.bySink[r.Target], func(other *row) bool {
			return other.in != nil && other.in.removed > 0
		})
	})
}

// lacksAll describes a record without any result. short are the sinks where it should have one.
func (j judge) lacksAll(f *Fate, s *source, short []string) {
	if stated := slices.DeleteFunc(slices.Clone(j.resultSinks), func(sink string) bool {
		return !j.statement(sink).results()
	}); len(short) == 0 {
		short = stated
	}
	f.lacks, f.unlessLost = "no effect anywhere", nil
	if len(short) == 1 || len(short) > 1 && len(s.rows) > 0 {
		f.lacks = "no effect in " + list(short)
	}
	if want, exact := j.expected(s); exact && want.Silent {
		f.unlessLost = &Correction{If: "the program skips some records on purpose", Filters: true}
	}
}

// conclude decides whether a record that lacks rows in some sinks is lost.
func (j judge) conclude(f *Fate, s *source, sinks []string) {
	log := j.audit.Log(j.Topic, s.Partition)
	compacted := j.Compacted && log != nil && j.stored(s) == nil
	reported := log != nil && s.Offset < log.Start && anyEvent(j.h, func(e *model.Event) bool {
		return e.Kind == model.Alert && e.Proc != "" && e.Seq > s.seq
	})
	if !j.due(s) || compacted || reported {
		return
	}
	if f.Waits = j.waiting[s.id]; f.Waits != "" && !j.rested {
		return
	}
	if f.Doubt, f.Unread = j.doubt(s, sinks); f.Doubt == "" && f.fallback != "" {
		f.Doubt = "its data went to " + f.fallback + " instead. If that sink holds results, state it"
	}
	if f.Doubt != "" {
		f.Unknown = true
		return
	}
	f.Lost = true
	for _, r := range s.rows {
		switch {
		case j.Reference == nil:
		case r.Replaced && j.role(r.Target) == Results && slices.Contains(sinks, r.Target) && !j.counts(r, s):
			f.Overwritten = r.until
			f.lacks = "no effect in " + r.Target + " any more: " + r.Place + " was overwritten or removed"
			f.unlessLost = &Correction{If: r.Target + " keeps only the latest", Sink: Sink{Name: r.Target, Latest: true}}
		case j.role(r.Target) == Ignored && j.statement(r.Target).Role == "" && r.style != topic:
			f.unlessLost = &Correction{If: r.Target + " holds dead letters", Sink: Sink{Name: r.Target, Role: DeadLetters}}
		}
	}
}

// doubt says why a record that seems to lack rows in some sinks may not be lost.
func (j judge) doubt(s *source, sinks []string) (why string, unread bool) {
	if len(j.audit.Failed) > 0 {
		return "something could not be read at the end of the run", true
	}
	want, exact := j.expected(s)
	for _, sink := range j.all {
		known, role := j.learnt(sink), j.role(sink)
		// A record that is found without faults does not hide in a sink that never shows IDs.
		if role == DeadLetters || role == Results && slices.Contains(sinks, sink) && (known.IDs || want.Rows == nil) {
			trusted := role == Results && known.Sealed && known.Unread == "" && known.Least > 0 && j.named(sink)
			if why := cmp.Or(known.Unread, j.unread(sink, false)); why != "" && !trusted {
				return why, true
			}
		}
	}
	if left := j.rowsAs(s, Temporary); len(left) > 0 && !(j.rested && left[0].stored) { // no relay will take it any more
		return "it is left in " + model.Printable(left[0].Place) + ", which the program removes in runs without faults", false
	}
	optional := !slices.ContainsFunc(sinks, func(sink string) bool { return j.learnt(sink).Least > 0 || j.statement(sink).Rows > 0 })
	if optional && want.Rows != nil && j.hasResult(s, j.resultSinks) && (j.succeeded(s) || j.unmoved(s)) {
		return "it has a result in another sink than without faults", false
	}
	if j.Filters && (!exact || want.Silent) && !j.hasResult(s, j.resultSinks) {
		return "runs without faults do not agree on whether it is filtered", false
	}
	return "", false
}

// named reports whether all data in a sink has an ID, at least in its name.
func (l *ledger) named(sink string) bool {
	return !slices.ContainsFunc(l.bySink[sink], func(r *row) bool { return !r.Replaced && len(r.of) == 0 })
}

func (l *ledger) unlessIgnored(sink, holds string) *Correction {
	if s := l.statement(sink); s.Role != "" || s.Rows > 0 || l.Reference == nil {
		return nil
	}
	return &Correction{If: sink + " holds no " + holds, Sink: Sink{Name: sink, Role: Ignored}}
}

// waiting returns the records that are in one of the program's own topics, and that no group has committed there.
func (l *ledger) waiting() map[string]string {
	all := make(map[string]string)
	for _, name := range l.Reads {
		for _, log := range l.audit.Topic(name) {
			done := int64(0)
			for _, c := range l.audit.Commits {
				if c.Topic == name && c.Partition == log.Partition {
					done = max(done, c.Offset)
				}
			}
			for r := range log.Committed() {
				for id := range strings.SplitSeq(r.ID, And) {
					if r.Offset >= done {
						all[id] = name
					}
				}
			}
		}
	}
	return all
}
