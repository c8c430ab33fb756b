package faultplan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/shard"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Options say what a plan may use.
type Options struct {
	Procs   []string // replicas that faults may strike
	Verbs   []string
	Changes []string
	// Inputs are the values of Schedule.Input beside "".
	Inputs []string
	// WithoutFaults are those among them that get one run, because it cannot show a loss.
	WithoutFaults []string
	// MaxFaults bounds the faults of a schedule; 0: no bound.
	MaxFaults int
	// Accepted reports whether a fault is left out. It may be nil.
	Accepted func(schedule.Fault) bool
	// RealTime says that runs are slow, and do not repeat exactly.
	RealTime bool
	// Jumps says that their clock jumps, so faults last as long as in a simulation. Otherwise they are short, and Long repeats
	// them at the end with their full time.
	Jumps, Long bool
	// Outage is for how long a server is down, and bounds delays and pauses. 0: as the recipes say.
	Outage time.Duration
	// Timing is that of the program. Midnight says that a run may begin at another time of the day.
	Timing   policy.Timing
	Midnight bool
	// Records returns those of a run without faults whose writes get their own faults. It may be nil.
	Records func(schedule.Schedule) Records
	// Lull says that a schedule may have that input: see [Plan.PastEnd].
	Lull bool
	// Trickle says that a schedule may have that input.
	Trickle bool
	// ForbidsPoison says that the user claims that the program gives up a record which a server always refuses.
	ForbidsPoison bool
	// Disk says that the programs keep files.
	Disk bool
	// Shard has some of the recipes, and all error paths that these lead to.
	Shard shard.Shard
}

// Allows reports whether a fault may be used.
func (o Options) Allows(f schedule.Fault) bool {
	return slices.Contains(o.Verbs, f.Verb) && f.Possible(schedule.Options{Changes: o.Changes}) && (o.Accepted == nil || !o.Accepted(f))
}

// Plan has the schedules that are still to run, and the table so far.
type Plan struct {
	Options
	turns     map[string]int // see inTurns
	namer     namer
	members   map[string]bool // replicas in a consumer group
	rows      []*row
	states    *states // nil if the world is no hop
	queue     []*Trial
	elsewhere []*Trial // of other shards
	long      []*Trial // that wait for [Plan.BeginLong]
	// unrefused has the planned refusals for records that have not counted yet.
	unrefused map[refusal]bool
	recovery  recoveryTrials
	followed  []way // the faults after which a recipe has its trial: see [recipe.after]
	prolonged []way // see [Plan.prolong]
	met       metWrites
	shortened int // faults without a long trial, because Long is not set, or there were too few workers
	begun     bool
	// newGroup says that a group has no offsets at first, so its first requests matter.
	newGroup bool
	// startsAtEnd and committedFirst are settings that runs without faults have shown.
	startsAtEnd    bool
	committedFirst string
	pastEnd        bool   // the schedule of [Plan.PastEnd] is planned
	skipsOld       bool   // see [Plan.maySkipOldRecords]
	untriedAtStart string // why some server is never down while a program starts
	// withoutRefusal are the web services that may report an error inside a success, and for which the user has not stated how.
	withoutRefusal []string
}

// Trial is a planned schedule.
type Trial struct {
	Schedule schedule.Schedule
	goals    []goal
	kills    *kill // in place of goals
	begun    bool
	rank     [2]int // round and recipe
	turn     int    // see inTurns
	depth    int    // how many recipes it combines
	via      []Cell // of the trials whose faults it has too
	long     bool   // it takes minutes on the real clock
	// stretched says that it only gives restarts a past: see [Plan.stretchedRun].
	stretched bool
}

// final reports whether no other trial builds on this one. It takes too long for that, or differs from others only in its offsets.
func (t *Trial) final() bool {
	if len(t.goals) > 0 && t.goals[0].recipe.duringFlush { // a kill must follow if that commits too much
		return t.long
	}
	if t.long || t.stretched || len(t.goals) > 0 && (t.goals[0].prolonged || t.goals[0].recipe.cluster) {
		return true
	}
	finalInputs := append(schedule.Shapes(), schedule.Quiet, schedule.Gaps, schedule.Lull, schedule.PartialBatch)
	if t.Schedule.Midnight > 0 || slices.Contains(finalInputs, t.Schedule.Input) {
		return true
	}
	return len(t.goals) > 0 && (t.goals[0].recipe.input != "" || t.goals[0].recipe.of == starts)
}

