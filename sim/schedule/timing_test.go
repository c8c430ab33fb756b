package schedule_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

func TestTimingIsSaved(t *testing.T) {
	const text = "world hop\nseed 1\ninput partial-batch\nperiod 5m0s\nbatch 1000\nmidnight 1m30s\n"
	s, err := schedule.Parse(strings.NewReader("version 8\n" + text))
	if err != nil {
		t.Fatal(err)
	}
	if s.Period != 5*time.Minute || s.Batch != 1000 || s.Midnight != 90*time.Second || s.String() != text {
		t.Errorf("got %+v, as text:\n%v", s, s)
	}
	const rare = "world hop\nseed 1\nperiod 31m0s commits\n"
	if s, err = schedule.Parse(strings.NewReader("version 10\n" + rare + "end\n")); err != nil || !s.OnlyCommits || s.String() != rare {
		t.Errorf("got %+v, %v", s, err)
	}
	for _, bad := range []string{"period 5m writes", "period", "period soon", "period -5m", "batch 0", "batch many", "midnight 1m 2m", "batch 1\nbatch 2"} {
		if _, err := schedule.Parse(strings.NewReader("world hop\nseed 1\n" + bad + "\n")); err == nil {
			t.Errorf("%q was accepted", bad)
		}
	}
}

func TestStartDelay(t *testing.T) {
	day := time.Date(2030, 3, 4, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct{ now, midnight, want time.Duration }{
		{now: 5 * time.Hour},
		{now: 0, midnight: time.Minute, want: 24*time.Hour - time.Minute},
		{now: 23 * time.Hour, midnight: time.Minute, want: 59 * time.Minute},
		{now: 23 * time.Hour, midnight: 2 * time.Hour, want: 23 * time.Hour}, // too late for this day
	} {
		now := day.Add(c.now).In(time.FixedZone("east", 3*3600))
		if got := (schedule.Schedule{Midnight: c.midnight}).StartDelay(now); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
