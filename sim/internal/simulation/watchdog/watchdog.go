// Package watchdog ends the process if a simulated run cannot end, and says which line of the program is the cause.
// stacks.go finds that line.
package watchdog

import (
	"fmt"
	"os"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/simulation/overlay"
	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
	"github.com/hopcheck/hopcheck/sim/internal/util/manual"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// tick is the real time between two looks at a run. Most runs end before the first.
var tick = time.Second

// The limits, in ticks. Work is measured in processor time, so that a busy machine does not end a run.
const (
	stacksAfter = 4  // at one virtual time. Reading stacks can change the order of goroutines
	stallLimit  = 8  // at one virtual time, because of the program
	runLimit    = 60 // of work in a run, or of any other wait
)

// Watch watches a run until done is called. Before it prints anything, it calls restore.
func Watch(world string, s schedule.Schedule, restore func()) (done func()) {
	ended, began := make(chan struct{}), processorTime()
	timer := time.AfterFunc(tick, func() {
		name := fmt.Sprintf("a run of world %s (seed %d)", world, s.Seed)
		for w := new(watch); ; time.Sleep(tick) {
			select {
			case <-ended:
				return
			default:
			}
			why, final := w.look(overlay.Clock(), processorTime()-began, overlay.Dump)
			if why == "" {
				continue
			}
			if restore(); final {
				end(name, why, s)
			}
			fmt.Fprintf(os.Stderr, "hopcheck: still waiting for %s: %s\n", name, why)
		}
	})
	return func() {
		timer.Stop()
		close(ended)
	}
}

// watch is what the looks at one virtual time have shown.
type watch struct {
	clock  time.Time
	worked time.Duration // before that time
	looks  int
	cause  cause
	same   int // looks in a row that have found this cause
}

// look returns what there is to say about a run that has worked for so long, and whether to give it up.
func (w *watch) look(clock time.Time, worked time.Duration, dump func() string) (why string, final bool) {
	if !clock.Equal(w.clock) {
		*w = watch{clock: clock, worked: worked}
		if worked < runLimit*tick {
			return "", false
		}
		return fmt.Sprintf("virtual time moves too slowly, and the run has used %v of processor time. "+
			"The program computes much, or has very short timers", runLimit*tick), true
	}
	if w.looks++; w.looks < stacksAfter {
		return "", false
	}
	c := causeIn(ofRun(dump()))
	if c.works && c.mayBeSlow && w.cause.works { // between two turns of the program's loop
		c = w.cause
	}
	if w.same++; c != w.cause {
		w.cause, w.same = c, 1
	}
	limit := stallLimit
	if c.mayBeSlow {
		limit = runLimit
	}
	final = worked-w.worked >= time.Duration(limit)*tick
	if !c.works {
		final = w.looks >= limit && w.same >= stallLimit-stacksAfter || w.looks >= runLimit
	}
	if final || w.looks == stallLimit+1 {
		why = "virtual time stands still, because " + c.says
	}
	return why, final
}

// end prints the cause and the results so far, and ends the process.
func end(name, why string, s schedule.Schedule) {
	text := fmt.Sprintf("%s: %s\n\n%s", name, why, s)
	for _, g := range ofRun(overlay.Dump()) {
		text += "\n" + g.text + "\n"
	}
	fmt.Fprintf(os.Stderr, "hopcheck: %s cannot end: %s.\n"+
		"Virtual time moves only while all goroutines wait for a timer, the network or each other.\n"+
		"`live exec -- COMMAND` tests the program as a real process. See: %s\n"+
		"the schedule and the goroutines of this run: %s\n", name, why, manual.Command("docs/tutorials/exec.md"), save(text))
	halt.Abandon("a run that cannot end: " + why)
	halt.Exit(3)
}

// save returns the name of a new file with a text, or why there is none.
func save(text string) string {
	f, err := os.CreateTemp("", "hopcheck-goroutines-*.txt")
	if err == nil {
		defer f.Close()
		_, err = f.WriteString(text)
	}
	if err != nil {
		return "not saved: " + err.Error()
	}
	return f.Name()
}
