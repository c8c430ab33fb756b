package gotest

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/staging"
)

// TestWaiting has a made-up clock, in seconds.
func TestWaiting(t *testing.T) {
	const never = 1000
	for name, c := range map[string]struct {
		writes         []int
		complete, ends int
		expired        bool
	}{
		"nothing is missing":           {},
		"a late write mends the run":   {complete: 7, ends: 7},
		"nothing comes":                {complete: never, ends: 15, expired: true},
		"each write prolongs the wait": {writes: []int{10, 20}, complete: never, ends: 35, expired: true},
	} {
		second, h := 0, new(model.History)
		w := waiting{look: func() (*model.History, bool, time.Duration) { return h, second < c.complete, campaign.LongWait }}
		for ; second < never; second++ {
			at := time.Duration(second) * time.Second
			if slices.Contains(c.writes, second) {
				h.Append(model.Event{At: at, Kind: model.Reply, Op: "Produce", Parts: []model.Part{{Topic: "invoices", Records: []model.Record{{ID: at.String()}}}}})
			}
			if !w.goesOn(time.Unix(int64(second), 0)) {
				break
			}
		}
		if second != c.ends || w.expired != c.expired || (w.mendedAfter > 0) != (c.ends > 0 && !c.expired) {
			t.Errorf("%s: the wait ends after %d s, expired: %v, mended after %v", name, second, w.expired, w.mendedAfter)
		}
	}
}

func TestWaitingForAProgramThatKeepsExiting(t *testing.T) {
	h := new(model.History)
	w := waiting{look: func() (*model.History, bool, time.Duration) { return h, true, campaign.LongWait }}
	again := []model.Part{{Topic: "invoices", Records: []model.Record{{ID: "1"}}}}
	for life := 1; w.goesOn(time.Unix(int64(10*life), 0)); life++ {
		if life == 10 {
			t.Fatal("the wait does not end")
		}
		for _, e := range []model.Event{
			{Kind: model.Start}, {Kind: model.Request, Op: "Produce"}, {Kind: model.Reply, Op: "Produce", Parts: again}, {Kind: model.Exit, Err: "exit status 1"},
		} {
			e.At, e.Proc, e.Life = time.Duration(10*life)*time.Second, "program/0", life
			h.Append(e)
		}
	}
	if !w.expired {
		t.Error("the missing row does not count")
	}
}

func TestWhatAFailureConfirms(t *testing.T) {
	with := func(verb string) schedule.Schedule { return schedule.Schedule{Faults: []schedule.Fault{{Verb: verb}}} }
	lost, repeated := props.Broken{Property: "lost/orders"}, props.Broken{Property: "duplicate/orders"}
	for _, c := range []struct {
		keepGoing   bool
		first, next string
		broken      []props.Broken
		want        bool
	}{
		{false, "crash", "stop", []props.Broken{lost}, true},
		{false, "crash", "crash", []props.Broken{lost, repeated}, false},
		{false, "crash", "crash", nil, false},
		{false, "leader", "crash", []props.Broken{lost}, false},
		{true, "crash", "stop", []props.Broken{lost}, false},
		{true, "crash", "crash", []props.Broken{lost}, true},
	} {
		known, r := confirmed{byFaults: c.keepGoing}, new(campaign.Run)
		r.Schedule, r.Broken = with(c.first), []props.Broken{lost}
		if known.addFailure(r); known.hasFailure(with(c.next), c.broken) != c.want {
			t.Errorf("want %+v", c)
		}
	}
}

func TestFlagsOverrideOptions(t *testing.T) {
	about := description{Staging: &staging.Description{Seed: 7, Schedules: 100, Workers: 1, For: time.Hour, KeepGoing: true}}
	o := about.withOptions(campaign.Options{Seed: 1}, func(string) bool { return false })
	if o.Seed != 7 || o.Schedules != 100 || o.Workers != 1 || o.For != time.Hour || !o.KeepGoing {
		t.Errorf("without flags: %+v", o)
	}
	o = about.withOptions(campaign.Options{Seed: 2, Schedules: 3, Workers: 4}, func(flag string) bool { return flag != "for" })
	if o.Seed != 2 || o.Schedules != 3 || o.Workers != 4 || o.For != 0 || o.KeepGoing {
		t.Errorf("with flags: %+v", o)
	}
}

func TestDescriptionOfEarlierRelease(t *testing.T) {
	var about description
	if err := json.Unmarshal([]byte(`{"Name":"TestBill","Replicas":2,"Delivery":{"Topic":"orders"}}`), &about); err != nil {
		t.Fatal(err)
	}
	o := about.withOptions(campaign.Options{Seed: 1}, func(string) bool { return false })
	if procs := about.world().Procs(); about.Staging != nil || o.Seed != 1 || !slices.Equal(procs, []string{"program/0", "program/1"}) {
		t.Errorf("processes %q, options %+v", procs, o)
	}
}
