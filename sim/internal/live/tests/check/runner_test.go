package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/live/tests/corpus"
	"github.com/hopcheck/hopcheck/sim/internal/live/tests/ledger"
)

const killed = "world program\nseed 1\ncrash program/0 life 1 after request Produce 1\n"

// fakeLive prints the result that its last argument names.
const fakeLive = `#!/usr/bin/env bash
out=$4 held='"verdict":"held","runs":1,"answers":[{"claim":"at least once","verdict":"held"}]'
case ${!#} in
edits) touch "$REPOSITORY/new" ;;&
holds | edits) echo "{$held}" ;;
misses) echo "{$held,\"bounds\":{\"not_covered\":[\"this fault did not strike\"]}}" ;;
loses) printf '` + killed + `' >"$out/schedule"; echo "{\"runs\":1,\"broken\":[\"at least once\"],\"file\":\"$out/history\"}"; exit 1 ;;
loses-anyway) echo '{"runs":0,"broken":["at least once"]}'; exit 1 ;;
*) echo "no such program" >&2; exit 3 ;;
esac
`

// repository is a git repository with cases, whose commands for `live exec` and .ci/more are scripts.
type repository struct {
	*testing.T
	dir string
	now time.Time // each check takes a minute
}

func newRepository(t *testing.T, cases map[string]string) *repository {
	t.Parallel()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	steps, err := os.ReadFile("../../../../../.ci/steps")
	if err != nil {
		t.Fatal(err)
	}
	r := &repository{T: t, dir: t.TempDir(), now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
	r.write(".ci/steps", string(steps))
	r.write(".ci/more", `[[ $1 != --names ]] || echo good bad; [[ $1 != bad ]]`)
	r.write("live", fakeLive)
	for name, text := range cases {
		r.write(filepath.Join(corpus.Folder, name, corpus.File), text)
		r.write(filepath.Join(corpus.Folder, name, "case.schedule"), killed)
	}
	r.commit()
	return r
}

func (r *repository) write(name, text string) {
	path := filepath.Join(r.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		r.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		r.Fatal(err)
	}
}

func (r *repository) commit() {
	git := exec.Command("bash", "-c", "git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m a")
	git.Dir, git.Env = r.dir, append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull)
	if out, err := git.CombinedOutput(); err != nil {
		r.Fatalf("%v: %s", err, out)
	}
}

// output takes what the runner prints, and lets time pass when a check begins.
type output struct {
	strings.Builder
	of *repository
}

func (o *output) Write(text []byte) (int, error) {
	if strings.HasPrefix(string(text), "[") {
		o.of.now = o.of.now.Add(time.Minute)
	}
	return o.Builder.Write(text)
}

// run returns what the runner has printed, and its error.
func (r *repository) run(o options) (string, error) {
	m, err := newMachine(r.dir, filepath.Join(r.dir, "live"))
	if err != nil {
		r.Fatal(err)
	}
	defer m.close()
	out := &output{of: r}
	err = (&runner{options: o, machine: m, out: out, now: func() time.Time { return r.now }}).run(r.Context())
	for _, kept := range regexp.MustCompile(`files: (\S+)`).FindAllStringSubmatch(out.String(), -1) {
		_ = os.RemoveAll(kept[1])
	}
	return out.String(), err
}

func (r *repository) wantPasses(want ...string) {
	r.Helper()
	l, err := ledger.Read(filepath.Join(r.dir, ledgerFile))
	var got []string
	for key, pass := range l {
		if pass.Commit != "" {
			got = append(got, key.Name+" "+key.Depth)
		}
	}
	if slices.Sort(got); err != nil || !slices.Equal(got, want) {
		r.Errorf("the ledger has %q, want %q: %v", got, want, err)
	}
}

const pair = "wrong: loses\ncorrect: holds\nbreaks: at least once\n"

func TestOnlyPassesAreWritten(t *testing.T) {
	failing := map[string][2]string{
		"accused":       {"correct: loses", "the correct program: the status is 1, want 0"},
		"missed":        {"wrong: holds\nbreaks: at least once", "the wrong program: the status is 0, want 1"},
		"not-struck":    {"correct: misses", "this fault did not strike"},
		"before-faults": {"wrong: loses-anyway\nbreaks: at least once", "ended before the run with faults"},
		"not-run":       {"correct: other", "| no such program"},
		"not-installed": {pair + "needs: cobol", "installing cobol"},
		"not-built":     {pair + "build: echo no compiler; false", "| no compiler"},
		"no-schedule":   {pair + "schedule: none", "--record no-schedule"},
	}
	cases := map[string]string{"pair": pair}
	for name, c := range failing {
		cases[name] = c[0] + "\ndepths: replay"
	}
	r := newRepository(t, cases)
	out, err := r.run(options{})
	for name, c := range failing {
		if !strings.Contains(out, c[1]) || !strings.Contains(fmt.Sprint(err), "replay "+name) {
			t.Errorf("%s: want %q: %v\n%s", name, c[1], err, out)
		}
	}
	r.wantPasses("more/good part", "pair hold", "pair replay", "pair search")
}

func TestChangedTreeIsNotWritten(t *testing.T) {
	r := newRepository(t, map[string]string{"a": pair, "b": "correct: edits", "c": pair})
	for _, o := range []options{{patterns: []string{"c"}, noLedger: true}, {depths: []string{"replay"}}, {patterns: []string{"c"}}} {
		if out, err := r.run(o); err != nil {
			t.Fatal(err, out)
		}
	}
	r.wantPasses("a replay")
}

func TestBudgetTakesOldestFirstAndResumes(t *testing.T) {
	r := newRepository(t, map[string]string{"a": pair, "b": pair, "c": pair})
	want := func(budget time.Duration, names string) {
		t.Helper()
		out, err := r.run(options{depths: []string{"replay"}, budget: budget})
		var got string
		for _, started := range regexp.MustCompile(`\] replay (\w)`).FindAllStringSubmatch(out, -1) {
			got += started[1]
		}
		if err != nil || got != names {
			t.Fatalf("want %q: %v\n%s", names, err, out)
		}
	}
	want(2*time.Minute, "ab")
	r.commit()
	want(2*time.Minute, "ca")
	want(time.Hour, "b")
	want(time.Hour, "")
}

func TestNameMustFit(t *testing.T) {
	r := newRepository(t, map[string]string{"a": pair})
	for _, o := range []options{{patterns: []string{"a", "b"}}, {depths: []string{"quick"}}, {record: true}} {
		if out, err := r.run(o); err == nil || out != "" {
			t.Errorf("%+v: %v\n%s", o, err, out)
		}
	}
}

func TestRecord(t *testing.T) {
	r := newRepository(t, map[string]string{"a": pair + "schedule: new.schedule"})
	out, err := r.run(options{patterns: []string{"a"}, record: true})
	if saved, _ := os.ReadFile(filepath.Join(r.dir, corpus.Folder, "a/new.schedule")); err != nil || string(saved) != killed {
		t.Errorf("saved %q: %v\n%s", saved, err, out)
	}
	r.wantPasses()
}