// beginsWith reports whether the first fault of a trial is of a column.
func (t *Trial) beginsWith(column string) bool {
	if len(t.via) > 0 {
		return t.via[0].Fault == column
	}
	return len(t.goals) > 0 && t.goals[0].recipe.column == column
}

// Outcome is what a run has shown.
type Outcome struct {
	History           *model.History
	Broken, Unclaimed []string
	Unknown           bool
	Records           []props.Fate
}

// New returns a plan without rows. [Plan.Learn] adds them.
func New(o Options) *Plan {
	return &Plan{
		Options: o, members: map[string]bool{}, namer: namer{keys: map[string]bool{}, known: map[string][]string{}, further: map[string]int{}},
		unrefused: map[refusal]bool{},
	}
}

// The rounds in which trials run, beside those that follow from the level of a recipe.
const (
	firstRound = -1
	otherInput = 1
	errorPath  = 2
	lastRound  = 9
)

// Learn plans trials for the requests of a run without faults.
func (p *Plan) Learn(s schedule.Schedule, h *model.History) {
	first := !p.begun
	if first {
		p.begun = true
		p.newGroup = slices.ContainsFunc(h.Events(), func(e model.Event) bool {
			return e.Kind == model.Reply && e.Op == "OffsetFetch" && slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Offset < 0 })
		})
		p.namer.delivery, _ = props.DeliveryIn(h)
		for i, input := range p.Inputs {
			if input == schedule.NewGroup { // only a kill shows anything there
				continue
			}
			other := s
			if other.Input = input; p.RealTime && slices.Contains(schedule.Situations(), input) { // these take long, and a flood shows rare crash states
				i = 0
			}
			p.queue = append(p.queue, &Trial{Schedule: other, rank: [2]int{p.roundOfInput(input, otherInput+i), -1}})
		}
	}
	t := &Trial{Schedule: s}
	in := p.read(t, h)
	p.met.see(t, in)
	p.seeSettings(h, in)
	p.seeCommits(t, h)
	p.seeStates(t, in, Outcome{History: h})
	p.expand(t, in)
	if p.RealTime {
		p.rankStatedRefusalsFirst()
	}
	if first {
		p.planFirstStart(t, in)
	}
	p.planRestarts(t, in)
	if p.Records != nil {
		p.planRecords(t, h, in, p.Records(s))
	}
}

// expand plans trials that add faults to the schedule of a run.
func (p *Plan) expand(from *Trial, in *run) {
	for _, alike := range kinds(in.steps, from.depth == 0) {
		s := alike[0]
		r := p.row(s.row)
		switch {
		case r == nil && p.worthRow(s, from):
			r = p.addRow(s, from.depth)
		case r == nil, from.depth > 0 && !r.newWay(from):
			continue
		case from.depth == 0 && len(r.ways) > 0: // other input causes it without a fault
			r.handler, r.ways, r.planned = false, nil, [mostSends]int{}
		}
		p.noteMissingRefusal(alike, in)
		turn := s.turn
		if from.depth > 0 {
			turn, r.ways = 0, append(r.ways, r.wayOf(from))
		}
		before := len(p.queue)
		for i := range recipes {
			if round, ok := p.round(&recipes[i], from, r, turn); ok && recipes[i].of&s.class != 0 && !p.replaced(&recipes[i], r, turn) {
				round = p.hurry(round, i, from, target{firstWithInput(alike), p, in})
				a := aiming{from: from, run: in, row: r, turn: turn, rank: [2]int{round, i}, core: p.isCore(&recipes[i], from, r, turn, firstWithInput(alike))}
				for _, a.long = range p.lengthsOf(&recipes[i]) {
					p.plan(a, alike)
				}
			}
		}
		if len(p.queue) > before {
			r.planned[turn]++
		}
		if slices.ContainsFunc(p.queue[before:], func(t *Trial) bool { return recipes[t.rank[1]].rejects() }) {
			r.refusals++
		}
	}
	if p.RealTime {
		p.tryRebalanceOnce(from)
	}
	p.queue = slices.DeleteFunc(p.queue, func(t *Trial) bool {
		others := t.depth == 1 && t.kills == nil && !p.Shard.Has(t.rank[1])
		if others {
			p.elsewhere = append(p.elsewhere, t)
		}
		return others
	})
}

