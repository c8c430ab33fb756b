//go:build amd64 || arm64

package cli

import (
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/live/host/sandbox/sealtest"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
)

// needsClock skips a test on a machine whose clock cannot jump.
func needsClock(t *testing.T, l execLine) {
	t.Helper()
	if strings.Contains(l.WhyRealClock, "this system") || strings.Contains(l.WhyRealClock, "without isolation") {
		sealtest.Skip(t, l.WhyRealClock)
	}
}

func TestExecChoosesItsClock(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	mock := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(mock.Close)
	program := consumerThat(t, "topic")
	after := func(command string) []string { return []string{"bash", "-c", command + " exec " + shell(program...)} }
	run := func(t *testing.T, command []string, flag string) (execLine, string) {
		l, stderr, status := runExec(t, command, flag, "--records=4", withFault(t, "crash program/0 life 1 after request Produce 2"))
		if status != 0 {
			t.Fatalf("status %d: %s", status, stderr)
		}
		return l, stderr
	}
	l, stderr := run(t, program, "--clock=")
	if needsClock(t, l); l.Clock != jumpingClock || strings.Contains(stderr, "clock:") || l.ClockS <= l.WallS {
		t.Errorf("by default: %+v\n%s", l, stderr)
	}
	for why, c := range map[string]struct {
		command []string
		flag    string
	}{
		"--clock real":                          {program, "--clock=real"},
		"the process bash is busy all the time": {after("while :; do :; done &"), "--clock="},
		"outside the test":                      {after(`printf 'GET / HTTP/1.0\r\n\r\n' >/dev/tcp/` + strings.Replace(mock.Listener.Addr().String(), ":", "/", 1) + ";"), "--allow=" + mock.Listener.Addr().String()},
	} {
		t.Run(why, func(t *testing.T) {
			t.Parallel()
			l, stderr := run(t, c.command, c.flag)
			wantAll(t, l.WhyRealClock, why)
			if said := strings.Contains(stderr, "live: clock: "+l.Clock+" ("+l.WhyRealClock+")"); said == (c.flag == "--clock=real") {
				t.Errorf("want the reason on the screen unless the user has asked for that clock:\n%s", stderr)
			}
		})
	}
}

func TestExecRefusesClock(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{
		"--clock=fast":                     "--clock fast: want jumping or real",
		"--clock=jumping --isolation=none": "--clock jumping does not work here",
	} {
		if _, stderr, status := runExec(t, []string{"true"}, strings.Fields(flags)...); status == 0 || !strings.Contains(stderr, want) {
			t.Errorf("%s: status %d, %s", flags, status, stderr)
		}
	}
}

// TestExecTimeoutIsReal has a downtime that is longer than the timeout of the test.
func TestExecTimeoutIsReal(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	l, stderr, status := runExec(t, consumerThat(t, "topic"), "--clock=jumping", "--timeout=5m", "--records=4",
		scheduleOfVersion4(t, "downtime program/0 life 1 after request Produce 2 for 10m"))
	if needsClock(t, execLine{WhyRealClock: stderr}); status != 0 || l.Bounds.DowntimeS != 600 {
		t.Errorf("status %d, %+v, %s", status, l, stderr)
	}
}

func scheduleOfVersion4(t *testing.T, fault string) string {
	return "--schedule=" + savedAs(t, "schedule", "version 4\nworld program\nseed 1\n"+fault+"\n")
}

// TestExecLongFaults has a program in Go that tries for a minute, and its correction. The case long-faults has other languages.
func TestExecLongFaults(t *testing.T) {
	needsLibraries(t, "clock")
	t.Setenv(waitsLong, "1")
	const seconds = 60
	l, stderr, status := runExec(t, consumerThat(t, "alike minute-and-drops"))
	b := l.Bound
	if status != exit.Broken || b == nil {
		t.Fatalf("status %d, %+v, %s", status, l, stderr)
	}
	// A restart, or the pause before the last try, is part of the program's time.
	if t.Log(b.Says); b.FailsS < 0.8*seconds || b.SurvivesS > 1.1*seconds || b.SurvivesS < 0.9*b.FailsS {
		t.Errorf("want a bound near %d s", seconds)
	}
	l, stderr, status = runExec(t, consumerThat(t, "alike minute-and-exits"))
	if status != 0 || l.Bounds.OutageS != 180 || l.Bounds.DowntimeS != 600 {
		t.Errorf("the correction: status %d, %+v, %s", status, l, stderr)
	}
}

// TestExecShortRest has a rest that is shorter than the session timeout of the dead process.
func TestExecShortRest(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	l, stderr, status := runExec(t, consumerThat(t, "topic"), "--rest=5s", "--records=4", withFault(t, "crash program/0 life 1 before request Produce 2"))
	if status != 0 {
		t.Errorf("status %d, %+v, %s", status, l, stderr)
	}
}

// TestExecMinuteOfRetries needs no campaign, so the guest of `.ci/more arm64` can run it. HOPCHECK_PYTHON is a Python with confluent-kafka.
func TestExecMinuteOfRetries(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	goProgram, python := consumerThat(t, "")[:2:2], []string{os.Getenv("HOPCHECK_PYTHON"), "testdata/clock/ship.py"}
	s3Down := []string{"--schedule=testdata/clock/s3-down.schedule"}
	webDown := []string{"--web=SHIP_URL", "--schedule=testdata/clock/web-down.schedule"}
	for name, c := range map[string]struct {
		flags, command []string
		status         int
	}{
		"Go/wrong":     {s3Down, append(goProgram, "alike minute-and-drops"), exit.Broken},
		"Go/right":     {s3Down, append(goProgram, "alike minute-and-exits"), 0},
		"Python/wrong": {webDown, append(python, "skips"), exit.Broken},
		"Python/right": {webDown, append(python, "exits"), 0},
	} {
		t.Run(name, func(t *testing.T) {
			if c.command[0] == "" {
				t.Skip("`.ci/more arm64` runs this")
			}
			l, stderr, status := runExec(t, c.command, append(c.flags, "--clock=jumping", "--records=6")...)
			if needsClock(t, execLine{WhyRealClock: stderr}); status != c.status || l.ClockS < 180 || status != 0 && !slices.Contains(l.Broken, "at least once") {
				t.Errorf("status %d, %+v, %s", status, l, stderr)
			}
			t.Log(l.Verdict, l.took())
		})
	}
}

// TestExecReplayWithoutFaults wants the schedule of a failure that needed only a flood to hold for a correct program.
func TestExecReplayWithoutFaults(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		program, lines string
		held           bool
	}{
		"flood":           {"waits-for-batch", "input flood", true},
		"empty":           {"waits-for-batch", "", false},
		"unknown results": {"adds-to-sum", "input flood", false},
	} {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t, "flood")
			plan := savedAs(t, "schedule", "world program\nseed 1\n"+c.lines+"\n")
			l, stderr, status := runExec(t, consumerThat(t, "alike "+c.program), "--schedule", plan)
			if needsClock(t, l); (status == 0) != c.held || strings.Contains(l.Why, "no fault struck") == c.held {
				t.Errorf("status %d, %+v, %s", status, l, stderr)
			}
		})
	}
}
