package schedule_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

func TestSentence(t *testing.T) {
	for line, want := range map[string]string{
		"error p/0 life 1 request Produce 22 INVALID_RECORD": "gave it the error INVALID_RECORD for its 22nd Produce",
		"crash p/0 life 2 before return put 11":              "killed it just before the response to its 11th put after its first restart",
		"stop p/0 life 1 at call put 2 plus 2s":              "sent it SIGTERM at its second put, 2s later",
	} {
		if got := schedule.MustFault(line).Sentence(); got != want {
			t.Errorf("%s: %q, want %q", line, got, want)
		}
	}
	twice := []schedule.Fault{schedule.MustFault("delay p/0 life 1 call put 2 by 1s"), schedule.MustFault("delay p/0 life 1 call put 3 by 1s")}
	if got := schedule.Sentences(twice); got != "delayed its second put by 1s (2 times in a row)" {
		t.Error(got)
	}
	for _, v := range schedule.Verbs() {
		f := schedule.Fault{Verb: v.Name, At: schedule.Point{Life: 1, Kind: model.Request, Op: "Produce", Nth: 1}}
		if got := f.Sentence(); !strings.Contains(got, "its first Produce") || regexp.MustCompile(`DURATION|CODE|[|[]`).MatchString(got) {
			t.Errorf("%s: %q", v.Name, got)
		}
	}
}

func TestInputIsSaved(t *testing.T) {
	path := filepath.Join(t.TempDir(), "w.schedule")
	if err := (schedule.Schedule{World: "w", Seed: 7, Input: schedule.Bursts}).Save(path); err != nil {
		t.Fatal(err)
	}
	text, _ := os.ReadFile(path)
	if s, err := schedule.Load(path); s.Input != schedule.Bursts || !strings.HasPrefix(string(text), "version 2\n") {
		t.Errorf("saved %q, loaded %+v, error %v", text, s, err)
	}
}
