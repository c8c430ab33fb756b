package check

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// savedSchedules is where Check keeps the schedules that broke a property.
const savedSchedules = "testdata/schedules"

func loadSaved(t *testing.T, w scenario.World) []campaign.Saved {
	t.Helper()
	all, err := campaign.LoadSaved(savedSchedules, w.Name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return all
}

// keep returns the file with the schedule of a failure, which it saves if there is none. It replaces no file: one with
// the same seed may guard against another bug.
func (c testCampaign) keep(f *campaign.Failure) (string, error) {
	if f.File != "" {
		return f.File, nil
	}
	s := f.Schedule
	if f.NotShrunk || c.Rapid.NoFailFile { // in savedSchedules, the next test would only replay it
		return campaign.SaveSchedule(pages, s)
	}
	if err := os.MkdirAll(savedSchedules, 0o777); err != nil {
		return "", err
	}
	path := campaign.SchedulePath(savedSchedules, s)
	base := strings.TrimSuffix(path, schedule.Ending)
	for n := 2; ; n++ {
		if _, err := os.Lstat(path); err != nil {
			return path, s.Save(path)
		}
		if old, err := schedule.Load(path); err == nil && old.String() == s.String() {
			return path, nil
		}
		path = fmt.Sprintf("%s-%d%s", base, n, schedule.Ending)
	}
}
