package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file say whether advice on automatic commits can help. No request says who has made a commit. So where none of them
// holds, a cure must be true both with and without automatic commits.

// commitIsNotAutomatic holds if the program makes the commit of a loss itself, or if no usual timer can have made it.
var commitIsNotAutomatic = ofLoss(func(l *loss) bool {
	switch {
	case l.done.Op == model.TxnOffsetCommit:
		return true
	case !l.done.CommitsOffsetsAtOnce() || l.done.Source == model.Background:
		return false
	case idlesWithoutCommits(l.Run, l.done.Event):
		return true
	case leavesGroupAfter(l.Run, l.done.Event): // its line may be that of a Close
		return false
	case hasOwnLine(l.done):
		return true
	}
	return slices.ContainsFunc(append([]*trace.Run{l.Run}, l.Calm...), func(run *trace.Run) bool { return outrunsTimer(run, l.done.Proc) })
})

// shortestTimer is a little less than a second. No client's default interval for automatic commits is shorter. A program that has set
// a shorter one may miss the advice, but gets no false one.
const shortestTimer = 750 * time.Millisecond

// outrunsTimer reports whether a process commits sooner after its first request, or after its last commit, than a timer would. It
// looks only at the time before the first fault.
func outrunsTimer(run *trace.Run, proc string) bool {
	var since *model.Event
	for i := range run.History.Events() {
		switch e := &run.History.Events()[i]; {
		case e.Kind.Injected() || e.Kind == model.Exit:
			return false
		case e.Proc != proc || e.Kind != model.Request:
		case since == nil:
			since = e
		case !e.CommitsOffsetsAtOnce():
		case e.At-since.At < shortestTimer && !leavesGroupAfter(run, e):
			return true
		default:
			since = e
		}
	}
	return false
}

// commitEachTick are the clients whose timer also commits offsets that have not changed.
var commitEachTick = []string{model.KafkaPython, model.Aiokafka, model.JavaClient}

// idlesWithoutCommits reports whether the end of a run shows that such a timer is off. If it had made a commit, its interval would be no
// longer than that process had lived. But with all work done and all faults over, the program fetches for much longer without a commit.
func idlesWithoutCommits(run *trace.Run, commit *model.Event) bool {
	if !slices.Contains(commitEachTick, run.History.ClientOf(commit.Proc)) {
		return false
	}
	var firstFetch, lastFetch *model.Event // since the last work or fault
	for i := range run.History.Events() {
		switch e := &run.History.Events()[i]; {
		case e.Kind.Injected() || e.Kind == model.Heal:
			firstFetch = nil
		case e.Proc != commit.Proc:
		case e.Kind == model.Start || e.Kind == model.Call || e.Op == "Produce" || e.CommitsOffsetsAtOnce():
			firstFetch = nil
		case e.Kind == model.Request && e.Op == "Fetch":
			firstFetch, lastFetch = cmp.Or(firstFetch, e), e
		}
	}
	return firstFetch != nil && lastFetch.At-firstFetch.At > max(2*sinceStart(run, commit), silence)
}

// leavesGroupAfter reports whether a commit may be the one that a client makes when it is closed, or gives up its partitions.
func leavesGroupAfter(run *trace.Run, commit *model.Event) bool {
	return slices.ContainsFunc(run.History.Events()[commit.Seq:], func(e model.Event) bool {
		leaves := e.Op == "LeaveGroup" || e.Op == "JoinGroup" || e.Op == "ConsumerGroupHeartbeat" && e.Generation < 0 || e.Kind == model.Exit
		return leaves && e.Incarnation() == commit.Incarnation() && e.At-commit.At < shortestTimer
	})
}
