package tests_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
)

func TestOutputOutlivesAProcess(t *testing.T) {
	stdout, stderr := os.Stdout, os.Stderr
	before, _ := stdout.Stat()
	for name, do := range map[string]func() error{
		"closed":    func() error { return errors.Join(os.Stdout.Close(), os.Stderr.Close()) },
		"by number": func() error { return os.NewFile(1, "log").Close() },
		"replaced": func() (err error) {
			os.Stdout, err = os.Create(filepath.Join(t.TempDir(), "log"))
			return errors.Join(err, syscall.Dup3(int(os.Stdout.Fd()), 1, 0), os.Stdout.Close())
		},
		"piped": func() error {
			r, w, err := os.Pipe()
			os.Stdout, os.Stderr = w, w
			go func() { _, _ = io.Copy(stdout, r) }()
			return err
		},
	} {
		res := under(t, alone(1, func(ctx context.Context, env sim.Env) error {
			err := do()
			fmt.Println("error:", err)
			return wait(ctx, env)
		}))
		after, err := os.Stdout.Stat()
		if _, closed := os.Stderr.Stat(); err != nil || closed != nil || os.Stdout != stdout || os.Stderr != stderr || !os.SameFile(before, after) {
			t.Fatalf("%s: the test has lost its output", name)
		}
		if printed := events(res.History, "one/0", model.Note); len(printed) != 1 || printed[0].Note != "error: <nil>" {
			t.Errorf("%s: it printed %v", name, printed)
		}
	}
}

// TestWatchedFile uses inotify as fsnotify does. The first process closes it, and the second leaves it open.
func TestWatchedFile(t *testing.T) {
	dir := t.TempDir()
	var watcher *os.File
	var changed, closed error
	sound(t, under(t, alone(2, func(ctx context.Context, env sim.Env) error {
		fd, err := syscall.InotifyInit1(syscall.IN_CLOEXEC | syscall.IN_NONBLOCK)
		if watcher = os.NewFile(uintptr(fd), ""); env.Life == 2 {
			go func() { _, _ = watcher.Read(make([]byte, 4096)) }()
			return wait(ctx, env)
		}
		_, added := syscall.InotifyAddWatch(fd, dir, syscall.IN_CREATE)
		time.AfterFunc(time.Second, func() { _ = os.Mkdir(filepath.Join(dir, "new"), 0o700) })
		time.AfterFunc(3*time.Second, func() { _ = watcher.Close() })
		_, changed = watcher.Read(make([]byte, 4096))
		changed = errors.Join(err, added, changed)
		_, closed = watcher.Read(make([]byte, 4096))
		return closed
	})))
	if _, left := watcher.Stat(); changed != nil || !errors.Is(closed, os.ErrClosed) || !errors.Is(left, os.ErrClosed) {
		t.Errorf("at a change: %v; after Close: %v; after the run: %v", changed, closed, left)
	}
}
