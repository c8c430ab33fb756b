package props_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/props/proptest"
)

const (
	appended = `1s world/0 life 1 request Produce 1 [learning.progress/0 {id=a} {id=b}]
1s world/0 life 1 reply Produce 1 done of=1 [learning.progress/0 @0 {@0 id=a} {@1 id=b}]`
	committed = `9s - observe commit group=landing [learning.progress/0 @2]`
	both      = `[""/-1 {id=a} {id=b}]`
)

// after returns a history in which two records were appended, and then the lines follow.
func after(lines ...string) string {
	var b strings.Builder
	n := 0
	for line := range strings.Lines(appended + "\n" + strings.Join(lines, "\n") + "\n") {
		n++
		b.WriteString(strconv.Itoa(n) + " " + line)
	}
	return b.String()
}

// TestLostEdges has each kind of effect, and things that are not effects.
func TestLostEdges(t *testing.T) {
	missing := []string{"learning.progress/0@0 and @1 have no effect anywhere. The committed offset of landing is higher"}
	proptest.Edges(t, props.Lost(delivery), []proptest.Edge{
		{"an object of two records", after("2s - observe object key=k "+both, committed), nil},
		{"a record of two records", after("2s - observe log [sink/0 @0 end=1 {@0 id=a+b}]", committed), nil},
		{"a request", after(`2s p/0 life 1 return http 1 done key="POST pay:80/x" `+both+` note="200 OK"`,
			committed), nil},
		{"a refused request", after(`2s p/0 life 1 return http 1 done key="POST pay:80/x" `+both+
			` note="500 no"`, committed), missing},
		{"a request that reads", after(`2s p/0 life 1 return http 1 done key="GET pay:80/x" `+both+
			` note="200 OK"`, committed), missing},
		{"a call that was refused", after("2s p/0 life 1 return charge 1 not-done err=denied "+both, committed),
			missing},
		{"an aborted record", after("2s - observe log [sink/0 @0 end=2 {@0 id=a} {@1 aborted id=b}]", committed),
			[]string{"@1 has no effect anywhere"}},
		{"of an aborted transaction", after(`2s - observe object key=k [""/-1 {id=a}]`,
			"9s - observe log [learning.progress/0 @0 end=2 {@0 id=a} {@1 aborted id=b}]", committed), nil},
		{"not committed", after("9s - observe commit group=landing [learning.progress/0 @0]"), nil},
		{"gone by retention", after("9s - observe log [learning.progress/0 @2 end=2]", committed), missing},
		{"an unreadable object", after("9s - observe object not-done key=k err=denied", committed), nil},
		{"no audit", after("9s p/0 life 1 start"), nil},
	})
}

// TestStuckEdges tells a group that does not get on from one whose offset was moved back after its work.
func TestStuckEdges(t *testing.T) {
	alert := "300s - alert not-drained note=5m0s"
	log, commit := "300s - observe log [learning.progress/0 @0 end=2 {@0 id=a} {@1 id=b}]",
		"300s - observe commit group=landing [learning.progress/0 @1]"
	commits := func(nth, offset string) string {
		return "2s p/" + nth + " life 1 request OffsetCommit 1 group=landing [learning.progress/0 @" + offset + "]\n" +
			"2s p/" + nth + " life 1 reply OffsetCommit 1 done group=landing [learning.progress/0 @" + offset + "]"
	}
	newer, newerDone, _ := strings.Cut(commits("0", "2"), "\n")
	older, olderDone, _ := strings.Cut(commits("1", "1"), "\n")
	first := strings.Count(after(newer), "\n") // the number of that event
	newerDone = strings.Replace(newerDone, "done", "done of="+strconv.Itoa(first), 1)
	afterFailedCommit := func(events ...string) string {
		failed := []string{commits("0", "1"), "2s p/0 life 1 fault note=evict", newer}
		return after(slices.Concat(failed, events, []string{alert, log, commit, "300s - observe object key=k " + both})...)
	}
	fetch := func(nth string) string {
		return "3s p/" + nth + " life 1 reply Fetch 2 done [learning.progress/0 {@1 id=b}]"
	}
	proptest.Edges(t, props.Stuck(delivery), []proptest.Edge{
		{"a former owner gets the record after a failed commit", afterFailedCommit(fetch("1")), nil},
		{"a new owner gets it", afterFailedCommit("3s p/1 life 1 reply SyncGroup 2 done group=landing", fetch("1")), []string{"up to @1 of 2"}},
		{"the same process gets it again", afterFailedCommit(fetch("0")), []string{"up to @1 of 2"}},
		{"the struck process exits after faults have ended", afterFailedCommit("3s - heal", "4s p/0 life 1 exit err=refused"), nil},
		{"its successor exits too", afterFailedCommit("3s - heal", "4s p/0 life 2 exit err=refused"), []string{"up to @1 of 2"}},
		{"one record is left", after(commits("0", "1"), alert, log, commit), []string{"up to @1 of 2"}},
		{"an older commit arrives after the last has failed", after("2s p/0 life 1 fault note=down", newer, commits("0", "1"), alert, log, commit,
			"300s - observe object key=k "+both), nil},
		{"moved back by another member", after(commits("0", "2"), commits("1", "1"), alert, log, commit), nil},
		{"moved back at the same time", after(newer, older, olderDone, newerDone, alert, log, commit), nil},
	})
}

