package tests_test

import (
	"bytes"
	"cmp"
	"compress/flate"
	"compress/gzip"
	"context"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/decode"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/drive/check"
	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

var verdictSchedules = flag.Int("verdicts.schedules", effort.Pick(4, 15), "how many schedules TestCorrectPrograms runs")

// Faults of the first process. # stands for it.
const (
	beforeCommit = "crash # before request OffsetCommit 2"
	afterCommit  = "crash # after request OffsetCommit 1"
)

var exactlyOnce = []sim.Claim{sim.ExactlyOnce}

// small fills in a short input for one process, and a server that accepts all but moves /old.
func small(h sim.Hop) sim.Hop {
	h.Records, h.Replicas = cmp.Or(h.Records, 12), cmp.Or(h.Replicas, 1)
	if h.Record == nil {
		h.Record = NewParcel
	}
	if h.Servers == nil && h.Fakes == nil {
		h.Servers = map[string]http.Handler{"api:80": http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/old" {
				http.Redirect(w, r, "/new", http.StatusTemporaryRedirect)
			}
		})}
	}
	return h
}

// runUnder runs a hop with other input than it was found with. All faults must strike.
func runUnder(t *testing.T, h sim.Hop, faults string) (scenario.World, *campaign.Failure, *sim.Result) {
	t.Helper()
	w, err := simtest.HopWorld(t, small(h))
	if err != nil {
		t.Fatal(err)
	}
	s := schedule.Schedule{World: w.Name, Seed: 2}
	for line := range strings.Lines(strings.ReplaceAll(faults, "#", "program/0 life 1")) {
		f, err := schedule.ParseFault(strings.TrimSpace(line))
		if err != nil {
			t.Fatal(err)
		}
		s.Faults = append(s.Faults, f)
	}
	r, err := campaign.Replay(t, w, s)
	if err != nil || len(r.Result.Unfired) > 0 {
		t.Fatalf("%v, or a fault did not strike", err)
	}
	return w, r.Failure(w, s), r.Result
}

func statement(j *Job, p Parcel) { j.Put("lists/"+p.Depot, j.Get("lists/"+p.Depot)+AsJSON(p)+"\n") }

func heavyOnly(j *Job, p Parcel) {
	if p.Grams > 300 {
		j.Send("heavy", p.Depot, "%s", p.ID)
	}
}

func boxes(j *Job, p Parcel) {
	for box := range 1 + p.Grams%3 {
		j.Send("boxes", p.Depot, `{"of":%q,"box":%d,"at":%d}`, p.ID, box, time.Now().UnixNano())
	}
}

func orDeadLetter(j *Job, p Parcel) {
	if j.Failed(func() { j.Request("POST", "/ship", p.ID) }) {
		j.Send("parked", p.Depot, "%s", p.ID)
	}
}

func indexing(j *Job, p Parcel) { j.Request("POST", "/"+p.Depot, AsJSON(p)) }

func commitFirst(do func(*Job, Parcel)) func(context.Context) error {
	return EachParcel(func(j *Job, p Parcel) { j.Commit(); do(j, p) })
}

var parked = []sim.Sink{{Name: "topic parked", Role: sim.DeadLetters}}

