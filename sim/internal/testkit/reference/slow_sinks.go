package reference

import (
	"fmt"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/probe"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// slowSinks shows what follows from a period and a batch, with examples that the policy computes.
func slowSinks(p *page) {
	p.text("## A program that collects records\nThe test measures how often a program flushes, up to %s, and the size of its batch, up to %d "+
		"records. It then adapts its times and its input, as in these examples for a simulation with two partitions. "+
		"A program that writes only full batches gets enough records to flush twice.",
		inMinutes(probe.LongestPeriod), probe.LargestBatch)
	periods := [][]string{{"A flush every", "Input comes for", "Faults strike for", "An outage lasts", "Stuck after"}}
	for _, period := range []time.Duration{5 * time.Minute, time.Hour} {
		t := policy.Timing{Period: period}
		periods = append(periods, []string{
			inMinutes(period), inMinutes(t.InputSpan(0)), inMinutes(t.FaultWindow(0)) + " longer than usual", "at least " + inMinutes(t.Outage(0)),
			inMinutes(t.Patience(engine.LongWait)),
		})
	}
	p.table(periods)

	const records, partitions = 40, 2
	batches := [][]string{{"The program", "Records of a run", "Records of a flood"}}
	for _, t := range []policy.Timing{{Period: 5 * time.Minute, Step: policy.Writes, Batch: 1000}, {Batch: 1000}} {
		count := func(shape string) string {
			return fmt.Sprint(t.Records(shape, records, input.FloodSize(partitions), partitions))
		}
		batches = append(batches, []string{t.String(), count(schedule.Steady), count(schedule.Flood)})
	}
	p.table(batches)
}

func inMinutes(d time.Duration) string { return fmt.Sprintf("%.0f min", d.Minutes()) }
