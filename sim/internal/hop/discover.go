package hop

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/run"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// World returns the world in which check.CheckHop tests the program. Use it to add properties, or to run one schedule.
// Before a schedule, [simulate.Run] may run the program without faults, with the same input. The error says why the program
// cannot be tested.
func (h Hop) World(t *testing.T) (scenario.World, error) {
	w, _, err := h.Discover(t)
	return w, err
}

// Discover runs the program without faults, first without records and then with them, and returns the world in which
// it is tested. The error says why it cannot be tested.
func (h *Hop) Discover(t *testing.T) (w scenario.World, b claims.Behaviour, err error) {
	w, err = simulate.WatchOwnFailures(t, func() (w scenario.World, err error) {
		if w, b, err = h.DiscoverWith(scenario.NameOf(t), simulate.NewBaselinePlayer(t, 1)); err == nil {
			err = findUnprotected(&b, t, w)
		}
		return w, err
	})
	return w, b, err
}

// findAsStated is [Hop.findBy] with the stated input only.
func (h *Hop) findAsStated(name string, play simulate.BaselinePlayer) (scenario.World, claims.Behaviour, error) {
	stated := *h
	*h = h.withDefaults()
	if err := h.loadSamples(); err != nil {
		return scenario.World{}, claims.Behaviour{}, err
	}
	h.expectTombstones()
	if err := h.check(); err != nil {
		return scenario.World{}, claims.Behaviour{}, err
	}
	f := finder{Hop: *h, w: h.world(name), healthResults: make(healthResults)}
	f.play = f.watchingGroups(play)
	if len(h.probedPrograms()) > 0 {
		f.play = f.healthResults.collect(f.play)
	}
	f.d.Timing = h.timing
	f.d.Delivery = props.Delivery{
		MayWait:   h.timing.MayWait(),
		Compacted: strings.Contains(h.Config["cleanup.policy"], "compact"), Sinks: h.Sinks, Filters: h.Filters,
		Claims: claims.ClaimNames(h.Claims), Rules: ruleNames(h.Rules), Strict: h.Strict,
	}
	for _, step := range []func() error{
		f.readFirstRows, f.readObjects, f.findInput, f.findSource, f.emptyInput, f.orderRequests, f.findTopics, f.findJoins,
		f.findSettle, f.startsAgain, f.findSinks, f.checkProbesPass, f.connect, f.findStages, f.claimAtomic, f.addKinds, f.findShapes,
	} {
		if err := step(); errors.Is(err, errNewGroup) {
			*h = stated
			h.renewing = f.renewing
			return h.findAsStated(name, play)
		} else if err != nil {
			return f.w, f.d, f.withFuture(explained(err, f.seen))
		}
	}
	if err := f.findFuture(); err != nil {
		return f.w, f.d, err
	}
	if h.unclaimed && f.d.HasSink(claims.HasIDs) && f.d.HasSink(claims.IsTableWithoutIDs) {
		f.d.Claims = append(f.d.Claims, string(claims.SameTotals))
	}
	f.w.Properties, f.w.Measured = f.d.Properties()
	f.w.Hop.TimePerRecord = f.d.InputProfile.TimePerRecord
	f.d.CacheReviews()
	f.w.Hop.Judge = claims.NewJudge(f.d)
	f.w.Hop.Rules = h.Rules
	addEvidence(&f.w, f.d)
	return f.w, f.d, nil
}

// finder finds out what a program does.
type finder struct {
	Hop
	play simulate.BaselinePlayer
	w    scenario.World
	d    claims.Behaviour
	// seen is the last run at the usual pace, and paces has its input.
	seen  *model.History
	paces simulate.Paces

	healthResults healthResults
}

func (f *finder) again() (err error) {
	f.paces = simulate.Paces{World: f.w}
	before := f.seen
	if f.seen, err = f.play(f.paces.At(simulate.UsualPace), simulate.UsualPace); err != nil {
		return err
	}
	return cmp.Or(startsOnce(before, f.seen), CommitsElsewhere(f.seen))
}

