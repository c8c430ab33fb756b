package props

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Question is what only the author of a program can say. A run has lacked a result or had another value, and only a guess
// would excuse that. Until it is answered, the verdict is unknown.
type Question struct {
	// Asks is the question: "Is topic logs a dead-letter topic?" Seen is what the run has shown.
	Asks string `json:"asks"`
	Seen string `json:"seen"`
	// Yes and No are the statements that answer it. If one is empty, only a rule can give that answer.
	Yes []Correction `json:"yes,omitempty"`
	No  []Correction `json:"no,omitempty"`
	// About are the kinds of property that it leaves open.
	About []Kind `json:"about"`
	// Fails are those of About that would be broken but for the name of a sink, or because the only result was deleted. If one is
	// claimed, the test is not tested, strict or not.
	Fails []Kind `json:"fails,omitempty"`
	// Blocks says that runs without faults show the same. Nothing can be tested until it is answered.
	Blocks bool `json:"blocks,omitempty"`

	sink string // if it asks whether the rows of a record there matter
}

// Review is all that a run shows beside its broken properties.
type Review struct {
	Account
	// Compared is as [Delivery.Compares] says.
	Compared bool
	// Questions has each question once.
	Questions []Question
}

// Review reads a run once, for its account and its questions.
func (d Delivery) Review(h *model.History) Review {
	l := d.of(h).read(h)
	r := Review{Account: l.account(), Compared: l.compares()}
	for _, f := range r.Records {
		r.Questions = WithQuestions(r.Questions, f.asks...)
	}
	if l.audit.Ran() && unfinished(h) == nil {
		r.Questions = WithQuestions(r.Questions, slices.Concat(l.askLeftovers(), l.askOrphans())...)
	}
	var values []Question
	if r.Compared {
		values = l.askValues()
	} else if l.processedAll() {
		values = l.askDetours()
	}
	r.Questions = WithQuestions(r.Questions, slices.DeleteFunc(values, r.settles)...)
	return r
}

// settles reports whether the run has lost or repeated a record, and a question about values could only show the same.
func (a Account) settles(q Question) bool {
	return len(q.About) == 1 && slices.ContainsFunc(a.Records, func(f Fate) bool {
		return f.Lost && q.About[0] == KindLost || f.Repeated && q.About[0] == KindDuplicate
	})
}

// WithQuestions adds questions to a list. A question that is there already only gets what else it is about.
func WithQuestions(all []Question, more ...Question) []Question {
	for _, q := range more {
		i := slices.IndexFunc(all, func(known Question) bool { return known.Asks == q.Asks })
		if i < 0 {
			all = append(all, q)
			continue
		}
		if q.About[0] == KindLost && !slices.Contains(all[i].About, KindLost) { // it shows more than a duplicate does
			all[i].Seen = q.Seen
		}
		all[i].About, all[i].Fails = union(all[i].About, q.About), union(all[i].Fails, q.Fails)
	}
	return all
}

