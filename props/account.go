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
	underWay   []repeat // to another program of a pipeline
	short      []string // the sinks that lack its rows
	expired    []string // those that lack only rows which were deleted
	asks       []Question
	withheld   []Deed // from programs that share a group
}

// ask notes a question. If it is about a loss, that loss is in doubt.
func (f *Fate) ask(q Question) {
	if f.Unknown, f.asks = true, append(f.asks, q); q.About[0] == KindLost {
		f.Doubt = cmp.Or(f.Doubt, q.Seen)
	}
}

// seen begins a sentence about the record: "orders/0@7 has no effect anywhere".
func (f *Fate) seen(format string, args ...any) string {
	return fmt.Sprintf("%s has %s", f.Position, fmt.Sprintf(format, args...))
}

func (f Fate) written() bool { return len(f.Effects) > 0 }

// repeat are rows of a record that should not all be there.
type repeat struct {
	says   string // "2 effects in topic invoices"
	rows   []*row
	unless *Correction
}

// Account compares what the sinks hold at the end of a run with what they should hold.
func (d Delivery) Account(h *model.History) (a Account) { return d.of(h).read(h).account() }

func (l *ledger) account() (a Account) {
	j := judge{ledger: l, all: l.sinks(), resultSinks: l.results(), waiting: l.waiting(), rested: l.Rest > 0 && unfinished(l.h) == nil}
	j.logs = slices.DeleteFunc(slices.Clone(j.resultSinks), func(sink string) bool { return !l.mayBeLog(sink) })
	if a.Sinks = l.inventory(); !l.audit.Ran() || l.Reference != nil && len(j.resultSinks) == 0 {
		return a
	}
	if slices.ContainsFunc(j.resultSinks, l.remembers) {
		j.sameMemory = l.undisturbed()
	}
	for _, s := range l.sources {
		a.Records = append(a.Records, j.fate(s))
	}
	j.checkSharedGroups(a.Records)
	return a
}

// judge finds the fates of records.
type judge struct {
	*ledger
	all, resultSinks []string
	logs             []string          // those of resultSinks that may be logs
	waiting          map[string]string // topics by ID
	sameMemory       map[*source]bool
	rested           bool
}

func (j judge) fate(s *source) Fate {
	f := Fate{ID: s.id, Position: s.Position, appended: s.seq, answer: s.answer}
	results, dead := j.rowsAs(s, Results), j.rowsAs(s, DeadLetters)
	dead = slices.DeleteFunc(dead, func(r *row) bool { return j.abandoned(s, r.Target) })
	for _, r := range slices.Concat(results, dead) {
		f.Effects = append(f.Effects, r.Effect)
	}
	want, exact := j.expected(s)
	f.DeadLetter, f.Filtered = len(dead) > 0, (j.Filters || s.optional) && exact && want.Rows == nil
	var short []string // sinks
	for _, sink := range j.all {
		if role := j.role(sink); role == Results || role == DeadLetters {
			if j.compare(&f, s, sink) || j.lacksChange(&f, s, sink) {
				short = append(short, sink)
			}
		}
	}
	if len(dead) > 0 && len(results) > 0 && s.resent == nil && len(s.events) < 2 && j.Reference != nil && len(want.Rows[dead[0].Target]) == 0 {
		if own := j.replacedByLetters(s, dead, results); len(own) > 0 {
			j.repeat(&f, repeat{says: "a result in " + own[0].Target + " and a dead letter in " + dead[0].Target, rows: []*row{own[0], dead[0]}}, dead[:1])
		}
	}
	if two := j.inTwoSinks(s, len(short) == 0); two != nil && len(j.besides(two[0], two)) == len(two) {
		j.repeat(&f, repeat{says: "a result both in " + two[0].Target + " and in " + two[1].Target, rows: two}, two[1:])
	}
	f.Repeated, f.fallback, f.short = len(f.repeats) > 0, j.fallback(s, short), short
	switch unexcused := j.unexcused(s, dead, short); {
	case len(unexcused) > 0:
		f.short, f.lacks = unexcused, "no effect in "+list(unexcused)+", and no dead letter of its own"
		j.conclude(&f, s, unexcused)
	case s.failed() && j.staged(s):
		j.concludeBrokenOff(&f, s, dead, short)
	case f.DeadLetter:
		j.askIfParked(&f, s, dead, short)
		f.lacks = ""
	case f.Filtered, f.fallback != "" && j.role(f.fallback) == Results:
		f.lacks = ""
	case s.failed():
		j.concludeFailed(&f, s, short)
	case len(short) == 0 && j.due(s) && j.lacksOnlyLogs(s): // compare has asked about them
	case !j.hasResult(s, j.resultSinks) && len(f.expired) == 0:
		j.lacksAll(&f, s, short)
		j.conclude(&f, s, j.all)
	case len(short) > 0:
		j.conclude(&f, s, short)
	case j.due(s):
		j.askIfUnmarked(&f, s)
		j.askIfUncounted(&f, s)
	}
	j.askIfExpired(&f, s)
	j.askIfSetAside(&f, s)
	j.askIfDecidedAgain(&f, s)
	j.askAboutDecisions(&f)
	j.nameEvent(&f, s, f.short)
	j.nameRequest(&f, s)
	return f
}

