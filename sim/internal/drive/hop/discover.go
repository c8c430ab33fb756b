package hop

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/protect"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
)

// Found is what discovery has found out. Each step gets it as a value, and returns it with more. With an error, it has what was known by
// then.
type Found struct {
	// Hop has its defaults and its samples, and what a second try has added to its input.
	Hop Hop
	// World is the one in which the program is tested. Until the last step, it has no properties.
	World scenario.World
	claims.Behaviour
}

// Protect notes which writes the claims and the rules protect. A caller of [Hop.DiscoverWith] finds that out itself. The properties
// may change.
func (f *Found) Protect(found protect.Findings) {
	f.Behaviour.Protect(found)
	f.CacheReviews()
	f.World.Hop.Judge.Protect(found) // it has its own copy of the behaviour
	f.World.Properties, f.World.Measured = f.Properties()
}

// ClaimOf returns the guarantee that a property checks, or "".
func (f Found) ClaimOf(property string) claims.Claim {
	for _, g := range f.Guarantees() {
		if g.Name == property {
			return g.Claim
		}
	}
	return ""
}

// World is [Hop.Discover] for a caller that needs only the world.
func (h Hop) World(t *testing.T) (scenario.World, error) {
	f, err := h.Discover(t)
	return f.World, err
}

// Discover simulates the program without faults, to find out what it reads and writes. The error says why it cannot be tested.
//
// Some programs need a second try with other input. So each of these functions calls the next one, and calls it again if needed:
//
//	DiscoverWith       in timing.go, for a program that flushes slowly
//	discoverWindows    in windows.go, for one that waits for the end of a window
//	discoverJoin       in samples.go, for one that needs records in several topics
//	discoverAsStated   has the steps
func (h Hop) Discover(t *testing.T) (Found, error) {
	return simulate.WatchOwnFailures(t, func() (Found, error) {
		f, err := h.DiscoverWith(scenario.NameOf(t), simulate.NewBaselinePlayer(t, 1))
		if err != nil {
			return f, err
		}
		return findUnprotected(t, f)
	})
}

// discoverAsStated goes through the steps of discovery with the input that h states.
func (h Hop) discoverAsStated(name string, play simulate.BaselinePlayer) (Found, error) {
	f, err := h.beforeAnyRun(name)
	if err != nil {
		return f, err
	}
	runs := newDiscoveryRuns(f.Hop, keepingNames(play))
	for _, step := range []func(*discoveryRuns, Found) (Found, error){findInput, findEnd, findOutput, findShapes} {
		f, err = step(runs, f)
		if errors.Is(err, errNewGroup) { // begin again, and this time do not wait for that group: see groups.go
			h.renewing = runs.renewing
			return h.discoverAsStated(name, play)
		}
		if err != nil {
			return f, withFuture(withLastRun(err, runs.last), runs, f)
		}
	}
	if f.Behaviour.FutureWarning, err = findFuture(runs, f); err != nil {
		return f, err
	}
	return withProperties(f), nil
}

// beforeAnyRun checks the fields of h, and returns what they alone say.
func (h Hop) beforeAnyRun(name string) (Found, error) {
	h, err := h.withDefaults().withSource()
	if err != nil {
		return Found{}, err
	}
	h = h.withTombstones()
	if err := h.check(); err != nil {
		return Found{}, err
	}
	stated := props.Delivery{
		Claims: claims.Names(h.Claims), Rules: ruleNames(h.Rules), Sinks: h.Sinks, Filters: h.Filters,
		Compacted: strings.Contains(h.Config["cleanup.policy"], "compact"), MayWait: h.timing.MayWait(),
	}
	b := claims.Behaviour{Delivery: stated, Timing: h.timing, StatesOnlyRules: h.onlyRules}
	return Found{Hop: h, World: h.world(name), Behaviour: b}, nil
}

// withProperties gives the world all that its runs are judged by.
func withProperties(f Found) Found {
	w := &f.World
	b := &f.Behaviour
	if f.Hop.unclaimed && b.UsesBaseline() {
		b.FirstQuestions = b.QuestionsOfReplicas(slices.DeleteFunc(slices.Clone(f.Hop.Claims), claims.IsAboutDelivery))
		// By default, a table without IDs must end as in the baseline too: see [claims.SameTotals].
		if b.HasSink(claims.HasIDs) && b.HasSink(claims.IsTableWithoutIDs) {
			b.Claims = append(b.Claims, string(claims.SameTotals))
		}
	}
	if !f.Hop.Replays {
		for _, topic := range b.UnfedTopics {
			b.FirstQuestions = append(b.FirstQuestions, claims.TopicQuestion(topic))
		}
		b.FirstQuestions = append(b.FirstQuestions, f.Hop.questionsOfEmptyStores(*b)...)
	}
	w.Properties, w.Measured = b.Properties()
	w.Hop.TimePerRecord = b.InputProfile.TimePerRecord
	b.CacheReviews()
	w.Hop.Judge = claims.NewJudge(*b)
	w.Hop.Rules = f.Hop.Rules
	w.Hop.Caller.UsualRefusals = refusalsIn(b.Baseline)
	addEvidence(w, *b)
	return f
}

// addEvidence makes a campaign count what shows that it has tested something: that some run had a crash, how many records were
// judged, and for each replica in how many runs it has fetched the input.
func addEvidence(w *scenario.World, b claims.Behaviour) {
	if !slices.Contains(w.Without, "crash") {
		w.Sometimes = []props.Sometimes{props.SometimesCrash()}
	}
	w.Evidence = []props.Evidence{{Name: scenario.RecordsJudged, Count: func(h *model.History) int { return claims.CountInput(h, b.Topics()...) }}}
	for _, name := range w.Procs() {
		w.Evidence = append(w.Evidence, props.Evidence{Name: name, Count: func(h *model.History) int {
			if hasFetched(h, name, b.Delivery) {
				return 1
			}
			return 0
		}})
	}
}

// hasFetched reports whether a process has asked for records that are judged.
func hasFetched(h *model.History, proc string, d props.Delivery) bool {
	return slices.ContainsFunc(h.Events(), func(e model.Event) bool {
		return e.Proc == proc && e.Op == "Fetch" && slices.ContainsFunc(e.Parts, func(p model.Part) bool { return d.Judges(p.Topic) })
	})
}