// TestLostSinks wants an effect in each of two sinks, or one in a third one.
func TestLostSinks(t *testing.T) {
	d := delivery
	d.Always = []string{"objects", "topic sink"}
	object, first := "9s - observe object key=k "+both, "9s - observe log [sink/0 @0 end=1 {@0 id=a}]"
	proptest.Edges(t, props.Lost(d), []proptest.Edge{
		{"in both", after(object, committed, "9s - observe log [sink/0 @0 end=2 {@0 id=a} {@1 id=b}]"), nil},
		{"in one", after(object, committed, first), []string{"@1 has no effect"}},
		{"a dead letter", after(object, committed, first, "9s - observe log [dlq/0 @0 end=1 {@0 id=b}]"), nil},
	})
}

// TestDuplicateEdges has what is absorbed, and what is not.
func TestDuplicateEdges(t *testing.T) {
	again := func(call string) string {
		return after("2s p/0 life 1 return "+call, "3s p/0 life 2 return "+call, committed)
	}
	charges := again(`charge 1 done key=a [""/-1 {id=a}]`)
	proptest.Edges(t, props.Duplicate(delivery), []proptest.Edge{
		{"the same PUT", again(`http 1 done key="PUT pay:80/x" [""/-1 {id=a}] note="200 OK"`), nil},
		{"a call", charges, []string{"has 2 effects in charge: charge at 2s and charge at 3s"}},
		{"two calls at one time", strings.Replace(charges, "3s p/0", "2s p/0", 1), []string{"has 2 effects in charge: charge at 2s, each time"}},
	})
	d := delivery
	d.Times = map[string]int{"charge": 2}
	proptest.Edges(t, props.Duplicate(d), []proptest.Edge{{"two are right", charges, nil}})
}

// TestLastRecordOfKeyIsMissing has three records with one key.
func TestLastRecordOfKeyIsMissing(t *testing.T) {
	const input = `1 1s world/0 life 1 request Produce 1 [learning.progress/0 {id=a key=k} {id=b key=k} {id=c key=k}]
2 1s world/0 life 1 reply Produce 1 done of=1 [learning.progress/0 @0 {@0 id=a key=k} {@1 id=b key=k} {@2 id=c key=k}]
`
	history := func(offset int, sinks ...string) string {
		lines := append(sinks, strings.Replace(committed, "@2", fmt.Sprint("@", offset), 1))
		text := input
		for i, line := range lines {
			text += fmt.Sprintln(i+3, line)
		}
		return text
	}
	const firstTwo = "9s - observe log [sink/0 @0 end=2 {@0 id=a} {@1 id=b}]"
	proptest.Edges(t, props.Stale(delivery), []proptest.Edge{
		{"in a topic", history(3, firstTwo), []string{"0@2 has no effect in topic sink, so key k ends with the earlier learning.progress/0@1"}},
		{"in an object", history(3, `9s - observe object key=k [""/-1 {id=a}]`), []string{"ends with the earlier learning.progress/0@0"}},
		{"only an earlier one is missing", history(3, "9s - observe log [sink/0 @0 end=2 {@0 id=a} {@1 id=c}]"), nil},
		{"all are missing", history(3), nil},
		{"not committed", history(2, firstTwo), nil},
		{"a dead letter", history(3, firstTwo, "9s - observe log [dlq/0 @0 end=1 {@0 id=c}]"), nil},
		{"a tombstone", strings.ReplaceAll(history(3, firstTwo), "id=c key=k", "key=k digest=e3b0c44298fc1c14"), nil},
		{"no key", strings.ReplaceAll(history(3, firstTwo), " key=k", ""), nil},
	})
}

// TestReplaced has an object that keeps the last record of a key.
func TestReplaced(t *testing.T) {
	history := func(key, last string) string {
		text := after(`2s p/0 life 1 return put 1 done key=k [""/-1 {id=a}]`,
			`3s p/0 life 1 return put 2 done key=k [""/-1 {id=b}]`,
			`9s - observe object key=k [""/-1 {id=`+last+`}]`, committed)
		return strings.NewReplacer("id=a}", "id=a key=k}", "id=b}", "id=b key="+key+"}").Replace(text)
	}
	proptest.Edges(t, props.Lost(delivery), []proptest.Edge{
		{"by its successor", history("k", "b"), nil},
		{"by another key", history("other", "b"), []string{"@0 has no effect anywhere"}},
	})
	proptest.Edges(t, props.Stale(delivery), []proptest.Edge{
		{"by its successor", history("k", "b"), nil},
		{"by its predecessor", history("k", "a"), []string{"is that of learning.progress/0@0, but"}},
	})
	proptest.Edges(t, props.Duplicate(delivery), []proptest.Edge{{"twice in one object", history("k", "b"), nil}})
}
