package health

import (
	"maps"
	"slices"
	"time"
)

// Checks are the probes of a test, by the names of their programs. It may be nil.
type Checks map[string]Probe

// Patience returns for how long the programs may do nothing, if usual is that time without a probe. A process that waits for its
// restart is not stuck, and has not lost what it writes afterwards.
func (c Checks) Patience(usual time.Duration) time.Duration {
	longest := usual
	for _, p := range c {
		wait := usual
		if p.Sequence() != nil {
			wait = max(usual, RestartDelay)
		}
		longest = max(longest, wait+p.extraWait())
	}
	return longest
}

// AreSent reports whether any program gets a probe.
func (c Checks) AreSent() bool {
	for _, p := range c {
		if p.Sequence() != nil {
			return true
		}
	}
	return false
}

// Grace returns for how long a program may run after SIGTERM.
func (c Checks) Grace(program string) time.Duration { return c[program].UsedTimes().Grace }

// Describe returns the times that each probe uses, for a verdict: "billing (period=10s, threshold=3, timeout=1s, grace=30s)".
func (c Checks) Describe() (all []string) {
	for _, program := range slices.Sorted(maps.Keys(c)) {
		p := c[program]
		times := p.UsedTimes()
		if !p.IsSent() {
			times = Times{Grace: times.Grace}
		}
		text := program + times.String()
		if p.Startup != nil {
			times = p.Startup.UsedTimes()
			times.Grace = 0
			text += "; startup" + times.String()
		}
		all = append(all, text)
	}
	return all
}
