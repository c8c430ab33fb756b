package schedule

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// decisive are the requests that commit offsets or append records. Calls are decisive except those in reading.
var (
	decisive = []string{"EndTxn", "OffsetCommit", "Produce", "TxnOffsetCommit"}
	reading  = []string{
		"get", "list", "get-tags", "list-uploads", "list-parts", "catalog-load",
		"after", "begin", "sql-begin", "sql-select", "mongo-find", "mongo-aggregate",
	}
)

// Decides reports whether an event is a commit or a write that a process sends.
func Decides(kind model.Kind, op string) bool {
	return kind == model.Request && slices.Contains(decisive, op) ||
		kind == model.Call && !slices.Contains(reading, op) && !Frequent(op)
}

// Decisive returns single faults at the commits and writes of each process, those that find most bugs first:
// crashes just after and before them, then changes and evictions, then errors, delays and others. Of o, it uses
// only Verbs and Changes. Crashes are for every replica of a process, most other faults for one.
//
// Deprecated: A sim.Campaign aims its faults itself.
func Decisive(a Alphabet, o Options) (all []Fault) {
	points := slices.DeleteFunc(slices.Clone(a.Points), func(s Seen) bool { return !Decides(s.Kind, s.Op) })
	starts := slices.DeleteFunc(slices.Clone(a.Points), func(s Seen) bool {
		return s.Kind != model.Request || s.Op != "InitProducerID"
	})
	second := func(most int) int { // after the start of the program
		if most < few {
			return 1 // with other input, there may be only one
		}
		return 2
	}
	add := func(points []Seen, nth func(most int) int, line string) {
		for _, s := range points {
			answer := model.Reply
			if s.Kind == model.Call {
				answer = model.Return
			}
			f, err := ParseFault(strings.NewReplacer(
				"ANSWER", fmt.Sprintf("%s %s %d", answer, s.Op, nth(s.Most)),
				"EVENT", fmt.Sprintf("%s %s %d", s.Kind, s.Op, nth(s.Most)),
				"PROC", s.Proc+" life 1", "UNKNOWN", defaultCodes(answer, s.Op)[0],
				"REFUSED", defaultCodes(s.Kind, s.Op)[0],
			).Replace(line))
			if err != nil {
				panic("schedule: " + err.Error())
			}
			v, _ := verb(f.Verb)
			if !slices.Contains(all, f) && (len(o.Verbs) == 0 || slices.Contains(o.Verbs, f.Verb)) && a.has(v, f.At.Proc) {
				all = append(all, f)
			}
		}
	}
	add(points, second, "crash PROC after EVENT")
	add(points, second, "crash PROC before EVENT")
	points = busiest(points)
	middle := func(most int) int { return (most + 1) / 2 }
	reads := busiest(slices.DeleteFunc(slices.Clone(a.Points), func(s Seen) bool {
		return s.Kind != model.Reply || s.Op != "Fetch"
	}))
	for _, change := range o.Changes {
		at := middle
		if change == AddsPartition {
			at = second // while records still flow in
		}
		add(points, at, "change PROC at EVENT "+change)
	}
	add(reads, middle, "evict PROC at EVENT") // with records in its buffers
	add(points, second, "evict PROC at EVENT")
	first := func(int) int { return 1 }
	produces := slices.DeleteFunc(slices.Clone(points), func(s Seen) bool { return s.Op != "Produce" })
	for _, nth := range []func(most int) int{second, first, middle} { // clients retry after other errors
		add(produces, nth, "error PROC EVENT INVALID_RECORD")
	}
	add(busiest(starts), first, "delay PROC ANSWER by 5s") // a producer that starts late
	add(points, first, "pause PROC at ANSWER for 50s")
	add(points, second, "delay PROC EVENT by 70s")
	add(points, first, "delay PROC EVENT by 5s") // with short session timeouts, others take over meanwhile
	for _, nth := range []func(most int) int{first, middle} {
		add(points, nth, "crash PROC after EVENT")
		add(points, nth, "crash PROC before EVENT")
	}
	add(points, second, "error PROC EVENT REFUSED")
	add(points, first, "outage PROC at ANSWER for 2s")
	add(points, second, "error PROC ANSWER UNKNOWN")
	add(points, first, "stop PROC at EVENT")
	return all
}

// Behind returns a pause of another replica of the process, so that its group has unread records when f happens.
// Without them, [RemovesRecords] loses nothing. It returns nil if there is no other replica.
//
// Deprecated: A sim.Campaign aims its faults itself.
func Behind(a Alphabet, f Fault) []Fault {
	name, _, _ := strings.Cut(f.At.Proc, "/")
	for _, s := range a.Points {
		if strings.HasPrefix(s.Proc, name+"/") && s.Proc != f.At.Proc && s.Kind == f.At.Kind && s.Op == f.At.Op {
			at := Point{Proc: s.Proc, Life: 1, Kind: s.Kind, Op: s.Op, Nth: 1}
			return []Fault{{Verb: "pause", At: at, Action: Action{Do: Pause, For: 50 * time.Second}}}
		}
	}
	return nil
}

// few: if a run has fewer events of a kind, a run with other input may have only one.
const few = 4

// busiest returns one point for each process, kind and operation: that of the replica with the most events.
func busiest(all []Seen) (points []Seen) {
	process := func(s Seen) string { name, _, _ := strings.Cut(s.Proc, "/"); return name }
	for _, s := range all {
		i := slices.IndexFunc(points, func(p Seen) bool {
			return process(p) == process(s) && p.Kind == s.Kind && p.Op == s.Op
		})
		if i < 0 {
			points = append(points, s)
		} else if s.Most > points[i].Most {
			points[i] = s
		}
	}
	return points
}
