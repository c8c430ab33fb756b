//go:build linux && amd64

package tracer

import (
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// signalled returns the signal that a thread gets. The command gets Ctrl-C only once, although the caller passes it on too.
func (t *tracer) signalled(th *thread, signal unix.Signal) unix.Signal {
	if th.pid != t.command || signal != unix.SIGINT && signal != unix.SIGTERM {
		return signal
	}
	if t.interrupted {
		return 0
	}
	t.interrupted = true
	return signal
}

// hideIgnored repeats a call that an ignored signal has interrupted. Only a traced thread gets such a signal, and the kernel does not
// repeat some calls, such as epoll_wait: see BUGS in ptrace(2).
func (t *tracer) hideIgnored(th *thread, signal unix.Signal) {
	c, w := th.call(), th.wait
	if c == nil {
		return
	}
	failed := c.result() == -int64(unix.EINTR) && (timedCalls[c.number] != nil || c.number == unix.SYS_SEMOP)
	switch {
	case failed && th.ignores(signal):
		if c.setResult(restartUnlessHandled); th.waitsIn(c.invocation) {
			w.repeats, w.byKernel = true, never // the kernel begins its timeout anew
			t.nextDue = min(t.nextDue, t.due(w))
		}
	case w != nil && w.repeats:
		w.repeats = th.ignores(signal) // after a handler, the call fails after all
	}
}

// resumeWait reports whether a call is such a repetition. It keeps the deadline of the first one.
func (t *tracer) resumeWait(c *call) bool {
	w := c.wait
	if w == nil || !w.repeats || !c.waitsIn(c.invocation) {
		return false
	}
	w.repeats, t.nextDue = false, min(t.nextDue, t.due(w))
	return true
}

var ignoredByDefault = []unix.Signal{unix.SIGCHLD, unix.SIGCONT, unix.SIGURG, unix.SIGWINCH}

func (p *process) ignores(signal unix.Signal) bool {
	status := p.text("status")
	in := func(label string) bool {
		var digits string
		field(status, label, &digits)
		set, _ := strconv.ParseUint(digits, 16, 64)
		return set&(1<<(signal-1)) != 0
	}
	return in("SigIgn:") || !in("SigCgt:") && slices.Contains(ignoredByDefault, signal)
}