// repeat adds rows that are too many to f. It asks instead if their sink may have no results and no dead letters.
func (j judge) repeat(f *Fate, x repeat, extra []*row) {
	for _, r := range slices.Concat(extra, x.rows) {
		switch sink := r.Target; {
		case j.guessed(sink, DeadLetters):
			f.ask(askDeadLetters(KindDuplicate, f.seen("%s", strings.Replace(x.says, "a dead letter in", "a row in", 1)), sink))
			return
		case slices.Contains(j.logs, sink):
			f.ask(j.askLog(KindDuplicate, f.seen("%s", x.says), sink))
			return
		}
	}
	f.repeats = append(f.repeats, x)
	for _, r := range extra {
		f.Extra = append(f.Extra, r.Effect)
	}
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
	if j.role(sink) == DeadLetters { // each event and each partner may have one
		held, _ := s.in(sink)
		if partners, _ := j.ofPartners(s, held); partners > 0 {
			most = max(most, len(j.letters(s, held)))
		}
		most = max(most, len(s.events))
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
		strictly, tooMany := missing, len(extra) > 0
		if missing = max(known.Least-has, 0); len(held) <= known.Most && distinct(held, known.Carried) {
			extra = nil
		}
		seen := f.seen("%s in %s, and %d without faults. Its rows there depend on earlier records", plural(has, "row"), sink, least)
		if f.Unknown = f.Unknown || strictly > 0; strictly > missing && j.due(s) && !f.DeadLetter {
			f.ask(j.askResults(KindLost, seen, sink))
		} else if tooMany && extra == nil {
			f.ask(j.askResults(KindDuplicate, seen, sink))
		}
	}
	if j.staged(s) {
		least, most, missing, extra = j.inStages(f, s, sink, counts{least, most, missing, extra})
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
		x.unless = j.unlessKeyed(held)
		if j.Pipeline.Link(sink) {
			f.underWay = append(f.underWay, x)
		} else {
			j.repeat(f, x, extra)
		}
	}
	if j.Pipeline.Link(sink) && sinkKind(sink) != TopicSink { // a request without a response may have done its work
		return false
	}
	if missing == 0 || j.role(sink) == DeadLetters && j.succeeded(s) {
		return false
	}
	if missing <= len(j.expired(s, sink)) {
		f.expired = append(f.expired, sink)
		return false
	}
	if slices.Contains(j.logs, sink) && !s.failed() {
		if j.due(s) && !f.DeadLetter {
			f.ask(j.askLog(KindLost, f.seen("%d of %s in %s", least-missing, plural(least, "row"), sink), sink))
		}
		return false
	}
	if f.lacks == "" {
		f.lacks = "no effect in " + sink
		if has > 0 {
			f.lacks = fmt.Sprintf("%d of %d rows in %s", least-missing, least, sink)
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

// lacksOnlyLogs reports whether a record has no result, but its ID is expected only in sinks that may be logs. Its real
// result is then one without an ID, such as a sum or a delete.
func (j judge) lacksOnlyLogs(s *source) bool {
	want, _ := j.expected(s)
	required := func(sink string) bool { return len(want.Rows[sink]) > 0 && !j.learnt(sink).Uncounted }
	return slices.ContainsFunc(j.logs, required) && !j.hasResult(s, j.resultSinks) && !slices.ContainsFunc(j.resultSinks, func(sink string) bool {
		return j.statement(sink).results() || want.Rows[sink] != nil && !slices.Contains(j.logs, sink)
	})
}

// lacksAll describes a record without any result. short are the sinks where it should have one.
func (j judge) lacksAll(f *Fate, s *source, short []string) {
	if stated := slices.DeleteFunc(slices.Clone(j.resultSinks), func(sink string) bool {
		return !j.statement(sink).results()
	}); len(short) == 0 {
		short = stated
	}
	f.lacks = "no effect anywhere"
	if len(short) == 1 || len(short) > 1 && len(s.rows) > 0 {
		f.lacks = "no effect in " + list(short)
	}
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
