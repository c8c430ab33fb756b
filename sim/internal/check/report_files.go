package check

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/workerpool"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/halt"
	"github.com/hopcheck/hopcheck/sim/support/report"
)

var reportFlag = flag.String("hopcheck.report", "", "folder in which each test writes its report, as a page, a log and JSON")

// saveUntested writes the files of a test without a report. So no merge passes without it.
func (test *watchedTest) saveUntested(t testing.TB, why string) {
	t.Helper()
	r := &campaign.Report{World: test.c.World.Name, Conclusion: new(campaign.Conclusion)}
	r.Conclusion.Status, r.Conclusion.Reason = verdict.Facts{Untestable: why}.Decide()
	test.saveShard(t, r)
	saveReport(t, &report.Result{Title: t.Name(), Kind: report.Unknown, Verdict: fmt.Sprintf("%s: %s", verdict.NotTested, why)}, r)
}

// reportOwner says in the JSON of a report which test has written it, and under which name.
type reportOwner struct {
	Package string `json:"package"`
	Test    string `json:"test"`
	File    string `json:"file"`
}

// interruptedEnding follows the name of an interrupted test, in the names of its files in [pages].
const interruptedEnding = ".interrupted"

// reportEnding follows the name of a test that has failed, in the names of its page and its log in [pages].
const reportEnding = ".report"

// saveReport writes the page of a result, its log and the report as JSON, and sets its Page. They go to the folder of -hopcheck.report.
// Without that flag, only a test that has failed or was interrupted has them.
func saveReport(t testing.TB, result *report.Result, r *campaign.Report) {
	t.Helper()
	base := filepath.Join(*reportFlag, scenario.NameOf(t))
	var err error
	switch {
	case workerpool.ParentPoolIfWorker() != nil:
		return
	case *reportFlag != "" && *replayFlag == "":
		err = os.MkdirAll(*reportFlag, 0o777)
	case r.Interrupted != nil:
		base = filepath.Join(pages, scenario.NameOf(t)+interruptedEnding)
		err = makePages()
	case r.Failure != nil:
		base = filepath.Join(pages, scenario.NameOf(t)+reportEnding)
		err = makePages()
	default:
		return
	}
	owned := struct {
		*campaign.Report
		reportOwner
	}{r, reportOwner{testPackage(), t.Name(), filepath.Base(base) + ".json"}}
	result.Page = base + ".html"
	if err == nil {
		err = errors.Join(
			schedule.WriteFile(result.Page, result.WriteHTML),
			schedule.WriteFile(base+".log", func(w io.Writer) error { _, err := fmt.Fprintln(w, result.Log()); return err }))
	}
	if err == nil && !strings.HasSuffix(base, reportEnding) {
		err = schedule.WriteFile(base+".json", func(w io.Writer) error { return json.NewEncoder(w).Encode(owned) })
	}
	if err != nil {
		t.Errorf("writing the report: %v", err)
	}
	if r.Interrupted != nil && r.Interrupted.By == halt.CtrlC {
		showAtTerminal(fmt.Sprintf("%s of %s:\n%s", t.Name(), testPackage(), result.Screen(campaign.ShownColumns, 1, nil)))
	}
}

// pages is where Check keeps the history of a failure and its picture. Git ignores them.
const pages = "testdata/failures"

func makePages() error {
	return cmp.Or(os.MkdirAll(pages, 0o777), os.WriteFile(filepath.Join(pages, ".gitignore"), []byte("*\n"), 0o666))
}

// pageBase returns the path of the history and the picture of a failure, without an ending.
func pageBase(s schedule.Schedule) string {
	return filepath.Join(pages, fmt.Sprintf("%s-%d", s.World, s.Seed))
}

// savePage writes the history of a run and its picture.
func savePage(w scenario.World, f *campaign.Failure) error {
	base := pageBase(f.Schedule)
	h := f.Result.History
	if err := makePages(); err != nil {
		return err
	}
	if err := schedule.WriteFile(base+schedule.HistoryEnding, h.WriteJSONL); err != nil {
		return err
	}
	return schedule.WriteFile(base+".html", campaign.FailurePage(f, w).WriteHTML)
}
