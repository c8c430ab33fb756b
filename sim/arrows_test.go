package sim_test

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/hopcheck/hopcheck/"

// arrows says what packages may import of this module. The first row that fits a package decides;
// a name that ends in "/..." stands for what is below it, too. Below cmd, packages without a row are free, but
// see TestExampleStaysOut. All below sim and cmd may import what is below sim/support.
var arrows = []struct {
	importer string
	may      []string
}{
	// The programs under test are what a user would deploy: without a trace of the harness.
	{"hops/...", []string{"hops/..."}},
	// A history from anywhere gets the same verdict.
	{"model/specs", []string{"model", "model/check"}},
	{"model/...", nil},
	{"props", []string{"model", "props/internal/..."}},
	{"props/proptest", []string{"model", "props"}},
	// The example: the only packages here that know the programs in hops.
	{"sim/worlds/properties", []string{"model", "props"}},
	{"sim/mutants", []string{"hops/...", "model/...", "props", "sim/..."}},
	{"sim/worlds", []string{"hops/...", "model/...", "props", "sim/..."}},
	{"sim/worlds/database/...", []string{
		"model", "sim", "sim/schedule", "sim/tap", "sim/worlds/database",
	}},
	{"sim/bus", []string{"hops/...", "model", "sim/tap"}},
	{"sim/internal/memnet", nil},
	{"sim/internal/testprograms/delta", []string{"sim", "sim/decode/parquet", "sim/internal/testprograms"}},
	{"sim/internal/verdict", nil},
	{"sim/internal/rapidcheck", []string{"sim/support/harness"}},
	{"sim/internal/situation", []string{"model"}},
	{"sim/internal/crashes", []string{"model", "props", "sim/internal/situation"}},
	{"sim/support/tables", []string{"model", "sim/decode", "sim/rows", "sim/support/sqltext"}},
	{"sim/support/lake/...", []string{"sim/decode", "sim/support/lake/internal/..."}},
	{"sim/support/budget", []string{"sim/support/harness", "sim/support/manual"}},
	{"sim/support/keeper", []string{"sim/support/scratch"}},
	{"sim/support/fit", []string{"sim/support/secret"}},
	{"sim/support/logline", []string{"sim/support/fit", "sim/support/secret"}},
	{"sim/support/replication", []string{"model"}},
	{"sim/support/health", []string{"model"}},
	{"sim/support/recorded", []string{"model"}},
	{"sim/support/offsets", []string{"model"}},
	{"sim/support/confirm", []string{"model", "props"}},
	{"sim/support/policy", []string{"model", "props", "sim/cover", "sim/engine", "sim/input", "sim/schedule", "sim/story", "sim/support/confirm"}},
	{"sim/support/probe", []string{"model", "props", "sim/engine", "sim/input", "sim/schedule", "sim/support/policy"}},
	{"sim/support/staging", []string{"sim/engine", "sim/rule", "sim/support/policy"}},
	{"sim/support/protect", []string{"model", "props", "sim/internal/faultplan", "sim/internal/situation", "sim/rule/...", "sim/serve", "sim/support/replication"}},
	{"sim/support/report", []string{"sim/cover", "sim/draw", "sim/story"}},
	{"sim/support/...", nil},
	{"sim/decode/...", []string{"sim/decode"}},
	{"sim/rows", []string{"model", "sim/decode", "sim/tap"}},
	{"sim/internal/lakeaudit", []string{"model", "sim/catalog", "sim/internal/situation", "sim/rows", "sim/tap"}},
	{"sim/engine", []string{"model", "sim/internal/lakeaudit", "sim/internal/situation", "sim/rows", "sim/s3", "sim/schedule", "sim/tap"}},
	{"sim/internal/dates", nil},
	{"sim/internal/expiry", []string{"model"}},
	{"sim/internal/variety", []string{"sim/tap"}},
	{"sim/input", []string{"model", "sim/decode", "sim/engine", "sim/internal/dates", "sim/internal/variety", "sim/rows", "sim/schedule", "sim/tap"}},
	{"sim/registry", []string{"model", "sim/decode/...", "sim/input", "sim/rows", "sim/serve", "sim/tap"}},
	{"sim/database", []string{"sim/worlds/database"}},
	{"sim/postgres/...", []string{"model", "sim/decode", "sim/postgres/...", "sim/rows", "sim/rule", "sim/serve", "sim/tap"}},
	{"sim/redis", []string{"model", "sim/internal/expiry", "sim/internal/memnet", "sim/rows", "sim/rule", "sim/serve", "sim/tap"}},
	{"sim/rule", []string{"sim/support/script", "sim/support/testbinary"}},
	{"sim/rule/collect", []string{"model", "sim/engine", "sim/rows", "sim/rule", "sim/tap"}},
	{"sim/internal/lines", []string{"model", "sim/serve", "sim/tap"}},
	// One run knows neither hops nor campaigns, so it does not import sim.
	{"sim/internal/run", []string{
		"model", "sim/classic", "sim/engine", "sim/internal/memnet", "sim/login", "sim/overlay", "sim/request", "sim/rows",
		"sim/catalog", "sim/s3", "sim/schedule", "sim/serve", "sim/tap", "sim/internal/lines", "sim/internal/watchdog",
	}},
	{"sim/internal/watchdog", []string{"sim/internal/lines", "sim/overlay", "sim/schedule"}},
	// An explanation reads only histories.
	{"sim/internal/trace", []string{"model", "props", "sim/engine", "sim/internal/situation", "sim/rows", "sim/schedule", "sim/tap"}},
	{"sim/internal/cause", []string{"model", "props", "sim/internal/trace"}},
	{"sim/story", []string{"model", "props", "sim/internal/cause", "sim/internal/trace"}},
	// These steps of a campaign need only schedules and histories. Package campaign plays the runs for them.
	{"sim/internal/shrink", []string{"model", "sim/internal/rapidcheck", "sim/schedule"}},
	{"sim/internal/bound", []string{"model", "sim/engine", "sim/schedule"}},
	{"sim/internal/everyday", []string{"model", "sim/engine", "sim/schedule"}},
	// What users import.
	{"sim/...", []string{
		"sim/engine", "model", "props", "sim", "sim/classic", "sim/draw", "sim/overlay", "sim/s3",
		"sim/cover", "sim/internal/faultplan", "sim/internal/crashes", "sim/internal/workerpool", "sim/internal/lines", "sim/internal/memnet", "sim/shard", "sim/request", "sim/serve",
		"sim/internal/dates", "sim/internal/run", "sim/internal/variety", "sim/internal/expiry",
		"sim/internal/verdict", "sim/decode", "sim/input", "sim/login", "sim/rows", "sim/schedule", "sim/tap",
		"sim/rule/...", "sim/story", "sim/internal/cause", "sim/internal/baselineerrors", "sim/internal/situation", "sim/internal/spelling",
		"sim/internal/rapidcheck", "sim/internal/shrink", "sim/internal/bound", "sim/internal/everyday",
	}},
	// Only a test of the manual uses it. The policy computes its examples for slow sinks, so they cannot be outdated.
	{"docs/internal/reference", []string{"sim/engine", "sim/input", "sim/schedule", "sim/support/budget", "sim/support/policy", "sim/support/probe"}},
	{"cmd/simrun/cli", []string{
		"cmd/internal/merge", "cmd/simrun/...", "model", "props", "sim", "sim/cover", "sim/draw", "sim/overlay", "sim/schedule", "sim/shard",
		"sim/story",
	}},
	{"cmd/simrun/pool", []string{"sim", "sim/overlay", "sim/schedule", "sim/shard"}},
	// It has the worlds of the example, because Main runs them beside the user's. It does not use the hops itself.
	{"cmd/live/cli", []string{
		"cmd/internal/merge", "sim/shard",
		"cmd/live/internal/...", "cmd/simrun/exit", "cmd/simrun/screen", "model", "props", "sim", "sim/draw",
		"sim/registry",
		"sim/engine", "sim/input", "sim/overlay", "sim/rows", "sim/schedule", "sim/tap", "sim/worlds", "sim/cover", "sim/request",
		"sim/postgres/schema", "sim/story",
	}},
}