// findInput runs the program without records.
func (f *finder) findInput() (err error) {
	idle := f.w
	idle.Hop.Timing = policy.Timing{}
	idle.Hop.InputTiming = policy.Timing{}
	idle.Hop.KeepFirstData = func(kept *engine.First) { f.w.First = kept }
	addStatedTopics(&idle, f.Sinks)
	idle.Safety = 30 * time.Second
	idle.Liveness = time.Second
	idle.Drained = func(*model.View) bool { return false }
	if err := f.playIdle(idle); err != nil {
		return err
	}
	if f.Request != "" {
		if err := f.findListener(); err != nil {
			return err
		}
		return f.findNewGroups(idle)
	}
	if f.d.Topic, err = f.inputTopic(f.seen); err != nil {
		return cmp.Or(run.MissingServer(f.seen), err)
	}
	f.w.Topics = []scenario.Topic{{Name: f.d.Topic, Partitions: f.Partitions, Configs: f.Config}}
	f.w.Input = f.input(f.d.Topic)
	addStatedTopics(&f.w, f.Sinks)
	return f.findNewGroups(idle)
}

// findTopics runs the program with records, until it has shown all topics that it reads and all its groups. A run
// must know them to wait for them.
func (f *finder) findTopics() (err error) {
	const most = 3 // runs: a program may make up a new group at each start
	if f.Pipeline != nil {
		return f.findPipeline()
	}
	if f.restsAtOnce() {
		return f.findRest()
	}
	f.follow()
	for i, more := 0, true; more && i < most; i++ {
		if err := f.again(); err != nil {
			return err
		}
		if f.Group == "" && neverCommits(f.seen) {
			return f.findRest()
		}
		more = f.follow()
	}
	if err := run.MissingServer(f.seen); err != nil {
		return err
	}
	for _, log := range model.Audit(f.seen).Logs {
		addTopic(&f.w, log.Topic)
	}
	f.d.Group, err = f.group(f.seen, f.d.Topic)
	return err
}

// follow makes runs wait for what the last one has read, and reports whether that is more than before.
func (f *finder) follow() (more bool) {
	reads := passedThrough(f.seen, f.d.Topic)
	reads = slices.DeleteFunc(reads, func(t string) bool { return slices.Contains(f.source.Lookups, t) }) // they need no commits
	_, groups := reading(f.seen)
	more = slices.ContainsFunc(reads, func(t string) bool { return !slices.Contains(f.d.Reads, t) }) ||
		slices.ContainsFunc(groups, func(g string) bool { return !slices.Contains(f.w.Groups, g) })
	f.d.Reads = reads
	f.w.Groups = groups
	f.w.Drained = drained(groups, f.d.Topic, reads, f.timing.MayWait())
	return more
}

// findSettle lets runs go on for longer if the program writes some time after it commits.
func (f *finder) findSettle() error {
	early := f.seen
	if early.RealTime() || f.d.Rest > 0 || f.timing.OnlyBySize() {
		return nil
	}
	b := f.d.WithBaseline(early)
	complete := b.HasSink(claims.HasIDs) && !f.Filters && len(props.Lost(b.Delivery).Check(early)) == 0
	f.w.Hop.Settle = f.timing.UntilNextFlush(engine.LongSettle)
	if engine.AwaitsTableCommit(early) {
		f.w.Hop.Settle = max(f.w.Hop.Settle, engine.TableWait)
	}
	if err := f.again(); err != nil {
		return err
	}
	var advance engine.Advance
	ended := f.soonestEnd(early)
	late := false
	for i := range f.seen.Events() {
		e := &f.seen.Events()[i]
		advance.Apply(e)
		late = late || e.At > ended && (e.Kind == model.Call || e.Op == "Produce")
	}
	if !late || complete && advance.Wrote <= ended { // heartbeats are no reason to wait
		f.w.Hop.Settle = 0
		f.seen = early
	}
	return nil
}

// soonestEnd returns when a run would have ended if it had not waited for writes that went on. With less input, none
// may come in time to keep it going.
func (f *finder) soonestEnd(h *model.History) time.Duration {
	for i := range h.Events() { // faults end early only if the world has drained
		if e := &h.Events()[i]; e.Kind == model.Heal && e.At < f.timing.FaultWindow(f.w.WithDefaults().Safety) {
			return e.At + engine.Settle
		}
	}
	return h.Events()[h.Len()-1].At
}

