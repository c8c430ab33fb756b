package sim

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/workerpool"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// processBegan is a little early, because the times of files are coarse.
var processBegan = time.Now().Add(-20 * time.Millisecond)

// forgetEarlier leaves no result of an earlier go test that could be taken for a new one, even after SIGKILL.
func (e *watchedTest) forgetEarlier() {
	if *replayFlag != "" || workerpool.ParentPoolIfWorker() != nil {
		return
	}
	forgetReports()
	forgetPictures(nameOf(e.t))
	for _, ending := range []string{".html", ".json", ".log"} {
		removeIfOld(filepath.Join(pages, nameOf(e.t)+interruptedEnding+ending))
		removeIfOld(filepath.Join(pages, nameOf(e.t)+reportEnding+ending))
	}
	e.saveUntested(e.t, "it ended without a verdict: see its log")
}

// forgetReports removes the reports of the tests that this process is to run. It may end before they begin.
var forgetReports = sync.OnceFunc(func() {
	chosen, err := regexp.Compile(testFlag("run"))
	if err != nil || testFlag("skip") != "" {
		return
	}
	files, _ := os.ReadDir(*reportFlag) // there may be no such folder
	for _, f := range files {
		base, isJSON := strings.CutSuffix(filepath.Join(*reportFlag, f.Name()), ".json")
		if !isJSON || !f.Type().IsRegular() || !strings.HasPrefix(f.Name(), "Test") {
			continue
		}
		var of reportOwner
		if text, err := os.ReadFile(base + ".json"); err != nil || json.Unmarshal(text, &of) != nil {
			continue
		}
		if top, _, _ := strings.Cut(of.Test, "/"); of.Package == testPackage() && of.File == f.Name() && chosen.MatchString(top) {
			removeIfOld(base + ".json")
			removeIfOld(base + ".html")
			removeIfOld(base + ".log")
		}
	}
})

// forgetPictures removes what [savePage] has written for a world in an earlier go test.
func forgetPictures(world string) {
	own := regexp.MustCompile("^" + regexp.QuoteMeta(world) + `-\d+(\.html|` + regexp.QuoteMeta(schedule.HistoryEnding) + ")$")
	files, _ := os.ReadDir(pages) // there may be no such folder
	for _, f := range files {
		if own.MatchString(f.Name()) {
			removeIfOld(filepath.Join(pages, f.Name()))
		}
	}
}

func removeIfOld(path string) {
	if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() && info.ModTime().Before(processBegan) {
		_ = os.Remove(path) // if that fails, so does the writing of a new one
	}
}
