package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/live/tests/corpus"
)

// A play that takes longer than this is stopped, and fails.
const longestReplay, longestCampaign = 15 * time.Minute, 3 * time.Hour

// site is where a program is played.
type site struct {
	tool string // live, or the binary with the tests
	dir  string // a copy of the case, so that the program cannot change the repository
	out  string // for the results
	env  []string
	seed string
}

// mode says how to play a program, and how to read the result.
type mode struct {
	tool    func(*machine, context.Context, *corpus.Case) (string, error)
	command func(corpus.Play, site) ([]string, error)
	read    func(corpus.Play, site, ending) (corpus.Outcome, error)
}

var modes = map[corpus.Mode]mode{
	corpus.Exec: {(*machine).liveCommand, execCommand, readExec},
	corpus.Test: {(*machine).testsOf, testCommand, readTest},
}

// prepare installs and builds what a check needs, and returns the function that plays it.
func (r *runner) prepare(ctx context.Context, c check) (play func() error, err error) {
	m := r.machine
	if c.of == nil {
		return func() error {
			return m.stream(ctx, r.out, "bash", ".ci/more", strings.TrimPrefix(c.Name, partPrefix))
		}, nil
	}
	env, err := m.install(ctx, c.of)
	if err != nil {
		return nil, err
	}
	if c.of.Mode == corpus.AllModes {
		return m.inAllModes(ctx, c.of, env)
	}
	tool, err := modes[c.of.Mode].tool(m, ctx, c.of)
	if err != nil {
		return nil, err
	}
	return func() error {
		for _, p := range c.of.Plays(corpus.Depth(c.Depth)) {
			if err := r.try(ctx, p, site{tool: tool, env: env, seed: r.tree.seed}); err != nil {
				return fmt.Errorf("the %s program: %w", p.Role, err)
			}
		}
		return nil
	}, nil
}

// try repeats the replay of a mistake that needs a race in the program, as often as its case allows.
func (r *runner) try(ctx context.Context, p corpus.Play, s site) error {
	err := r.play(ctx, p, s)
	for tries := 1; err != nil && ctx.Err() == nil && tries < p.Tries && p.Role == corpus.Wrong; tries++ {
		err = r.play(ctx, p, s)
	}
	return err
}

// play keeps the files of a failure.
func (r *runner) play(ctx context.Context, p corpus.Play, s site) error {
	limit := longestCampaign
	if p.Depth == corpus.Replay {
		if _, err := os.Stat(p.Schedule); err != nil {
			return fmt.Errorf("%w. `.ci/check --record %s` saves a schedule", err, p.Name)
		}
		limit = longestReplay
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	work, err := os.MkdirTemp("", "hopcheck-case-")
	if err != nil {
		return err
	}
	s.dir, s.out, s.env = filepath.Join(work, "case"), filepath.Join(work, "out"), slices.Concat(s.env, p.Env)
	if err = r.machine.setUp(ctx, p, s); err == nil {
		err = r.playAt(ctx, p, s)
	}
	if err != nil {
		return fmt.Errorf("%w\n  files: %s", err, work)
	}
	return os.RemoveAll(work)
}

func (r *runner) playAt(ctx context.Context, p corpus.Play, s site) error {
	args, err := modes[p.Mode].command(p, s)
	if err != nil {
		return err
	}
	end, err := r.machine.execute(ctx, s.dir, s.env, args...)
	if err != nil {
		return err
	}
	outcome, err := modes[p.Mode].read(p, s, end)
	if err = cmp.Or(err, p.Compare(outcome)); err != nil {
		return fmt.Errorf("%w\n  command: %q\n%s", err, args, indented(cmp.Or(outcome.Output, end.all())))
	}
	r.printf("  %s: %s\n", p.Role, summary(outcome))
	if p.Depth == corpus.Search && p.Mode == corpus.Exec && len(outcome.Broken) > 0 {
		r.printf("  caught in run %d\n", outcome.Runs)
		r.catches = append(r.catches, outcome.Runs)
	}
	if !r.record {
		return nil
	}
	text, err := os.ReadFile(outcome.Schedule)
	if err != nil {
		return fmt.Errorf("the search has saved no schedule: %w", err)
	}
	r.printf("  saved %s\n", p.Schedule)
	return os.WriteFile(p.Schedule, text, 0o644)
}

func summary(o corpus.Outcome) string {
	switch {
	case o.Status == 0:
		return "held: " + strings.Join(o.Held, ", ")
	case len(o.Broken) == 0:
		return fmt.Sprint("status ", o.Status)
	}
	return fmt.Sprintf("broke: %s; cause: %s", strings.Join(o.Broken, ", "), cmp.Or(o.Cause, "none"))
}

func indented(text string) string {
	return "  | " + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n  | ")
}

// setUp copies the files of a case, and runs its lines "build".
func (m *machine) setUp(ctx context.Context, p corpus.Play, s site) error {
	if err := errors.Join(os.CopyFS(s.dir, os.DirFS(p.Dir)), os.Mkdir(s.out, 0o755)); err != nil {
		return err
	}
	for _, path := range p.Copy {
		if _, err := m.output(ctx, p.Dir, s.env, "cp", "-R", os.Expand(path, corpus.Lookup(s.env)), s.dir); err != nil {
			return err
		}
	}
	for _, command := range p.Build {
		if _, err := m.output(ctx, s.dir, s.env, "bash", "-euo", "pipefail", "-c", command); err != nil {
			return err
		}
	}
	return nil
}
