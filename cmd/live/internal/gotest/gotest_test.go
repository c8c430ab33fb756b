package gotest

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/staging"
)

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

func TestSituationsOnRealServers(t *testing.T) {
	const noQuiet = "quiet (too long on the real clock)"
	current := &staging.Description{Input: &policy.InputProfile{FloodSize: 1000, TimePerRecord: time.Millisecond}}
	for _, c := range []struct {
		stack            string
		test             *staging.Description
		inputs, notTried string
	}{
		{".live", current, "flood gaps", noQuiet},
		{"", current, "flood", noQuiet + "; gaps (it would need transactions on your cluster)"},
		{"", nil, "", "flood (the test has an earlier release of Hopcheck); " + noQuiet + "; gaps (the test has an earlier release of Hopcheck)"},
	} {
		g, about := new(Program), description{Staging: c.test}
		g.Target.Stack = c.stack
		inputs, omissions := about.specialInputShapes(g.capabilities(about), time.Minute)
		var bounds cover.Bounds
		bounds.Omit(omissions...)
		if strings.Join(inputs, " ") != c.inputs || bounds.NotTriedText() != c.notTried {
			t.Errorf("got %q, and not tried: %s", inputs, bounds.NotTriedText())
		}
	}
}
