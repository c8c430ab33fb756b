package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/util/release"
	"github.com/hopcheck/hopcheck/sim/story"
)

func many(n int, format string) (all []string) {
	for i := range n {
		all = append(all, fmt.Sprintf(format, i)+strings.Repeat(" and so on", 20))
	}
	return all
}

// crowded returns a result with so many of each thing.
func crowded(n int) Result {
	r := Result{
		Kind: Held, Verdict: "at least once: held", Page: "report.html", Table: &cover.Table{Columns: []string{"killed"}},
		Bounds: &cover.Bounds{Replicas: 1, OutageS: 180, NotTried: []cover.Untried{{What: "tombstones"}}},
		Sinks:  many(n, "sink %d"), Errors: many(n, "error %d"), Warnings: many(n, "limit %d"), Notes: many(n, "note %d"), Unclaimed: many(n, "claim %d"),
	}
	for i := range n {
		r.Table.Rows = append(r.Table.Rows, cover.Row{Name: fmt.Sprint("Produce t", i), Cells: []cover.Cell{{Verdict: cover.OK, Runs: 1}}})
	}
	return r
}

func TestAPassFits(t *testing.T) {
	for _, n := range []int{1, 2, 5, 50} {
		r := crowded(n)
		text := r.Screen(80, 2, nil)
		if height(text) > PassLines-2 || !strings.HasSuffix(text, "\n"+r.Verdict) || slices.ContainsFunc(strings.Split(text, "\n"), func(l string) bool { return len(l) > 80 }) {
			t.Errorf("%d of each:\n%s", n, text)
		}
		for _, want := range []string{"a server down for 3m", "not tried: tombstones", "warning: limit 0", "error without faults: error 0", "report: report.html"} {
			if !strings.Contains(text, want) {
				t.Errorf("%d of each: no %q in\n%s", n, want, text)
			}
		}
		if !strings.Contains(text, fmt.Sprint("limit ", n-1)) && !strings.Contains(text, "more warning") {
			t.Errorf("%d of each: a warning is left out in silence:\n%s", n, text)
		}
		log := r.Log()
		for _, item := range slices.Concat(r.Sinks, r.Errors, r.Warnings, r.Notes, r.Unclaimed) {
			if !strings.Contains(log, item) {
				t.Errorf("the log lacks %q", item)
			}
		}
	}
}

func TestAFailureFits(t *testing.T) {
	told := &story.Story{Subject: "record 1", Decisive: 9, Entity: many(20, "event %d"), Cause: &story.Cause{Name: "commits first", Why: "It does.", Cure: "Do not."}}
	for i, text := range many(20, "step %d") {
		told.Lines = append(told.Lines, story.Line{Here: text, Seq: int64(i + 1), Marked: i%2 == 0, Source: map[bool]string{true: "app.py:7"}[i == 8]})
	}
	r := crowded(9)
	r.Kind, r.Bounds, r.Verdict, r.Replay = Broken, nil, "at least once: no", "live exec --schedule s"
	r.Failure = &Failure{Seen: "a record is lost", Story: told, Offers: "To accept this risk, add --without rejection"}
	text := r.Screen(100, 2, nil)
	for _, want := range []string{"\ncause: commits first", "\nline:  app.py:7", "\ncure:  Do not.", "\nreplay: live", "--without rejection"} {
		if !strings.Contains(text, want) || height(text) > FailureLines-2 || !strings.HasSuffix(text, r.Verdict) {
			t.Fatalf("want %q in at most 38 lines:\n%s", want, text)
		}
	}
}

func TestProgress(t *testing.T) {
	for want, p := range map[string]Progress{
		"[###################-] 4m, longer than expected: run 55": {Phase: "run 55", Took: 4 * time.Minute, Left: -time.Minute},
		"[--------------------] 3s: starting":                     {"starting", 3 * time.Second, 0},
		"[#####---------------] 40s, about 2m left: testing":      {"testing", 40 * time.Second, 118 * time.Second},
		"[###################-] 1m40s, about 1s left: finishing":  {"finishing", 100 * time.Second, time.Millisecond},
	} {
		if got := p.String(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAFullScreenKeepsWholeSentences(t *testing.T) {
	const twoLines = "a new group of this program starts at the end, so a crash before its first commit loses records"
	for _, first := range []string{twoLines, twoLines + ", and " + twoLines + ", and " + twoLines} {
		r := crowded(9)
		r.Warnings, r.UnclaimedSummary = []string{first + ". Set this" + strings.Repeat(" and that", 90)}, "not claimed: exactly once (no)"
		screen := r.Screen(80, 2, nil)
		text := strings.Join(strings.Fields(screen), " ")
		if !strings.HasSuffix(text, "warning: "+first+" (see the report) "+r.UnclaimedSummary+" "+r.Verdict) || height(screen) > PassLines-2 {
			t.Error(screen)
		}
	}
}

func TestPageNamesTheVersion(t *testing.T) {
	var page strings.Builder
	if err := crowded(1).WriteHTML(&page); err != nil || !strings.Contains(page.String(), "Hopcheck "+release.Number()) {
		t.Errorf("error %v:\n%s", err, &page)
	}
}
