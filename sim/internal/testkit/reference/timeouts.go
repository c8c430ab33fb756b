package reference

import (
	"go/ast"
	"go/constant"
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/decide/probe"
)

// waits names the constants of the page of timeouts. A second constant is for the real clock.
var waits = []struct{ what, dir, name, realDir, realName string }{
	{what: "`live exec` waits for the first commit of a group", dir: execDir, name: "firstCommitTimeout"},
	{what: "the command of `--migrate` may run", dir: execDir, name: "migrationTimeout"},
	{"the test waits for a missing write after the program has committed", engineDir, "LongWait", policyDir, "realClockLateWriteWait"},
	{what: "the test waits for a missing write to a table in S3", dir: engineDir, name: "TableWait"},
	{what: "a record may wait in a retry topic, unless the clock is real", dir: engineDir, name: "longestRetry"},
	{what: "a process may run after SIGTERM before it is killed", dir: engineDir, name: "Grace"},
	{what: "a deploy waits for the new process to join its group", dir: engineDir, name: "JoinIn"},
	{what: "the old and the new process of a deploy then run side by side", dir: engineDir, name: "sideBySide"},
	{what: "each response is late while a server is `down` with the mode `slow`", dir: engineDir, name: "slowBy"},
	{what: "after a database failover, a simulation waits for the program to reconnect", dir: engineDir, name: "longestLifetime"},
	{what: "timestamps jump ahead in the last records, to close event-time windows", dir: hopDir, name: "windowsEndIn"},
}

const execDir, policyDir, engineDir = "sim/internal/live/exec", "sim/internal/decide/policy", "sim/internal/play/engine"

const hopDir = "sim/internal/drive/hop"

func timeouts(s *source, p *page) {
	p.text("# Timeouts, and how long faults last\n\nThese times are on [the test's clock](../explanations/clock.md), which skips idle time. If " +
		"the test must wait in real time, the last column applies.")
	of := func(dir, name string) string { return s.in(dir).duration(s.in(dir).declared(name)) }
	rows := [][]string{{"For how long", "Time", "On the real clock, if different"}}
	for _, w := range waits {
		row := []string{w.what, of(w.dir, w.name), ""}
		if w.realName != "" {
			row[2] = of(w.realDir, w.realName)
		}
		rows = append(rows, row)
	}
	hop, exec := s.in(hopDir), s.in(execDir)
	twice := &ast.BinaryExpr{X: exec.declared("StartTimeout"), Op: token.ADD, Y: exec.declared("StartTimeout")}
	p.table(append(rows, []string{
		"a program without commits must write nothing new before it counts as finished. `--rest` changes this",
		hop.duration(field(hop.declared("simulatedRest"), "Long")), hop.duration(field(hop.declared("realRest"), "Long")),
	}, []string{
		"a program may make no progress after the last fault. " +
			"[Some programs](../explanations/clock.md#how-long-a-test-waits) get more time",
		of(engineDir, "LongWait"), exec.duration(twice),
	}))
	p.text("`live exec` waits at least twice the `--start-timeout` before it reports a stuck program.")
	faultTimes(s, p)
	p.text("## A program that collects records\nSome programs collect records, and write them later. The test measures the time between "+
		"these writes, up to %.0f min, and the size of a batch, up to %d records. Its input then lasts for three such intervals, and an "+
		"outage by default for at least two. It also sends enough records to fill a batch in each partition.",
		probe.LongestPeriod.Minutes(), probe.LargestBatch)
}

// faultTimes lists the times that the recipes of the fault table give to each fault.
func faultTimes(s *source, p *page) {
	plan := s.in("sim/internal/decide/faultplan")
	p.text("## How long faults last\nA test tries some [faults](schedules.md#lines-for-faults) with several lengths. `down` stops a server, " +
		"`downtime` stops your program, and `outage` cuts the network to Kafka. [The flag " +
		"`--outage`](../explanations/clock.md#how-long-faults-last) replaces the longest time of all three, " +
		"and a low value also shortens the other faults.")
	lengths := make(map[string][]ast.Expr) // by verb
	for _, recipe := range nodes[*ast.CompositeLit](plan) {
		if field(recipe, "lasts") == nil {
			continue
		}
		for line := range strings.SplitSeq(plan.text(field(recipe, "faults")), ";") {
			if words := strings.Fields(line); slices.Contains(words, "$time") {
				lengths[words[0]] = append(lengths[words[0]], field(recipe, "lasts"))
			}
		}
	}
	rows := [][]string{{"Fault", "Lengths"}}
	for _, verb := range slices.Sorted(maps.Keys(lengths)) {
		slices.SortFunc(lengths[verb], func(a, b ast.Expr) int {
			return constant.Sign(constant.BinaryOp(plan.value(a), token.SUB, plan.value(b)))
		})
		var texts []string
		for _, length := range lengths[verb] {
			texts = append(texts, plan.duration(length))
		}
		rows = append(rows, []string{code(verb), strings.Join(slices.Compact(texts), ", ")})
	}
	p.table(rows)
}
