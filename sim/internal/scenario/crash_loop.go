package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

const (
	// mostExits is how often in a row a process may end with the same error without a fault.
	mostExits = 3
	// aftermath is how long a fault has consequences: sessions and transactions that must time out.
	aftermath = time.Minute
)

// noCrashLoop requires that no process keeps restarting. If one does, others may still process all input.
func (w World) noCrashLoop() props.Property {
	return props.Property{
		Name:  props.KindCrashLoop.Of(w.Name),
		Says:  "Without a fault, no process keeps restarting with the same error.",
		Check: crashLoops,
		Holds: "1 1s p/0 life 1 exit not-done err=fenced\n2 3s p/0 life 2 exit not-done err=refused\n",
		Breaks: "1 1s p/0 life 1 exit not-done err=fenced\n2 3s p/0 life 2 exit not-done err=fenced\n" +
			"3 6s p/0 life 3 exit not-done err=\"joining: fenced\"\n4 11s p/0 life 4 exit not-done err=fenced\n",
	}
}

func crashLoops(h *model.History) []props.Broken {
	var faulty time.Duration // until when a fault lasts
	loops := make(map[string][]*model.Event)
	found := make(map[string][]*model.Event)
	for i := range h.Events() {
		e := &h.Events()[i]
		switch e.Kind {
		case model.Fault, model.Crash, model.Stop, model.Pause:
			if f, err := schedule.ParseFault(e.Note); err == nil {
				faulty = max(faulty, e.At+f.Action.For+aftermath)
			}
			clear(loops)
		case model.Heal:
			faulty = min(faulty, e.At+aftermath)
		case model.Exit:
			loop := loops[e.Proc]
			if e.Err == "" { // it ended without an error at last
				delete(found, e.Proc)
			}
			if e.Err == "" || len(loop) > 0 && innermost(loop[0]) != innermost(e) {
				loop = nil
			}
			if e.Err != "" && e.At >= faulty {
				loop = append(loop, e)
			}
			loops[e.Proc] = loop
			if len(loop) > mostExits {
				found[e.Proc] = loop
			}
		}
	}
	var broken props.Findings
	for _, proc := range slices.Sorted(maps.Keys(found)) {
		var seqs []int64
		for _, exit := range found[proc] {
			seqs = append(seqs, exit.Seq)
		}
		broken.Add(fmt.Sprintf("%s ended %d times in a row: %s", proc, len(seqs), found[proc][0].Err), seqs...)
	}
	return broken
}

// innermost returns the innermost error of an exit. The text around it can differ each time.
func innermost(exit *model.Event) string {
	return strings.TrimSpace(exit.Err[strings.LastIndex(exit.Err, ": ")+1:])
}
