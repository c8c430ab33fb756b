package exec

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/round"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/supervise"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/waits"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// maxRoundsPerRun is how many schedules share a run. Each round reads the output of all earlier ones again.
const maxRoundsPerRun = 20

// maxExcessReplayedRounds is by how many the rounds that must be played again may outnumber those that count.
const maxExcessReplayedRounds = 3

// canHaveRounds reports whether the program's runs can have several rounds. Each record must have its own rows, each
// program one process, and the input one place. If the records were made to outlast the first commit, they may not outlast
// another. A rule must not see the rows of earlier rounds.
func canHaveRounds(config *Config, known *discoveredProgram, firstRun writeStats) bool {
	d, source := known.hop.Delivery, known.hop.World.Hop.Source
	ownRows := known.profile().BaselineFitsAnyInput() && round.Separable(known.firstBaselineHistory) && firstRun.WritesVisibleInRequests
	separateResults := ownRows && !d.Compacted && len(d.Rules) == 0
	oneProcess := len(known.hop.World.Procs()) == max(len(config.Members), 1)
	worksLater := known.profile().Timing.AfterLastCommit() > 0
	endsAtCommit := !worksLater && (d.Rest == 0 || config.isPipeline() && !firstRun.ReadsReplicationStream)
	oneSource := len(source.Others()) == 0 && source.Later == nil
	plainInput := oneSource && known.RecordsPerRun == config.Hop.Records
	suitableProgram := separateResults && oneProcess && endsAtCommit
	return suitableProgram && plainInput && !hasLargeRequests(known.firstBaselineHistory)
}

// hasLargeRequests reports whether a run sends so much that the servers would need too much memory for many rounds of it.
func hasLargeRequests(h *model.History) bool {
	const most = 8 << 20
	var bytes int64
	for _, e := range h.Events() {
		if e.Kind == model.Request || e.Kind == model.Call {
			bytes += e.Bytes
		}
	}
	return bytes > most
}

// roundCounts counts the rounds after the first of a run: those that have counted, and those that were played again.
type roundCounts struct{ conclusiveRounds, replayedRounds atomic.Int64 }

// allowMoreRounds reports whether rounds are possible, and have not mostly been wasted.
func (c *roundCounts) allowMoreRounds(fit *round.Fit) bool {
	return fit != nil && c.replayedRounds.Load() < maxExcessReplayedRounds+c.conclusiveRounds.Load()
}

// runPool is a [runner.Worker], or the way to one in the main process.
type runPool interface {
	policy.Pool
	Ready()
	Stalls(bool)
	HasMore(fits func(schedule.Schedule) bool) bool
	Next(last *runner.Run, fits func(schedule.Schedule) bool) (schedule.Schedule, bool)
}

// roundSeries takes the schedules for the rounds of one run from a pool, and knows which one is current. A run outside of a pool
// has a nil one, which only the first four methods accept.
type roundSeries struct {
	pool                runPool
	scheduleEligibility *round.Fit
	counts              *roundCounts

	currentSchedule schedule.Schedule // as the campaign has it
	currentBeganAt  time.Duration
	nextRoundStart  round.Origin
	finishedRounds  []schedule.Schedule
}

func (s *roundSeries) isLaterRound() bool { return s != nil && len(s.finishedRounds) > 0 }

func (s *roundSeries) poolOrNil() runPool {
	if s == nil {
		return nil
	}
	return s.pool
}

// currentSpec returns the description of a run with the schedule of the current round.
func (s *roundSeries) currentSpec(spec policy.RunSpec) policy.RunSpec {
	if s != nil {
		spec.Schedule = s.currentSchedule
	}
	return spec
}

// canHaveMoreRounds reports whether a run that begins may get further rounds.
func (s *roundSeries) canHaveMoreRounds(config *Config) bool {
	if s == nil || config.Hop.FirstRows != "" { // a later round would lack its rows
		return false
	}
	return s.counts.allowMoreRounds(s.scheduleEligibility) && !round.Alone(s.currentSchedule)
}

// hasNextSchedule reports whether the pool has a schedule for another round.
func (s *roundSeries) hasNextSchedule() bool {
	return s.counts.allowMoreRounds(s.scheduleEligibility) && s.pool.HasMore(s.scheduleEligibility.Has)
}

// tryBeginNextRound gives the pool the result of a round, if that has a schedule for the next one. It reports whether it has.
func (s *roundSeries) tryBeginNextRound(finished *runner.Run, beginsAt time.Duration, entry *waits.Run) bool {
	next, ok := s.pool.Next(finished, s.scheduleEligibility.Has)
	if !ok {
		return false
	}
	if s.isLaterRound() {
		s.counts.conclusiveRounds.Add(1)
	}
	s.finishedRounds = append(s.finishedRounds, s.currentSchedule)
	s.currentSchedule = next
	s.currentBeganAt = beginsAt
	entry.Rename(runName(next))
	return true
}

// judgeLastRound returns the last round of a history as a run without files.
func (s *roundSeries) judgeLastRound(w scenario.World, h *model.History) *runner.Run {
	if s.isLaterRound() {
		h = s.scheduleEligibility.Cut(h, s.currentBeganAt)
	}
	return s.judgeRound(w, h)
}

// judgeRound is judgeLastRound for the history of that round alone.
func (s *roundSeries) judgeRound(w scenario.World, h *model.History) *runner.Run {
	return &runner.Run{
		Options:       supervise.Options{Schedule: s.currentSchedule, World: w},
		Verdict:       supervise.VerdictOf(w, s.currentSchedule, h, true),
		EarlierRounds: slices.Clone(s.finishedRounds),
	}
}

// isConclusiveRound reports whether a round without a failure says as much as a run of its own. Values can depend on earlier
// rounds.
func isConclusiveRound(r *runner.Run, hop hop.Found, confirmed *policy.ConfirmedFindings) bool {
	if len(confirmed.EvidenceOfNewQuestions(claims.QuestionsIn(r.History))) > 0 || r.World.Hasty(r.History) {
		return false
	}
	if len(r.EarlierRounds) == 0 {
		return true
	}
	hasDoubt := func(f props.Fate) bool { return f.Doubt != "" }
	breaksSameState := func(b props.Broken) bool { return hop.ClaimOf(b.Property) == claims.SameState }
	return round.Struck(r.Schedule, r.Result().Unfired) &&
		!slices.ContainsFunc(hop.Delivery.Account(r.History).Records, hasDoubt) &&
		!slices.ContainsFunc(props.Judge(r.History, hop.World.Measured), breaksSameState)
}

// programDeduplicatedWholeRound reports whether the program has skipped a whole round because its records differ from earlier ones
// only in their IDs. That can be so if no two records of a run without faults are that much alike, and no later round has held.
func programDeduplicatedWholeRound(lastRound *model.History, known *discoveredProgram, counts *roundCounts) bool {
	source, values := known.hop.World.Hop.Source, make(map[string]bool)
	for i := range known.RecordsPerRun {
		values[string(source.Record(rows.ID(0), i).Value)] = true
	}
	return len(values) == known.RecordsPerRun && counts.conclusiveRounds.Load() == 0 &&
		!slices.ContainsFunc(known.hop.Delivery.Account(lastRound).Records, func(f props.Fate) bool { return !f.Lost })
}