var wrongPrograms = map[string]struct {
	hop            sim.Hop
	faults, breaks string
	says           string
}{
	"one of two rows": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
		j.Send("moves", p.Depot, "out %s", p.ID)
		j.Commit()
		j.Send("moves", p.Depot, "in %s", p.ID)
	})}, afterCommit, "lost", "1 of 2 rows in topic moves"},
	"one row twice is not both": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
		j.Request("POST", "/moves", fmt.Sprint("out ", p.ID, " ", time.Now()))
		j.Failed(func() { j.Request("POST", "/moves", fmt.Sprint("in ", p.ID, " ", time.Now())) })
	})}, "crash # before call http 2\nerror program/0 life 2 call http 2 unavailable", "lost", "1 of 2 rows"},
	"rows depend on the record": {sim.Hop{Claims: exactlyOnce, Run: EachParcel(boxes)}, "crash # after request Produce 1", "duplicate", "boxes"},
	"twice in one object":       {sim.Hop{Claims: exactlyOnce, Run: EachParcel(statement)}, beforeCommit, "duplicate", "2 effects in objects lists/*"},
	"list begins anew": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
		old := ""
		j.Failed(func() { old = j.Get("lists/" + p.Depot) })
		j.Put("lists/"+p.Depot, old+p.ID+"\n")
	})}, "error # call get 11 unavailable", "lost", "was overwritten"},
	"names begin anew": {sim.Hop{Run: Polling(func(j *Job) {
		j.Memory["files"]++
		j.Request("PUT", fmt.Sprint("/files/", j.Memory["files"]), AsJSON(j.Parcels))
	})}, afterCommit, "lost", "was overwritten"},
	"second path": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
		j.Request("POST", "/parcels/"+p.ID+"/label", "")
		j.Failed(func() { j.Request("POST", "/parcels/"+p.ID+"/bill", "") })
	})}, "error # call http 2 unavailable", "lost", "no effect in POST api:80/parcels/*/bill"},
	"error report is no dead letter": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
		if j.Failed(func() { j.Request("POST", "/ship", p.ID) }) {
			j.Request("POST", "/errors", p.ID)
		}
	})}, "error # call http 2 unavailable", "lost", "no effect in POST api:80/ship"},
	"result and dead letter": {sim.Hop{Claims: exactlyOnce, Sinks: parked, Run: EachParcel(orDeadLetter)}, "lose # return http 1", "duplicate", "and a dead letter in topic parked"},
	"filter hides no loss":   {sim.Hop{Filters: true, Run: commitFirst(heavyOnly)}, "crash # before request Produce 1", "lost", "topic heavy"},
	"log hides no drop": {sim.Hop{Sinks: []sim.Sink{{Name: "heavy", Role: sim.Results}}, Run: EachParcel(func(j *Job, p Parcel) {
		j.Send("log", "", "%s", p.ID)
		heavyOnly(j, p)
	})}, "", "lost", "no effect in topic heavy"},
	"stated rows":              {sim.Hop{Claims: exactlyOnce, Sinks: []sim.Sink{{Name: "topic boxes", Rows: 1}}, Run: EachParcel(boxes)}, "", "duplicate", "boxes"},
	"one key for two requests": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) { j.Request("POST", "/ship", p.ID, p.Depot) })}, "", "lost", "/ship"},
	"late PUT": {sim.Hop{Claims: []sim.Claim{sim.LatestWins}, Run: EachParcel(func(j *Job, p Parcel) {
		short := *j
		ctx, cancel := context.WithTimeout(j.Ctx, time.Second)
		defer cancel()
		if short.Ctx = ctx; short.Request("PUT", "/depots/"+p.Depot, p.ID) == 0 {
			j.Request("PUT", "/depots/"+p.Depot, p.ID)
		}
	})}, "delay # call http 1 by 30s", "stale", "came later"},
	"transaction is not committed": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
		j.Call(model.Event{Op: "begin"})
		j.Call(model.Event{Op: "insert", Key: p.ID})
		j.Commit()
		j.Call(model.Event{Op: "commit"})
	})}, afterCommit, "lost", "no effect in insert"},
	"gzip in a record": {sim.Hop{Run: commitFirst(func(j *Job, p Parcel) {
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		_, _ = io.WriteString(w, p.ID+strings.Repeat(" padding", 40))
		_ = w.Close()
		j.Send("packed", p.Depot, "%s", b.Bytes())
	})}, afterCommit, "lost", "topic packed: 11 rows for 11 records"},
	"fake stores less than it accepts": {sim.Hop{Run: EachParcel(indexing), Fakes: indexFake(func(p Parcel, _ *http.Request) string {
		return strings.TrimSuffix(p.ID, "4700000002")
	})}, "", "lost", "table parcels: 11 rows"},
	"sum":             {sim.Hop{Run: EachParcel(addUp(false))}, beforeCommit, "totals", "not compared: Updated"},
	"events lack IDs": {sim.Hop{Run: commitFirst(func(j *Job, p Parcel) { j.Send("grams", p.Depot, "%d", p.Grams) })}, afterCommit, "totals", "without faults it is"},
	"marker proves no sum": {sim.Hop{Claims: exactlyOnce, Run: EachParcel(func(j *Job, p Parcel) {
		if j.Get("seen/"+p.ID) == "" {
			j.Put("seen/"+p.ID, "yes")
			addUp(false)(j, p)
		}
	})}, "crash # after call put 1", "totals", "Grams is"},
	"count in memory": {sim.Hop{Claims: []sim.Claim{sim.SameState}, Run: EachParcel(func(j *Job, p Parcel) {
		j.Memory[p.Depot]++
		j.Send("counts", p.Depot, `{"last":%q,"parcels":%d}`, p.ID, j.Memory[p.Depot])
	})}, afterCommit, "values", "parcels is 1; without faults it is 2"},
	"stays in its retry topic": {sim.Hop{Topic: "orders", Run: Retrying(func(ctx context.Context, c *kgo.Client, r *kgo.Record) error {
		if r.Topic == "retry" {
			return io.EOF
		}
		return Store(ctx, c, r)
	})}, "error # call put 2 unavailable", "stuck", "still waited in topic retry"},
}

