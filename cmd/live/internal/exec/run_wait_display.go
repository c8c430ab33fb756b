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

// maxWithdrawnSuspicions is how many suspicions of a test are shown that turn out to be wrong.
const maxWithdrawnSuspicions = 2

// waitDisplay shows the user what a run waits for.
type waitDisplay struct {
	reasons             waitReasons
	entry               *waits.Run
	board               *waits.Board
	console             *console
	withdrawnSuspicions *atomic.Int64 // of all runs

	printedSuspicion *waits.Wait // that the consumer has stopped, or nil
}

// update puts the wait of the run on the board.
func (d *waitDisplay) update(s supervise.Status, stop waits.Stop, isStopped bool) {
	d.reasons.noteOtherWait(s, isStopped)
	if isStopped {
		w := d.reasons.stoppedConsumerReason(s, stop)
		wasPrinted := d.entry.Set(w)
		if wasPrinted {
			d.printedSuspicion = &w
		}
		return
	}
	d.withdrawSuspicion()
	w := d.reasons.currentReason(s)
	w.Count = d.reasons.shortProgressText(s)
	d.entry.Set(w)
}

func (d *waitDisplay) withdrawSuspicion() {
	w := d.printedSuspicion
	if w == nil {
		return
	}
	d.console.warn(fmt.Sprintf("the suspicion is withdrawn: the program went on after %.0f s", time.Since(w.Since).Seconds()))
	d.printedSuspicion = nil
	withdrawn := d.withdrawnSuspicions.Add(1)
	if withdrawn < maxWithdrawnSuspicions {
		d.board.Again(*w)
	}
}

func runName(s schedule.Schedule) string {
	if len(s.Faults) == 0 {
		return "a run without faults"
	}
	return "a run (the test " + campaign.Describe(s) + ")"
}