// tryRebalanceOnce lets the trials at the requests in the rebalance of a run wait for the first of them. A real process may have had work
// at that heartbeat only by chance. Then each trial would cost some starts, and meet nothing.
func (p *Plan) tryRebalanceOnce(from *Trial) {
	var first *goal
	p.queue = slices.DeleteFunc(p.queue, func(t *Trial) bool {
		switch {
		case len(t.goals) != 1 || t.goals[0].from != from || t.goals[0].row.path != inRebalance:
			return false
		case first == nil:
			first = &t.goals[0]
			return false
		}
		first.then = append(first.then, t)
		return true
	})
}

// kinds groups steps by their rows, and by their turns if asked.
func kinds(steps []*step, turns bool) (all [][]*step) {
	for _, s := range steps {
		i := slices.IndexFunc(all, func(g []*step) bool { return g[0].row == s.row && (!turns || g[0].turn == s.turn) })
		if i < 0 {
			i, all = len(all), append(all, nil)
		}
		all[i] = append(all[i], s)
	}
	return all
}

// round says whether a recipe is used for a kind of request in some run, and when.
func (p *Plan) round(r *recipe, from *Trial, at *row, turn int) (round int, ok bool) {
	round, input, earlier := int(r.level), from.Schedule.Input, at.planned[turn]
	switch {
	case p.RealTime && input == schedule.Flood && r.level != always: // each fault at a request that only a flood shows needs that flood
	case r.successor != "", r.after != nil: // see planRestarts and planFollowUps
	case r.atMidnight:
		round, ok = lastRound, p.Midnight && from.depth+turn+earlier == 0 && input == ""
	case r.duringFlush:
		round, ok = otherInput, p.Timing.FlushPeriod() > 0 && p.Lull && from.depth+turn+earlier == 0 && input == ""
	case r.whileCollecting:
		round, ok = int(usual), p.Timing.IsSlow() && from.depth+turn == 0 && input == p.inputWhileCollecting(r)
	case r.input != "":
		round, ok = otherInput, from.depth+turn+earlier == 0 && slices.Contains(p.Inputs, r.input) && !slices.Contains(p.WithoutFaults, r.input)
	case r.anyInput:
		round, ok = int(usual), from.depth+turn == 0 && !slices.ContainsFunc(at.results, func(got *result) bool { return got.recipe == r })
	case r.level == single:
		round, ok = int(usual), from.depth+turn+earlier == 0
	case r.faults == refusedAlike, from.depth > 1 && at.path == retry:
		round, ok = errorPath+1, r.faults == refusedAlike || r.faults == refusedAgain
	case from.depth > 0 && earlier > 0 && r.handlers && r.lasts > 0:
		round, ok = errorPath+2, at.changesOutage()
	case from.depth > 0 && earlier > 0:
		round, ok = errorPath+1, r.rejects() && (!p.RealTime || at.handler || at.refusals < 2) // there, chance decides which runs end first
	case from.depth > 0:
		round, ok = errorPath+2*round, r.level == always || r.level == usual && at.handler && r.handlers
	case turn > 0:
		round, ok = round+otherInput, earlier == 0 && input == "" && (r.level == always || r.column == refused && !p.RealTime)
	case p.RealTime && r.flowing && slices.Contains(p.Inputs, schedule.Steady):
		ok = input == schedule.Steady
	case earlier == 0:
		ok = r.level < extra || !p.RealTime || r.column == killed && p.newGroup
	case p.RealTime && input == schedule.Backlog, p.showsOtherFlushes(input):
		round, ok = round+otherInput, r.level == always
	case p.RealTime || r.column == broker:
	case input == schedule.Bursts:
		round, ok = round+otherInput, r.level < extra
	case r.column == paused && input == "": // whether a late write overtakes another depends on keys and partitions
		round, ok = round+errorPath, r.level == usual && len(p.Inputs) > 0
	default:
		round, ok = round+errorPath, r.level == always && (input == schedule.Backlog || len(p.Inputs) == 0 && earlier == 1)
	}
	switch {
	case r.faults == leaderFails: // such a loss must hide no other
		round = lastRound
	case r.cluster:
		round = max(round, errorPath)
	case p.RealTime && r.column == race: // one short run, and no other cell shows such a mistake
		round = int(always)
	case p.RealTime && r.faults == refusedAgain: // frameworks give up by default, and a slow program's error paths come late
		round = firstRound
	case p.RealTime && r.rejects() && from.depth == 1 && earlier == 0 && at.isRareWrite(): // such code often ignores its errors
		round = int(always)
	case p.Jumps && r.column == down && r.prolongs && at.class == writes && from.depth+turn+earlier == 0: // after the core, it catches most
		round = int(always)
	case p.Jumps && r.column == killed && r.of == commits: // one run shows a short memory, and a program that is down needs no CPU
		round = int(always)
	}
	return round, ok
}