// startsAgain repeats a simulated run. If records are lost only the second time, something has kept state from run
// to run, and later losses would not be real.
func (f *finder) startsAgain() error {
	if f.seen.RealTime() {
		return nil
	}
	b := f.d.WithBaseline(f.seen)
	if !f.Filters && b.HasSink(claims.HasIDs) {
		b.Reference = b.Reference.General() // a server may answer otherwise, and get fewer requests
	}
	works := []props.Property{props.Lost(b.Delivery), props.Stuck(b.Delivery)}
	if len(props.Judge(f.seen, works)) > 0 {
		return nil // the campaign will say so
	}
	second, err := f.play(f.paces.At(simulate.UsualPace), simulate.UsualPace)
	if err != nil {
		return err
	}
	broken := props.Judge(second, works)
	switch {
	case len(broken) == 0:
		return nil
	case otherAnswers(f.seen, second) != "":
		return fmt.Errorf("%w: the handler of %s keeps state from one run to the next: the same run without faults went "+
			"otherwise the second time. Make it anew for each run, in Hop.Fakes", verdict.ErrNotTested, otherAnswers(f.seen, second))
	}
	// The loss may come from a race of two replicas. Kept state also loses records when only one runs.
	alone, err := f.play(f.paces.At(simulate.BacklogPace), simulate.BacklogPace)
	if err != nil || len(props.Judge(alone, works)) == 0 {
		return err
	}
	return fmt.Errorf("world %s: %w (%s)", f.w.Name, simulate.ErrKeepsState, broken[0].Witness)
}

// otherAnswers returns the web server that answered last before two runs began to differ, or "".
func otherAnswers(a, b *model.History) (server string) {
	for i := range min(a.Len(), b.Len()) {
		x := &a.Events()[i]
		y := &b.Events()[i]
		if x.Kind == model.Return && x.Op == model.HTTP {
			_, server, _ = strings.Cut(x.Meaning().Sink, " ")
		}
		if x.Op != y.Op || x.Key != y.Key || x.At != y.At {
			break
		}
	}
	return server
}

// findSinks runs the program at other paces, and finds what all runs agree on.
func (f *finder) findSinks() error {
	f.paces.World = f.w
	f.paces.Lingers = true
	runs := []*model.History{f.seen}
	// A join may work only with the one replica of the other paces.
	if first := f.d.WithBaseline(f.seen); len(first.Holdings)+len(f.d.Joins) > 0 && !f.seen.TimedOut() {
		others := []simulate.Pace{simulate.BacklogPace, simulate.SlowPace}
		if first.HasSink(claims.LacksIDs) && f.Records > 1 {
			others = append(others, simulate.HalfPace)
		}
		more, err := f.paces.Play(f.play, others...)
		if err != nil {
			return err
		}
		runs = append(runs, more...)
	}
	b := f.d.WithBaseline(runs...)
	if len(runs) > 1 && f.Records > 1 && b.NeedsTail() {
		tail, err := f.paces.Play(f.play, simulate.TailPace)
		if err != nil {
			return err
		}
		if len(tail) > 0 {
			f.d.TailRun = tail[0]
			b = f.d.WithBaseline(runs...)
		}
	}
	f.d = b
	err := cmp.Or(checkSinksWork(f.d), checkRequestsHaveRecords(f.d), checkStatedKeys(f.d), checkStatedLinks(f.d), checkTestable(f.d))
	f.d.Reference = f.d.Reference.General()
	return err
}

// addEvidence makes a campaign count what shows that it has tested something.
func addEvidence(w *scenario.World, b claims.Behaviour) {
	if !slices.Contains(w.Without, "crash") {
		w.Sometimes = []props.Sometimes{props.SometimesCrash()}
	}
	w.Evidence = []props.Evidence{{Name: scenario.RecordsJudged, Count: func(h *model.History) int { return claims.CountInput(h, b.Topic) }}}
	for _, name := range w.Procs() {
		w.Evidence = append(w.Evidence, props.Evidence{Name: name, Count: func(h *model.History) int {
			reads := slices.ContainsFunc(h.Events(), func(e model.Event) bool {
				return e.Proc == name && e.Op == "Fetch" && slices.ContainsFunc(e.Parts, func(p model.Part) bool {
					return p.Topic == b.Topic
				})
			})
			if reads {
				return 1
			}
			return 0
		}})
	}
}
