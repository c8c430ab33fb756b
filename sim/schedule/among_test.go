package schedule_test

import (
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

func TestAmongInFiles(t *testing.T) {
	const line = `error p/0 life 1 call http 2 among "POST api:80/a # \"b\"/* (retry)" invalid`
	f := schedule.MustFault(line + " # a comment")
	if f.String() != line || f.Sentence() != `gave it the status 400 for its second retry of POST api:80/a # "b"/*` {
		t.Errorf("%s\n%s", f, f.Sentence())
	}
	for _, end := range []string{"", "Produce", `""`, `"Produce a`, "`a`", `"a\nb"`, `'a'`} {
		if _, err := schedule.ParseFault("lose p/0 life 1 request Produce 1 among " + end); err == nil || !strings.Contains(err.Error(), "double quotes") {
			t.Errorf("among %s: %v", end, err)
		}
	}
}

// TestAmongFindsItsRequest has two records, whose calls come in turn.
func TestAmongFindsItsRequest(t *testing.T) {
	calls := []struct{ path, id, err string }{
		1: {"/orders/1", "a", ""}, 2: {"/orders/2", "b", ""}, 3: {"/pay", "a", "unavailable"}, 4: {"/pay", "b", ""},
		5: {"/pay", "a", "invalid"}, 6: {"/orders/2/done", "b", ""}, 7: {"/orders/1", "a", ""}, 8: {"/pay", "c", ""},
	}
	const stopsAt = 8
	for where, want := range map[string]int{
		`call http 2`:                                                   2,
		`call http 2 among "POST api/pay"`:                              4,
		`return http 2 among "POST api/pay"`:                            4,
		`call http 3 among "POST api/orders/*"`:                         7,
		`call http 1 among "POST api/pay (retry)"`:                      5,
		`call http 2 among "POST api/pay (retry)"`:                      0,
		`call http 1 among "POST api/orders/* (after an error)"`:        7,
		`call http 1 among "POST api/orders/* (second for its record)"`: 7,
		`call http 3 among "POST api/pay (first for its record)"`:       8,
		`call http 1 among "POST api/pay (shutdown)"`:                   8,
	} {
		h, plan, got := new(model.History), schedule.NewPlan([]schedule.Fault{schedule.MustFault("evict p/0 life 1 at " + where)}), 0
		pass := func(e model.Event) int64 {
			for _, f := range plan.Meet(e) {
				got = e.Nth
				h.Append(model.Event{Proc: "p/0", Life: 1, Kind: model.Fault, Note: f.String()})
			}
			plan.See(h.Append(e))
			return int64(h.Len())
		}
		for n := 1; n < len(calls); n++ {
			if n == stopsAt {
				plan.See(&model.Event{Proc: "p/0", Life: 1, Kind: model.Stop})
			}
			e := model.Event{
				Proc: "p/0", Life: 1, Kind: model.Call, Op: model.HTTP, Nth: n, Key: "POST api" + calls[n].path,
				Parts: []model.Part{{Records: []model.Record{{ID: calls[n].id}}}},
			}
			e.Of = pass(e)
			e.Kind, e.Err = model.Return, calls[n].err
			pass(e)
		}
		if strikes := schedule.Strikes(h); got != want || want > 0 && (len(strikes) != 1 || strikes[0].At.Nth != want) {
			t.Errorf("%s strikes call %d, want %d; the history says %+v", where, got, want, strikes)
		}
	}
}

func TestAmongSkipsEmptyFetches(t *testing.T) {
	plan := schedule.NewPlan([]schedule.Fault{schedule.MustFault(`stop p/0 life 1 at reply Fetch 2 among "Fetch with records"`)})
	for i, records := range []int{0, 3, 0, 1, 1} {
		e := model.Event{Proc: "p/0", Life: 1, Kind: model.Reply, Op: "Fetch", Nth: i + 1, Parts: []model.Part{{Records: make([]model.Record, records)}}}
		if faults := plan.Meet(e); (len(faults) == 1) != (e.Nth == 4) {
			t.Errorf("Fetch %d gets %v", e.Nth, faults)
		}
	}
}
