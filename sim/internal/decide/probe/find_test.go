package probe

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/proptest"
)

// runWith returns a run in which one record comes after a second. Each further line is a time, and a request of the program.
func runWith(t *testing.T, lines ...string) *model.History {
	t.Helper()
	var text strings.Builder
	text.WriteString("1 0s p/0 life 1 request Fetch 1 [orders/0 @0]\n2 1s world/0 life 1 request Produce 1 [orders/0 {id=a}]\n" +
		"3 1s world/0 life 1 reply Produce 1 done of=2 [orders/0 @0 {@0 id=a}]\n")
	for i, line := range lines {
		at, request, _ := strings.Cut(line, " ")
		op, parts, _ := strings.Cut(request, " ")
		ask, answer, seq := "request", "reply", 4+2*i
		if op == strings.ToLower(op) {
			ask, answer = "call", "return"
		}
		fmt.Fprintf(&text, "%d %s p/0 life 1 %s %s %d %s\n", seq, at, ask, op, i+1, parts)
		fmt.Fprintf(&text, "%d %s p/0 life 1 %s %s %d done of=%d %s\n", seq+1, at, answer, op, i+1, seq, parts)
	}
	return proptest.History(t, text.String())
}

const (
	write  = " Produce [invoices/0 {id=a}]"
	copied = " Produce [archive/0 {id=a}]"
	commit = " OffsetCommit group=g [orders/0 @1]"
)

