package ownfaults

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
)

// withWorker plays a campaign until a worker has met its fault. On a busy machine, the first process may be done before that.
func withWorker(t *testing.T, f fault) (o outcome) {
	t.Helper()
	f.InWorker = true
	for schedules := 500; !o.struck; schedules *= 2 {
		if schedules > 20_000 {
			t.Fatalf("no worker has met the fault:\n%s", o.output)
		}
		o = play(t, t.TempDir(), "TestSubjectCheap", f, "-hopcheck.workers=2", fmt.Sprint("-hopcheck.schedules=", schedules))
	}
	return o
}

func TestWorkerReportsError(t *testing.T) {
	withWorker(t, fault{Callback: "Property", Way: "t.Error", Nth: 10}).wantNoVerdict(t, "its Go test, in a worker", "planted")
}

func TestWorkerFailsInCleanup(t *testing.T) {
	withWorker(t, fault{Callback: "CleanupAfterWork", Way: "t.Error", Nth: 1}).wantNoVerdict(t, "its Go test, in a worker", "planted")
}

func TestViolationThatOnlyWorkerSees(t *testing.T) {
	for _, way := range []string{violates, violatesLate} {
		withWorker(t, fault{Callback: "Property", Way: way, Nth: 10}).wantNoVerdict(t, "has broken once, and then held: anything")
	}
}

func TestWorkerDies(t *testing.T) {
	o := withWorker(t, fault{Callback: "Property", Way: "os.Exit1", Nth: 10})
	if !o.passed || o.status != verdict.Held || !strings.Contains(o.output, "a worker has ended with exit status 1") {
		t.Errorf("passed: %t, status %q, want its schedules to be run again:\n%s", o.passed, o.status, o.output)
	}
}
