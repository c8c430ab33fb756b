package gotest

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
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