// findIn lets each probe but that for a full batch have the same run. With no run, no probe is played, as on the real clock.
func findIn(t *testing.T, first, probed *model.History) (found Result, probes int) {
	t.Helper()
	found, err := Find(Program{Topic: "orders", FirstRun: first, Play: func(p *Probe) (*model.History, error) {
		if probes++; p.onePartition {
			return runWith(t), nil
		}
		return probed, nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	return found, probes
}

func TestWhatARunShows(t *testing.T) {
	for name, c := range map[string]struct {
		run        []string
		want       string
		probes     int
		worksLater bool
	}{
		"quick":                 {run: []string{"2s" + write, "6s" + commit}, probes: 1},
		"a late write":          {run: []string{"302s" + write, "303s" + commit}, want: "writes every 5m", probes: 3},
		"a commit before it":    {run: []string{"2s" + commit, "61s" + write}, want: "writes every 1m", probes: 3},
		"a late commit":         {run: []string{"2s" + write, "61s" + commit}, want: "commits every 1m", probes: 2},
		"a rare commit":         {run: []string{"2s" + write, "1801s" + commit}, want: "commits every 30m", probes: 1},
		"work after the commit": {run: []string{"2s" + write, "2s" + commit, "601s" + copied}, want: "rewrites every 10m", probes: 2, worksLater: true},
	} {
		run := runWith(t, c.run...)
		if found, probes := findIn(t, run, run); found.String() != c.want || probes != c.probes || found.WorksLater != c.worksLater {
			t.Errorf("%s: got %q after %d probes: %+v", name, found, probes, found.WorksLater)
		}
	}
}

// The statistics in a checkpoint have the IDs of old records. Spark writes one after each ten commits.
func TestCheckpointOfDeltaIsNoFlush(t *testing.T) {
	const log, ids = " put key=lake/orders/_delta_log/00000000000000000010", ` [""/-1 {id=a}]`
	for file, want := range map[string]time.Duration{
		log + ".checkpoint.parquet": 2 * time.Minute, log + ".crc": 2 * time.Minute, " put key=lake/orders/merged.parquet": 40 * time.Minute,
	} {
		run := runWith(t, "121s put key=lake/orders/part-1.parquet"+ids, "122s"+log+".json"+ids, "2401s"+file+ids)
		if found, _ := findIn(t, run, run); found.Period != want {
			t.Errorf("after%s, the program %v", file, found)
		}
	}
}

// A merge writes the old rows into each new file. So their second write comes whenever the next record does.
func TestMergeIsNoTimer(t *testing.T) {
	const merges = `1 0s p/0 life 1 request Fetch 1 [orders/0 @0]
2 1s world/0 life 1 request Produce 1 [orders/0 {id=a}]
3 1s world/0 life 1 reply Produce 1 done of=2 [orders/0 @0 {@0 id=a}]
4 2s p/0 life 1 call put 1 key=lake/part-1 [""/-1 {id=a}]
5 2s p/0 life 1 return put 1 done of=4 key=lake/part-1 [""/-1 {id=a}]
6 21s world/0 life 1 request Produce 2 [orders/0 {id=b}]
7 21s world/0 life 1 reply Produce 2 done of=6 [orders/0 @1 {@1 id=b}]
8 22s p/0 life 1 call put 2 key=lake/part-2 [""/-1 {id=a} {id=b}]
9 22s p/0 life 1 return put 2 done of=8 key=lake/part-2 [""/-1 {id=a} {id=b}]
`
	const compacts = `10 601s p/0 life 1 call put 3 key=lake/part-3 [""/-1 {id=a} {id=b}]
11 601s p/0 life 1 return put 3 done of=10 key=lake/part-3 [""/-1 {id=a} {id=b}]
`
	for _, names := range [][3]string{
		{"part-1", "part-2", "part-3"},
		{"01JGZ3K8Q4V7XW2M5N6P9RSTAB.json", "01JGZ3M0YHC8D1EFKQ5WZ7VNXB.json", "01JGZ4AWRT6B3PJS9MHD2KYQCE.json"},
		{"part-VZhUqtRaeLxWnGsKyPdM.json", "part-k3JdQ_x8-LmZpT0aWyRb.json", "part-Q7wnEr-uHs_cVfXj2oNg.json"},
	} {
		rename := strings.NewReplacer("part-1", names[0], "part-2", names[1], "part-3", names[2])
		for text, want := range map[string]string{merges: "", merges + compacts: "rewrites every 10m"} {
			run := proptest.History(t, rename.Replace(text))
			if found, _ := findIn(t, run, run); found.String() != want {
				t.Errorf("with %s: want %q, got %q", names[0], want, found)
			}
		}
	}
}

// Only the audit at the end of a run marks the commits to a table, so a probe that is still running sees them as other writes.
func TestTwoCommitsToATableEndTheProbe(t *testing.T) {
	const data, log = " put key=lake/orders/part-%d.parquet", " put key=lake/orders/_delta_log/0000000000000000000%d.json"
	flush := func(at string, n int) []string {
		const ids = ` [""/-1 {id=a}]`
		return []string{at + fmt.Sprintf(data, n) + ids, at + fmt.Sprintf(log, n) + ids}
	}
	earlier := runWith(t, flush("121s", 1)...)
	earlier.Events()[len(earlier.Events())-1].Lake = &model.LakeCall{Commit: true}
	p := (&finder{limit: LongestPeriod}).trickleProbe(measure(earlier, "orders"), 2*time.Minute)
	p.topic = "orders"
	p.Reset()
	events := runWith(t, flush("121s", 1)...).Events()
	for i := range events {
		p.Apply(&events[i])
	}
	if p.IsOver(3 * time.Minute) {
		t.Error("it ends after one flush")
	}
	for _, e := range slices.Clone(events[1:]) { // the same for another record
		e.At, e.Parts = e.At+2*time.Minute, slices.Clone(e.Parts)
		e.Parts[0].Records = []model.Record{{ID: "b", Offset: 1}}
		p.Apply(&e)
	}
	if !p.IsOver(5 * time.Minute) {
		t.Error("it goes on after two flushes")
	}
}

// The first probe passes in long jumps, and the last one has exact timers.
func TestSinkThatCountsItsSleepsDoesNotFollowTheClock(t *testing.T) {
	for inLongJumps, follows := range map[string]bool{"122s": true, "240s": false, "2400s": false} {
		runs := []*model.History{runWith(t, inLongJumps+write), runWith(t), runWith(t, "121s"+write)}
		found, err := Find(Program{Topic: "orders", FirstRun: runWith(t), Untestable: true, Play: func(*Probe) (*model.History, error) {
			run := runs[0]
			runs = runs[1:]
			return run, nil
		}})
		if err != nil || found.Period != 2*time.Minute || found.FollowsClock != follows {
			t.Errorf("a flush after %s: got %+v, %v", inLongJumps, found.Timing, err)
		}
	}
}

func TestWithoutProbesTheFirstRunCounts(t *testing.T) {
	if found, _ := findIn(t, runWith(t, "31s"+write), nil); found.Period != 30*time.Second || found.Waited != 0 {
		t.Errorf("got %v, after waiting %v", found.Period, found.Waited)
	}
	if found, _ := findIn(t, runWith(t, "2s create-upload key=lake/a"), nil); !found.OpenUpload || found.IsSlow() {
		t.Errorf("want an open upload and no period, got %v and %v", found.OpenUpload, found.Period)
	}
}

func TestOnlyTheLookForLaterWorkMayBePostponed(t *testing.T) {
	const done = `1 0s p/0 life 1 request Fetch 1 [orders/0 @0]
2 1s world/0 life 1 request Produce 1 [orders/0 {id=a}]
3 1s world/0 life 1 reply Produce 1 done of=2 [orders/0 @0 {@0 id=a}]
4 1s p/0 life 1 request Produce 1 [invoices/0 {id=a}]
5 2s p/0 life 1 request OffsetCommit 1 group=g [orders/0 @1]
6 2s p/0 life 1 reply OffsetCommit 1 done of=5 group=g [orders/0 @1]
7 21s world/0 life 1 request Produce 2 [orders/0 {id=b}]
8 21s world/0 life 1 reply Produce 2 done of=7 [orders/0 @1 {@1 id=b}]
9 21s p/0 life 1 request Produce 2 [invoices/0 {id=b}]
10 22s p/0 life 1 request OffsetCommit 2 group=g [orders/0 @2]
11 22s p/0 life 1 reply OffsetCommit 2 done of=10 group=g [orders/0 @2]
`
	_, err := Find(Program{Topic: "orders", FirstRun: runWith(t, "2s"+write), Play: func(p *Probe) (*model.History, error) {
		run := proptest.History(t, done)
		for i, e := range run.Events() {
			if onlyLooks, _ := p.OnlyLooksForLaterWork(e.At); onlyLooks {
				t.Errorf("it may end before event %d", e.Seq)
			}
			p.Apply(&run.Events()[i])
		}
		if onlyLooks, _ := p.OnlyLooksForLaterWork(time.Minute); !onlyLooks || p.IsOver(time.Hour) {
			t.Errorf("it only looks: %v, and is over after an hour: %v", onlyLooks, p.IsOver(time.Hour))
		}
		for last, want := range map[string]bool{"[archive/0 {id=a}]": true, "[metrics/0 {}]": false, "[invoices/0 {id=a}]": false} {
			if got := p.ShowsLaterWork(proptest.History(t, done+"12 600s p/0 life 1 request Produce 3 "+last+"\n")); got != want {
				t.Errorf("%s after 10 minutes is later work: %v", last, got)
			}
		}
		return run, nil
	}})
	if err != nil {
		t.Fatal(err)
	}
}
