package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

// thread is the last sample of one thread, or the sum of those with one name.
type thread struct {
	owner, name string
	wakes       int
	cpu         time.Duration
}

// sampleThreads notes how often each thread of a process has waited, and its time on a core.
func (a *account) sampleThreads(pid, owner string) {
	tasks, _ := os.ReadDir("/proc/" + pid + "/task") // it may have ended
	for _, task := range tasks {
		folder := pid + "/task/" + task.Name()
		t := thread{owner: owner}
		if owner == "program" { // the others are in Go, where any thread does any work
			t.name = strings.TrimRight(string(read(folder, "comm")), "0123456789\n")
		}
		_, waits, _ := strings.Cut(string(read(folder, "status")), "\nvoluntary_ctxt_switches:")
		_, waitsErr := fmt.Sscan(waits, &t.wakes)
		_, cpuErr := fmt.Sscan(string(read(folder, "schedstat")), &t.cpu)
		if waitsErr == nil && cpuErr == nil {
			a.threads[task.Name()] = t
		}
	}
}

// byThread adds up the threads with one name, the most expensive first. A stop by the clock counts as a wake too.
func (a *account) byThread() (table string) {
	sums := make(map[string]thread)
	for _, t := range a.threads {
		label := t.owner + " " + t.name
		t.wakes += sums[label].wakes
		t.cpu += sums[label].cpu
		sums[label] = t
	}
	mostExpensiveFirst := func(a, b string) int { return cmp.Compare(sums[b].cpu, sums[a].cpu) }
	for _, label := range slices.SortedFunc(maps.Keys(sums), mostExpensiveFirst) {
		table += fmt.Sprintf("  %-24s %8d wakes %6.1f s of CPU\n", label, sums[label].wakes, sums[label].cpu.Seconds())
	}
	return table
}