// TestWrongPrograms also wants the same verdict from the saved history, and from its picture.
func TestWrongPrograms(t *testing.T) {
	for name, c := range wrongPrograms {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t, "sum", "one_of_two_rows", "filter_hides_no_loss", "error_report_is_no_dead_letter")
			w, f, res := runUnder(t, c.hop, c.faults)
			if f == nil {
				t.Fatal("it held")
			}
			if !slices.Equal(campaign.Verdict(res.Broken), []string{c.breaks + "/orders"}) || !strings.Contains(f.Message(""), c.says) {
				t.Errorf("want only %s, with %q:\n%s", c.breaks, c.says, f.Message(""))
			}
			var file bytes.Buffer
			if err := res.History.WriteJSONL(&file); err != nil {
				t.Fatal(err)
			}
			h, err := model.Read(&file)
			if err != nil {
				t.Fatal(err)
			}
			if saved, _ := hop.HopIn(h); AsJSON(saved.Judge(h)) != AsJSON(res.Broken) {
				t.Errorf("the saved history breaks %v, not %v", saved.Judge(h), res.Broken)
			}
			picture := campaign.PageOf(w, h, "").Picture().String()
			if strings.Contains(picture, "\nlost orders/") != (c.breaks == "lost") ||
				c.breaks == "duplicate" && !strings.Contains(picture, "\nduplicate orders/") {
				t.Errorf("the picture shows:\n%s", picture)
			}
		})
	}
}

