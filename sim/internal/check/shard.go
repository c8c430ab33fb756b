package check

import (
	"fmt"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/workerpool"
	"github.com/hopcheck/hopcheck/sim/shard"
)

// saveShard writes the result of a shard. If report is nil, the file marks it as unfinished.
func (test *watchedTest) saveShard(t testing.TB, report *campaign.Report) {
	t.Helper()
	if test.c.Shard.Of() == 1 || *reportFlag == "" || *replayFlag != "" || workerpool.ParentPoolIfWorker() != nil {
		return
	}
	name := testPackage() + "." + scenario.NameOf(t)
	if test.nth > 1 {
		name += fmt.Sprint("-", test.nth)
	}
	result := test.c.ShardResult(name, report, nil)
	if test.c.World.Name != "" {
		result.Build = test.c.describeBuild()
		result.Sources = testSources()
	}
	shardHasHeld[name] = result.Verdict == shard.Held
	if err := result.Save(*reportFlag); err != nil {
		t.Errorf("-hopcheck.report: %v", err)
	}
}

// testPackage returns the import path of the package under test.
func testPackage() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return strings.TrimSuffix(info.Path, ".test")
	}
	return "test"
}
