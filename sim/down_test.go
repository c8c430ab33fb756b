package sim

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// striking returns a function that runs a hop under a fault of P, its first life. The fault must strike, and break the
// property broken, or none if that is "".
func striking(t *testing.T, h Hop) func(fault, broken string) []model.Event {
	t.Helper()
	h.Servers = map[string]http.Handler{"api:80": http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}
	w, _, err := h.find(t)
	if err != nil {
		t.Fatal(err)
	}
	return func(fault, broken string) []model.Event {
		t.Helper()
		f := schedule.MustFault(strings.Replace(fault, " P ", " program/0 life 1 ", 1))
		res, err := Run(t, w, schedule.Schedule{World: w.Name, Seed: 1, Faults: []schedule.Fault{f}})
		if err != nil {
			t.Fatal(err)
		}
		events := res.History.Events()
		if !slices.ContainsFunc(events, func(e model.Event) bool { return e.Kind == model.Fault && e.Note == f.String() }) {
			t.Errorf("%s did not strike", f)
		}
		if got := strings.Join(Verdict(res.Broken), ", "); got != broken {
			t.Errorf("%s breaks %q, want %q: %v", f, got, broken, res.Broken)
		}
		return events
	}
}

func charging(j *job, p parcel)  { j.request(http.MethodPost, "/charges", p.ID) }
func labelling(j *job, p parcel) { j.send("labels", p.Depot, "%s", p.ID) }

// trying gives a write so many tries of 5 seconds, without a pause. Then it goes on without it.
func trying(tries int, write func(*job, parcel)) func(context.Context) error {
	return eachParcel(func(j *job, p parcel) {
		for range tries {
			try := *j
			ctx, cancel := context.WithTimeout(j.ctx, 5*time.Second)
			try.ctx = ctx
			write(&try, p)
			if cancel(); try.err == nil || j.ctx.Err() != nil {
				return
			}
		}
	})
}

// TestDown: a program that gives up loses records. One that exits, or never gives up, does not.
func TestDown(t *testing.T) {
	for event, write := range map[string]func(*job, parcel){
		"call http":   charging,
		"call put":    func(j *job, p parcel) { j.put("lake/"+p.ID, p.ID) },
		"call insert": func(j *job, p parcel) { j.call(model.Event{Op: "insert", Key: p.ID}) },
	} {
		t.Run(event, func(t *testing.T) {
			drops := striking(t, Hop{Run: trying(3, write)})
			insists := striking(t, Hop{Run: trying(1e9, write)})
			exits := striking(t, Hop{Run: eachParcel(write)})
			for mode, broken := range map[string]string{
				"unavailable": "lost/orders", "throttled": "lost/orders", "refuses": "lost/orders",
				"hangs": "lost/orders", "slow": "",
			} {
				fault := "down P at " + event + " 2 for 180s " + mode
				drops(fault, broken)
				exits(fault, "")
				var from time.Duration
				calls, applied := 0, 0
				for _, e := range insists(fault, "") {
					switch {
					case e.Kind == model.Fault:
						from = e.At
					case from == 0 || e.At >= from+3*time.Minute:
					case e.Kind == model.Heal:
						t.Errorf("%s: faults end at %s", fault, e.At)
					case e.Kind == model.Call:
						if calls++; e.Outcome != model.NotDone {
							applied++
						}
					}
				}
				if calls < 40 || calls > 1000 || (applied > 0) != (mode == "slow") {
					t.Errorf("%s: %d calls, %d applied", fault, calls, applied)
				}
			}
		})
	}
}

// TestDownKafka: only the topic, or only commits, fail.
func TestDownKafka(t *testing.T) {
	exits := striking(t, Hop{Run: eachParcel(labelling)})
	for _, op := range []string{"Produce", "OffsetCommit"} {
		for _, mode := range []string{"unavailable", "refuses", "hangs", "slow"} {
			exits("down P at request "+op+" 2 for 180s "+mode, "")
		}
	}
	const fault = "down P at request Produce 2 for 180s unavailable"
	striking(t, Hop{Run: trying(1, labelling)})(fault, "lost/orders")

	parks := striking(t, Hop{Run: eachParcel(func(j *job, p parcel) {
		try := *j
		ctx, cancel := context.WithTimeout(j.ctx, 5*time.Second)
		defer cancel()
		try.ctx = ctx
		if labelling(&try, p); try.err != nil {
			j.send("dlq", p.Depot, "%s", p.ID)
		}
	})})
	for fault, want := range map[string]string{
		fault: "[OffsetCommit orders: Produce dlq: Produce labels:NOT_ENOUGH_REPLICAS Produce orders:]",
		"down P at request OffsetCommit 2 for 180s unavailable": "[OffsetCommit orders:COORDINATOR_NOT_AVAILABLE Produce labels: Produce orders:]",
	} {
		var got []string
		for _, e := range parks(fault, "") {
			during := e.At > 15*time.Second && e.At < 3*time.Minute
			if during && e.Kind == model.Reply && schedule.Decides(model.Request, e.Op) {
				got = append(got, e.Op+" "+e.Parts[0].Topic+":"+e.Parts[0].Err)
			}
		}
		slices.Sort(got)
		if got := fmt.Sprint(slices.Compact(got)); got != want {
			t.Errorf("%s: %s, want %s", fault, got, want)
		}
	}
}

func TestErrorStatus(t *testing.T) {
	under := striking(t, Hop{Run: eachParcel(charging)})
	for word, status := range map[string]string{
		"unavailable": "503", "throttled": "429", "internal": "500", "denied": "403", "conflict": "409",
		"precondition": "412", "invalid": "400",
	} {
		if !slices.ContainsFunc(under("error P call http 2 "+word, ""), func(e model.Event) bool {
			return e.Kind == model.Exit && strings.HasPrefix(e.Err, status)
		}) {
			t.Errorf("%s: the program got no %s", word, status)
		}
	}
}
