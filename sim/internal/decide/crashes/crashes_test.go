package crashes_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/crashes"
)

// steps are events of p/0. A request gets a response with the same content.
var steps = map[string]string{
	"fetch":    "reply Fetch 1 done [in/0 {@0 id=a} {@1 id=b}]",
	"lookup":   "reply Fetch 1 done [users/0 {@0 id=a}]",
	"partner":  "reply Fetch 1 done [paid/0 {@0 id=a}]",
	"settled":  "request OffsetCommit 1 [paid/0 @1]",
	"commit":   "request OffsetCommit 1 [in/0 @1]",
	"refused":  "request OffsetCommit 1 [in/0 @1 err=ILLEGAL_GENERATION]",
	"begin":    "call sql-begin 1",
	"insert":   `call sql-insert 1 [""/-1 {id=a}]`,
	"no-reply": `call sql-insert 1 [""/-1 {id=a}]`,
	"undone":   `call sql-insert 1 [""/-1 {id=a}]`,
	"job":      `call sql-insert 1 key=job [""/-1 {id=a}]`,
	"delete":   "call sql-delete 1",
	"queue":    `call sql-insert 1 key=outbox [""/-1 {id=a}]`,
	"dequeue":  "call sql-delete 1 key=outbox",
	"publish":  `call sql-insert 1 key=events [""/-1 {id=a}]`,
	"sum":      "call sql-update 1 key=sum",
	"mark":     "call sql-update 1 key=mark",
	"end-read": "call sql-session 1 key=commit",
	"end-mark": "call sql-commit 1",
	"end":      `call sql-commit 1 [""/-1 {id=a}]`,
	"end-b":    `call sql-commit 1 [""/-1 {id=b}]`,
	"rollback": "call sql-rollback 1",
	"retry":    "request Produce 1 [retry/0 @0 {@0 id=a}]",
	"send":     "request Produce 1 txn=x [out/0 @0 {@0 id=a}]",
	"offsets":  "request TxnOffsetCommit 1 txn=x [in/0 @1]",
	"end-txn":  "request EndTxn 1 txn=x note=commit",
	"abort":    "request EndTxn 1 txn=x note=abort",
	"ask":      `note ask ["` + model.HTTPRequests + `"/0 {id=a}]`,
	"ok":       `note answer done ["` + model.HTTPRequests + `"/0 {id=a}]`,
}

func event(text string) model.Event {
	return must(model.Read(strings.NewReader("1 0s " + text + "\n"))).Events()[0]
}

func history(script string) *model.History {
	h, audit := new(model.History), []model.Event{{Kind: model.Observe, Op: model.Table, Key: model.SQL}}
	var outbox []string // the places of its rows
	for step := range strings.FieldsSeq(script) {
		e := event("p/0 life 1 " + steps[step])
		e.Sink, e.LSN = "table t", fmt.Sprint(h.Len())
		e.Of = h.Append(e).Seq
		if e.Kind = (map[model.Kind]model.Kind{model.Request: model.Reply, model.Call: model.Return})[e.Kind]; e.Kind != "" && step != "no-reply" {
			h.Append(e)
		}
		row := model.Event{Kind: model.Observe, Op: model.RowVersion, Key: model.SQL, LSN: e.LSN, Sink: "table t"}
		switch step {
		case "insert", "no-reply", "mark", "job":
			row.Rows = []model.SinkRow{{ID: "a", Fields: map[string]string{"at": e.LSN}}}
		case "sum":
			row.Sink, row.Rows = "table sums", make([]model.SinkRow, 1)
		case "delete":
			row.Does = model.Removes
		case "queue":
			row.Sink, row.Place, row.Rows = "table outbox", e.LSN, []model.SinkRow{{ID: "a"}}
			outbox = append(outbox, row.Place)
		case "dequeue":
			row.Sink, row.Place, row.Does, outbox = "table outbox", outbox[0], model.Removes, outbox[1:]
		case "publish":
			row.Place, row.Rows = e.LSN, []model.SinkRow{{ID: "a"}}
		case "end-txn":
			row = event("- observe log [out/0 @0 end=1 {@0 id=a}]")
		default:
			continue
		}
		audit = append(audit, row)
	}
	for _, e := range audit {
		h.Append(e)
	}
	return h
}

