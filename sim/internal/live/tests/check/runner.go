package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/live/tests/ledger"
)

const ledgerFile = ".ci/ledger.tsv"

type runner struct {
	options
	machine *machine
	out     io.Writer
	now     func() time.Time

	keys   []ledger.Key // of all checks, not only the chosen ones
	passes ledger.Ledger
	tree   tree // at the start, when the binaries are built
	// catches has the number of the run in which each search of `live exec` has found its mistake.
	catches []int
}

func (r *runner) printf(format string, args ...any) { fmt.Fprintf(r.out, format, args...) }

func (r *runner) ledgerPath() string { return filepath.Join(r.machine.repository, ledgerFile) }

func (r *runner) run(ctx context.Context) (err error) {
	if r.tree, err = r.machine.tree(ctx); err != nil {
		return err
	}
	all, err := r.machine.allChecks(ctx)
	if err != nil {
		return err
	}
	for _, c := range all {
		r.keys = append(r.keys, c.Key)
	}
	if r.passes, err = ledger.Read(r.ledgerPath()); err != nil {
		return err
	}
	chosen, err := r.choose(all, r.passes)
	if err != nil {
		return err
	}
	if r.list {
		r.printList(chosen)
		return nil
	}
	r.printf("commit %s, seed %s\n", r.tree.commit, r.tree.seed)
	if r.tree.changed && r.writesLedger() {
		r.printf("The tree has changes that are not committed, so the ledger is not written.\n")
	}
	return r.runAll(ctx, chosen)
}

func (r *runner) printList(checks []check) {
	for _, c := range checks {
		last := "never"
		if pass := r.passes[c.Key]; pass.Commit != "" {
			last = fmt.Sprintf("%s %s %s", pass.At.Format(time.DateOnly), pass.Commit, pass.Took)
		}
		r.printf("%-6s  %-64s  %s\n", c.Depth, c.Name, last)
	}
}

// runAll goes on after a failure.
func (r *runner) runAll(ctx context.Context, checks []check) error {
	began := r.now()
	var passed, left int
	var failed []string
	for i, c := range checks {
		last := r.passes[c.Key]
		if r.budget > 0 && last.Commit == r.tree.commit && !r.tree.changed {
			continue
		}
		if ctx.Err() != nil || r.budget > 0 && r.now().Sub(began)+last.Took >= r.budget {
			left++
			continue
		}
		r.printf("[%d/%d] %s %s\n", i+1, len(checks), c.Depth, c.Name)
		took, err := r.runOne(ctx, c)
		switch {
		case ctx.Err() != nil:
			left++
		case err != nil:
			failed = append(failed, c.Depth+" "+c.Name)
			r.printf("  FAILED after %.0f s: %v\n", took.Seconds(), err)
		default:
			passed++
			r.printf("  passed in %.0f s\n", took.Seconds())
			if err := r.note(ctx, c, took); err != nil {
				return fmt.Errorf("writing the ledger: %w", err)
			}
		}
	}
	r.printCatches()
	r.printf("%d passed, %d failed, %d not run, in %s\n", passed, len(failed), left, r.now().Sub(began).Round(time.Second))
	switch {
	case len(failed) > 0:
		return fmt.Errorf("these have failed:\n  %s", strings.Join(failed, "\n  "))
	case ctx.Err() != nil:
		return errors.New("interrupted. With --for, the next start leaves out what the ledger has for this commit")
	case passed == 0 && left > 0:
		return errors.New("no check fits into the time of --for")
	}
	return nil
}

// printCatches says how many mistakes a test for a pull request would have found.
func (r *runner) printCatches() {
	const firstRuns = 12
	if all := len(r.catches); all > 1 {
		early := slices.DeleteFunc(slices.Clone(r.catches), func(run int) bool { return run > firstRuns })
		r.printf("%d of the %d catches of `live exec` came in its first %d runs\n", len(early), all, firstRuns)
	}
}

// runOne does not count the time for installing and building, which the next run may not need.
func (r *runner) runOne(ctx context.Context, c check) (took time.Duration, err error) {
	play, err := r.prepare(ctx, c)
	if err != nil {
		return 0, err
	}
	began := r.now()
	err = play()
	return r.now().Sub(began), err
}

func (r *runner) writesLedger() bool { return !r.noLedger && !r.record && r.live == "" }

// note writes a pass, if the tree has been that of one commit from the start until now.
func (r *runner) note(ctx context.Context, c check, took time.Duration) error {
	if !r.writesLedger() || r.tree.changed {
		return nil
	}
	now, err := r.machine.tree(ctx)
	if err != nil {
		return err
	}
	if now != r.tree {
		r.tree.changed = true
		r.printf("The tree has changed, so the ledger is not written any more.\n")
		return nil
	}
	if r.passes, err = ledger.Read(r.ledgerPath()); err != nil { // another runner may have written it
		return err
	}
	r.passes[c.Key] = ledger.Pass{Commit: r.tree.commit, At: r.now(), Took: took}
	return r.passes.Write(r.ledgerPath(), r.keys)
}
