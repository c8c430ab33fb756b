package check

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/overlay"
	"github.com/hopcheck/hopcheck/sim/shard"
)

// shardHasHeld has the results that this process has saved, by name.
var shardHasHeld = make(map[string]bool)

// exitMark is the file of [markShardUntilExit], or "".
var exitMark string

// seesExit says that [beforeExit] will be called.
var seesExit = overlay.OnExit(beforeExit)

// markShardUntilExit saves one more result, which keeps a merge from holding until this process has ended well. Without it, a merge
// would not know of a test that has failed before its campaign, or of a failure in TestMain. pattern is that of -run.
func markShardUntilExit(folder string, part shard.Shard, pattern string) {
	if !seesExit {
		return
	}
	mark := shard.Result{Name: testPackage() + ".go-test" + scenario.FileSafe(pattern), Shard: part, Verdict: shard.Undecided}
	mark.Says = "go test has not passed in this package: see its log"
	mustSaveShard(folder, mark)
	exitMark, _ = filepath.Abs(mark.Path(folder)) // a test may leave this folder
}

// mustSaveShard is for the time before the first test.
func mustSaveShard(folder string, r shard.Result) {
	if err := r.Save(folder); err != nil {
		fmt.Fprintln(os.Stderr, "hopcheck: -hopcheck.report:", err)
		os.Exit(1)
	}
}

// beforeExit corrects the saved results by the exit status of this process.
func beforeExit(status int) {
	for _, test := range standing { // it has called os.Exit, as log.Fatal does
		test.withdraw(printer{test.t})
	}
	resultTellsFailure := slices.Contains(slices.Collect(maps.Values(shardHasHeld)), false)
	if exitMark != "" && (status == 0 || resultTellsFailure) {
		_ = os.Remove(exitMark) // if it stays, no merge holds
	}
}
