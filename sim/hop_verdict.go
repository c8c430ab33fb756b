package sim

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// Tally collects what runs that broke no claim have shown of a hop. A [Campaign] keeps one, for its [Conclusion].
//
// For Hopcheck's commands.
type Tally struct {
	d      delivery
	broken map[string]string // witnesses by property
	unsure map[string]bool   // properties that broke only by a short reference
	seen   sightings
	calm   []*model.History // runs without faults
	// acceptsPastEnd says that a commit past the end of the log leaves no doubt.
	acceptsPastEnd bool
}

// sightings are what the runs add to a tally. Other processes send theirs as JSON.
type sightings struct {
	Compared  int // runs
	Ruled     int // runs in which the rules were checked
	Doubt     string
	Unread    bool
	Faulty    []props.Holding // sinks that the first runs without faults do not have
	Questions []Question      // also about what is not claimed
	Hops      hopSightings
	Commits   commitSightings
}

func (s *sightings) add(more sightings) {
	s.Compared += more.Compared
	s.Ruled += more.Ruled
	s.Hops.add(more.Hops)
	s.Commits.add(more.Commits)
	s.Questions = props.WithQuestions(s.Questions, more.Questions...)
	s.Faulty = append(s.Faulty, otherSinks(more.Faulty, s.Faulty)...)
	if more.Doubt != "" && (s.Doubt == "" || more.Unread && !s.Unread) {
		s.Doubt, s.Unread = more.Doubt, more.Unread
	}
}

func otherSinks(all, known []props.Holding) []props.Holding {
	return slices.DeleteFunc(slices.Clone(all), func(sink props.Holding) bool {
		return slices.ContainsFunc(known, func(k props.Holding) bool { return k.Name == sink.Name })
	})
}

func (d delivery) tally() *Tally {
	t := &Tally{d: d, calm: d.runs, broken: make(map[string]string), unsure: make(map[string]bool)}
	t.seen.Doubt = d.lostAtOnePace()
	t.seen.Unread = t.seen.Doubt != ""
	t.seen.add(sightings{Doubt: d.future.doubt, Questions: d.droppedWithoutFaults()})
	return t
}

// droppedWithoutFaults asks about a sink in which each record has a row in one run without faults, and some record has none in
// another. That may be a rare race, which no later run shows again. Only this question has Rows as its answer, and does not block.
func (d delivery) droppedWithoutFaults() (all []Question) {
	for i := 0; i < len(d.runs) && d.any(uncounted); i++ {
		all = append(all, d.open(d.runs[i])...)
	}
	return slices.DeleteFunc(all, func(q Question) bool {
		return q.Blocks || len(q.Yes) == 0 || q.Yes[0].Sink.Rows == 0 || !slices.Contains(q.About, props.KindLost)
	})
}

// lostAtOnePace describes a record that is missing in one of the runs without faults, or returns "". No schedule
// repeats these runs, but what they show must not pass in silence.
func (d delivery) lostAtOnePace() string {
	for _, h := range d.runs {
		for _, f := range d.Account(h).Records {
			if f.Lost && len(f.Effects) == 0 {
				return fmt.Sprintf("%s has no effect in a run without faults whose input arrived with other timing, such as all at "+
					"once. The program drops records then, or writes them in a way that cannot be read", f.Position)
			}
		}
	}
	return d.doubt
}

// Add counts a run.
func (t *Tally) Add(h *model.History) {
	review := t.d.review(h)
	if review.Compared {
		t.seen.Compared++
	}
	if len(t.d.Rules) > 0 && props.RuleResult(h, t.d.Rules[0]) != nil {
		t.seen.Ruled++
	}
	t.seen.add(sightings{Faulty: otherSinks(review.Sinks, t.d.holdings), Questions: slices.Concat(review.Questions, t.d.Unwritten(h))})
	t.seen.Hops.add(t.d.hopsIn(h))
	t.seen.add(t.commitsIn(h))
	for _, f := range review.Records {
		if f.Unread {
			t.seen.add(sightings{Doubt: fmt.Sprintf("%s may be lost: %s", f.Position, f.Doubt), Unread: f.Unread})
		}
	}
}

// Holdings returns what the sinks hold without faults, and then the sinks that only other runs have.
func (t *Tally) Holdings() []props.Holding { return slices.Concat(t.d.holdings, t.seen.Faulty) }

// Broke notes how a property of World.Measured was broken. The first witness stays.
func (t *Tally) Broke(property, witness string) {
	if t.broken[property] == "" {
		t.broken[property] = witness
	}
}

// confirm replaces the witness of a property of World.Measured by that of a run which has had all checks.
func (t *Tally) confirm(property, witness string) {
	delete(t.unsure, property)
	t.broken[property] = witness
}

// markUnconfirmed notes that a property of World.Measured has held in such a run. Its answer is then "unknown".
func (t *Tally) markUnconfirmed(property string) {
	delete(t.broken, property)
	t.unsure[property] = true
}

// isUnconfirmed reports whether [Tally.markUnconfirmed] was called for a property.
func (t *Tally) isUnconfirmed(property string) bool { return t.unsure[property] }

// addQuestionsOf adds only the open questions of a run.
func (t *Tally) addQuestionsOf(h *model.History) { t.seen.add(sightings{Questions: t.d.open(h)}) }
