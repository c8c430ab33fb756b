package schedule_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

func TestRecordsComeBackAsTheyWere(t *testing.T) {
	text := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"null", "` # \"", strings.Repeat("x", 2000)}))
	data := rapid.OneOf(rapid.Just([]byte(nil)), rapid.SliceOf(rapid.Byte()), rapid.Map(text, func(s string) []byte { return []byte(s) }))
	rapid.Check(t, func(t *rapid.T) {
		want := schedule.Schedule{World: "w", Records: []schedule.Record{
			{Number: 0, Key: data.Draw(t, "key"), Value: data.Draw(t, "value"), Related: data.Draw(t, "related")},
			{Number: 7, Headers: []schedule.Header{{Key: text.Draw(t, "name"), Value: data.Draw(t, "header")}}},
		}}
		got, err := schedule.Parse(strings.NewReader(want.String()))
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Fatal(err, diff)
		}
	})
}

func TestRecordsAreSaved(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a.schedule")
	s := schedule.Schedule{World: "w", Records: []schedule.Record{{Number: 9, Key: []byte{0}, Value: []byte(`{"cents": 5}`)}}}
	if err := s.Save(path); err != nil {
		t.Fatal(err)
	}
	const want = "version 10\nworld w\nseed 0\nrecord 9 key \"\\x00\" value `{\"cents\": 5}`\nend\n"
	if got, _ := os.ReadFile(path); string(got) != want {
		t.Errorf("got %q", got)
	}
}

func TestWrongRecords(t *testing.T) {
	for lines, want := range map[string]string{
		"record":                     "the number of a record",
		"record -1":                  "the number of a record",
		"record 2\nrecord 2":         "ascending",
		"record 1 value abc":         "double quotes or backquotes",
		"record 1 value `abc":        "double quotes or backquotes",
		"record 1 header `a`":        "double quotes or backquotes",
		"record 1 value `a` key `b`": "record N [key TEXT]",
	} {
		if _, err := schedule.Parse(strings.NewReader("world w\nseed 1\n" + lines + "\n")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", lines, err)
		}
	}
}
