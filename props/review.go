package props

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
	"github.com/hopcheck/hopcheck/props/internal/explain"
	"github.com/hopcheck/hopcheck/props/internal/list"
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
	// Parked is such as "table outbox where status = 'FAILED'" if it is lost in that state, which only a rejection would excuse.
	Parked string
	// Waits is the topic of [Delivery].Reads in which it waits for its rows.
	Waits string
	// Effects are its results and dead letters, and Extra those among them that are too many.
	Effects, Extra []Effect
	// Overwritten is the Seq of the call that replaced or removed a row that it lacks, or 0.
	Overwritten int64
}

func fateOf(v *excuse.Verdict) Fate {
	s := explain.SubjectOf(v)
	f := Fate{
		ID: v.ID, Position: s.Position, Lost: v.Lost, Repeated: v.Repeats != nil, Partial: v.Partial, Unknown: v.Unknown, Waits: v.Waits, Parked: s.Parked,
		DeadLetter: len(v.Dead) > 0, Filtered: v.Filtered, Effects: list.Map(slices.Concat(v.Results, v.Dead), effectOf), Overwritten: s.Overwritten,
	}
	for _, d := range v.Repeats {
		f.Extra = append(f.Extra, list.Map(d.Extra, effectOf)...)
	}
	if q := v.Doubt(); q != nil {
		f.Doubt, f.Unread = model.Printable(explain.Seen(v.Run, q)), q.Reason == excuse.Unread
	}
	return f
}

// Account compares what the sinks hold at the end of a run with what they should hold.
func (d Delivery) Account(h *model.History) Account {
	run := d.run(h)
	return Account{list.Map(excuse.Records(run), fateOf), holdingsOf(run)}
}

// Review is all that a run shows beside its broken properties.
type Review struct {
	Account
	// Compared is as [Delivery.Compares] says. It is also true if the dead letters and fallbacks of the run explain its values.
	Compared bool
	// Questions has each question once.
	Questions []Question
}

// Review reads a run once, for its account and its questions.
func (d Delivery) Review(h *model.History) Review {
	run := d.run(h)
	records := excuse.Records(run)
	compared := excuse.Compares(run) || excuse.DetoursExplainValues(run)
	return Review{Account{list.Map(records, fateOf), holdingsOf(run)}, compared, questionsOf(run, excuse.Questions(run, records))}
}

// Unwritten asks about each database of a run to which runs without faults commit nothing, unless a statement is about it.
// The verdict would say nothing of its tables.
func (d Delivery) Unwritten(h *model.History) (all []Question) {
	run := d.read(h)
	return questionsOf(run, excuse.UnwrittenDatabases(run))
}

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
	// Blocks says that runs without faults show the same. Nothing can be tested until it is answered.
	Blocks bool `json:"blocks,omitempty"`
	// Hint says how the test can do without the question. It may be empty.
	Hint string `json:"hint,omitempty"`
}

func questionsOf(run *baseline.Run, all []*excuse.Question) []Question {
	kinds := func(names []string) []Kind { return list.Map(names, func(name string) Kind { return Kind(name) }) }
	return WithQuestions(nil, list.Map(all, func(q *excuse.Question) Question {
		asks, yes, no := explain.Ask(run, q)
		return Question{
			Asks: model.Printable(asks), Seen: model.Printable(explain.Seen(run, q)), Yes: list.Map(yes, correctionOf), No: list.Map(no, correctionOf),
			About: kinds(q.About), Blocks: q.Blocks, Hint: explain.Hint(q),
		}
	})...)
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
		all[i].About = list.Set(all[i].About, q.About)
	}
	return all
}

// Correction is the statement that corrects a guess.
type Correction struct {
	// If says when to make it: "the server drops repeated requests by a key". Uncovers says what is then no longer
	// checked. Both are empty in the answers to a [Question].
	If       string `json:"if"`
	Uncovers string `json:"uncovers,omitempty"`
	// Sink is the statement, unless it is Filters or Claims (see [Delivery]), or one of the later fields.
	Sink    Sink     `json:"sink,omitzero"`
	Filters bool     `json:"filters,omitempty"`
	Claims  []string `json:"claims,omitempty"`
	// Input is a topic that needs samples, and Without a risk to accept.
	Input   string `json:"input,omitempty"`
	Without string `json:"without,omitempty"`
	// FirstRows is a file, and Objects a folder, with the data that the program looks up.
	FirstRows string `json:"first_rows,omitempty"`
	Objects   string `json:"objects,omitempty"`
	// Rule is the name of a rule to add, and Query its SQL.
	Rule  string `json:"rule,omitempty"`
	Query string `json:"query,omitempty"`
	// Seen is what the run shows in favour of the statement. It may be empty.
	Seen string `json:"seen,omitempty"`
}

// AnyField stands in the Key of a [Correction] if no field looks like an idempotency key.
const AnyField = explain.AnyField

func correctionOf(c explain.Correction) Correction {
	return Correction{
		If: c.If, Uncovers: c.Uncovers, Sink: sinkOf(c.Sink), Filters: c.Filters, Claims: c.Claims, Rule: c.Rule, Query: c.Query, Seen: c.Seen,
	}
}