var correctPrograms = map[string]struct {
	hop  sim.Hop
	says string
}{
	"rows depend on the record": {sim.Hop{Replicas: 2, Claims: []sim.Claim{sim.AtLeastOnce, sim.SameState}, Run: EachParcel(boxes)}, "1 to 3 rows"},
	"filter":                    {sim.Hop{Filters: true, Run: EachParcel(heavyOnly)}, "at least once  held"},
	"dead letters":              {sim.Hop{Sinks: parked, Run: EachParcel(orDeadLetter)}, "at least once  held"},
	"summary of each batch": {sim.Hop{Replicas: 2, Sinks: ignoring("objects checkpoint", "topic batches"), Run: Polling(func(j *Job) {
		last := j.Parcels[len(j.Parcels)-1].ID
		j.Put(time.Now().Format("lake/Jan/02/")+j.Parcels[0].ID+last, AsJSON(map[string]any{"last": last, "rows": j.Parcels}))
		j.Commit()
		j.Send("batches", "", "%d up to %s", len(j.Parcels), last)
		j.Put("checkpoint", last)
	})}, "objects lake/*/*/*: 12 rows for 12 records (inferred: 1 row for each record)"},
	"login, redirect and idempotency key": {sim.Hop{Claims: exactlyOnce, Sinks: ignoring("objects lease"), Run: EachParcel(func(j *Job, p Parcel) {
		if j.Memory["parcels"]++; j.Memory["parcels"] == 1 {
			j.Request("POST", "/login", `{"user":"a"}`)
			j.Put("lease", fmt.Sprint(sim.EnvOf(j.Ctx).Life))
		}
		j.Request("POST", "/old", AsJSON(p), p.ID)
	})}, "it does not cover POST api:80/login"},
	"temporary objects": {sim.Hop{Claims: exactlyOnce, Sinks: ignoring("objects tmp/*"), Run: EachParcel(func(j *Job, p Parcel) {
		tmp := fmt.Sprint("tmp/", rand.Int())
		j.Put(tmp, p.ID)
		j.Put("done/"+p.ID, j.Get(tmp))
		j.Remove(tmp)
	})}, "exactly once   held"},
	"only the last of a batch, with tombstones": {sim.Hop{Records: 20, Record: func(id string, rng *rand.Rand) sim.Input {
		in := NewParcel(id, rng)
		if rng.IntN(5) == 0 {
			in.Value = nil
		}
		return in
	}, Run: Polling(func(j *Job) {
		for i, p := range j.Parcels {
			switch {
			case slices.ContainsFunc(j.Parcels[i+1:], func(later Parcel) bool { return later.Depot == p.Depot }):
			case p.ID == "":
				j.Remove("depots/" + p.Depot)
			default:
				j.Put("depots/"+p.Depot, p.ID)
			}
		}
	})}, "later rows replace earlier ones"},
	"keys seldom repeat": {sim.Hop{Record: func(id string, rng *rand.Rand) sim.Input {
		return sim.Input{Key: fmt.Append(nil, rng.IntN(250)), Value: NewParcel(id, rng).Value}
	}, Run: EachParcel(func(j *Job, p Parcel) { j.Put("depots/"+p.Depot, p.ID) })}, "at least once  held"},
	"a call named put replaces, and select reads": {sim.Hop{Claims: exactlyOnce, Run: EachParcel(func(j *Job, p Parcel) {
		j.Call(model.Event{Op: "select", Key: p.ID})
		j.Call(model.Event{Op: "put", Key: p.ID})
	})}, "orders -> put (group"},
	"a call says what it does": {sim.Hop{Claims: exactlyOnce, Run: EachParcel(func(j *Job, p Parcel) {
		j.Call(model.Event{Op: "sql", Note: AsJSON(p), Sink: "table parcels", Place: p.ID, Does: model.Replaces})
	})}, "table parcels: 12 rows"},
	"fake absorbs repeats": {sim.Hop{Claims: exactlyOnce, Run: EachParcel(indexing),
		Fakes: indexFake(func(p Parcel, _ *http.Request) string { return p.ID })}, "exactly once   held"},
	"fake keeps the latest": {sim.Hop{Run: EachParcel(indexing),
		Fakes: indexFake(func(_ Parcel, r *http.Request) string { return r.URL.Path })}, "table parcels: 3 rows"},
	"fake is new for each run": {sim.Hop{Run: EachParcel(marking),
		Fakes: map[string]func() sim.Fake{"api:80": func() sim.Fake { return sim.Fake{Handler: markers()} }}}, "at least once  held"},
	"format of its own": {sim.Hop{Run: Polling(deflating), Formats: []decode.Format{{
		Name:   "deflate",
		Is:     func(name string, data []byte) bool { return strings.HasSuffix(name, ".raw") && data[0] != '[' },
		Unpack: func(data []byte) ([]byte, error) { return io.ReadAll(flate.NewReader(bytes.NewReader(data))) },
	}}}, "at least once  held"},
	"sum that is not claimed": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
		addUpAtLeastOnce(j, p)
		j.Put("done/"+p.ID, "")
	})}, "exactly once   no: see same state\n" +
		"  no needless duplicates unknown: objects weights/*, at weights/east: Grams is 3923; without faults it is 3093\n" +
		"  same state     no: objects weights/*, at weights/east: Grams is 3923; without faults it is 3093\n" +
		"                 crash program/0 life 1 after call putif 5\n  at least once  held"},
}

// ignoring answers the questions about some sinks.
func ignoring(names ...string) (all []sim.Sink) {
	for _, name := range names {
		all = append(all, sim.Sink{Name: name, Role: sim.Ignored})
	}
	return all
}

// summaryOf returns what CheckHop says of a program that holds.
func summaryOf(t *testing.T, h sim.Hop, schedules int) string {
	t.Helper()
	t.Chdir(t.TempDir())
	t.Setenv("GITHUB_STEP_SUMMARY", "summary.md")
	sim.CheckHop(t, small(h), sim.Schedules(schedules))
	text, err := os.ReadFile("summary.md")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestCorrectPrograms(t *testing.T) {
	for name, c := range correctPrograms {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t, "filter", "fake_absorbs_repeats", "format_of_its_own")
			if summary := summaryOf(t, c.hop, *verdictSchedules); !strings.Contains(summary, c.says) {
				t.Errorf("the verdict does not say %q:\n%s", c.says, summary)
			}
		})
	}
}

