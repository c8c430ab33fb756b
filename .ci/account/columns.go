package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// cost is that of some runs.
type cost struct {
	runs, starts, jumps      int
	clockSeconds, cpuSeconds float64
}

var columnsByVerb = map[string]string{
	"crash": "killed", "downtime": "killed", "wipe": "killed", "stop": "SIGTERM", "error": "refused", "lose": "no response",
	"timeout": "no response", "hang": "no response", "pause": "paused", "evict": "rebalance", "revoke": "rebalance", "delay": "slow",
}

// columnOf returns the column of the first of some faults. A run without faults is named by its input.
func columnOf(faults string) string {
	switch verb, rest, _ := strings.Cut(faults, " "); {
	case verb == "input":
		return rest
	case verb == "delay" && strings.Contains(rest, "; crash"):
		return "late"
	case strings.Contains(rest, "REBALANCE_IN_PROGRESS"):
		return "rebalance"
	default:
		return cmp.Or(columnsByVerb[verb], verb)
	}
}

// byColumn adds up the costs in the log of a test, the largest first.
func byColumn(logPath string) (table string) {
	text, _ := os.ReadFile(logPath) // without it, the table is empty
	sums := make(map[string]cost)
	for line := range strings.Lines(string(text)) {
		_, line, _ = strings.Cut(line, "cost: ")
		numbers, faults, _ := strings.Cut(strings.TrimSpace(line), ": ")
		var one cost
		_, err := fmt.Sscanf(numbers, "starts %d, clock %f s, jumps %d, CPU %f s", &one.starts, &one.clockSeconds, &one.jumps, &one.cpuSeconds)
		if err != nil {
			continue
		}
		for _, name := range []string{columnOf(faults), "all"} {
			sum := sums[name]
			sums[name] = cost{
				sum.runs + 1, sum.starts + one.starts, sum.jumps + one.jumps, sum.clockSeconds + one.clockSeconds, sum.cpuSeconds + one.cpuSeconds,
			}
		}
	}
	largestFirst := func(a, b string) int { return cmp.Compare(sums[b].cpuSeconds, sums[a].cpuSeconds) }
	for _, name := range slices.SortedFunc(maps.Keys(sums), largestFirst) {
		sum := sums[name]
		table += fmt.Sprintf("  %-12s %3d runs %4d starts %6.1f minutes %7d jumps %6.1f s of CPU\n",
			name, sum.runs, sum.starts, sum.clockSeconds/60, sum.jumps, sum.cpuSeconds)
	}
	return table
}
