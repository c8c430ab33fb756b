package program

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"
)

// withFastClock returns a command for a run with the faster clock, and a process of it that has not started.
func withFastClock(t *testing.T, name string, args ...string) (Command, *exec.Cmd) {
	library, err := FindFastClock()
	if err != nil {
		t.Skip(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	c, cmd := Command{State: filepath.Join(t.TempDir(), "state"), FastClock: library}, exec.CommandContext(ctx, name, args...)
	t.Cleanup(c.RemoveClocks)
	cmd.Env = append(os.Environ(), c.clock()...)
	return c, cmd
}

func TestFastClockWakesAJVM(t *testing.T) {
	if _, err := exec.LookPath("javac"); err != nil {
		t.Skip(err)
	}
	source := filepath.Join(t.TempDir(), "Naps.java")
	naps := `class Naps { public static void main(String[] a) throws Exception { for (int i = 0; i < 20; i++) Thread.sleep(100); } }`
	if err := os.WriteFile(source, []byte(naps), 0o600); err != nil {
		t.Fatal(err)
	}
	c, cmd := withFastClock(t, "java", source)
	if err := runClocked(c, cmd); err != nil {
		t.Errorf("20 short sleeps did not end: %v", err)
	}
}

func runClocked(c Command, cmd *exec.Cmd) error {
	if err := cmd.Start(); err != nil {
		return err
	}
	c.noteClock(cmd.Process.Pid)
	return cmd.Wait()
}

func TestFastClockLeavesNothingAfterAKill(t *testing.T) {
	c, cmd := withFastClock(t, "sh", "-c", "kill -KILL $$")
	if err := runClocked(c, cmd); cmd.ProcessState == nil || cmd.ProcessState.Exited() {
		t.Fatalf("it was not killed: %v", err)
	}
	c.RemoveClocks()
	left, _ := filepath.Glob("/dev/shm/*faketime*_" + strconv.Itoa(cmd.Process.Pid))
	notes, _ := filepath.Glob(c.State + "*")
	if len(left)+len(notes) > 0 {
		t.Errorf("these are left: %q %q", left, notes)
	}
}
