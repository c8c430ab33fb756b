//go:build amd64 || arm64

package clock

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
)

func nanosleep(d time.Duration) {
	runtime.LockOSThread()
	for left := spec(d); unix.Nanosleep(left, left) != nil; {
	}
}

// sleeper is a role that takes a number of sleeps, and the milliseconds of each.
func sleeper(sleep func(time.Duration)) func([]string) {
	return func(args []string) {
		for range must(strconv.Atoi(args[0])) {
			sleep(must(time.ParseDuration(args[1] + "ms")))
		}
	}
}

func init() {
	roles["nanosleep"], roles["Sleep"], roles["ticks"] = sleeper(nanosleep), sleeper(time.Sleep), countTicks
	roles["real-timer"], roles["rush"], roles["skip"] = awaitRealTimer, rush, skip
	// This prints how far the clock has jumped during a program, which a busy machine can only lessen, and what was stretched.
	roles["counts"] = func(args []string) {
		Start()
		go func() {
			for period := must(time.ParseDuration(args[0])); period > 0; {
				nanosleep(period)
			}
		}()
		check(exec.Command(args[1], args[2:]...).Run())
		fmt.Println(Ahead(), Stretched())
	}
}

// A jump to otherTimer would make a sleep of 100 ms 70% late.
const otherTimer, noTimer = 170 * time.Millisecond, 0

// jumpedDuring runs a command beside a timer that fires again and again.
func jumpedDuring(t *testing.T, timer time.Duration, command ...string) (_ time.Duration, stretched string) {
	jumped, stretched, _ := strings.Cut(onClock(t, append([]string{"counts", timer.String()}, command...)...), " ")
	return must(time.ParseDuration(jumped)), stretched
}

func TestSleepsAddUp(t *testing.T) {
	const sleeps = 600
	for name, command := range map[string][]string{
		"kernel": {must(os.Executable()), "nanosleep"},
		"Go":     {must(os.Executable()), "Sleep"},
		"Python": {"python3", "-c", "import sys, time\nfor _ in range(int(sys.argv[1])): time.sleep(int(sys.argv[2]) / 1000)"},
		"Node":   {"node", "-e", "let [, n, ms] = process.argv; (function next() { if (n--) setTimeout(next, ms) })()"},
	} {
		for _, ms := range []int{1, 10, 100} {
			t.Run(fmt.Sprint(name, "/", ms), func(t *testing.T) {
				effort.WholeOnly(t, "100")
				if _, err := exec.LookPath(command[0]); err != nil {
					t.Skip("`.ci/more clock` installs it")
				}
				t.Setenv("GORACE", "atexit_sleep_ms=0") // with the race detector, a program sleeps a second before it exits
				sum := time.Duration(sleeps*ms) * time.Millisecond
				most := sum + sum/100 + 100*time.Millisecond
				if name == "Go" || name == "Node" { // they wait in whole milliseconds, so on any clock a sleep may take one more
					most += sleeps * time.Millisecond
				}
				jumped, stretched := jumpedDuring(t, otherTimer, append(command, fmt.Sprint(sleeps), fmt.Sprint(ms))...)
				if t.Log(jumped); jumped > most || ms == 100 && jumped <= time.Second || stretched != "" {
					t.Errorf("the clock has jumped by %v in sleeps of %v in all, and has stretched %q", jumped, sum, stretched)
				}
			})
		}
	}
}

// TestEndlessPollingIsNamed has two lives of a program. Only the second has enough stretched sleeps for the time that must pass.
func TestEndlessPollingIsNamed(t *testing.T) {
	poller := t.TempDir() + "/poller"
	check(os.Symlink(must(os.Executable()), poller))
	jumped, stretched := jumpedDuring(t, otherTimer, "sh", "-ec", `"$0" nanosleep 10020 0.001; "$0" nanosleep 600 1`, poller)
	if stretched != "poller" || jumped < 2*time.Second {
		t.Errorf("the clock has jumped by %v, and has stretched %q", jumped, stretched)
	}
}

