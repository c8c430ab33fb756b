package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// committed reads with read_committed. It calls bad for a record that is no parcel, and leaves the poll if that
// returns false.
func committed(good func(*job, parcel), bad func(*job, *kgo.Record) bool, limit int) func(context.Context) error {
	return func(ctx context.Context) error {
		client, err := member(kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		j := &job{ctx: ctx, client: client, memory: map[string]int{}}
		for ctx.Err() == nil && j.err == nil {
			for _, r := range client.PollFetches(ctx).Records() {
				if p := (parcel{Depot: string(r.Key), at: r.Offset}); len(r.Value) < limit && json.Unmarshal(r.Value, &p) == nil {
					good(j, p)
				} else if !bad(j, r) {
					break
				}
			}
			j.commit()
			client.AllowRebalance()
		}
		return j.err
	}
}

func skips(*job, *kgo.Record) bool { return true }

func tolerant(good func(*job, parcel)) func(context.Context) error {
	return committed(good, skips, 1<<20)
}

func labelled(j *job, p parcel) { j.send("labels", p.Depot, "%s", p.ID) }

func upserted(j *job, p parcel) { j.put("depots/"+p.Depot, asJSON(p)) }

// remembering skips the events that this process has seen.
func remembering(do func(*job, parcel)) func(*job, parcel) {
	return func(j *job, p parcel) {
		if j.memory[p.ID]++; j.memory[p.ID] == 1 {
			do(j, p)
		}
	}
}

// shelf is a table with one parcel for each path.
var shelf = map[string]func() Fake{"api:80": func() Fake {
	held := make(map[string]parcel)
	return Fake{Holds: func() Tables { return Tables{"shelf": held} }, Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var p parcel
		if delete(held, r.URL.Path); json.NewDecoder(r.Body).Decode(&p) == nil {
			held[r.URL.Path] = p
		}
	})}
}}

func TestKindsOfInput(t *testing.T) {
	exits := func(j *job, _ *kgo.Record) bool { j.err = errors.New("bad record"); return false }
	leaves := func(*job, *kgo.Record) bool { return false }
	sends := func(topic string) func(*job, *kgo.Record) bool {
		return func(j *job, r *kgo.Record) bool { j.send(topic, string(r.Key), "%s", r.Value); return true }
	}
	mirror := committed(func(j *job, p parcel) { j.request(http.MethodPut, "/"+p.Depot, asJSON(p)) }, func(j *job, r *kgo.Record) bool {
		if r.Value == nil {
			j.request(http.MethodDelete, "/"+string(r.Key), "")
		}
		return true
	}, 1<<20)
	keyed := func(id string, rng *rand.Rand) Input { return Input{Key: []byte(id), Value: newParcel(id, rng).Value} }
	keyless := func(id string, rng *rand.Rand) Input { return Input{Value: newParcel(id, rng).Value} }
	byID := func(j *job, p parcel) { j.put("parcels/"+p.ID, asJSON(p)) }
	all, perEvent, ordered := input.Kinds(), []Claim{OncePerEvent}, []Claim{ExactlyOnce, InOrder, LatestWins}
	one := func(kind string) []string { return []string{kind} }
	const late = "crash # after reply OffsetCommit 3"
	for name, c := range map[string]struct {
		hop                 Hop
		fault, breaks, says string
	}{
		"skips":            {hop: Hop{With: all, Claims: ordered, Run: tolerant(labelled)}},
		"skips, killed":    {hop: Hop{With: all, Run: tolerant(boxes)}, fault: beforeCommit},
		"several rows":     {hop: Hop{With: all, Claims: exactlyOnce, Run: tolerant(boxes)}},
		"forgets":          {hop: Hop{With: all, Claims: exactlyOnce, Run: tolerant(remembering(boxes))}, fault: late},
		"filters":          {hop: Hop{With: all, Filters: true, Claims: perEvent, Run: tolerant(remembering(heavyOnly))}},
		"parks":            {hop: Hop{With: all, Claims: exactlyOnce, Run: committed(labelled, sends("parked"), 1<<16)}},
		"passes on":        {hop: Hop{With: all, Claims: exactlyOnce, Record: keyed, Run: committed(labelled, sends("labels"), 1<<20)}},
		"sums and parks":   {hop: Hop{With: all, Claims: exactlyOnce, Run: committed(addUp(true), sends("dlq"), 1<<20)}, fault: beforeCommit},
		"upserts":          {hop: Hop{With: all, Claims: ordered, Run: tolerant(upserted)}},
		"mirrors":          {hop: Hop{With: all, Claims: ordered, Run: mirror}},
		"mirrors to table": {hop: Hop{With: all, Claims: ordered, Fakes: shelf, Run: mirror}},
		"mirrors by ID":    {hop: Hop{With: all, Claims: perEvent, Fakes: shelf, Record: keyed, Run: mirror}},
		"idempotent":       {hop: Hop{With: all, Claims: perEvent, Record: keyless, Run: tolerant(byID)}, fault: beforeCommit},
		"posts a large body": {hop: Hop{With: one(Large), Run: committed(func(j *job, p parcel) { j.request(http.MethodPost, "/", asJSON(p)) },
			func(j *job, r *kgo.Record) bool { return j.request(http.MethodPost, "/", string(r.Value)) > 0 }, 1<<16)}},
		"deduplicates":      {hop: Hop{Claims: perEvent, Run: tolerant(remembering(boxes))}},
		"deduplicates sums": {hop: Hop{Claims: perEvent, Run: tolerant(remembering(addUp(true)))}},

		"exits at tombstone":  {Hop{With: one(Tombstones), Run: committed(labelled, exits, 1<<20)}, "", "stuck", "is a tombstone"},
		"exits at unreadable": {Hop{With: one(Unreadable), Run: committed(labelled, exits, 1<<20)}, "", "stuck", "is an unreadable record"},
		"exits at large":      {Hop{With: one(Large), Run: committed(labelled, exits, 1<<16)}, "", "stuck", "is a large record"},
		"skips large":         {Hop{With: one(Large), Run: committed(labelled, skips, 1<<16)}, "", "lost", "no effect"},
		"drops the rest":      {Hop{With: one(Unreadable), Run: committed(labelled, leaves, 1<<20)}, "", "lost", "no effect"},
		"reads aborted":       {Hop{With: one(Aborted), Run: eachParcel(labelled)}, "", "aborted", "isolation.level=read_uncommitted"},
		"sums aborted":        {Hop{With: one(Aborted), Run: eachParcel(addUp(true))}, "", "aborted", "isolation.level=read_uncommitted"},
		"repeats":             {Hop{Claims: perEvent, Run: tolerant(labelled)}, "", "resent", "2 effects in topic labels, not 1"},
		"repeats rows":        {Hop{Claims: perEvent, Run: tolerant(boxes)}, "", "resent", "are one event"},
		"repeats after kill":  {Hop{Claims: perEvent, Run: tolerant(remembering(labelled))}, late, "resent", "are one event"},
		"sums twice":          {Hop{Claims: perEvent, Run: tolerant(addUp(true))}, "", "totals", "if each event comes once"},
		"goes back":           {Hop{Claims: perEvent, Run: tolerant(upserted)}, "", "resent", "written again over the later"},
		"table goes back":     {Hop{Claims: perEvent, Fakes: shelf, Run: mirror}, "", "resent", "written again over the later"},
		"third effect": {
			Hop{With: one(Resent), Claims: exactlyOnce, Run: tolerant(labelled)}, "crash # before request OffsetCommit 1", "duplicate", "3 effects",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := worldOfHop(t, small(c.hop))
			if c.fault != "" {
				wantVerdict(t, runShape(t, w, "", c.fault), c.breaks, c.says)
				return
			}
			for _, shape := range []string{"", schedule.Backlog} {
				wantVerdict(t, runShape(t, w, shape), c.breaks, c.says)
			}
		})
	}
}

