package hop

import (
	"cmp"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
)

// discoveryRuns plays the runs of one discovery, and remembers what the steps need of them. It is the only state that the steps share.
type discoveryRuns struct {
	hop Hop
	// play plays one run. It also watches for new groups, and collects the results of health checks.
	play simulate.BaselinePlayer
	// last is the last run at the usual pace, and paces has its input.
	last  *model.History
	paces simulate.Paces
	// inputTopics are those that are judged. They are nil until the first run has shown them.
	inputTopics []string
	// renewing has what the program reads in a new group at each start: see groups.go.
	renewing []renewal
	// healthResults says which liveness probes have passed: see health.go.
	healthResults healthResults
}

func newDiscoveryRuns(h Hop, play simulate.BaselinePlayer) *discoveryRuns {
	runs := &discoveryRuns{hop: h, renewing: h.renewing, healthResults: make(healthResults)}
	runs.play = runs.watchingGroups(play)
	if len(h.probedPrograms()) > 0 {
		runs.play = runs.healthResults.collect(runs.play)
	}
	return runs
}

// playUsualPace runs a world with its input, as runs with faults will get it, and keeps the history in runs.last. It also returns
// an error if that run shows that the program cannot be tested.
func (runs *discoveryRuns) playUsualPace(w scenario.World) (err error) {
	runs.paces = simulate.Paces{World: w}
	before := runs.last
	if runs.last, err = runs.play(runs.paces.At(input.UsualPace), input.UsualPace); err != nil {
		return err
	}
	return cmp.Or(checkCanRestart(before, runs.last), CommitsElsewhere(runs.last))
}

// playIdle runs the program without records, and keeps the history in runs.last. Stated input topics are created first, because
// the program may not ask for them by name. If it subscribes by a regular expression and finds nothing, it runs again with a topic
// that matches.
func (runs *discoveryRuns) playIdle(idle scenario.World) (err error) {
	if runs.hop.Topic != "" && runs.hop.Request == "" {
		addTopic(&idle, runs.hop.Topic)
	}
	for _, topic := range runs.hop.source.Streams {
		addTopic(&idle, topic)
	}
	if runs.last, err = runs.play(idle, input.UsualPace); err != nil || runs.hop.Topic != "" {
		return err
	}
	if topic := matchingTopic(runs.last); topic != "" {
		addTopic(&idle, topic)
		runs.last, err = runs.play(idle, input.UsualPace)
	}
	return err
}