// TestUpkeepWaitsLonger has five sleeps of 1 s, because the kernel still ends each one after that real time. Without another
// timer, one jump in that time is enough. The name of the file becomes that of the thread.
func TestUpkeepWaitsLonger(t *testing.T) {
	for name, longer := range map[string]bool{"G1 Service": true, "G1 Refine#0": true, "kafka-coordinat": false, "G1 Server": false} {
		program := t.TempDir() + "/" + name
		check(os.Symlink(must(os.Executable()), program))
		if jumped, stretched := jumpedDuring(t, noTimer, program, "nanosleep", "5", "1000"); jumped > 10*time.Second != longer || stretched != "" {
			t.Errorf("%s: the clock has jumped by %v, and has stretched %q", name, jumped, stretched)
		}
	}
}

func TestRush(t *testing.T) {
	if got := onClock(t, "rush"); got != "true true true" {
		t.Errorf("three sleeps were late in the rush, later in the long one, and then on time: %s", got)
	}
}

func rush([]string) {
	Start()
	var jumped [3]time.Duration
	for i, begin := range []func(){func() { Rush(time.Hour) }, func() { LongRush(time.Hour) }, func() { Rush(0) }} {
		begin()
		before := Ahead()
		for range 3 {
			nanosleep(500 * time.Millisecond)
		}
		jumped[i] = Ahead() - before
	}
	fmt.Println(jumped[0] > 5*time.Second, jumped[1] > 17*time.Second, jumped[2] < 2*time.Second)
}

func TestSkip(t *testing.T) {
	if got := onClock(t, "skip"); got != "true true" {
		t.Errorf("a day has passed, in a few jumps: %s", got)
	}
}

func skip([]string) {
	Start()
	began := time.Now()
	Skip(context.Background(), 24*time.Hour)
	jumps, _ := Spent()
	fmt.Println(time.Since(began).Round(time.Hour) == 24*time.Hour, jumps < 100)
}

func TestRealAfterFunc(t *testing.T) {
	if got := onClock(t, "real-timer"); got != "true true" {
		t.Errorf("the timer was not early, and the clock has jumped meanwhile: %s", got)
	}
}

func awaitRealTimer([]string) {
	Start()
	began, fired := Real(), make(chan bool)
	RealAfterFunc(time.Second/2, func() { panic("it was stopped") })()
	RealAfterFunc(time.Second, func() { close(fired) })
	<-fired
	fmt.Println(RealSince(began) >= time.Second, Ahead() > time.Second)
}

// TestTimerfdExpiresDuringJump wakes up to 1 ms before each expiration, so that some of them would fall into the next jump.
func TestTimerfdExpiresDuringJump(t *testing.T) {
	if got := onClock(t, "ticks"); got != "" {
		t.Error(got)
	}
}

func countTicks([]string) {
	const every = 10 * time.Second
	ticks := effort.Pick[time.Duration](100, 500)
	Start()
	fd, first := must(unix.TimerfdCreate(unix.CLOCK_MONOTONIC, 0)), in(unix.CLOCK_MONOTONIC, every)
	check(unix.TimerfdSettime(fd, unix.TFD_TIMER_ABSTIME, &unix.ItimerSpec{Value: *first, Interval: *spec(every)}, nil))
	for n, b := time.Duration(0), make([]byte, 8); n < ticks; n++ {
		due := time.Duration(first.Nano()) + n*every
		for unix.ClockNanosleep(unix.CLOCK_MONOTONIC, unix.TIMER_ABSTIME, spec(due-n*time.Millisecond/ticks), nil) != nil {
		}
		must(unix.Read(fd, b))
		if early := due - time.Duration(in(unix.CLOCK_MONOTONIC, 0).Nano()); b[0] != 1 || early > 0 {
			fmt.Printf("expiration %d came %d times, and %v early\n", n, b[0], early)
		}
	}
}
