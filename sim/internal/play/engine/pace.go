package engine

import (
	"cmp"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// TimePerRecord returns how long a program works on a record at most: the time from its first record to its last write, divided by
// the number of records. Each of the runs without faults may also have waited for input, so the quickest one counts. It is 0 if no run
// shows that time.
func TimePerRecord(runs ...*model.History) (least time.Duration) {
	for _, h := range runs {
		var a Advance
		var began time.Duration
		for i := range h.Events() {
			e := &h.Events()[i]
			if a.Apply(e); began == 0 && len(a.fetched) > 0 {
				began = e.At
			}
		}
		var records int64
		for partition := range a.committed {
			records += a.fetched[partition]
		}
		if ended := min(a.At, cmp.Or(a.Wrote, a.At)); records > 0 && ended >= began {
			each := max((ended-began)/time.Duration(records), 1)
			least = min(each, cmp.Or(least, each))
		}
	}
	return least
}

// LongestWait returns for how long a program has kept a record before it wrote its ID. It is about 0 unless the program gathers records.
func LongestWait(h *model.History) (longest time.Duration) {
	fetchedAt := make(map[string]time.Duration) // by ID, until its next write
	for i := range h.Events() {
		e := &h.Events()[i]
		fetches := e.Kind == model.Reply && e.Op == "Fetch"
		writes := e.Kind == model.Return && e.Meaning().Does != model.Reads || e.Kind == model.Request && e.Op == "Produce" && e.Proc != Feeder
		for j := range e.Parts {
			for _, id := range idsIn(&e.Parts[j]) {
				if at, waits := fetchedAt[id]; fetches && id != "" {
					fetchedAt[id] = e.At
				} else if writes && waits {
					longest = max(longest, e.At-at)
					delete(fetchedAt, id)
				}
			}
		}
	}
	return longest
}

// Patience returns for how long the program may make no progress, if that is usual for other programs. Beside [Retries.Patience], it
// allows for a program that writes only at the end of a poll. That gets twice its [TimePerRecord] for each record that it has fetched
// and not committed: 20 minutes for 600 records of 1 s each.
func (a *Advance) Patience(usual, perRecord time.Duration, cheap bool) time.Duration {
	var work time.Duration
	if !a.Retries.keepsExiting() {
		for partition, done := range a.committed {
			work += time.Duration(max(a.fetched[partition]-done, 0)) * perRecord
		}
	}
	return max(a.Retries.Patience(usual, cheap), (2 * work).Truncate(time.Minute))
}

// seeFetch notes how far the program has read. A Fetch can return a record before the test has the response to its Produce, so
// it is not yet known which partitions are input.
func (a *Advance) seeFetch(e *model.Event) {
	for i := range e.Parts {
		p := &e.Parts[i]
		if len(p.Records) > 0 {
			a.fetched[model.Position{Topic: p.Topic, Partition: p.Partition}] = p.Records[len(p.Records)-1].Offset + 1
		}
	}
}
