package props_test

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/props/proptest"
)

// copiesRun returns a history in which the topic orders has the records r0 and r1. A step is a process, a verb and an argument. The
// process a1 is a/0 in its first life. It also returns the writes for r0.
func copiesRun(t *testing.T, script string) (h *model.History, writes []int64) {
	var text strings.Builder
	seq, log := int64(0), ""
	add := func(format string, args ...any) {
		seq++
		fmt.Fprintf(&text, "%d 1s "+format+"\n", append([]any{seq}, args...)...)
	}
	responses := make(map[int64]int64)
	exchange := func(proc, op, request, response string) {
		add("%s request %s 1 %s", proc, op, request)
		add("%s reply %s 1 %s", proc, op, response)
		responses[seq] = seq - 1
	}
	add("world/0 life 1 reply Produce 1 done [orders/0 @0 {@0 id=r0} {@1 id=r1}]")
	for step := range strings.SplitSeq(script, ", ") {
		words := append(strings.Fields(step), "")
		proc, verb, arg := fmt.Sprintf("p/%d life %c", words[0][0]-'a', words[0][1]), words[1], words[2]
		switch verb {
		case "joins":
			exchange(proc, "JoinGroup", "group="+arg, "done group="+arg)
			exchange(proc, "SyncGroup", "group="+arg, "done group="+arg)
			exchange(proc, "OffsetFetch", "group="+arg, "done group="+arg+" [orders/0 @0]")
		case "polls":
			exchange(proc, "Fetch", "[orders/0 @0]", "done [orders/0 {@0 id=r0} {@1 id=r1}]")
		case "writes", "loses":
			at := strconv.Itoa(strings.Count(log, "{"))
			outcome := map[string]string{"writes": "done", "loses": "unknown"}[verb]
			exchange(proc, "Produce", "[out/0 {id="+arg+"}]", outcome+" [out/0 @"+at+" {@"+at+" id="+arg+"}]")
			if log += " {@" + at + " id=" + arg + "}"; arg == "r0" {
				writes = append(writes, seq-1)
			}
		case "commits", "late":
			late := map[string]string{"late": "unknown "}[verb]
			exchange(proc, "OffsetCommit", late+"group=g [orders/0 @"+arg+"]", "done group=g [orders/0 @"+arg+"]")
		case "refused":
			exchange(proc, "OffsetCommit", "group=g [orders/0 @2]", "not-done group=g [orders/0 @2 err="+cmp.Or(arg, "REBALANCE_IN_PROGRESS")+"]")
		case "evicted":
			exchange(proc, "Heartbeat", "group=g", "not-done err=UNKNOWN_MEMBER_ID group=g")
		case "dies":
			add(`%s exit not-done err="signal: terminated"`, proc)
		case "fault":
			add(`%s fault note="%s p/0"`, proc, arg)
		default:
			add("%s %s", proc, verb)
		}
	}
	add("- observe log [out/0 @0 end=%d%s]", strings.Count(log, "{"), log)
	h = proptest.History(t, text.String())
	for response, request := range responses {
		h.Events()[response-1].Of = request
	}
	return h, writes
}