// TestLives has the states of the record a, each with the event that begins it. "!" marks an early one.
func TestLives(t *testing.T) {
	for script, want := range map[string]string{
		"lookup fetch insert refused commit": "2 received; 3 in table t; 7 in table t, committed",
		"fetch commit insert":                "1 received; 2 committed!; 4 in table t, committed",
		"fetch no-reply fetch undone commit": "1 received; 2 in table t; 6 in table t, committed",
		"fetch commit":                       "1 received; 2 committed",
		"fetch insert insert":                "1 received; 2 in table t; 4 in table t (write 2)",
		"fetch insert fetch insert":          "1 received; 2 in table t",
		"fetch sum insert":                   "1 received; 2 in table sums; 4 in table sums, in table t",
		"fetch begin insert sum end":         "1 received; 4 uncommitted in table t; 8 in table sums, in table t",
		"fetch begin undone rollback":        "1 received; 4 uncommitted in table t; 6 received",
		"fetch begin begin insert end-b end": "1 received; 6 uncommitted in table t; 10 in table t",
		"fetch begin insert end-b":           "1 received; 4 in table t",
		"fetch retry commit insert":          "1 received; 2 in topic retry; 4 in topic retry, committed; 6 in table t, in topic retry, committed",
		"fetch send offsets end-txn":         "1 received; 2 uncommitted in topic out; 6 in topic out, committed",
		"fetch send offsets abort":           "1 received; 2 uncommitted in topic out; 6 received",
		"ask ok insert":                      "1 received; 2 answered with 2xx!; 3 in table t, answered with 2xx",
		"fetch insert commit delete insert":  "1 received; 2 in table t; 4 in table t, committed!; 6 removed from table t, committed!; 8 in table t (write 2), committed",
	} {
		r, got := crashes.Reader{Delivery: props.Delivery{Topic: "in", Reads: []string{"retry"}}, Procs: []string{"p/0"}}, []string(nil)
		for _, s := range r.Read(history(script), nil).Spans {
			if s.ID == "a" {
				got = append(got, fmt.Sprint(s.From, " ", strings.Join(s.State.Facts(), ", "), map[bool]string{true: "!"}[s.State.Early]))
			}
		}
		if text := strings.Join(got, "; "); text != want {
			t.Errorf("%s:\n got %s\nwant %s", script, text, want)
		}
	}
}

// TestRelayLags has two requests with one ID, each with a row in an outbox. The relay removes the row of the first when the second has come.
func TestRelayLags(t *testing.T) {
	for script, want := range map[string]bool{
		"ask queue ok publish ask queue ok dequeue publish dequeue": false,
		"ask queue ok dequeue publish ask queue ok dequeue publish": true,
	} {
		r := crashes.Reader{Procs: []string{"p/0"}}
		r.Read(history("ask queue ok publish dequeue"), nil)
		isOutOfOutbox := func(s crashes.Span) bool {
			return s.State.Early && slices.Contains(s.State.Facts(), "removed from table outbox")
		}
		if got := slices.ContainsFunc(r.Read(history(script), nil).Spans, isOutOfOutbox); got != want {
			t.Errorf("%s: removed before it is published: %v", script, got)
		}
	}
}

// TestPartners has two records with the ID a, and wants to know whether some commit is early, and whether that is sure.
func TestPartners(t *testing.T) {
	for script, want := range map[string]string{
		"fetch partner insert settled insert commit": "",
		"fetch partner insert commit insert settled": "",
		"fetch partner commit settled insert":        "early",
		"fetch commit insert":                        "sure",
	} {
		if got := earlyCommitIn(script, false); got != want {
			t.Errorf("%s: got %q, want %q", script, got, want)
		}
	}
}

// TestEventsInTwoTopics has an entity whose second event is handled first.
func TestEventsInTwoTopics(t *testing.T) {
	for script, want := range map[string]string{
		"fetch partner insert settled insert commit": "early",
		"fetch commit insert":                        "sure",
	} {
		if got := earlyCommitIn(script, true); got != want {
			t.Errorf("%s: got %q, want %q", script, got, want)
		}
	}
}

func earlyCommitIn(script string, entities bool) (got string) {
	d := props.Delivery{Topic: "in", Reads: []string{"paid"}, Joins: []string{"paid"}, Entities: entities}
	for _, s := range (&crashes.Reader{Delivery: d, Procs: []string{"p/0"}}).Read(history(script), nil).Spans {
		if s.Sure {
			got = "sure"
		} else if s.State.Early && got == "" {
			got = "early"
		}
	}
	return got
}

