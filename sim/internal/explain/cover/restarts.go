package cover

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// endingActions end a process.
var endingActions = []schedule.Do{schedule.Kill, schedule.Downtime, schedule.Wipe, schedule.Stop, schedule.Deploy}

// restartsInARow returns [Bounds].Restarts for one run. A program that exits by itself, again and again, shows nothing of its recovery.
func restartsInARow(events []model.Event) (most int) {
	type chain struct{ restarts, commits int } // that have led to a process, and its own
	chains := make(map[model.Incarnation]chain)
	lastOfProgram := make(map[string]int)
	for i := range events {
		e := &events[i]
		own := chains[e.Incarnation()]
		if e.Kind == model.Request && (e.CommitsOffsetsAtOnce() || e.Op == "EndTxn") {
			own.commits++
			chains[e.Incarnation()] = own
		}
		if !e.Kind.Injected() {
			continue
		}
		f, err := schedule.ParseFault(e.Note)
		if err != nil || !slices.Contains(endingActions, f.Action.Do) {
			continue
		}
		restarts := 1
		if strings.HasSuffix(f.At.Among, situation.Takeover) {
			restarts += lastOfProgram[props.HopOf(e.Proc)]
		} else if own.commits <= 1 {
			restarts += own.restarts
		}
		chains[model.Incarnation{Proc: e.Proc, Life: e.Life + 1}] = chain{restarts: restarts}
		lastOfProgram[props.HopOf(e.Proc)] = restarts
		most = max(most, restarts)
	}
	return most
}
