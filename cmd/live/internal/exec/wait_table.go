package exec

import (
	"cmp"
	"context"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// tableWait keeps a run of the baseline going until its data files are committed. No judge can say yet that it lacks rows.
type tableWait struct {
	began, looked time.Time
	over          bool
}

func (a *attempt) ofBaseline() bool { return a.spec.Purpose != policy.JudgedRun }

// waitsForTable reports whether a run that has drained goes on for that reason.
func (a *attempt) waitsForTable(ctx context.Context) bool {
	w := &a.wait.table
	if w.over || !a.ofBaseline() {
		return false
	}
	w.began = cmp.Or(w.began, time.Now())
	waited := time.Since(w.began)
	if time.Since(w.looked) >= max(policy.AuditInterval, waited/4) {
		w.over = waited >= engine.TableWait || !a.hasUncommittedFiles(ctx)
		w.looked = time.Now()
	}
	if !w.over {
		a.place.Set(waits.Wait{For: "the commit of a table", State: "The program has written data files that are in no version yet"})
	}
	return !w.over
}

func (a *attempt) hasUncommittedFiles(ctx context.Context) bool {
	if !a.course.advance.Retries.WritesTable {
		return false
	}
	h, err := a.soFar(ctx)
	return err == nil && engine.AwaitsTableCommit(h) // after an error, it fails again at the end
}
