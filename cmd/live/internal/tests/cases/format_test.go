package cases

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/testdata/alike"
)

const folder = "../../../cli/testdata/cases"

// testCase is one file.
type testCase struct {
	name, path string

	hop   alike.Settings
	flags map[string][]string // by mode
	saved []string            // the faults of a saved schedule

	needs    []string
	cannot   map[string]string // reasons by mode
	short    bool
	realTime []string // modes

	status    int
	answers   map[string]string // verdicts by claim
	says      []string
	fullTable bool
	exposed   string // the writes that are not protected
}

// notStuck is what live exec calls the property "stuck".
const notStuck = "processes all records"

// onRealClock can follow "cannot", as a mode can. It is for exec with -cases.real.
const onRealClock = "real clock"

// claims are the keys whose value is a verdict.
var claims = append(sim.Claims(), sim.SameState, sim.OncePerEvent, sim.AllOrNothing, notStuck)

// repeats are the keys that a file may have several times.
var repeats = []string{"says", "saved", "rows", "results"}

func load(t *testing.T) (all []*testCase) {
	t.Helper()
	files, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		if f.Name() == "README.md" || strings.HasPrefix(f.Name(), ".") {
			continue
		}
		path := filepath.Join(folder, f.Name())
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		c, err := parse(path, string(text))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, c)
	}
	return all
}

func parse(path, text string) (*testCase, error) {
	name, isText := strings.CutSuffix(filepath.Base(path), ".txt")
	if !isText {
		return nil, fmt.Errorf("%s:1: the name of a case must end in .txt", path)
	}
	c := &testCase{name: name, path: path, flags: map[string][]string{}, cannot: map[string]string{}, answers: map[string]string{}}
	lines := make(map[string]int) // by key
	for i, line := range strings.Split(text, "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		var err error
		switch key, value, ok := strings.Cut(line, ": "); {
		case !ok:
			err = errors.New(`want "key: value"`)
		case lines[key] > 0 && !slices.Contains(repeats, key):
			err = fmt.Errorf("%s is in line %d already", key, lines[key])
		default:
			lines[key], err = i+1, c.set(key, strings.TrimSpace(value))
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, i+1, err)
		}
	}
	if key, problem := c.contradiction(lines); problem != "" {
		return nil, fmt.Errorf("%s:%d: %s", path, cmp.Or(lines[key], 1), problem)
	}
	return c, nil
}

func (c *testCase) set(key, value string) (err error) {
	mode, cannot := strings.CutPrefix(key, "cannot ")
	switch {
	case options[key] != nil:
		err = options[key](c, value)
	case slices.Contains(claims, sim.Claim(key)), key == alike.RuleName:
		c.answers[key], err = value, oneOf(value, "held", "no", "unknown", "not judged")
	case cannot:
		c.cannot[mode], err = value, oneOf(mode, inTest, inExec, inRun, inJudge, onRealClock)
	case key == "program":
		c.hop.Program, err = value, oneOf(value, slices.Sorted(maps.Keys(alike.Programs))...)
	case key == "needs":
		c.needs, err = listOf(value, slices.Sorted(maps.Keys(needs))...)
	case key == "short":
		c.short, err = true, oneOf(value, "yes")
	case key == "real time":
		c.realTime, err = listOf(value, inExec, inRun)
	case key == "status":
		c.status, _ = strconv.Atoi(value)
		err = oneOf(value, "0", "1", "4")
	case key == "says":
		c.says = append(c.says, value)
	case key == "not protected":
		c.exposed = value
	case key == "table":
		c.fullTable, err = true, oneOf(value, "filled")
	default:
		return fmt.Errorf("unknown key %q: README.md lists the keys", key)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", key, err)
	}
	return nil
}

// contradiction finds lines that do not fit together, or that leave the case with too little to compare.
func (c *testCase) contradiction(lines map[string]int) (key, problem string) {
	verdicts := slices.Collect(maps.Values(c.answers))
	switch {
	case lines["program"] == 0 || lines["status"] == 0:
		return "", "a case needs the lines program and status"
	case c.status == 0 && !slices.Contains(verdicts, "held") && (!slices.Contains(verdicts, "unknown") || len(c.says) == 0):
		return "status", "status 0 needs a claim with the verdict held, or an unknown one and its question in a line says"
	case c.status == exit.Broken && (len(verdicts) == 0 || len(c.brokenClaims()) < len(verdicts)):
		return "status", "status 1 needs the broken claims, with the verdict no, and no others"
	case c.status == exit.Undecided && len(c.says) == 0:
		return "status", "status 4 needs the reason, in a line says"
	case c.hop.Postgres+c.hop.Rule != "" && !slices.Contains(c.needs, "postgres"):
		return "postgres", `add "needs: postgres"`
	case c.cannot[inTest] != "" && c.cannot[inExec] != "" && c.cannot[inRun] != "":
		return "cannot " + inTest, "no mode is left"
	case c.short && c.cannot[inTest] != "":
		return "short", "the short tests play only the mode test"
	case slices.ContainsFunc(c.realTime, func(mode string) bool { return c.cannot[mode] != "" }):
		return "real time", "it names a mode that cannot play the case"
	}
	return "", ""
}

func oneOf(value string, allowed ...string) error {
	if !slices.Contains(allowed, value) {
		return fmt.Errorf("%q is not one of: %s", value, strings.Join(allowed, ", "))
	}
	return nil
}

// listOf splits a value at its commas.
func listOf(value string, allowed ...string) (all []string, err error) {
	for item := range strings.SplitSeq(value, ",") {
		item = strings.TrimSpace(item)
		all, err = append(all, item), cmp.Or(err, oneOf(item, allowed...))
	}
	return all, err
}
