package sim

import (
	"fmt"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/crew"
	"github.com/hopcheck/hopcheck/sim/shard"
)

// settings returns what all shards must agree on, or "" if it is not known yet what they test.
func (c Campaign) settings() string {
	if c.World.Name == "" {
		return ""
	}
	w := c.World.WithDefaults()
	text := fmt.Sprintf("seed %d, schedules %d, for %v, every fault %t, without %v", c.Seed, c.Schedules, c.For, c.EveryFault, w.Without)
	if t := w.tally(); t != nil {
		text += fmt.Sprintf(", topic %s, claims %q, processes %d", t.d.Topic, t.d.Claims, len(w.Procs()))
	}
	return text
}

func (c Campaign) saveShard(t *testing.T, report *Report) {
	t.Helper()
	saveShard(t, c.ShardResult(shardName(t, begun[t]), report, nil))
}

// saveUntestable keeps a merge from passing without a test whose campaign has not begun.
func saveUntestable(t *testing.T, why error) {
	t.Helper()
	saveShard(t, shard.Result{Name: shardName(t, begun[t]+1), Shard: shardFlag, Verdict: shard.Undecided, Says: why.Error()})
}

func saveShard(t *testing.T, r shard.Result) {
	t.Helper()
	if r.Shard.Of() == 1 || *reportFlag == "" || crew.Joined() != nil {
		return
	}
	if err := r.Save(*reportFlag); err != nil {
		t.Errorf("-hopcheck.report: %v", err)
	}
}

// shardName names the nth campaign of a test, with its package.
func shardName(t *testing.T, nth int) string {
	name := nameOf(t)
	if info, ok := debug.ReadBuildInfo(); ok {
		name = strings.TrimSuffix(info.Path, "test") + name
	}
	if nth > 1 {
		name += fmt.Sprint("-", nth)
	}
	return name
}