// example are the packages of the example.
var example = []string{"hops/...", "model/specs", "sim/bus", "sim/database", "sim/mutants", "sim/worlds/..."}

// withExample are the only other packages that users can import and that bring the example with them: live mode,
// whose Main runs its worlds, and deprecated forwards to parts of live mode.
var withExample = []string{"cmd/live/cli", "cmd/live/pgstore", "cmd/live/stack", "cmd/live/target", "cmd/live/worlds"}

// reserved are foreign packages that only some packages may import.
var reserved = []struct {
	imported string
	by       []string
}{
	{"github.com/twmb/franz-go/pkg/kfake", []string{"sim/internal/run"}},
	{module + "sim/internal/run", []string{"sim", "sim/internal/simulate", "sim/internal/hop", "sim/internal/campaign", "sim/internal/check"}},
	{"github.com/bufbuild/...", []string{"sim/registry", "cmd/live/internal/config/projectscan/sample"}},
	{"github.com/alicebob/...", []string{"sim/redis"}},
	{"pgregory.net/rapid", []string{"sim", "sim/internal/scenario", "sim/internal/hop", "sim/internal/campaign", "sim/internal/rapidcheck"}},
	{"github.com/aws/...", []string{"cmd/live/..."}},
	{"github.com/go-mysql-org/...", []string{"cmd/live/internal/servers/mysql/..."}},
	{"go.mongodb.org/...", []string{"cmd/live/internal/servers/mongodb/..."}},
	{"github.com/jackc/...", []string{"cmd/live/...", "sim/postgres/..."}},
}

