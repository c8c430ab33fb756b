package schedule_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

func TestVersionOneIsTheDefault(t *testing.T) {
	for _, start := range []string{"version 1\n", "\uFEFFversion 1\r\n"} {
		if diff := cmp.Diff(parse(t, manual), parse(t, start+manual)); diff != "" {
			t.Errorf("%q: %s", start, diff)
		}
	}
}

func TestSaveWritesTheVersion(t *testing.T) {
	path := filepath.Join(t.TempDir(), "w.schedule")
	if err := (schedule.Schedule{World: "w", Seed: 7}).Save(path); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(path); string(text) != "version 10\nworld w\nseed 7\nend\n" {
		t.Errorf("saved %q, error %v", text, err)
	}
}

func TestOtherVersions(t *testing.T) {
	for in, want := range map[string]string{
		"version 99\ngalaxy w\n":         "line 1: a newer Hopcheck wrote this schedule: it has format version 99,",
		"version 0\nworld w\nseed 1\n":   "line 1, column 9:",
		"version one\nworld w\nseed 1\n": "line 1, column 9:",
		"version 1\nversion 1\n":         "a second version line",
	} {
		if _, err := schedule.Parse(strings.NewReader(in)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want %q", in, err, want)
		}
	}
}
