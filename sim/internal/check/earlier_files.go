package check

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/workerpool"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/shard"
	"github.com/hopcheck/hopcheck/sim/support/testbinary"
)

// processBegan is a little early, because the times of files are coarse.
var processBegan = time.Now().Add(-20 * time.Millisecond)

// forgetEarlier leaves no result of an earlier go test that could be taken for a new one, even after SIGKILL.
func (test *watchedTest) forgetEarlier() {
	if *replayFlag != "" || workerpool.ParentPoolIfWorker() != nil {
		return
	}
	forgetPictures(scenario.NameOf(test.t))
	for _, ending := range []string{".html", ".json", ".log"} {
		removeIfOld(filepath.Join(pages, scenario.NameOf(test.t)+interruptedEnding+ending))
		removeIfOld(filepath.Join(pages, scenario.NameOf(test.t)+reportEnding+ending))
	}
	test.saveUntested(test.t, "it ended without a verdict: see its log")
}

// A test may fail before it calls Hopcheck, so its earlier results go before any test begins.
func init() {
	folder := testbinary.Argument("hopcheck.report")
	pattern := testbinary.Argument("test.run")
	runsCampaigns := testbinary.Argument("hopcheck.replay") == "" && testbinary.Argument("test.list") == ""
	if !testing.Testing() || folder == "" || !runsCampaigns || workerpool.ParentPoolIfWorker() != nil {
		return
	}
	part, _ := shard.Parse(testbinary.Argument("hopcheck.shard")) // the flag reports an error
	if part.Of() > 1 {
		markShardUntilExit(folder, part, pattern)
	}
	if chosen, err := regexp.Compile(pattern); err == nil && testbinary.Argument("test.skip") == "" {
		forgetReports(folder, chosen)
		forgetShards(folder, part, chosen)
	}
}

// forgetShards marks the results of a shard as unfinished, for the chosen tests.
func forgetShards(folder string, part shard.Shard, chosen *regexp.Regexp) {
	files, _ := os.ReadDir(folder) // there may be no such folder
	for _, f := range files {
		path := filepath.Join(folder, f.Name())
		if !strings.HasSuffix(path, shard.Ending) || !f.Type().IsRegular() {
			continue
		}
		earlier, err := shard.Load(path)
		if err != nil { // a merge fails on it too
			continue
		}
		name := earlier[0].Name
		test, inPackage := strings.CutPrefix(name, testPackage()+".Test")
		top, _, _ := strings.Cut("Test"+test, "-")
		if inPackage && earlier[0].Shard == part && chosen.MatchString(top) {
			says := "it has not called Hopcheck in its last go test: see that log. If the test is gone, remove " + f.Name()
			mustSaveShard(folder, shard.Result{Name: name, Shard: part, Verdict: shard.Undecided, Says: says})
		}
	}
}

// forgetReports removes the reports of the chosen tests.
func forgetReports(folder string, chosen *regexp.Regexp) {
	files, _ := os.ReadDir(folder) // there may be no such folder
	for _, f := range files {
		base, isJSON := strings.CutSuffix(filepath.Join(folder, f.Name()), ".json")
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
}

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
