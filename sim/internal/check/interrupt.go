package check

import (
	"context"
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/workerpool"
	"github.com/hopcheck/hopcheck/sim/support/halt"
	"github.com/hopcheck/hopcheck/sim/support/harness"
)

// reportMargin returns how long before -timeout a test ends. After that limit, Go prints only goroutines.
func reportMargin() time.Duration {
	const most = 3 * time.Second
	if limit, _ := time.ParseDuration(testFlag("timeout")); limit > 0 {
		return min(most, limit/4)
	}
	return most
}

// watchedTest is a test that leaves its results, however it ends.
type watchedTest struct {
	t    *testing.T
	c    testCampaign // zero until it is known what is tested
	nth  int          // among the campaigns of t
	stop func()
}

// beginTest is [watchTest] for a test with a campaign. It replaces the results of earlier tests.
func beginTest(t *testing.T) *watchedTest {
	test := watchTest(t)
	test.c.Shard = shardFlag
	test.nth = begun[t] + 1
	test.forgetEarlier()
	return test
}

// watchTest watches for signals and for the time limit, until stop is called.
func watchTest(t *testing.T) *watchedTest {
	test := &watchedTest{t: t, stop: func() {}}
	if workerpool.ParentPoolIfWorker() != nil {
		return test
	}
	test.watchEnd()
	ctx, unnotify := halt.OnSignal()
	cancel := func() {}
	margin := reportMargin()
	if deadline, has := t.Deadline(); has {
		ctx, cancel = context.WithDeadlineCause(ctx, deadline.Add(-margin), &halt.Error{By: "go test -timeout " + testFlag("timeout")})
	}
	unwatch := halt.Watch(ctx, margin/3, func(cut *halt.Error, soFar any) {
		if report, begun := soFar.(*campaign.Report); begun {
			test.publish(printer{t}, report)
		} else {
			test.fail(printer{t}, cut)
		}
	})
	test.stop = func() {
		if cut := halt.Of(ctx); cut != nil {
			_ = flag.Set("test.failfast", "true") // no further test begins
			if !t.Failed() {
				t.Error(cut)
			}
		}
		unwatch()
		cancel()
		unnotify()
	}
	return test
}

func testFlag(name string) string { return flag.Lookup("test." + name).Value.String() }

// fail ends a test whose campaign has no report.
func (test *watchedTest) fail(t testing.TB, err error) {
	t.Helper()
	if cut := halt.In(err); cut != nil {
		report := &campaign.Report{World: test.c.World.Name, Interrupted: cut}
		report.Conclusion = test.c.Conclude(report)
		test.publish(t, report)
		return
	}
	test.saveUntested(t, err.Error())
	if harness.In(err) != nil {
		err = fmt.Errorf("%w: %w", verdict.ErrNotTested, err)
	}
	t.Fatal(err)
}

// printer stands for a test whose goroutine is stuck in a run, so that its log would never be printed. Fatal returns.
type printer struct{ testing.TB }

func (p printer) Log(args ...any)                   { fmt.Fprintln(os.Stderr, args...) }
func (p printer) Logf(format string, args ...any)   { p.Log(fmt.Sprintf(format, args...)) }
func (p printer) Errorf(format string, args ...any) { p.Logf(format, args...) }
func (p printer) Fatalf(format string, args ...any) { p.Fatal(fmt.Sprintf(format, args...)) }
func (p printer) Fatal(args ...any)                 { p.Logf("%s\n--- FAIL: %s", fmt.Sprint(args...), p.Name()) }

// showAtTerminal writes a text past the go command, which often drops the output that it holds back at Ctrl-C.
func showAtTerminal(text string) {
	if out, err := os.Stdout.Stat(); err != nil || out.Mode()&os.ModeNamedPipe == 0 || testing.Verbose() {
		return
	}
	if terminal, err := os.OpenFile("/dev/tty", os.O_WRONLY, 0); err == nil {
		defer terminal.Close()
		fmt.Fprintf(terminal, "\n%s\n", text)
	}
}