// TestTwoThreads has a consumer with a sum, and a relay whose "mark" changes the row of a without its ID.
func TestTwoThreads(t *testing.T) {
	for _, c := range []struct {
		script, fact string
		from         int64
	}{
		{"fetch begin mark begin end-b end-mark", "in table t", 10},
		{"fetch begin mark begin end-mark end-b", "in table t", 8},
		{"fetch begin mark begin undone end end-mark", "in table t", 12}, // the consumer has got a again
		{"fetch begin mark end-b", "in table t", 6},
		{"fetch begin sum begin end-mark undone end", "in table sums", 12},
		{"fetch begin job commit end", "in table t", 4}, // a worker's transaction takes the job, which the consumer has stored without one
	} {
		r := crashes.Reader{Delivery: props.Delivery{Topic: "in"}, Procs: []string{"p/0"}}
		r.Read(history("begin end-read fetch job begin insert sum end begin mark end-mark"), nil)
		spans := r.Read(history(c.script), nil).Spans
		first := slices.IndexFunc(spans, func(s crashes.Span) bool { return s.ID == "a" && slices.Contains(s.State.Facts(), c.fact) })
		if first < 0 || spans[first].From != c.from {
			t.Errorf("%s: want %q from event %d, got %+v", c.script, c.fact, c.from, spans)
		}
	}
}

// TestFetchDuringWork has a record that needs two writes. If it is fetched again between them, it is finished at its commit all the same.
func TestFetchDuringWork(t *testing.T) {
	for script, want := range map[string]bool{"fetch insert fetch insert commit insert insert": false, "fetch insert fetch commit insert insert": true} {
		r := crashes.Reader{Delivery: props.Delivery{Topic: "in"}, Procs: []string{"p/0"}}
		r.Read(history("fetch insert insert commit"), nil)
		if got := slices.ContainsFunc(r.Read(history(script), nil).Spans, func(s crashes.Span) bool { return s.Sure }); got != want {
			t.Errorf("%s: surely committed too early: %v", script, got)
		}
	}
}

// TestCommitOfAnotherReplica passes a record that this replica never got. In a compacted topic, that record is gone.
func TestCommitOfAnotherReplica(t *testing.T) {
	for _, compacted := range []bool{false, true} {
		h := history("fetch commit insert")
		h.Events()[1].Proc, h.Events()[2].Proc = "p/1", "p/1"
		r := crashes.Reader{Delivery: props.Delivery{Topic: "in", Compacted: compacted}, Procs: []string{"p/0", "p/1"}}
		if got := slices.ContainsFunc(r.Read(h, nil).Spans, func(s crashes.Span) bool { return s.Sure }); got == compacted {
			t.Errorf("compacted: %v, surely committed too early: %v", compacted, got)
		}
	}
}

// TestRebalanceInFirstRun delivers a record twice. The old owner writes it after the new one has committed it.
func TestRebalanceInFirstRun(t *testing.T) {
	for _, newOwner := range []string{"p/0", "p/1"} {
		h := history("fetch fetch insert commit insert")
		for i := 1; i <= 5; i++ {
			h.Events()[i].Proc = newOwner
		}
		r := crashes.Reader{Delivery: props.Delivery{Topic: "in"}, Procs: []string{"p/0", "p/1"}}
		if slices.ContainsFunc(r.Read(h, nil).Spans, func(s crashes.Span) bool { return s.State.Early }) {
			t.Errorf("%s seems to commit too early", newOwner)
		}
	}
}

// BenchmarkRead has one backlog, in which each record gets a call with its ID and one without.
func BenchmarkRead(b *testing.B) {
	for _, records := range []int64{1000, 10000} {
		h, fetch := new(model.History), event("p/0 life 1 reply Fetch 1 done [in/0]")
		for i := range records {
			fetch.Parts[0].Records = append(fetch.Parts[0].Records, model.Record{Offset: i, ID: fmt.Sprint(i)})
		}
		h.Append(fetch)
		for i := range 2 * records {
			call := model.Event{Proc: "p/0", Life: 1, Kind: model.Call, Op: []string{"add", "sum"}[i%2], Rows: []model.SinkRow{{ID: []string{fmt.Sprint(i / 2), ""}[i%2]}}}
			call.Of = h.Append(call).Seq
			call.Kind = model.Return
			h.Append(call)
		}
		b.Run(fmt.Sprint(records), func(b *testing.B) {
			for b.Loop() {
				(&crashes.Reader{Delivery: props.Delivery{Topic: "in"}, Procs: []string{"p/0"}}).Read(h, nil)
			}
		})
	}
}
