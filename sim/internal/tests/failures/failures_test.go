package failures

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/props/proptest/recorded"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
	"github.com/hopcheck/hopcheck/sim/story"
)

const (
	folder     = "../../../story/testdata/failures/"
	labelsFile = folder + "labels.txt"
	goldenFile = folder + "causes.txt"
)

var update = flag.Bool("update", false, "write causes.txt anew")

// grade says how the cause of a story compares with the label.
type grade string

const (
	trueCause    grade = "true"
	trueAsSecond grade = "true only as second cause"
	noCause      grade = "none"
	wrongCause   grade = "wrong"
)

// label is a line of labels.txt.
type label struct {
	causes  []string // each of them is true
	mistake string
}

func (l label) grade(s *story.Story) grade {
	switch {
	case s == nil || s.Cause == nil:
		return noCause
	case slices.Contains(l.causes, s.Cause.Name):
		return trueCause
	case s.Cause.Or != nil && slices.Contains(l.causes, s.Cause.Or.Name):
		return trueAsSecond
	}
	return wrongCause
}

func TestCauses(t *testing.T) {
	labels, golden := readLabels(t), string(must(os.ReadFile(goldenFile)))
	var entries []string
	counts := make(map[grade]int)
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		t.Run(name, func(t *testing.T) {
			broken, told := tell(t, name)
			if testing.Verbose() {
				t.Logf("%s\n%s: %s\n%s", labels[name].mistake, broken.Property, broken.Witness, told.Text(130))
			}
			if labels[name].grade(told) == wrongCause { // also with -update
				t.Errorf("the cause is %q, want one of %q or none", told.Cause.Name, labels[name].causes)
			}
			entry := entryFor(name, labels[name], told)
			entries = append(entries, entry)
			counts[labels[name].grade(told)]++
			if diff := cmp.Diff(entryIn(golden, name), entry); diff != "" && !*update {
				t.Errorf("causes.txt differs (-file +now); -update writes it:\n%s", diff)
			}
		})
	}
	totals := fmt.Sprintln("failures:", len(entries))
	for _, g := range []grade{trueCause, trueAsSecond, noCause, wrongCause} {
		totals += fmt.Sprintf("%s: %d\n", g, counts[g])
	}
	t.Log(totals)
	text, ranAll := totals+"\n"+strings.Join(entries, "\n\n")+"\n", len(entries) == len(labels)
	if ranAll && 10*counts[noCause] > len(entries) {
		t.Errorf("%d of %d failures have no cause, want at most a tenth", counts[noCause], len(entries))
	}
	switch {
	case *update && !ranAll:
		t.Error("-update needs all failures")
	case *update:
		err := os.WriteFile(goldenFile, []byte(text), 0o666)
		if err != nil {
			t.Error(err)
		}
	case ranAll && text != golden:
		t.Error("causes.txt is out of date; -update writes it")
	}
}

// checkWithoutWords judges a recorded run anew, and wants the same story from the data of its finding alone. The recorded finding of
// an older release has only its witness.
func checkWithoutWords(t *testing.T, want *story.Story, h *model.History, old props.Broken, baseline []*model.History) {
	saved, _ := claims.BehaviourIn(h)
	all := slices.DeleteFunc(slices.Concat(saved.Properties()), func(p props.Property) bool { return p.Name != old.Property })
	for _, fresh := range props.Judge(h, all) {
		if fresh.Witness != old.Witness || fresh.About.IsZero() {
			continue
		}
		fresh.Witness = "other words"
		if diff := cmp.Diff(want.Text(130), story.Tell(h, fresh, baseline...).Text(130)); diff != "" {
			t.Errorf("the story depends on the words of the witness (-with +without):\n%s", diff)
		}
		return
	}
}

func TestEachFailureHasALabel(t *testing.T) {
	labels := readLabels(t)
	for _, path := range must(filepath.Glob(folder + "*/*" + recorded.Ending)) {
		name := strings.TrimSuffix(strings.TrimPrefix(filepath.ToSlash(path), folder), recorded.Ending)
		if labels[name].causes == nil {
			t.Errorf("labels.txt lacks %s", name)
		}
	}
}

// readLabels returns the labels by the names of their failures.
func readLabels(t *testing.T) map[string]label {
	labels := make(map[string]label)
	for line := range strings.Lines(string(must(os.ReadFile(labelsFile)))) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		fields := strings.SplitN(line, "; ", 3)
		if len(fields) != 3 || labels[fields[0]].causes != nil {
			t.Fatalf("labels.txt: want NAME; CAUSE; MISTAKE with a new name, got %q", line)
		}
		labels[fields[0]] = label{causes: strings.Split(fields[1], " | "), mistake: fields[2]}
	}
	return labels
}

