package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/live/tests/corpus"
	"github.com/hopcheck/hopcheck/sim/internal/util/ondisk"
)

// machine runs commands for the checks of one repository. It builds and installs each thing once.
type machine struct {
	repository string
	env        []string
	live       string // empty to build it
	binaries   string // a temporary folder for what the tests of all modes build

	built     map[string]bool     // by path
	installed map[string][]string // environments, by what they have
}

// ofDeveloper matches variables that could lead a check to real servers or other libraries, or shorten it.
var ofDeveloper = regexp.MustCompile(`^(HOPCHECK_|AWS_|KAFKA_|REDIS_|PG|` +
	`(DATABASE_URL|GITHUB_STEP_SUMMARY|CLASSPATH|NODE_PATH|PYTHONPATH|RUNS|ONLY|LIVE|PACKAGES)=)`)

// ofServer matches those among them that choose the build of a server.
var ofServer = regexp.MustCompile(`^HOPCHECK_(POSTGRES_|MYSQL_HOME=)`)

func newMachine(repository, live string) (m *machine, err error) {
	m = &machine{built: map[string]bool{}, installed: map[string][]string{}}
	if m.repository, err = filepath.Abs(repository); err != nil {
		return nil, err
	}
	if live != "" {
		if m.live, err = filepath.Abs(live); err != nil {
			return nil, err
		}
	}
	if _, err := os.Stat(filepath.Join(repository, ".ci/steps")); err != nil {
		return nil, fmt.Errorf("start this command by .ci/check: %w", err)
	}
	m.env = slices.DeleteFunc(os.Environ(), func(v string) bool {
		return ofDeveloper.MatchString(v) && !ofServer.MatchString(v)
	})
	m.env = append(m.env, "AWS_EC2_METADATA_DISABLED=true", "REPOSITORY="+m.repository)
	m.binaries, err = os.MkdirTemp("", "hopcheck-check-")
	return m, err
}

func (m *machine) close() error { return os.RemoveAll(m.binaries) }

// tree is the state of the repository. The ledger is not part of it.
type tree struct {
	commit, seed string
	changed      bool
}

func (m *machine) tree(ctx context.Context) (t tree, err error) {
	const script = `source .ci/steps && git rev-parse --short=8 HEAD && commit_seed && git status --porcelain -- . ":!$0"`
	out, err := m.output(ctx, m.repository, m.env, "bash", "-c", script, ledgerFile)
	if err != nil {
		return t, err
	}
	lines := strings.Split(strings.TrimSpace(out), "\n")
	return tree{commit: lines[0], seed: lines[1], changed: len(lines) > 2}, nil
}

// install returns the environment in which the programs of a case find what it needs, and the libraries that its folder pins.
func (m *machine) install(ctx context.Context, c *corpus.Case) ([]string, error) {
	needs := slices.Clone(c.Needs)
	pinned := slices.ContainsFunc([]string{"requirements.txt", "package.json", "pom.xml"}, func(name string) bool {
		return ondisk.Exists(filepath.Join(c.Dir, name))
	})
	if pinned {
		needs = append(needs, c.Dir)
	}
	key := strings.Join(needs, ", ")
	if m.installed[key] == nil {
		const script = `source .ci/steps && need "$@" >&2 && env -0`
		out, err := m.output(ctx, m.repository, m.env, append([]string{"bash", "-c", script, "bash"}, needs...)...)
		if err != nil {
			return nil, fmt.Errorf("installing %s: %w", key, err)
		}
		m.installed[key] = strings.Split(strings.TrimSuffix(out, "\x00"), "\x00")
	}
	return m.installed[key], nil
}

func (m *machine) liveCommand(ctx context.Context, _ *corpus.Case) (string, error) {
	if m.live != "" {
		return m.live, nil
	}
	return m.build(ctx, m.repository, "go", "build", "./cmd/live")
}

// build runs a command such as `go build` in a folder, with a flag -o, and returns the path of the binary.
// That is in the user's cache, so Go links it again only after a change.
func (m *machine) build(ctx context.Context, dir, tool, verb string, args ...string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	source := filepath.Join(dir, args[len(args)-1])
	path := filepath.Join(cache, "hopcheck", fmt.Sprintf("built-%.8x", sha256.Sum256([]byte(source))), filepath.Base(source))
	if !m.built[path] {
		_, err = m.output(ctx, dir, m.env, append([]string{tool, verb, "-o", path, "-ldflags=-s", "-buildvcs=false"}, args...)...)
		m.built[path] = err == nil
	}
	return path, err
}

// ending is how a command has ended.
type ending struct {
	status         int
	stdout, stderr string
}

func (e ending) all() string { return e.stdout + e.stderr }

// command returns a command that is interrupted with its children when ctx ends, and has some time to stop its servers.
func command(ctx context.Context, dir string, env []string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir, cmd.Env, cmd.SysProcAttr = dir, append(slices.Clip(env), "PWD="+dir), &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel, cmd.WaitDelay = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGINT) }, 30*time.Second
	return cmd
}

// execute fails only if the command could not run to its end.
func (m *machine) execute(ctx context.Context, dir string, env []string, args ...string) (ending, error) {
	var stdout, stderr strings.Builder
	cmd := command(ctx, dir, env, args...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); ctx.Err() != nil || err != nil && !errors.As(err, new(*exec.ExitError)) {
		return ending{}, fmt.Errorf("%q: %w\n%s", args, errors.Join(ctx.Err(), err), indented(stdout.String()+stderr.String()))
	}
	return ending{cmd.ProcessState.ExitCode(), stdout.String(), stderr.String()}, nil
}

// output returns the standard output of a command that must succeed.
func (m *machine) output(ctx context.Context, dir string, env []string, args ...string) (string, error) {
	end, err := m.execute(ctx, dir, env, args...)
	if err == nil && end.status != 0 {
		err = fmt.Errorf("%q has the status %d:\n%s", args, end.status, indented(end.all()))
	}
	return end.stdout, err
}

// stream runs a long command in the repository, and shows its output at once.
func (m *machine) stream(ctx context.Context, out io.Writer, args ...string) error {
	cmd := command(ctx, m.repository, m.env, args...)
	cmd.Stdout, cmd.Stderr = out, out
	return cmd.Run()
}
