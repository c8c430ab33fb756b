package sim

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/crew"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/halt"
)

var reportFlag = flag.String("hopcheck.report", "", "folder in which each test writes its table, as a page and as JSON")

// announce logs the verdict of a campaign in which nothing broke, with its table.
func announce(t testing.TB, verdict string, r *Report) {
	t.Helper()
	withTable := func() string { return strings.TrimSpace(verdict + "\n" + r.Table.String()) }
	if t.Log(withTable()); r.Conclusion.Status == NotTested { // in the log, the reason comes last
		verdict += fmt.Sprintf("\n%s: %s", NotTested, r.Conclusion.Reason)
	}
	Summarize(t.Name(), withTable()+r.openLines())
	saveReport(t, verdict+r.openLines(), r)
}

// openLines returns the open runs and questions, each line after a newline.
func (r *Report) openLines() string {
	return r.Interrupted.Lines() + QuestionLines(r.Conclusion.Questions, nil)
}

// saveUntested writes the files of a test without a report. So no merge passes without it.
func (e *watchedTest) saveUntested(t testing.TB, why string) {
	t.Helper()
	r := &Report{World: e.c.World.Name, Conclusion: new(Conclusion)}
	r.Conclusion.Status, r.Conclusion.Reason = Facts{Untestable: why}.Decide()
	e.saveShard(t, r)
	saveReport(t, fmt.Sprintf("%s: %s", NotTested, why), r)
}

// reportOwner says in the JSON of a report which test has written it, and under which name.
type reportOwner struct {
	Package string `json:"package"`
	Test    string `json:"test"`
	File    string `json:"file"`
}

// interruptedEnding follows the name of an interrupted test, in the names of its files in [pages].
const interruptedEnding = ".interrupted"

// saveReport writes the files that -hopcheck.report asks for. An interrupted test writes them without that flag, too.
func saveReport(t testing.TB, verdict string, r *Report) {
	t.Helper()
	base := filepath.Join(*reportFlag, nameOf(t))
	var err error
	switch {
	case crew.Joined() != nil, *replayFlag != "", *reportFlag == "" && r.Interrupted == nil:
		return
	case *reportFlag == "":
		base, err = filepath.Join(pages, nameOf(t)+interruptedEnding), makePages()
		t.Log("the results so far: " + base + ".html")
	default:
		err = os.MkdirAll(*reportFlag, 0o777)
	}
	owned := struct {
		*Report
		reportOwner
	}{r, reportOwner{testPackage(), t.Name(), filepath.Base(base) + ".json"}}
	if err == nil {
		err = errors.Join(
			schedule.WriteFile(base+".html", func(w io.Writer) error { return r.Table.WriteHTML(w, t.Name(), verdict) }),
			schedule.WriteFile(base+".json", func(w io.Writer) error { return json.NewEncoder(w).Encode(owned) }))
	}
	if err != nil {
		t.Errorf("-hopcheck.report: %v", err)
	}
	if r.Interrupted != nil && r.Interrupted.By == halt.CtrlC {
		showAtTerminal(fmt.Sprintf("%s of %s:\n%s%s\npage: %s.html", t.Name(), testPackage(), r.Table, verdict, base))
	}
}
