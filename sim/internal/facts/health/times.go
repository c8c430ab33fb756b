package health

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// Times say when a probe is sent, and when it restarts a process. A field that is 0 has the default of Kubernetes.
type Times struct {
	// Period is the time between two probes, and Timeout the time for one.
	Period, Timeout time.Duration
	// Threshold is how many failures in a row restart the process.
	Threshold int
	// Grace is the time between each SIGTERM and the kill.
	Grace time.Duration
	// Delay is for how long after a start no failure counts.
	Delay time.Duration
}

// These are the defaults of Kubernetes.
const (
	Period           = 10 * time.Second
	failureThreshold = 3
	responseTimeout  = time.Second
	gracePeriod      = 30 * time.Second
)

// CommandTimeout is the default for a command. It is longer than in Kubernetes, because a process starts slowly while several runs
// share the cores.
const CommandTimeout = Period

// RestartDelay is the longest time from the moment at which a running process becomes unhealthy to its SIGTERM, with the default [Times].
const RestartDelay = failureThreshold*Period + CommandTimeout

// The limits of stated times. A run must be able to wait for them.
const (
	shortestTime     = 100 * time.Millisecond
	longestTime      = 24 * time.Hour
	highestThreshold = 10_000
)

// String returns what follows a probe to state these times, such as " (period=30s, threshold=10)". It is "" for the zero value.
func (t Times) String() string {
	var stated []string
	add := func(isSet bool, name string, value any) {
		if isSet {
			stated = append(stated, fmt.Sprint(name, "=", value))
		}
	}
	add(t.Period != 0, "period", fit.Duration(t.Period))
	add(t.Threshold != 0, "threshold", t.Threshold)
	add(t.Timeout != 0, "timeout", fit.Duration(t.Timeout))
	add(t.Grace != 0, "grace", fit.Duration(t.Grace))
	add(t.Delay != 0, "delay", fit.Duration(t.Delay))
	if stated == nil {
		return ""
	}
	return " (" + strings.Join(stated, ", ") + ")"
}

var (
	endsInParentheses = regexp.MustCompile(`(?s)^(.*?)[ \t]*\(([^()]*)\)$`)
	beginsWithTime    = regexp.MustCompile(`^\s*(period|threshold|timeout|grace|delay)\s*=`)
	// expectsCommand fits the texts after which parentheses belong to the shell.
	expectsCommand = regexp.MustCompile(`(^|[;&|!$<>=\\\n])$`)
)

// cutTimes splits a text into a probe, and the times in parentheses at its end.
func cutTimes(text string) (probe string, t Times, err error) {
	parts := endsInParentheses.FindStringSubmatch(text)
	if parts == nil || expectsCommand.MatchString(parts[1]) && !beginsWithTime.MatchString(parts[2]) {
		return text, t, nil
	}
	for one := range strings.SplitSeq(parts[2], ",") {
		name, value, _ := strings.Cut(one, "=")
		if err := t.set(strings.TrimSpace(name), strings.TrimSpace(value)); err != nil {
			return "", t, err
		}
	}
	return parts[1], t, nil
}

const exampleWithTimes = `":8088/health (period=30s, threshold=10, timeout=5s, grace=1m, delay=2m)"`

func (t *Times) set(name, value string) error {
	if name == "threshold" {
		n, err := strconv.Atoi(value)
		if err != nil || n < 1 || n > highestThreshold || t.Threshold != 0 {
			return fmt.Errorf("threshold=%s: want it once, with a number from 1 to %d", value, highestThreshold)
		}
		t.Threshold = n
		return nil
	}
	field := map[string]*time.Duration{"period": &t.Period, "timeout": &t.Timeout, "grace": &t.Grace, "delay": &t.Delay}[name]
	if field == nil {
		return fmt.Errorf("%q is no time of a probe. Want such as %s", name, exampleWithTimes)
	}
	d, err := time.ParseDuration(value)
	isNoDelay := name == "delay" && d == 0
	if err != nil || d < shortestTime && !isNoDelay || d > longestTime || *field != 0 {
		return fmt.Errorf("%s=%s: want it once, with a time from %v to %.0fh, such as 30s", name, value, shortestTime, longestTime.Hours())
	}
	*field = d
	return nil
}

// UsedTimes returns the times of the probe, with the defaults for those that it does not state.
func (p Probe) UsedTimes() Times {
	t, timeout := p.Times, responseTimeout
	if p.Command != "" {
		timeout = CommandTimeout
	}
	t.Period, t.Timeout = cmp.Or(t.Period, Period), cmp.Or(t.Timeout, timeout)
	t.Threshold, t.Grace = cmp.Or(t.Threshold, failureThreshold), cmp.Or(t.Grace, gracePeriod)
	return t
}

// UntilSIGTERM returns the longest time for which a process can be unhealthy.
func (p Probe) UntilSIGTERM() time.Duration {
	t := p.UsedTimes()
	return t.Delay + time.Duration(t.Threshold)*max(t.Period, t.Timeout) + t.Timeout
}

// LongestStart returns the time that the startup probe gives a process. It is 0 without one.
func (p Probe) LongestStart() time.Duration {
	if p.Startup == nil {
		return 0
	}
	return p.Startup.UntilSIGTERM()
}

// extraWait returns how much longer than with the default times it may take to end a process, and to start the next.
func (p Probe) extraWait() time.Duration {
	usual := Probe{Command: p.Command}
	return max(p.UntilSIGTERM()-usual.UntilSIGTERM(), 0) + max(p.Times.Grace-gracePeriod, 0) + p.LongestStart()
}
