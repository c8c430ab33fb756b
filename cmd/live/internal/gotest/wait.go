package gotest

import (
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// waiting keeps the program of a run alive after its last commit, while a late write may mend the run.
type waiting struct {
	// look audits the run. If it lacks something, length is for how long it must write nothing new before that counts.
	look func() (h *model.History, lacks bool, length time.Duration)

	began, looked, wrote time.Time
	lastWrite            time.Duration // in the time of the run

	// After the wait, one of these is set: how long it took until nothing was missing, or that the time is over and something still is.
	mendedAfter time.Duration
	expired     bool
}

// goesOn is called again and again after the run has drained, until it returns false.
func (w *waiting) goesOn(now time.Time) bool {
	first := w.began.IsZero()
	if !first && now.Sub(w.looked) < campaign.AuditEvery {
		return true
	}
	h, lacks, length := w.look()
	if w.looked = now; first {
		w.began, w.wrote = now, now
	}
	if !lacks {
		w.mendedAfter = now.Sub(w.began)
		return false
	}
	if last := lastNews(h); last != w.lastWrite {
		w.lastWrite, w.wrote = last, now
	}
	w.expired = now.Sub(w.wrote) >= length
	return !w.expired
}

// mostExits is how many exits of a process prolong the wait after the last fault.
const mostExits = 3

// lastNews returns a time that changes when a run does something new. Writes and restarts that repeat for ever do not move it.
func lastNews(h *model.History) time.Duration {
	var rest engine.Rest
	exits := make(map[string]int)
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Kind.Injected() || e.Kind == model.Heal {
			clear(exits)
		} else if e.Kind == model.Exit {
			exits[e.Proc]++
		}
		if e.Kind != model.Exit || exits[e.Proc] <= mostExits {
			rest.Apply(e)
		}
	}
	return rest.Until()
}