// TestHoldsUnder has correct programs under the one fault that makes them look wrong.
func TestHoldsUnder(t *testing.T) {
	for name, c := range map[string]struct {
		hop    sim.Hop
		faults string
	}{
		"sum with its offset":   {sim.Hop{Claims: exactlyOnce, Run: EachParcel(addUp(true))}, beforeCommit},
		"a dead letter excuses": {sim.Hop{Claims: exactlyOnce, Run: EachParcel(orDeadLetter)}, "error # call http 2 unavailable"},
		"varying is stated":     {sim.Hop{Sinks: []sim.Sink{{Name: "weights", Varying: []string{"Grams"}}}, Run: EachParcel(addUp(false))}, beforeCommit},
		"running total is sent again": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
			addUp(true)(j, p)
			j.Send("totals", p.Depot, "%s", j.Get("weights/"+p.Depot))
		})}, beforeCommit},
		"log is ignored": {sim.Hop{Sinks: []sim.Sink{{Name: "log", Role: sim.Ignored}}, Run: EachParcel(func(j *Job, p Parcel) {
			j.Put(p.ID, "")
			j.Commit()
			j.Send("log", "", "%s", p.ID)
		})}, afterCommit},
		"another path after a restart": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
			j.Memory[p.Depot]++
			j.Request("POST", map[bool]string{true: "/create", false: "/update"}[j.Memory[p.Depot] == 1], p.ID)
		})}, afterCommit},
		"slow": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) { time.Sleep(time.Minute); j.Put(p.ID, "") })}, ""},
		"many": {sim.Hop{Records: 1000, Run: EachParcel(func(j *Job, p Parcel) { j.Put(p.ID, "") })}, afterCommit},
		"starts late": {sim.Hop{Topic: "orders", Run: func(ctx context.Context) error {
			time.Sleep(time.Minute)
			return Consume(ctx, Store, false)
		}}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t, "sum_with_its_offset", "a_dead_letter_excuses", "varying_is_stated", "log_is_ignored", "slow")
			_, f, res := runUnder(t, c.hop, c.faults)
			if f != nil {
				t.Fatal(f.Message(""))
			}
			if got := claims.CountInput(res.History, "orders"); !res.Drained || got != small(c.hop).Records {
				t.Errorf("drained: %v, after %d records", res.Drained, got)
			}
		})
	}
}

// TestEachEntityIsDeleted wants the advice that helps, and not the claim that the program writes no ID.
func TestEachEntityIsDeleted(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("events.jsonl", []byte(`{"id":"a","grams":5} {"id":"a","grams":0}`), 0o666); err != nil {
		t.Fatal(err)
	}
	h := sim.Hop{Records: 4, Replicas: 1, Input: []sim.Samples{{File: "events.jsonl", Entity: "id"}}}
	h.Run = EachParcel(func(j *Job, p Parcel) {
		if p.Grams == 0 {
			j.Remove("open/" + p.ID)
		} else {
			j.Put("open/"+p.ID, AsJSON(p))
		}
	})
	if _, err := simtest.HopWorld(t, h); err == nil || !strings.Contains(err.Error(), "deletes all that it writes to objects open/*") {
		t.Error(err)
	}
	h.Sinks = []sim.Sink{{Name: "objects open/*", Role: sim.Results}}
	if _, err := simtest.HopWorld(t, h); err != nil {
		t.Error(err)
	}
}

