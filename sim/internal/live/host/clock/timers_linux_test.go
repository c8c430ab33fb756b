//go:build amd64 || arm64

package clock

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/hopcheck/hopcheck/sim/internal/live/host/sandbox"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/sandbox/sealtest"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
)

func init() { roles["isolated"] = isolated }

// isolated runs a program as `live exec` would, and gives it a time at which its first timer is due. The program prints a line when a
// timer fires: its name, when it was due, and the time, both in milliseconds since 1970.
//
// A busy machine makes a timer late on any clock. So the last line says how much real time has passed while they were due.
func isolated(args []string) {
	Start()
	time.Sleep(30 * time.Second) // the kernel's clock is behind from the start
	var network sandbox.Network
	if err := sandbox.Level(args[0]).Try("."); err != nil {
		fmt.Println("skip:", err)
		return
	}
	if sandbox.Level(args[0]) == sandbox.OwnNetwork {
		keeper := must(sandbox.Keep("."))
		defer keeper.Close()
		network = keeper.Network
	}
	first := time.Now().Add(time.Minute)
	p := must(network.Start(sandbox.Command{
		Args: append(args[1:], fmt.Sprint(first.UnixMilli())), Env: os.Environ(), Stdout: os.Stdout, Stderr: os.Stderr,
	}, func(sandbox.Destination) sandbox.Answer {
		if args[2] == "kernel" { // it connects to its own listeners
			return sandbox.Answer{}
		}
		return sandbox.Answer{Errno: unix.ECONNREFUSED}
	}))
	time.Sleep(time.Until(first) - 2*time.Second)
	began := Real()
	check(p.Wait())
	fmt.Println(RealSince(began).Milliseconds(), Ahead() > 31*time.Second)
}

const nobody = 65534

// asUser returns a command of a user other than root, in a folder that has this binary and testdata.
func asUser(t *testing.T) func(args ...string) *exec.Cmd {
	dir := must(os.MkdirTemp("", "clock"))
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	check(errors.Join(os.Chmod(dir, 0o777), os.CopyFS(dir, os.DirFS("testdata")),
		os.WriteFile(filepath.Join(dir, "self"), must(os.ReadFile("/proc/self/exe")), 0o755)))
	return func(args ...string) *exec.Cmd {
		cmd := exec.Command(args[0], args[1:]...)
		if cmd.Dir = dir; os.Geteuid() == 0 {
			cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		}
		return cmd
	}
}

func TestTimers(t *testing.T) {
	needsClock(t)
	ofOtherUser := asUser(t)
	for _, program := range []struct {
		name, args, needs string
		timers            int
	}{
		{"kernel", "./self kernel", "true", len(kernelWaits)},
		{"alarm", "./self alarm", "true", 1},
		{"Go", "./self go", "true", len(goWaits)},
		{"Python", "python3 timers.py", "python3 --version", 6},
		{"librdkafka", "python3 timers.py librdkafka", "python3 -c 'import confluent_kafka'", 3},
		{"musl", "./timers-musl", "musl-gcc -o timers-musl timers.c", 6},
		{"Node", "node timers.js", "node --version", 3},
		{"JVM", "java Timers", "javac Timers.java", 5},
	} {
		command := func(args ...string) *exec.Cmd {
			cmd := ofOtherUser(args...)
			if program.name == "librdkafka" { // only we can read the virtual environment, and perhaps its Python
				cmd.SysProcAttr = nil
			}
			return cmd
		}
		t.Run(program.name, func(t *testing.T) {
			if effort.WholeOnly(t, "kernel", "alarm", "Go", "Python"); program.name == "alarm" && !hasAlarm {
				t.Skip("this processor has no such call")
			}
			if out, err := command("sh", "-c", program.needs).CombinedOutput(); err != nil && os.Getenv("HOPCHECK_LIBRARIES") == "" {
				t.Skipf("`.ci/more clock` installs what is missing: %s", out)
			}
			for _, level := range []string{"network", "filter"} {
				t.Run(level, func(t *testing.T) {
					out, err := command(strings.Fields("./self caller isolated " + level + " " + program.args)...).CombinedOutput()
					if bytes.HasPrefix(out, []byte("skip:")) || bytes.Contains(out, []byte("does not allow pidfd_getfd")) {
						sealtest.Skip(t, string(out))
					}
					lines := strings.Split(strings.TrimSpace(string(out)), "\n")
					if err != nil || len(lines) != program.timers+1 {
						t.Fatalf("%v, want %d timers:\n%s", err, program.timers, out)
					}
					checkTimers(t, lines)
				})
			}
		})
	}
}

func checkTimers(t *testing.T, lines []string) {
	const mostLate = 100
	var stalled, latestDue, worst float64
	var jumped bool
	if must(fmt.Sscan(lines[len(lines)-1], &stalled, &jumped)); !jumped {
		t.Error("the clock has not jumped")
	}
	for _, line := range lines[:len(lines)-1] {
		var name string
		var due, fired float64
		must(fmt.Sscan(line, &name, &due, &fired))
		if fired < due || fired > due+mostLate+stalled {
			t.Errorf("%s fired %.1f ms after it was due", name, fired-due)
		}
		if latestDue > due+mostLate+stalled {
			t.Errorf("%s fired after a timer that was due %.0f ms later", name, latestDue-due)
		}
		latestDue, worst = max(latestDue, due), max(worst, fired-due)
	}
	t.Logf("at most %.0f ms late, in %.0f ms of real time", worst, stalled)
}
