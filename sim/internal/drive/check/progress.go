package check

import (
	"fmt"
	"os"
	"time"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/explain/report"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
)

// This file prints to stderr while a long campaign runs: a progress line now and then, and each question as soon as it is open.

// newQuestionPrinter returns a Campaign.Asked that prints each question once, although each batch asks its own.
func newQuestionPrinter(test string) func(props.Question) {
	asked := make(map[string]bool)
	return func(q props.Question) {
		if !asked[q.Asks] {
			asked[q.Asks] = true
			fmt.Fprintf(os.Stderr, "hopcheck: %s: a question is open, and the test goes on: %s\n", test, secret.Hide(q.Asks))
		}
	}
}

// newProgressPrinter returns a Campaign.Progress that prints a line now and then. It never stops the campaign.
// For a slow sink, it says once why the test takes long.
func (c testCampaign) newProgressPrinter(test string) func(*campaign.Report) bool {
	began := time.Now()
	nextLineAt := report.LogEvery
	mustExplain := c.World.Hop.Timing.IsSlow()
	return func(r *campaign.Report) bool {
		took := time.Since(began)
		if took <= nextLineAt {
			return true
		}
		nextLineAt = took + max(report.LogEvery, took/10) // the longer it runs, the fewer lines
		line := report.Progress{Phase: fit.Count(r.Schedules, "schedule"), Took: took, Left: c.TimeLeft(r, took)}
		if mustExplain && line.Left > 0 {
			mustExplain = false
			fmt.Fprintf(os.Stderr, "hopcheck: %s: %s\n", test, c.World.Hop.Timing.Expectation(line.Left))
		}
		fmt.Fprintf(os.Stderr, "hopcheck: %s: %s\n", test, line)
		return true
	}
}