// TestRunEndsDuringATry drops the last response of a program that tries for ever. In real time, a run can end at any moment.
func TestRunEndsDuringATry(t *testing.T) {
	const name = "incidents/read-only-pool"
	h, broken, baseline := readFailure(t, name)
	for i, e := range slices.Backward(h.Events()) {
		if e.Kind == model.Return && e.Err == "read-only" {
			h.Events()[i] = model.Event{Seq: e.Seq, At: e.At, Kind: model.Note, Op: "dropped"}
			break
		}
	}
	if told := story.Tell(h, broken, baseline...); readLabels(t)[name].grade(told) != trueCause {
		t.Errorf("the story has lost its cause:\n%s", told.Text(130))
	}
}

// readFailure returns the recorded arguments of story.Tell.
func readFailure(t *testing.T, name string) (h *model.History, broken props.Broken, baseline []*model.History) {
	failure := must(recorded.Read[recorded.Failure](folder + name + recorded.Ending))
	err := json.Unmarshal(failure.Broken, &broken)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range failure.Baseline {
		baseline = append(baseline, must(model.Read(strings.NewReader(text))))
	}
	return must(model.Read(strings.NewReader(failure.Run))), broken, baseline
}

// tell repeats the recorded call of story.Tell.
func tell(t *testing.T, name string) (broken props.Broken, told *story.Story) {
	h, broken, baseline := readFailure(t, name)
	told = story.Tell(h, broken, baseline...)
	if told != nil {
		checkWithoutWords(t, told, h, broken, baseline)
		checkLines(t, told, trace.Open(h, broken, baseline...))
		for _, untruth := range untruths(told, h, baseline, broken.Kind() == props.KindLost) {
			t.Error("the story is not true to its history: " + untruth)
		}
	}
	return broken, told
}

// checkLines wants a line for each kind of request with the record's ID, and a mark at the decisive one.
func checkLines(t *testing.T, told *story.Story, c *trace.Case) {
	for _, request := range c.Run.Steps.Where(func(s *trace.Step) bool { return s.Works() && s.Has(c.Record) }) {
		isShown := func(s *trace.Step) bool {
			return slices.ContainsFunc(told.Lines, func(l story.Line) bool { return l.Seq == s.Seq })
		}
		// The COMMIT for another event of the entity has the same ID. It must not seem to be one for this record.
		if c.Entity != nil && request.Role == trace.Seal && !request.Failed() && !request.Concerns(c.Record) {
			if isShown(request) {
				t.Errorf("the story has %s of another event, event %d", request.Name(), request.Seq)
			}
			continue
		}
		isListedForEntity := strings.Contains(strings.Join(told.Entity, "\n"), request.Name())
		if !slices.ContainsFunc(c.Run.Steps.Like(request), isShown) && !isListedForEntity {
			t.Errorf("the story lacks %s, event %d", request.Name(), request.Seq)
		}
	}
	isGuilty := func(l story.Line) bool { return l.Marked && (told.Decisive == 0 || l.Seq == told.Decisive) }
	if told.Cause != nil && !slices.ContainsFunc(told.Lines, isGuilty) {
		t.Errorf("the story does not mark event %d", told.Decisive)
	}
}

// entryFor returns the paragraph of causes.txt for a story, which may be nil.
func entryFor(name string, l label, s *story.Story) string {
	entry := fmt.Sprintf("%s: %s", name, l.grade(s))
	add := func(field, text string) {
		if text != "" {
			entry += "\n  " + field + ": " + text
		}
	}
	add("label", strings.Join(l.causes, " | "))
	if s == nil {
		return entry + "\n  no story"
	}
	add("subject", s.Subject)
	if s.Cause == nil {
		add("differences", strings.Join(s.Differences, " "))
		return entry
	}
	add("cause", s.Cause.Name)
	add("sentence", s.Cause.Why)
	add("cure", s.Cause.Cure)
	add("client", s.Cause.Client)
	add("setting", s.Cause.Setting)
	if second := s.Cause.Or; second != nil {
		add("second cause", second.Name)
		add("second sentence", second.Why)
		add("second cure", second.Cure)
	}
	return entry
}

func entryIn(golden, name string) string {
	for entry := range strings.SplitSeq(strings.TrimSpace(golden), "\n\n") {
		if strings.HasPrefix(entry, name+": ") {
			return entry
		}
	}
	return ""
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// TestStoryBlamesOnlyTheHopAtFault has a first hop whose relay works beside the requests, so its steps come in another order each time.
func TestStoryBlamesOnlyTheHopAtFault(t *testing.T) {
	_, told := tell(t, "exec/tickets-last-hop")
	for _, l := range told.Lines {
		if strings.HasPrefix(l.Here, "(no ") || l.Marked && !strings.Contains(l.Here, "tickets") {
			t.Errorf("%q in\n%s", l.Here, told.Text(130))
		}
	}
}