// wantVerdict checks a run, and its history after it was saved.
func wantVerdict(t *testing.T, res *Result, breaks, says string) {
	t.Helper()
	var file bytes.Buffer
	if err := res.History.WriteText(&file); err != nil {
		t.Fatal(err)
	}
	saved, err := model.Read(&file)
	if err != nil {
		t.Fatal(err)
	}
	w, _ := HopIn(saved)
	for _, names := range [][]string{Verdict(res.Broken), Verdict(w.Judge(saved))} {
		names = slices.DeleteFunc(names, func(name string) bool { return breaks == "stuck" && strings.HasPrefix(name, "crash-loop/") })
		if strings.TrimSuffix(strings.Join(names, " "), "/orders") != breaks || !strings.Contains(fmt.Sprint(res.Broken), says) {
			t.Fatalf("broke %q, want %q with %q: %v", names, breaks, says, res.Broken)
		}
	}
	if why := Undecided(saved); breaks == "" && why != "" {
		t.Error(why)
	}
}

func TestStuckLeadsOverItsCrashLoop(t *testing.T) {
	exits := func(*job, *kgo.Record) bool { panic("no value") }
	res := runShape(t, worldOfHop(t, small(Hop{With: []string{Tombstones}, Run: committed(labelled, exits, 1<<20)})), "")
	if got := leading(res.History, res.Broken); got != "stuck/orders" || len(Verdict(res.Broken)) != 2 {
		t.Errorf("%s leads in %v", got, Verdict(res.Broken))
	}
}

// Shrinking can leave a marker at the end of a log, or the second copy of an event alone.
func TestEachRecordOfAKindAlone(t *testing.T) {
	w := worldOfHop(t, small(Hop{With: input.Kinds(), Claims: []Claim{OncePerEvent}, Run: tolerant(remembering(boxes))}))
	s := schedule.Schedule{World: w.Name}
	traffic, err := w.Draw(s)
	if err != nil || len(traffic.Inputs) != 20 {
		t.Fatalf("%d records: %v", len(traffic.Inputs), err)
	}
	for i, in := range traffic.Inputs {
		if s.Only = []int{0, i}; in.Kind != "" {
			if res, err := Run(t, w, s); err != nil || !res.Drained || len(res.Broken) > 0 {
				t.Errorf("%s: %v, %+v", in.Kind, err, res)
			}
		}
	}
}

func TestKindsThatCannotBeMade(t *testing.T) {
	text := func(id string, _ *rand.Rand) Input { return Input{Value: []byte(id)} }
	for kind, want := range map[string]string{"huge": "no kind of input", Large: "JSON objects"} {
		if _, err := (Hop{With: []string{kind}, Record: text, Run: tolerant(labelled)}).World(t); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", kind, err)
		}
	}
}
