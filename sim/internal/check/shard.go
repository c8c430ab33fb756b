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
func (e *watchedTest) saveShard(t testing.TB, report *campaign.Report) {
	t.Helper()
	if e.c.Shard.Of() == 1 || *reportFlag == "" || *replayFlag != "" || workerpool.ParentPoolIfWorker() != nil {
		return
	}
	name := testPackage() + "." + scenario.NameOf(t)
	if e.nth > 1 {
		name += fmt.Sprint("-", e.nth)
	}
	result := e.c.ShardResult(name, report, nil)
	if e.c.World.Name != "" {
		result.Build = e.c.describeBuild()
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
