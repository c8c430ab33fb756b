package claims

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
)

// Tally collects what the passing runs of a hop have shown: those that broke no claim. A campaign keeps one, and concludes from its answers.
type Tally struct {
	Behaviour Behaviour
	// Baseline is that of Behaviour, or else the campaign's first run without faults.
	Baseline []*model.History
	Seen     Observations
	// AcceptsPastEnd says that a commit past the end of the log leaves no doubt.
	AcceptsPastEnd bool

	// broken is for the properties that are only measured (World.Measured). It has, by name, a witness for each that has broken: a
	// sentence that says how.
	broken map[string]string
	// unconfirmed has those that broke in a run, but then held in its replay with the whole baseline.
	unconfirmed map[string]bool
}

// Observations are what the runs add to a tally. Other processes send theirs as JSON.
type Observations struct {
	// Compared counts the runs whose values were compared with the baseline, and Ruled those whose rules were checked.
	Compared, Ruled int
	// Doubt says why a record may be lost, although no run shows that, as when a sink cannot be read.
	Doubt string
	// Faulty are the sinks that only runs with faults have written to, such as a dead-letter topic.
	Faulty []props.Holding
	// Questions are all open questions, also those about what is not claimed.
	Questions []props.Question
	// Hops is for the programs of a pipeline, and Commits has wrong commits.
	Hops    programObservations
	Commits commitObservations
	Poison  poisonObservations
	Topics  topicObservations
	// Filled has the risks that need no answer, because the program fills that topic or store itself after a fault.
	Filled []string
}

// Add adds more to s. The first doubt stays.
func (s *Observations) Add(more Observations) {
	s.Compared += more.Compared
	s.Ruled += more.Ruled
	s.Hops.add(more.Hops)
	s.Commits.add(more.Commits)
	s.Poison.add(more.Poison)
	s.Topics.add(more.Topics)
	for _, risk := range more.Filled {
		s.Filled = collection.Including(s.Filled, risk)
	}
	s.Questions = s.withoutFilled(props.WithQuestions(s.Questions, more.Questions...))
	s.Faulty = append(s.Faulty, otherSinks(more.Faulty, s.Faulty)...)
	s.Doubt = cmp.Or(s.Doubt, more.Doubt)
}

// otherSinks returns those of all whose names are not among known.
func otherSinks(all, known []props.Holding) []props.Holding {
	return slices.DeleteFunc(slices.Clone(all), func(sink props.Holding) bool {
		return slices.ContainsFunc(known, func(k props.Holding) bool { return k.Name == sink.Name })
	})
}

// NewTally returns a tally that has only the doubts and the questions of the baseline.
func (b Behaviour) NewTally() *Tally {
	t := &Tally{Behaviour: b, Baseline: b.Baseline, broken: make(map[string]string), unconfirmed: make(map[string]bool)}
	t.Seen.Add(Observations{Doubt: b.LostAtOnePace(), Questions: slices.Concat(b.FirstQuestions, b.droppedWithoutFaults())})
	return t
}

// droppedWithoutFaults returns a question for each sink in which all records have a row in one baseline run, but not in another. That
// may be a rare race, which no later run shows again.
func (b Behaviour) droppedWithoutFaults() (all []props.Question) {
	if !b.HasSink(IsUncounted) {
		return nil
	}
	for _, h := range b.Baseline {
		all = append(all, b.OpenQuestions(h)...)
	}
	return slices.DeleteFunc(all, func(q props.Question) bool { return !asksAboutDroppedRows(q) })
}

// asksAboutDroppedRows recognizes such a question. No other one is about a loss, does not block, and is answered by a number of rows.
func asksAboutDroppedRows(q props.Question) bool {
	return slices.Contains(q.About, props.KindLost) && !q.Blocks && len(q.Yes) > 0 && q.Yes[0].Sink.Rows != 0
}

// LostAtOnePace describes a record that is missing in one of the runs without faults, or returns "". No schedule
// repeats these runs, but what they show must not pass in silence.
func (b Behaviour) LostAtOnePace() string {
	for _, h := range b.Baseline {
		for _, f := range b.Account(h).Records {
			if f.Lost && len(f.Effects) == 0 {
				return fmt.Sprintf("%s has no effect in a run without faults whose input arrived with other timing, such as all at "+
					"once. The program drops records then, or writes them in a way that cannot be read", f.Position)
			}
		}
	}
	return b.Doubt
}

// Add adds what a passing run shows.
func (t *Tally) Add(h *model.History) {
	review := t.Behaviour.CachedReview(h)
	if review.Compared {
		t.Seen.Compared++
	}
	if len(t.Behaviour.Rules) > 0 && props.RuleResult(h, t.Behaviour.Rules[0]) != nil {
		t.Seen.Ruled++
	}
	t.Seen.Add(Observations{
		Faulty:    otherSinks(review.Sinks, t.Behaviour.Holdings),
		Questions: slices.Concat(review.Questions, t.Behaviour.Unwritten(h)),
		Topics:    t.Behaviour.topicsIn(review.Records),
		Filled:    t.filledIn(h),
	})
	t.Seen.Hops.add(t.Behaviour.hopsIn(h))
	t.Seen.Poison.add(t.Behaviour.poisonIn(h))
	t.Seen.Add(t.commitsIn(h))
	for _, f := range review.Records {
		if f.Unread {
			t.Seen.Add(Observations{Doubt: fmt.Sprintf("%s may be lost: %s", f.Position, f.Doubt)})
		}
	}
}

// Holdings returns what the sinks hold without faults, and then the sinks that only other runs have.
func (t *Tally) Holdings() []props.Holding { return slices.Concat(t.Behaviour.Holdings, t.Seen.Faulty) }

// Broke notes how a property of World.Measured was broken. The first witness stays.
func (t *Tally) Broke(property, witness string) {
	if t.broken[property] == "" {
		t.broken[property] = witness
	}
}

// Confirm replaces the witness of a property of World.Measured by that of a replay, in which package policy has confirmed the
// failure.
func (t *Tally) Confirm(property, witness string) {
	delete(t.unconfirmed, property)
	t.broken[property] = witness
}

// MarkUnconfirmed notes that such a replay has not confirmed the failure of a property. Its answer is then "unknown".
func (t *Tally) MarkUnconfirmed(property string) {
	delete(t.broken, property)
	t.unconfirmed[property] = true
}

// IsUnconfirmed reports whether [Tally.MarkUnconfirmed] was called for a property.
func (t *Tally) IsUnconfirmed(property string) bool { return t.unconfirmed[property] }

// AddQuestionsOf adds only the open questions of a run.
func (t *Tally) AddQuestionsOf(h *model.History) {
	t.Seen.Add(Observations{Questions: t.Behaviour.OpenQuestions(h)})
}
