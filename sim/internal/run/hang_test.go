package run_test

import (
	"context"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// TestHang has processes that stop virtual time for good: one loops without a pause, and one wants
// a lock that a goroutine outside the run never releases. Only the watchdog sees it. It ends the
// program, so it is another one.
func TestHang(t *testing.T) {
	const child = "HOPCHECK_TEST_HANG"
	var mu sync.Mutex
	for name, stuck := range map[string]struct {
		run  func(context.Context, sim.Env) error
		says []string
	}{
		"loop": {
			func(context.Context, sim.Env) error {
				for {
					runtime.Gosched()
				}
			},
			[]string{"loops without a pause"},
		},
		"lock": {
			func(context.Context, sim.Env) error {
				mu.Lock()
				defer mu.Unlock()
				return nil
			},
			[]string{"waits for the lock at 0x", "run_test.keep("},
		},
	} {
		t.Run(name, func(t *testing.T) {
			if os.Getenv(child) != "" {
				locked := make(chan struct{})
				go keep(&mu, locked)
				<-locked
				w := sim.World{Name: "alone", Processes: []sim.Process{{Name: "one", Run: stuck.run}}}
				_, err := sim.Run(t, w, schedule.Schedule{World: w.Name, Seed: 7})
				t.Fatal("the run came to an end: ", err)
			}
			cmd := exec.Command(os.Args[0], "-test.run=^TestHang$/^"+name+"$")
			cmd.Env = append(os.Environ(), child+"=1")
			out, err := cmd.CombinedOutput()
			if cmd.ProcessState.ExitCode() != 3 {
				t.Fatalf("%v\n%s", err, out)
			}
			says := append(stuck.says, "world alone (seed 7)", "world alone\nseed 7\n", "TestHang.func")
			for _, want := range says {
				if !strings.Contains(string(out), want) {
					t.Errorf("the watchdog does not say %q:\n%.2000s", want, out)
				}
			}
		})
	}
}

// keep locks mu for good.
func keep(mu *sync.Mutex, locked chan<- struct{}) {
	mu.Lock()
	close(locked)
	select {}
}
