package run

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

// stuckAfter is how long one run may take in real time. Runs take milliseconds.
var stuckAfter = 60 * time.Second

// watch ends the program if a run does not end in time, and prints all stacks. Call done when the run has ended.
func watch(world string, s schedule.Schedule) (done func()) {
	timer := time.AfterFunc(stuckAfter, func() {
		stacks := make([]byte, 1<<20)
		stacks = stacks[:runtime.Stack(stacks, true)]
		fmt.Fprintf(os.Stderr, "hopcheck: a run of world %s (seed %d) did not end within %v of "+
			"real time. %s\n\nThe schedule and all goroutines:\n%s\n%s\n",
			world, s.Seed, stuckAfter, whyStuck(string(stacks)), s, stacks)
		os.Exit(3)
	})
	return func() { timer.Stop() }
}

// lockedOut matches the stack of a goroutine that waits for a lock from outside the run. Package overlay makes the
// runtime print this.
var lockedOut = regexp.MustCompile(`goroutine (\d+) .*, waits for lock (\w+) of goroutine (\d+)`)

// whyStuck says why a run does not end, and what to do, from the stacks of all goroutines.
func whyStuck(stacks string) string {
	m := lockedOut.FindStringSubmatch(stacks)
	if m == nil {
		return "A process that loops without a pause stops virtual time."
	}
	why := fmt.Sprintf("Goroutine %s of the run waits for the lock at %s. Goroutine %s holds it, "+
		"which was started outside the run, so virtual time waits for it too. Do not share the "+
		"lock with the run, or start goroutine %[3]s in it. Their stacks:", m[1], m[2], m[3])
	for stack := range strings.SplitSeq(stacks, "\n\n") {
		id, _, _ := strings.Cut(strings.TrimPrefix(stack, "goroutine "), " ")
		if id == m[1] || id == m[3] {
			why += "\n\n" + stack
		}
	}
	return why
}
