package exec

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// maxFalseStopWarnings is how many suspicions of a test are shown that turn out to be wrong.
const maxFalseStopWarnings = 2

// waitDisplay shows the user what a run waits for.
type waitDisplay struct {
	describer         waitDescriber
	statusLine        *waits.Run
	board             *waits.Board
	console           *console
	falseStopWarnings *atomic.Int64 // of all runs

	shownStopWarning *waits.Wait // that the consumer has stopped, or nil
}

// update puts the wait of the run on the board.
func (d *waitDisplay) update(s supervise.Status, stop waits.Stop, isStopped bool) {
	d.describer.noteOtherWait(s, isStopped)
	if isStopped {
		w := d.describer.stoppedConsumerReason(s, stop)
		wasPrinted := d.statusLine.Set(w)
		if wasPrinted {
			d.shownStopWarning = &w
		}
		return
	}
	d.retractStopWarning()
	w := d.describer.currentReason(s)
	w.Count = d.describer.shortProgressText(s)
	d.statusLine.Set(w)
}

func (d *waitDisplay) retractStopWarning() {
	w := d.shownStopWarning
	if w == nil {
		return
	}
	d.console.warn(fmt.Sprintf("the suspicion is withdrawn: the program went on after %.0f s", time.Since(w.Since).Seconds()))
	d.shownStopWarning = nil
	withdrawn := d.falseStopWarnings.Add(1)
	if withdrawn < maxFalseStopWarnings {
		d.board.Again(*w)
	}
}

func runName(s schedule.Schedule) string {
	if len(s.Faults) == 0 {
		return "a run without faults"
	}
	return "a run (the test " + campaign.Describe(s) + ")"
}
