package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/live/tests/corpus"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// notStruck is in the sentence about a fault whose event did not come.
const notStruck = "did not strike"

// execCommand puts the flags of the case last, so that they can replace the seed.
func execCommand(p corpus.Play, s site) ([]string, error) {
	args := []string{s.tool, "exec", "--json", "--out", s.out}
	switch p.Depth {
	case corpus.Replay:
		args = append(args, "--schedule", p.Schedule)
	case corpus.Hold:
		args = append(args, "--seed", s.seed)
	}
	command := p.Command
	if !strings.HasPrefix(command, "-") {
		command = "-- " + command
	}
	words, err := corpus.Words(strings.Join(p.Flags, " ")+" "+command, s.env)
	return append(args, words...), err
}

// execResult has the fields of `live exec --json` that each case needs.
type execResult struct {
	Verdict, File string
	Broken        []string
	Runs          int
	Warnings      []string
	Bounds        cover.Bounds
	Answers       []struct{ Claim, Verdict string }
	Story         struct {
		Cause struct{ Name, Client, Setting string }
	}
}

func readExec(p corpus.Play, s site, end ending) (corpus.Outcome, error) {
	o := corpus.Outcome{Status: end.status, JSON: end.stdout, Output: end.stderr}
	if end.stdout == "" { // the test could not begin
		return o, nil
	}
	var result execResult
	if err := json.Unmarshal([]byte(end.stdout), &result); err != nil {
		return corpus.Outcome{}, fmt.Errorf("the output of --json: %w", err)
	}
	details, _ := os.ReadFile(filepath.Join(s.out, "details.log")) // a test that ends early has none
	o.Output += string(details) + textsOf(end.stdout)
	o.Runs = result.Runs
	o.Broken, o.Schedule = result.Broken, filepath.Join(filepath.Dir(result.File), "schedule")
	o.Cause, o.Client, o.Setting = result.Story.Cause.Name, result.Story.Cause.Client, result.Story.Cause.Setting
	for _, a := range result.Answers {
		if a.Verdict == "held" && result.Verdict == "held" {
			o.Held = append(o.Held, a.Claim)
		}
	}
	if p.Depth != corpus.Replay {
		return o, nil
	}
	saved, err := schedule.Load(p.Schedule)
	said := slices.Concat(result.Warnings, result.Bounds.NotCovered)
	if i := slices.IndexFunc(said, func(w string) bool { return strings.Contains(w, notStruck) }); i >= 0 {
		o.Missed = said[i]
	} else if len(saved.Faults) > 0 && result.Runs == 0 {
		o.Missed = "the test has ended before the run with faults"
	}
	return o, err
}

// textsOf returns the fields of a result that are sentences for the user, without the escapes of JSON.
func textsOf(line string) string {
	var r struct {
		Witness, Fault, Why, Advice string
		Warnings, Unfinished        []string
		Story                       struct {
			Cause struct{ Why, Cure, Setting string }
		}
	}
	_ = json.Unmarshal([]byte(line), &r) // the caller has read it
	cause := r.Story.Cause
	texts := slices.Concat([]string{r.Witness, r.Fault, r.Why, r.Advice, cause.Why, cause.Cure, cause.Setting}, r.Warnings, r.Unfinished)
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), "\n")
}