// TestArrows reads the imports of every package but those of tests, without and with the build tags.
func TestArrows(t *testing.T) {
	const imports = `{{.ImportPath}} {{join .Imports " "}}`
	for _, line := range append(listed(t, imports), listed(t, imports, "record", "live")...) {
		words := strings.Fields(line)
		importer := strings.TrimPrefix(words[0], module)
		for _, path := range words[1:] {
			if ours, ok := strings.CutPrefix(path, module); ok && !mayImport(importer, ours) {
				t.Errorf("%s imports %s: move the code, or pass a value in", importer, ours)
			}
			for _, a := range reserved {
				if fits(a.imported, path) && !fitsAny(a.by, importer) {
					t.Errorf("%s imports %s, which is for %v alone", importer, path, a.by)
				}
			}
		}
	}
}

// TestExampleStaysOut also follows imports through other packages.
func TestExampleStaysOut(t *testing.T) {
	for _, line := range listed(t, `{{.Name}} {{.ImportPath}} {{join .Deps " "}}`) {
		words := strings.Fields(strings.ReplaceAll(line, module, ""))
		name, path, deps := words[0], words[1], words[2:]
		if name == "main" || strings.Contains(path, "/internal/") || fitsAny(example, path) {
			continue
		}
		reached := slices.DeleteFunc(deps, func(dep string) bool { return !fitsAny(example, dep) })
		switch allowed := slices.Contains(withExample, path); {
		case len(reached) > 0 && !allowed:
			t.Errorf("users import %s, and it depends on %v: move the code, or pass a value in", path, reached)
		case len(reached) == 0 && allowed:
			t.Errorf("%s does not depend on the example: remove it from withExample", path)
		}
	}
}

// listed returns a line in the format of go list for each package of this module, as it is built with some tags.
func listed(t *testing.T, format string, tags ...string) []string {
	t.Helper()
	list := exec.Command("go", "list", "-tags", strings.Join(tags, ","), "-f", format, "./...")
	list.Dir = ".."
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(out)), "\n")
	if len(lines) < 20 {
		t.Fatalf("%d packages: the test sees too little", len(lines))
	}
	return lines
}

// groups are the folders of cmd/live/internal. Each may import only those before it.
var groups = []string{"host", "runtimes", "cluster", "run", "servers", "audit", "config", "exec", "gotest", "junit", "tests"}

func groupOf(path string) int {
	return slices.IndexFunc(groups, func(group string) bool { return fits("cmd/live/internal/"+group+"/...", path) })
}

// stages are the packages of props/internal. Each may import only model, and those before it.
var stages = []string{"recorded", "list", "observe", "baseline", "diff", "excuse", "explain"}

// layers are the parts of package sim, in sim/internal. Each may import only those before it, and never sim itself. A campaign
// tests any world, so it may not import hop either.
var layers = []string{"collection", "message", "claims", "scenario", "simulate", "hop", "campaign", "check"}

// layerOf returns -1 for a package that is neither a layer nor sim.
func layerOf(path string) int {
	if path == "sim" {
		return len(layers)
	}
	return slices.IndexFunc(layers, func(layer string) bool { return path == "sim/internal/"+layer })
}

func mayImport(importer, ours string) bool {
	if layer := layerOf(ours); layer >= 0 && (ours != "sim" || layerOf(importer) >= 0) {
		return layer < layerOf(importer) && (importer != "sim/internal/campaign" || ours != "sim/internal/hop")
	}
	if stage, ok := strings.CutPrefix(importer, "props/internal/"); ok {
		return ours == "model" || slices.Contains(stages[:max(slices.Index(stages, stage), 0)], strings.TrimPrefix(ours, "props/internal/"))
	}
	if fits("cmd/live/internal/...", importer) {
		return groupOf(importer) >= max(groupOf(ours), 0)
	}
	for _, row := range arrows {
		if fits(row.importer, importer) {
			return fitsAny(row.may, ours) || row.may != nil && fits("sim/support/...", ours) && fitsAny([]string{"sim/...", "cmd/..."}, importer)
		}
	}
	return strings.HasPrefix(importer, "cmd/")
}

func fits(pattern, path string) bool {
	base, below := strings.CutSuffix(pattern, "/...")
	return path == base || below && strings.HasPrefix(path, base+"/")
}

func fitsAny(patterns []string, path string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool { return fits(p, path) })
}