// Left returns how many trials are planned. Their runs may add more.
func (p *Plan) Left() int { return len(p.queue) + len(p.long) }

// Queued returns the schedules of these trials.
func (p *Plan) Queued() (all []schedule.Schedule) {
	for _, t := range slices.Concat(p.queue, p.long) {
		all = append(all, t.Schedule)
	}
	return all
}

// inTurns returns the queue. In real time, the programs of a world take turns within each recipe: a test of 8 runs must not
// spend them all on the first one.
func (p *Plan) inTurns() []*Trial {
	if !p.RealTime {
		return p.queue
	}
	for _, t := range p.queue {
		if faults := t.Schedule.Faults; t.turn == 0 && len(faults) > 0 {
			name := fmt.Sprint(t.rank, program(faults[0].At.Proc))
			if p.turns == nil {
				p.turns = make(map[string]int)
			}
			p.turns[name]++
			t.turn = p.turns[name]
		}
	}
	return slices.SortedStableFunc(slices.Values(p.queue), func(a, b *Trial) int { return cmp.Or(compareRanks(a, b), a.turn-b.turn) })
}

func compareRanks(a, b *Trial) int {
	return cmp.Or(compareCore(a, b), slices.Compare(a.rank[:], b.rank[:]))
}

// Next adds trials to some pending ones, up to n in all. They stay planned until [Plan.Done].
func (p *Plan) Next(pending []*Trial, n int) []*Trial {
	slices.SortStableFunc(p.queue, compareRanks)
	for _, t := range p.inTurns() {
		if len(pending) < n && !slices.Contains(pending, t) {
			pending, t.begun = append(pending, t), true
		}
	}
	// Most pending ones still wait for a core, so early rounds go before error paths. They find more mistakes, and their
	// runs lead to further trials, for which the end of the campaign would wait.
	slices.SortStableFunc(pending, func(a, b *Trial) int {
		return cmp.Or(compareCore(a, b), min(a.rank[0], errorPath)-min(b.rank[0], errorPath))
	})
	return pending
}

// Upcoming returns the trials that [Plan.Next] would give next in a simulation, if the runs until then added none. Call it after Next.
func (p *Plan) Upcoming(n int) []*Trial { return p.queue[:min(n, len(p.queue))] }

// Done enters the run of a trial into the table, and plans trials for the new kinds of request in it. It returns the
// cells for which the run counts.
func (p *Plan) Done(t *Trial, o Outcome) (met []Cell) {
	p.queue = slices.DeleteFunc(p.queue, func(other *Trial) bool { return other == t })
	p.seeCommits(t, o.History)
	p.planLateRequests(t, o)
	if slices.Contains(p.WithoutFaults, t.Schedule.Input) || t.Schedule.LateRequests > 0 {
		return nil
	}
	in := p.read(t, o.History)
	p.met.see(t, in)
	p.met.seeCopies(o.Records)
	if len(t.goals) > 0 && t.goals[0].write != nil {
		return p.enterRecords(t, in, o)
	}
	if p.seeStates(t, in, o); t.kills != nil {
		return p.enterKill(t, in, o)
	}
	var counted []goal
	for _, g := range slices.Concat(t.goals, p.takeSameRuns(t, in, o)) {
		if p.settle(g, in, len(o.Broken) > 0) {
			g.row.cells[g.recipe.column].Add(t.Schedule, o.Broken, o.Unclaimed, o.Unknown)
			met, p.queue = append(met, g.cell()), append(p.queue, g.then...)
			counted = append(counted, g)
		}
	}
	p.recovery.count(counted)
	if len(o.Broken) > 0 {
		return met
	}
	if !t.final() && (t.depth == 0 || t.goals[0].recipe.leadsOn()) {
		p.expand(t, in)
	}
	p.planRestarts(t, in)
	for _, g := range counted {
		p.planRecovery(t, g, in)
		p.planFollowUps(t, g, in)
		p.prolong(g, in)
	}
	return met
}