func union(a, b []Kind) []Kind {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

func ask(about Kind, seen, format string, args ...any) Question {
	return Question{Asks: model.Printable(fmt.Sprintf(format, args...)), Seen: model.Printable(seen), About: []Kind{about}}
}

func stating(role Role, sinks ...string) (all []Correction) {
	for _, name := range sinks {
		all = append(all, Correction{Sink: Sink{Name: name, Role: role}})
	}
	return all
}

func askDeadLetters(about Kind, seen, sink string) Question {
	format := "Does %s hold dead letters?"
	if isTopic(sink) {
		format = "Is %s a dead-letter topic?"
	}
	q := ask(about, seen, format, sink)
	q.Yes, q.No = stating(DeadLetters, sink), stating(Ignored, sink)
	return q
}

// askResults asks whether a sink holds results. A statement about one sink would make it the only one that counts, so the
// answer names the others too.
func (l *ledger) askResults(about Kind, seen, sink string) Question {
	q, all := ask(about, seen, "Does %s hold results?", sink), []string{sink}
	for _, other := range l.results() {
		if other != sink && !l.mayBeLog(other) && !l.statement(other).results() {
			all = append(all, other)
		}
	}
	q.Yes, q.No, q.sink = stating(Results, all...), stating(Ignored, sink), sink
	return q
}

func (l *ledger) askFallback(about Kind, seen, sink string) Question {
	q := l.askResults(about, seen, sink)
	q.Yes = q.Yes[:1] // a fallback does not replace the other sinks
	return q
}

// askLog asks in place of an accusation, if a sink has the name of a log. A topic "alerts" may as well have results.
func (l *ledger) askLog(about Kind, seen, sink string) Question {
	q := l.askResults(about, seen, sink)
	q.Fails = []Kind{about}
	return q
}

func askEmpty(seen, sink string) Question {
	q := ask(KindLost, seen, "Must %s be empty at the end?", sink)
	q.Yes, q.No = stating(Temporary, sink), stating(Ignored, sink)
	return q
}

func (l *ledger) askSkips(seen string) Question {
	q := ask(KindLost, seen, "Does the program skip some records on purpose, or store no ID for them?")
	q.Yes, q.No, q.Blocks = []Correction{{Filters: true}}, stating(Results, l.results()...), true
	return q
}

func (l *ledger) askLatest(seen, sink string) Question {
	q := ask(KindLost, seen, "Does %s keep only the latest row at each place?", sink)
	q.Yes, q.No, q.Blocks = []Correction{{Sink: Sink{Name: sink, Latest: true}}}, stating(Results, l.results()...), true
	return q
}

// askLeftovers asks about sinks that have rows at the end, and none without faults.
func (l *ledger) askLeftovers() (all []Question) {
	for _, sink := range l.sinks() {
		if left := l.left(sink); len(left) > 0 && l.learnt(sink).Emptied && l.statement(sink).Role == "" && !positionName.MatchString(sink) {
			all = append(all, askEmpty(fmt.Sprintf("%s is left in %s, which is empty at the end of runs without faults", left[0].Place, sink), sink))
		}
	}
	return all
}

// askDiffers has only the answer yes.
func (l *ledger) askDiffers(sink string, d deviation) Question {
	what, yes := d.field+" in", Sink{Name: sink, Varying: []string{d.field}}
	if d.field == "" || d.ofRows || !inner(d.field) || l.learnt(sink).Aside {
		what, yes = "the rows of", Sink{Name: sink, Role: Ignored}
	}
	q := ask(d.kind(), d.witness, "May %s %s differ after a fault?", what, sink)
	q.Yes = []Correction{{Sink: yes}}
	return q
}

// askValues asks about the values that differ from the reference.
func (l *ledger) askValues() (all []Question) {
	claims := slices.DeleteFunc(slices.Clone(l.Claims), func(c string) bool { return strings.HasPrefix(c, SameStateClaim) })
	same := Correction{Claims: append(claims, SameStateClaim)}
	for _, sink := range slices.DeleteFunc(l.sinks(), l.Pipeline.Link) {
		found := l.differences(sink)
		if l.purged(sink) {
			all = WithQuestions(all, l.askIfPurged(sink)...)
		} else if len(found) == 0 {
			all = WithQuestions(all, l.askFixed(sink)...)
		}
		for _, d := range found {
			q := l.askDiffers(sink, d)
			if q.No = []Correction{same}; l.role(sink) != Results || l.mayBeLog(sink) {
				q = l.askResults(d.kind(), d.witness, sink)
				q.About = append(q.About, map[bool]Kind{true: KindValues, false: KindTotals}[l.learnt(sink).IDs || l.learnt(sink).Aside || l.learnt(sink).Markers])
				if l.mayBeLog(sink) {
					q.Fails = q.About[1:]
				}
			}
			all = WithQuestions(all, q)
		}
	}
	return all
}

// askDetours asks if values differ from the reference, and only a guessed dead letter or fallback excuses that.
func (l *ledger) askDetours() (all []Question) {
	rows := l.detours()
	if slices.ContainsFunc(rows, func(r *row) bool { return !l.guessed(r.Target, l.role(r.Target)) }) {
		return nil
	}
	for _, value := range l.askValues() {
		sink := rows[0].Target
		seen := value.Seen + ". The run also has a row in " + sink
		q := askDeadLetters(value.About[0], seen, sink)
		if l.role(sink) != DeadLetters {
			q = l.askFallback(value.About[0], seen, sink)
		}
		q.About = append(q.About, KindTotals, KindValues)
		all = append(all, q)
	}
	return all
}

// Unwritten asks about each database of a run to which runs without faults commit nothing, unless a statement is about it.
// The verdict would say nothing of its tables.
func (d Delivery) Unwritten(h *model.History) (all []Question) {
	for _, db := range []struct{ key, name, sinks string }{
		{model.SQL, "database", "table *"}, {model.Redis, "Redis", keySinks + " *"}, {model.Mongo, "MongoDB", "collection *"},
	} {
		has := func(op string) bool {
			return anyEvent(h, func(e *model.Event) bool { return e.Kind == model.Observe && e.Op == op && e.Key == db.key })
		}
		if d.Reference == nil || !has(model.Table) || has(model.RowVersion) {
			continue
		}
		its := func(name string) bool { return sinkKind(name) == sinkKind(db.sinks) }
		known := slices.ContainsFunc(d.Sinks, func(s Sink) bool { return its(s.Name) })
		for name, sink := range d.Reference.all.Sinks {
			known = known || sink.Stored && its(name)
		}
		if !known {
			q := ask(KindLost, "a run has committed no write to it, so nothing in it is judged", "Does the program only read its %s?", db.name)
			q.Yes, q.No = stating(Ignored, db.sinks), stating(Results, db.sinks)
			all = append(all, q)
		}
	}
	return all
}
