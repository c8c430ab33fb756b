package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/explain/report"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/util/release"
	"github.com/hopcheck/hopcheck/sim/story"
)

// withFaults returns the flag for a schedule.
func withFaults(t *testing.T, faults ...string) string {
	t.Helper()
	return "--schedule=" + savedAs(t, "schedule", "world program\nseed 1\n"+strings.Join(faults, "\n")+"\n")
}

func eventsIn(t *testing.T, path string) []model.Event {
	t.Helper()
	h, err := model.Read(strings.NewReader(textOf(t, path)))
	if err != nil {
		t.Fatal(err)
	}
	return h.Events()
}

const killAfterCommit = "crash program/0 life 1 after request OffsetCommit 1"

// TestExecStory wants the story in each place. The program prints one line before each commit, and its script never stops
// printing.
func TestExecStory(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("GITHUB_STEP_SUMMARY", filepath.Join(dir, "summary"))
	script := []string{"sh", "-c", `while sleep 0.1; do echo alive; done & exec "$0" consumer careless`, os.Args[0]}
	l, stderr, status := runExec(t, script, "--records=4", "--web=HOOK_URL", "--header=a=b", "--junit", filepath.Join(dir, "junit"),
		withFaults(t, killAfterCommit))
	if status != exit.Broken || l.Story == nil || l.Story.Cause == nil || l.Story.Beside != "without faults" {
		t.Fatalf("status %d, %+v, %s", status, l, stderr)
	}
	for _, name := range []string{"summary", "junit"} {
		wantAll(t, textOf(t, filepath.Join(dir, name)), l.Story.Subject, "commits first")
	}
	var order string
	for _, e := range eventsIn(t, l.File) {
		if e.Op == model.Print && e.Note != "alive" || e.Kind == model.Request && e.Op == "OffsetCommit" {
			order += e.Op + " in " + e.Proc + strings.Repeat("'", e.Life-1) + ", "
		}
	}
	want := "print in program/0, OffsetCommit in program/0, " + strings.Repeat("print in program/0', OffsetCommit in program/0', ", 3)
	if order != want {
		t.Errorf("%s\nwant %s", order, want)
	}
}

// TestExecProblems wants a schedule that replays each problem. The next test must begin where this one has failed.
func TestExecProblems(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	dir := t.TempDir()
	test := func(flags ...string) (l execLine) {
		t.Helper()
		out, stderr, status := runHere(t, slices.Concat([]string{"exec", "--json", "--records=6", "--out", dir}, flags, []string{"--"},
			consumerThat(t, "alike ignores-error"))...)
		if err := json.Unmarshal([]byte(out), &l); err != nil || status != exit.Broken {
			t.Fatalf("%v: status %d, %s%s", flags, status, out, stderr)
		}
		return l
	}
	others := slices.DeleteFunc(scenario.Risks(), func(risk string) bool { return risk == "crash" || risk == "error" || risk == "rejection" })
	without := "--without=" + strings.Join(others, ",")
	all := test("--keep-going", without).Problems
	if len(all) != 1 || all[0].Cause == nil || !slices.Equal(all[0].Broken, []string{"at least once"}) {
		t.Fatalf("%+v", all)
	}
	for _, p := range all {
		wantAll(t, textOf(t, filepath.Join(dir, "junit.xml")), "1. goes on after an error", "--schedule="+p.File,
			`name="hopcheck_version" value="`+release.Number())
	}
	test("--schedule", all[0].File)
	if again := test("--workers=1", without); again.Runs != 1 || len(again.Problems) > 0 || again.Version != release.Number() {
		t.Errorf("the next test: %+v", again)
	}
}

func TestProblemsOfAnIncompleteTable(t *testing.T) {
	for left, want := range []string{"1 problem:", "at least 1 problem:"} {
		l := reportLine{Table: &cover.Table{Left: left}}
		if got := l.problemsText(make([]campaign.Problem, 1)); !strings.HasPrefix(got, want) {
			t.Errorf("want %q:\n%s", want, got)
		}
	}
}

func TestALossDoesNotHideStuck(t *testing.T) {
	both := []props.Broken{{Property: "lost/in"}, {Property: "stuck/in", Witness: "g had committed in/0 up to @2 of 20"}}
	f := &campaign.Failure{Broken: both[:1], Result: &simulate.Result{History: new(model.History), Broken: both}}
	r := report.Result{Failure: new(report.Failure)}
	reportLine{failed: f}.explain(&r, nil)
	wantAll(t, r.Failure.Seen, "it is also stuck: "+both[1].Witness)
}

// TestJUnitHasEachProblem has a claim that only the second problem breaks.
func TestJUnitHasEachProblem(t *testing.T) {
	l := reportLine{Verdict: broken, Broken: []string{"at least once"}, replay: replayer{"live exec", " -- app ***"}, Problems: []campaign.Problem{
		{Broken: []string{"at least once"}}, {Broken: []string{"processes all records"}, Witness: "it stops", File: "second"},
	}}
	cases := suiteOf(nil, reported{line: execLine{reportLine: l}}, nil).Cases
	if len(cases) != 2 || cases[0].Failure == nil || cases[1].Failure == nil {
		t.Fatalf("%+v", cases)
	}
	wantAll(t, cases[1].Failure.Text, "it stops", "live exec --schedule=second -- app ***")
}

// TestExecLanguagesLines wants the line of the decisive request, in the story and in the saved history.
func TestExecLanguagesLines(t *testing.T) {
	needsLibraries(t, "exec")
	compileJava(t, corpus+"languages/java/Billing.java")
	t.Chdir("testdata/exec")
	const refused = "error program/0 life 1 request Produce 1 INVALID_RECORD"
	for command, c := range map[string]struct {
		faults      []string
		source, log string
	}{
		"python lines.py first":    {[]string{killAfterCommit}, "lines.py:23", ""},
		"python lines.py swallows": {[]string{refused}, "lines.py:14 < lines.py:24", "no invoice:"},
		"python lines.py timer":    {[]string{"delay program/0 life 1 request Produce 1 by 10s", killAfterCommit}, model.Background, ""},
		"java Billing after":       {[]string{refused}, "Billing.java:35", ""},
	} {
		t.Run(command, func(t *testing.T) {
			l, stderr, status := runExec(t, []string{"sh", "-c", command + "; exit"}, "--records=4", withFaults(t, c.faults...))
			if status != exit.Broken || l.Story == nil || l.Story.Decisive == 0 {
				t.Fatalf("status %d, %+v, %s%s", status, l, l.Story.Text(118), stderr)
			}
			shown := slices.ContainsFunc(l.Story.Lines, func(line story.Line) bool {
				return line.Source != "" && strings.HasPrefix(c.source, line.Source)
			})
			if got := eventsIn(t, l.File)[l.Story.Decisive-1].Source; got != c.source || !shown {
				t.Errorf("the source is %q, want %q\n%s", got, c.source, l.Story.Text(118))
			}
			wantAll(t, l.Story.Text(118), c.log)
		})
	}
}
