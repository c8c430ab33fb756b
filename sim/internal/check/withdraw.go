package check

import (
	"errors"
	"fmt"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/support/harness"
	"github.com/hopcheck/hopcheck/sim/support/testbinary"
)

// This file keeps a verdict from a Go test that fails by itself: during a run, between runs, or after its campaign.

// must ends the test without a verdict if a step returns an error, panics, or ends the goroutine.
func (test *watchedTest) must(step func() error) {
	test.t.Helper()
	var err error
	defer func() {
		test.t.Helper()
		if err != nil {
			test.fail(test.t, err)
		}
	}()
	harness.Watch(harness.AnyCode, func(failure error) { err = failure }, func() { err = step() })
}

// accept returns an error if a report has held, although the Go test has failed.
func (test *watchedTest) accept(r *campaign.Report) error {
	if r.Conclusion.Status != verdict.Held {
		return nil
	}
	if test.t.Failed() {
		return harness.Failed(simulate.GoTestPart, errors.New("t.Error was called: see its log"))
	}
	standing[test.t] = test
	return nil
}

// standing has the tests whose last campaign has held. They may still fail: by later code, or by a function of t.Cleanup.
var standing = make(map[*testing.T]*watchedTest)

// watchEnd takes the verdict back if the Go test does not end well.
func (test *watchedTest) watchEnd() {
	delete(standing, test.t)
	testbinary.CleanUpLast(test.t, func(panicked bool) {
		if held := standing[test.t]; held != nil && (panicked || test.t.Failed()) {
			held.withdraw(test.t)
		}
		delete(standing, test.t)
	})
}

// withdraw replaces the results of a test that has held.
func (test *watchedTest) withdraw(t testing.TB) {
	err := harness.Failed(simulate.GoTestPart, errors.New("it has failed after its campaign, so that verdict does not count: see its log"))
	test.saveUntested(t, err.Error())
	text := fmt.Sprintf("%s: %v", verdict.NotTested, err)
	Summarize(t.Name(), text)
	t.Log(text)
}
