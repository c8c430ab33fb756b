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

	"github.com/hopcheck/hopcheck/sim/schedule"
)

var reportFlag = flag.String("hopcheck.report", "", "folder in which each test writes its table, as a page and as JSON")

// announce logs the verdict of a campaign in which nothing broke, with its table.
func announce(t testing.TB, verdict string, r *Report) {
	t.Helper()
	withTable := func() string { return strings.TrimSpace(verdict + "\n" + r.Table.String()) }
	if t.Log(withTable()); r.Conclusion.Status == NotTested { // in the log, the reason comes last
		verdict += fmt.Sprintf("\n%s: %s", NotTested, r.Conclusion.Reason)
	}
	Summarize(t.Name(), withTable()+QuestionLines(r.Conclusion.Questions, nil))
	saveReport(t, verdict, r)
}

// saveReport writes the files that -hopcheck.report asks for.
func saveReport(t testing.TB, verdict string, r *Report) {
	t.Helper()
	if *reportFlag == "" {
		return
	}
	base := filepath.Join(*reportFlag, nameOf(t))
	err := os.MkdirAll(*reportFlag, 0o777)
	if err == nil {
		err = errors.Join(
			schedule.WriteFile(base+".html", func(w io.Writer) error { return r.Table.WriteHTML(w, t.Name(), verdict) }),
			schedule.WriteFile(base+".json", func(w io.Writer) error { return json.NewEncoder(w).Encode(r) }))
	}
	if err != nil {
		t.Errorf("-hopcheck.report: %v", err)
	}
}
