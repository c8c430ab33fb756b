package exec

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/story"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
)

// shared is all that the runs of a test tell each other, mostly so that no wait is paid for twice. It is safe for concurrent use.
// Each worker has its own, and [notes] keep them alike.
type shared struct {
	planner *working // nil unless this process is a worker
	board   waits.Board
	nextID  atomic.Int64

	questions set // that are confirmed, by what they ask
	waited    set // schedules that have broken a property after the long wait
	problems  set // that are confirmed: see [Baseline.problemsIn]
	busy      set // names of processes that have kept the clock from jumping
	stretched set // names of threads: see [clock.Stretched]
	// failed says that the campaign has its failure, and only shrinks it or fills the table. With listsAll, it reports each problem.
	failed, listsAll atomic.Bool

	usefulRounds, wastedRounds atomic.Int64 // rounds after the first that counted, and those that were played again
	withdrawn                  atomic.Int64 // suspicions that a consumer has stopped
	unreset                    atomic.Bool  // --sink has printed rows that are not judged
	unconfirmed                atomic.Bool  // a run has waited for a confirmation of the replication stream, and none came

	mu      sync.Mutex
	late    time.Duration             // the longest wait that has mended a run
	ordered map[string]*model.History // runs without faults, by the order of their records
}

// set is one of texts.
type set struct{ members sync.Map }

func (s *set) add(text string) { s.members.Store(text, true) }

func (s *set) has(text string) bool {
	_, has := s.members.Load(text)
	return has
}

func (s *set) sorted() (all []string) {
	for text := range s.members.Range {
		all = append(all, text.(string))
	}
	slices.Sort(all)
	return all
}

// stretchedNames is [clock.Stretched] for all clocks that this process has heard of.
func (s *shared) stretchedNames() string {
	for name := range strings.SplitSeq(clock.Stretched(), ", ") {
		if name != "" {
			s.stretched.add(name)
		}
	}
	return strings.Join(s.stretched.sorted(), ", ")
}

// sawLate notes a wait that has mended a run, and returns the longest one so far.
func (s *shared) sawLate(wait time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.late = max(s.late, wait)
	return s.late
}

// inOrder returns the run without faults that has had an order, or nil. It first notes h as that run, unless h is nil.
func (s *shared) inOrder(order []int, h *model.History) *model.History {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ordered == nil {
		s.ordered = make(map[string]*model.History)
	}
	if h != nil {
		s.ordered[fmt.Sprint(order)] = h
	}
	return s.ordered[fmt.Sprint(order)]
}

// newQuestions returns what a run has seen for each question that is not confirmed yet.
func (s *shared) newQuestions(h *model.History) (seen []string) {
	for _, q := range sim.QuestionsIn(h) {
		if !s.questions.has(q.Asks) {
			seen = append(seen, q.Seen)
		}
	}
	return seen
}

// findings returns the broken properties of a history, or else its new questions.
func (s *shared) findings(broken []props.Broken, h *model.History) confirm.Facts {
	if len(broken) > 0 {
		return confirm.Facts{Broken: broken}
	}
	return confirm.Facts{Questions: s.newQuestions(h)}
}

// accept notes a failure that counts. A loss at a change of the leader does not end a campaign.
func (s *shared) accept(b *Baseline, h *model.History, played schedule.Schedule) {
	if s.listsAll.Load() {
		for _, problem := range b.problemsIn(h, played) {
			s.problems.add(problem)
		}
	}
	if !slices.ContainsFunc(played.Faults, func(f schedule.Fault) bool { return f.Verb == "leader" }) {
		s.failed.Store(true)
	}
}

// problemsIn returns each property that a run breaks, with its cause and its kinds of fault. A program that loses a refused
// write may be only slow after a kill.
func (b *Baseline) problemsIn(h *model.History, s schedule.Schedule) (all []string) {
	var verbs []string
	for _, f := range s.Faults {
		verbs = append(verbs, f.Verb)
	}
	verbs = slices.Compact(verbs)
	for _, broken := range slices.CompactFunc(b.found.World.Judge(h), func(x, y props.Broken) bool { return x.Property == y.Property }) {
		problem := fmt.Sprint(broken.Property, verbs)
		if told := story.Tell(h, broken, b.first); told != nil && told.Cause != nil {
			problem += ": " + told.Cause.Name
		}
		all = append(all, problem)
	}
	return all
}