func TestReasonOfACopy(t *testing.T) {
	const (
		start    = "a1 joins g, a1 polls, "
		both     = start + "a1 writes r0, a1 writes r1, "
		takeover = "b1 joins g, b1 polls, b1 writes r0, b1 commits 1"
		ends     = "a1 stop, a1 exit, "
	)
	d := props.Delivery{Topic: "orders", Group: "g"}
	for _, c := range []struct {
		name, script string
		reason       props.CopyReason
		needless     bool
	}{
		{"a kill", both + "a1 crash, " + takeover, props.CopyAfterCrash, false},
		{"a pause", both + "a1 pause, " + takeover, props.CopyAfterCrash, false},
		{"an exit", both + "a1 exit, " + takeover, props.CopyAfterCrash, false},
		{"an eviction", both + "a1 evicted, a1 joins g, " + takeover, props.CopyAfterCrash, false},
		{"a retry", start + "a1 loses r0, a1 writes r0", props.CopyNotExplained, false},
		{"a seek", both + "a1 polls, a1 writes r0, a1 commits 2", props.CopyNotExplained, false},

		{"SIGTERM", start + "a1 writes r0, " + ends + takeover, props.CopyAfterHandover, true},
		{"SIGTERM, and a kill after it", both + "a1 stop, a1 crash, " + takeover, props.CopyAfterCrash, false},
		{"SIGTERM during the write", start + "a1 stop, a1 writes r0, a1 exit, " + takeover, props.CopyAfterHandover, false},
		{"SIGTERM after a lost response", start + "a1 loses r0, " + ends + takeover, props.CopyAfterHandover, false},
		{"SIGTERM in an outage", both + "a1 fault outage, " + ends + takeover, props.CopyAfterHandover, false},
		{"SIGTERM, and a refused commit", both + "a1 stop, a1 refused, a1 exit, " + takeover, props.CopyAfterCrash, false},
		{"the signal ends it at its record", start + "a1 writes r0, a1 stop, a1 dies, " + takeover, props.CopyAfterHandover, false},
		{"the signal ends it at a later record", both + "a1 stop, a1 dies, " + takeover, props.CopyAfterHandover, true},
		{
			"the signal ends it, and it commits by a timer", start + "a1 writes r0, a1 stop, a1 dies, b1 joins g, b1 polls, b1 writes r0, b1 writes r1, b1 commits 2",
			props.CopyAfterHandover, true,
		},
		{"it never commits", both + ends + "b1 joins g, b1 polls, b1 writes r0", props.CopyNotExplained, false},

		{"a deploy", both + "a1 fault deploy, a1 joins g, " + takeover, props.CopyAfterHandover, true},
		{"a rebalance after another's kill", both + "c1 crash, a1 joins g, " + takeover, props.CopyAfterHandover, true},
		{"the same, at its record", start + "a1 writes r0, c1 crash, a1 joins g, " + takeover, props.CopyAfterHandover, false},
		{"a rebalance without a fault", start + "a1 joins g, a1 polls, a1 writes r0, a1 writes r0, a1 commits 1", props.CopyAfterHandover, true},
		{"the same, after its session has ended", both + "a1 refused UNKNOWN_MEMBER_ID, a1 joins g, " + takeover, props.CopyAfterCrash, false},

		{"a lower commit", both + "a1 commits 2, a1 commits 0, a1 crash, " + takeover, props.CopyAfterLowCommit, true},
		{"a late commit", both + "a1 commits 2, a1 late 0, a1 crash, " + takeover, props.CopyAfterLowCommit, false},
		{"no group", "a1 polls, b1 polls, a1 writes r0, b1 writes r0", props.CopyOfSecondReader, true},
		{"two groups", start + "a1 writes r0, b1 joins h, b1 polls, b1 writes r0", props.CopyOfSecondReader, true},
		{"a standby", "a1 polls, b1 polls, a1 writes r0, a1 crash, b1 writes r0", props.CopyNotExplained, false},
		{"a new group", both + "a1 commits 2, a1 crash, a2 joins h, a2 polls, a2 writes r0", props.CopyInNewGroup, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			h, writes := copiesRun(t, c.script)
			if got := d.WhyAgain(h, "r0", writes[0], writes[1]); got.Reason != c.reason || got.Needless != c.needless {
				t.Errorf("got the reason %d (%s), needless: %v; want %d, %v", got.Reason, got.Says, got.Needless, c.reason, c.needless)
			}
			if broken := props.NeedlessDuplicate(d).Check(h); (len(broken) > 0) != c.needless {
				t.Errorf("the property finds %v", broken)
			}
		})
	}
}

// A commit also covers the earlier records, so a record that is finished behind an unfinished one has to come again.
func TestCopyBehindAnUnfinishedRecordIsExcused(t *testing.T) {
	const rest = "a1 stop, a1 exit, b1 joins g, b1 polls, b1 writes r1, "
	p := props.NeedlessDuplicate(props.Delivery{Topic: "orders", Group: "g"})
	for script, want := range map[string]int{
		"a1 joins g, a1 polls, a1 writes r1, " + rest + "b1 writes r0, b1 commits 2": 0,
		"a1 joins g, a1 polls, a1 writes r0, a1 writes r1, " + rest + "b1 commits 2": 1,
	} {
		if h, _ := copiesRun(t, script); len(p.Check(h)) != want {
			t.Errorf("%s: got %v, want %d findings", script, p.Check(h), want)
		}
	}
}

// A rebalance at each start repeats the same record in each run without faults. That must not make two rows its right number.
func TestCopyInEachRunWithoutFaultsIsNotLearnt(t *testing.T) {
	const again = "a1 joins g, a1 polls, a1 writes r0, a1 joins g, a1 polls, a1 writes r0, a1 writes r1, a1 commits 2"
	const once = "a1 joins g, a1 polls, a1 writes r0, a1 writes r0, a1 writes r1, a1 commits 2"
	for script, want := range map[string]int{again: 1, once: 0} {
		h, _ := copiesRun(t, script)
		d := props.Delivery{Topic: "orders", Group: "g"}
		d.Reference = d.Learn(h, h)
		if got := props.Duplicate(d).Check(h); len(got) != want {
			t.Errorf("%s: got %v, want %d findings", script, got, want)
		}
	}
}

func TestNeedlessDuplicateHasItsHistories(t *testing.T) {
	const witness = "record orders/0@0 has 2 effects in topic sink: sink/0@0 and sink/0@1. " +
		"p/0 and p/1 both read the partition, and no consumer group divides the work between them"
	proptest.Own(t, []proptest.Case{{Property: props.NeedlessDuplicate(props.Delivery{Topic: "orders", Group: "g"}), Want: proptest.One(witness, 1, 4, 6)}})
}
