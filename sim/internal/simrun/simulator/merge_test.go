package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
)

// TestShards wants from all shards the result of one machine, and from fewer never "held".
func TestShards(t *testing.T) {
	effort.WholeOnly(t)
	for _, test := range []struct {
		call    string
		differs []string
	}{
		// Random runs build on the earlier ones of their shard, so they differ from those of one machine. Two shards may find one retry.
		{"run --world player --schedules 141 --seed 3 --coverage", []string{
			"Kills", "VirtualS", "Struck", "Missed", "KilledAt", "Never", "Seen", "Evidence", "Walked", "Schedule", "Runs",
		}},
		// Each shard runs the schedule without faults.
		{"explore --world player --verb crash", []string{"Schedules", "Wanted", "VirtualS"}},
	} {
		t.Run(test.call, func(t *testing.T) {
			whole, _, _ := runProgram(t, strings.Fields(test.call+" --json")...)
			merge := []string{"merge", "--json"}
			kills := 0
			for i := 3; i > 0; i-- {
				out, _, _ := runProgram(t, strings.Fields(fmt.Sprintf("%s --json --shard %d/3", test.call, i))...)
				merge = append(merge, file(t, "shard.jsonl", out))
				kills += linesOf(t, out)[0].Kills
			}
			out, stderr, status := runHere(merge...)
			if status != 0 {
				t.Fatalf("status %d: %s%s", status, out, stderr)
			}
			if merged := linesOf(t, out)[0].Kills; merged != kills || kills == 0 {
				t.Errorf("the shards have %d kills, and their merged result %d", kills, merged)
			}
			ignored := cmp.FilterPath(func(p cmp.Path) bool {
				return slices.Contains(test.differs, strings.TrimPrefix(p.Last().String(), "."))
			}, cmp.Ignore())
			anyOrder := cmpopts.SortSlices(func(a, b cover.Row) bool { return a.Name < b.Name })
			if diff := cmp.Diff(linesOf(t, whole), linesOf(t, out), ignored, anyOrder); diff != "" {
				t.Errorf("-one machine +shards:\n%s", diff)
			}
			out, _, status = runHere(slices.Delete(merge, 3, 4)...)
			if status != exit.Undecided || !strings.Contains(out, "missing: 2/3") || strings.Contains(out, `"exhausted":true`) {
				t.Errorf("without a shard: status %d: %s", status, out)
			}
		})
	}
}

func TestMerge(t *testing.T) {
	shard := func(i int, more string) string {
		return fmt.Sprintf(`{"kind":"world","name":"player","verdict":"held","schedules":50,"shard":"%d/2"%s}`+"\n", i, more)
	}
	built := func(binary, sources string) string {
		return fmt.Sprintf(`,"build":{"binary":%q,"sources":%q}`, binary, sources)
	}
	const twoWorlds = `,"worlds":["player","tile"]`
	const failed = `,"verdict":"broken","property":"p","nth":`
	one := shard(1, "")
	for _, test := range []struct {
		name, a, b string
		status     int
		want       string
	}{
		{"whole", "\ufeff" + one + "\r\n", shard(2, ""), 0, "held: 100 schedules"},
		{"seen by one", shard(1, `,"verdict":"undecided","seen":{"x":0}`), shard(2, `,"seen":{"x":1}`), 0, "held"},
		{"never seen", shard(1, `,"seen":{"x":0}`), shard(2, `,"seen":{"x":0}`), exit.Undecided, "never seen"},
		{"interrupted", one, shard(2, `,"interrupted":true`), exit.Undecided, "interrupted"},
		{"short", shard(1, `,"wanted":50`), shard(2, `,"wanted":60`), exit.Undecided, "100 of 110"},
		{"limited", shard(1, `,"exhausted":true`), shard(2, `,"exhausted":false`), exit.Undecided, "not exhausted"},
		{"another world", one, shard(2, `,"name":"tile"`), exit.Undecided, "missing: 2/2"},
		{"earliest failure", shard(1, failed+"51"), shard(2, failed+"3"), exit.Broken, "found by shard 2/2"},
		{"earlier release", one, shard(2, `,"verdict":"broken","promise":"p"`), exit.Broken, "found by shard 2/2"},
		{"twice", one, one, exit.Misused, "a:1 already"},
		{"another seed", one, shard(2, `,"seed":2`), exit.Misused, "same --seed"},
		{"other flags", one, shard(2, `,"settings":"x"`), exit.Misused, "other flags"},
		{"another build", one, shard(2, `,"build":{"binary":"b"}`), exit.Misused, "another program or build"},
		{"other sources", shard(1, built("a", "s")), shard(2, built("b", "t")), exit.Misused, "another program or build"},
		{"only binaries", shard(1, built("a", "")), shard(2, built("b", "")), exit.Misused, "another program or build"},
		{"built in two folders", shard(1, built("a", "s")), shard(2, built("b", "s")), 0, "held"},
		{"a copied binary", shard(1, built("a", "s")), shard(2, built("a", "")), 0, "held"},
		{"other shards", one, shard(2, `,"shard":"2/3"`), exit.Misused, "numbers of shards differ"},
		{"no such shard", one, shard(3, ""), exit.Misused, "want i/n"},
		{"empty", one, "", exit.Misused, "no result"},
		{"cut between lines", shard(1, twoWorlds), shard(2, twoWorlds), exit.Undecided, "world tile: the shards have run this world too"},
		{"cut off", one, shard(2, "") + `{"kind":`, exit.Misused, "b:2"},
	} {
		out, stderr, status := runHere("merge", file(t, "a", test.a), file(t, "b", test.b))
		if status != test.status || !strings.Contains(out+stderr, test.want) {
			t.Errorf("%s: status %d, want %d and %q:\n%s%s", test.name, status, test.status, test.want, out, stderr)
		}
	}
}

// TestCutShards cuts the files of all shards at the same line, so that none of them has the later worlds.
func TestCutShards(t *testing.T) {
	effort.WholeOnly(t)
	var printed [][]string
	for _, shard := range []string{"1/2", "2/2"} {
		out, _, _ := runProgram(t, "explore", "--world", "player", "--world", "tile", "--verb", "outage", "--json", "--shard", shard)
		printed = append(printed, strings.SplitAfter(out, "\n"))
	}
	const worlds = 2
	for lines := range worlds + 1 {
		out, stderr, status := runHere("merge", file(t, "a", strings.Join(printed[0][:lines], "")), file(t, "b", strings.Join(printed[1][:lines], "")))
		if want := []int{exit.Misused, exit.Undecided, 0}[lines]; status != want {
			t.Errorf("with %d lines: status %d, want %d:\n%s%s", lines, status, want, out, stderr)
		}
	}
}