func TestNotTested(t *testing.T) {
	plain := EachParcel(boxes)
	for want, h := range map[string]sim.Hop{
		"all records are dead letters":       {Run: EachParcel(func(j *Job, p Parcel) { j.Send("orders.DLT", "", "%s", p.ID) })},
		"binary data in an unknown format":   {Run: Polling(deflating)},
		"the handler of api:80 keeps state":  {Run: EachParcel(marking), Servers: map[string]http.Handler{"api:80": markers()}},
		`names "topic boxs", but no record`:  {Run: plain, Sinks: []sim.Sink{{Name: "topic boxs", Rows: 1}}},
		"Hop.Records is -1: want 1 to":       {Run: plain, Records: -1},
		"Hop.Partitions is 1000000: want 1":  {Run: plain, Partitions: 1e6},
		"Hop.Replicas is -2: want 1 to":      {Run: plain, Replicas: -2},
		`boxes has the role "main"`:          {Run: plain, Sinks: []sim.Sink{{Name: "boxes", Role: "main"}}},
		"no sums or counts that can be":      {Run: Polling(func(j *Job) { j.Put("status", `{"up":1}`) })},
		"Local files are not simulated":      {Run: EachParcel(func(j *Job, p Parcel) { j.Call(model.Event{Op: "select", Key: p.ID}) })},
		"no sink has values that are":        {Claims: []sim.Claim{sim.SameState}, Run: EachParcel(heavyOnly)},
		"sim/decode/parquet":                 {Run: Polling(func(j *Job) { j.Put("lake/a", "PAR1\x15\x00\xff") })},
		"The program drops records then, or": {Run: Polling(func(j *Job) { j.Request("POST", "/", AsJSON(j.Parcels[:min(3, len(j.Parcels))])) })},
		"data in which no ID can be found": {Run: Polling(func(j *Job) {
			text := AsJSON(j.Parcels)
			if len(j.Parcels) > 1 {
				text = "hex:" + hex.EncodeToString([]byte(text))
			}
			j.Request("POST", "/", text)
		})},
		"not known how many are too many": {Claims: exactlyOnce, Run: Polling(func(j *Job) {
			for range j.Parcels {
				j.Request("POST", "/", AsJSON(j.Parcels))
			}
		})},
		"uses a share group": {Run: func(ctx context.Context) error {
			c, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.ShareGroup("g"), kgo.ConsumeTopics("orders"))
			if err == nil {
				defer c.Close()
				c.PollFetches(ctx)
			}
			return err
		}},
	} {
		t.Run(want, func(t *testing.T) {
			h = small(h)
			tally, err := firstTally(t, h)
			if err == nil {
				err = errors.New(tally.WhyUnjudged() + tally.WhyUnused())
			}
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Error(err)
			}
		})
	}
}

// TestUnreadIsUnknown has a program that writes a damaged file after a restart.
func TestUnreadIsUnknown(t *testing.T) {
	_, f, res := runUnder(t, sim.Hop{Run: Polling(func(j *Job) {
		body := AsJSON(j.Parcels)
		if sim.EnvOf(j.Ctx).Life > 1 {
			body = "\x1f\x8b\x08\x00\x00"
		}
		j.Put("lake/"+j.Parcels[0].ID, body)
	})}, afterCommit)
	if why := claims.Undecided(res.History); f != nil || !strings.Contains(why, "cannot be read") {
		t.Errorf("broken: %v; undecided: %q", res.Broken, why)
	}
}

// TestTextStaysText has a token in a URL, secrets in a body, and an error that would control a terminal.
func TestTextStaysText(t *testing.T) {
	const token = "x7Qp2LmN9vRt4KsB8wZc1HdF"
	_, f, res := runUnder(t, sim.Hop{Run: commitFirst(func(j *Job, p Parcel) {
		j.Request("PUT", "/hooks/"+token+"/"+p.ID+"?sig="+token, `{"password":"hunter2","key":"`+token+`"}`)
		if j.Err != nil {
			fmt.Println(j.Err)
			j.Err = fmt.Errorf("\x1b[2J``` %w", j.Err)
		}
	})}, "lose # call http 1")
	if f == nil {
		t.Fatal("it held")
	}
	page := filepath.Join(t.TempDir(), "summary.md")
	t.Setenv("GITHUB_STEP_SUMMARY", page)
	check.Summarize("<b>", f.Message(""))
	text, err := os.ReadFile(page)
	if err != nil || !bytes.HasPrefix(text, []byte("### \\<b\\>\n````\n")) || !bytes.Contains(text, []byte(`\x1b[2J`)) {
		t.Errorf("%v: %s", err, text)
	}
	for _, secret := range []string{token[:12], "hunter2", "\x1b"} {
		if strings.Contains(string(text)+AsJSON(res.History), secret) {
			t.Errorf("%q is in the summary or the history", secret)
		}
	}
}
