package rule

import (
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
)

// Rule is something that must be true at the end of every run.
type Rule struct {
	// Name stands in the verdict: "balances add up".
	Name string
	// At is where the rule was written: "billing_test.go:42".
	At string
	// Check returns a line for each row that breaks the rule, and none if it holds. An error is a mistake in the rule
	// itself: it ends the test without a verdict.
	Check func(ctx context.Context, run *Run) (bad []string, err error)
	// Reads reports whether Check needs the rows of a table in [Run].Stored. Nil: it needs all.
	Reads func(table string) bool
	// Err says why the rule cannot be used, such as for a file that is missing.
	Err error
}

// Func returns a rule that is a Go function: see [Rule].Check. It runs in real time, after all processes have ended.
// It must give the same lines for the same run, in any order, and close the clients that it opens.
func Func(name string, check func(ctx context.Context, run *Run) (bad []string, err error)) Rule {
	return Rule{Name: name, At: caller(), Check: check}
}

// caller returns where the function that calls it was called.
func caller() string {
	_, file, line, _ := runtime.Caller(2)
	return fmt.Sprintf("%s:%d", filepath.Base(file), line)
}

// Mistake is an error in a rule. It says nothing about the program.
type Mistake struct {
	// At is the file and the line, if they are known. Rule is the name.
	At, Rule string
	Err      error
}

// Error implements error.
func (m *Mistake) Error() string {
	return strings.TrimPrefix(fmt.Sprintf("%s: mistake in the rule %q: %v", m.At, m.Rule, m.Err), ": ")
}

// Unwrap returns Err.
func (m *Mistake) Unwrap() error { return m.Err }
