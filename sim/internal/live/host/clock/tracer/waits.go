//go:build linux && (amd64 || arm64)

package tracer

import (
	"time"

	"golang.org/x/sys/unix"
)

// wait is a call with a timeout. The kernel keeps that timeout, so the tracer ends the call only if the clock has jumped.
type wait struct {
	invocation
	kind *timedCall
	// These are on the clock. It ends at until, and a jump may go up to latest.
	began, until, latest time.Duration
	// byKernel is when the kernel ends it.
	byKernel  time.Duration
	absolute  bool
	forced    bool   // its own timeout is 0: see spin.go
	stretched bool   // see pollers.go
	repeats   bool   // the thread is about to make the call again: see signals.go
	unstopped bool   // the filter has not stopped its call
	socket    string // of such a call, to tell it from a later one with the same arguments
}

// dropWait forgets the last wait of a thread, at a time on the clock.
func (th *thread) dropWait(at time.Duration) {
	if w := th.wait; w != nil && w.until <= at {
		if th.count(w.until - w.began); !w.stretched {
			th.timedOut(w.until-w.began, at-w.until)
		}
	}
	th.wait = nil
}

// beginWait notes when a call will time out.
func (t *tracer) beginWait(c *call, kind *timedCall) {
	if t.resumeWait(c) {
		return
	}
	real := now()
	w := &wait{invocation: c.invocation, kind: kind, began: real + t.ahead}
	c.dropWait(w.began)
	timeout, ok := t.timeoutOf(c, kind)
	clock := int32(unix.CLOCK_MONOTONIC)
	if kind.deadline != nil {
		clock, w.absolute = kind.deadline(c.args)
	}
	if w.forced = ok && timeout == 0 && c.isPoll(kind) && t.mayJump() && c.spins() && t.lengthen(c, w); w.forced {
		timeout = pollEvery
	}
	if !ok || timeout <= 0 || !jumps(clock) {
		return
	}
	if w.absolute {
		timeout = monotonic(clock, timeout) - w.began
	}
	w.latest = w.began + timeout + c.allowed(timeout)
	if w.stretched = w.forced || t.stretches(c.thread, timeout); w.stretched {
		w.latest = w.began + max(2*timeout, StretchedTo)
	}
	if w.stretched && c.tiny >= laterStreak && timeout > 0 && timeout < tinyWait && t.mayJump() && t.lengthen(c, w) {
		timeout = pollEvery
	}
	if w.until, w.byKernel = w.began+timeout, real+timeout; w.absolute {
		w.byKernel = w.until // the kernel's clock is behind
	}
	if every := c.upkeepFor(timeout); every > 0 {
		w.until, w.latest, w.stretched = w.began+every, w.began+2*every, true
	}
	c.wait, t.nextDue = w, min(t.nextDue, t.due(w))
	if c.thread == t.busy { // it may be the last one that works
		t.nextLook = min(t.nextLook, real+shortestPause)
	}
	if c.number == unix.SYS_NANOSLEEP {
		exemptGoRuntime(c)
	}
}

func (k *timedCall) unit() time.Duration {
	if k.form == inTimeval {
		return timeval
	}
	return timespec
}

func (t *tracer) timeoutOf(c *call, kind *timedCall) (time.Duration, bool) {
	switch arg := c.args[kind.timeout]; {
	case kind.onSocket():
		return t.socketTimeout(c, kind.form), true
	case kind.form == inMilliseconds:
		return time.Duration(int32(arg)) * time.Millisecond, true
	default:
		return c.readTime(arg, kind.unit())
	}
}

// lengthen gives a call the timeout pollEvery, and reports whether that is possible.
func (t *tracer) lengthen(c *call, w *wait) bool {
	switch kind := w.kind; {
	case w.absolute:
		return t.ahead > pollEvery
	case kind.onSocket():
		return false
	case kind.countsDown():
		return c.writeTimes(c.args[kind.timeout], kind.unit(), pollEvery)
	case kind.form == inMilliseconds:
		c.replace(kind.timeout, uint64(pollEvery/time.Millisecond))
	default:
		c.replace(kind.timeout, t.vdso.address(c.process, pollingAt))
	}
	return true
}

// due returns when the tracer has to end a wait.
func (t *tracer) due(w *wait) time.Duration {
	if at := w.until - t.ahead; at < w.byKernel {
		return at
	}
	return never
}

// waitsIn reports whether a call of the thread is its wait. After a signal, the kernel goes on with some calls under another number.
func (th *thread) waitsIn(in invocation) bool {
	w := th.wait
	if w == nil || in.number != w.number && in.number != unix.SYS_RESTART_SYSCALL || w.socket != "" && w.socket != th.socketOf(in) {
		return false
	}
	return in.args == w.args || th.atReturn != nil // then it has not returned, but may have another timeout
}

// endDue interrupts the waits whose time has come, and fires such timers. checked says that each wait is known to go on.
func (t *tracer) endDue(checked bool) {
	const again = 2 * time.Millisecond
	real := now()
	t.nextDue = never
	for _, p := range t.processes {
		t.fireTimers(p)
		for _, th := range p.threads {
			if th.wait == nil || th.interrupted || th.paused {
				continue
			}
			if due := t.due(th.wait); due > real {
				t.nextDue = min(t.nextDue, due)
			} else if !checked && !t.waits(th) { // it may not have got to its call yet
				t.nextDue = min(t.nextDue, real+again)
			} else if th.wait != nil {
				th.interrupted = ptrace(unix.PTRACE_INTERRUPT, th.id, 0) == nil
			}
		}
	}
}

// The results by which the kernel notes that it may repeat a call: see linux/errno.h.
const restartFirst, restartAlways, restartUnlessHandled, restartLast = -512, -513, -514, -516

// woken handles a stop that may have interrupted the wait of a thread. If its time has come, the call times out.
func (t *tracer) woken(th *thread, byUs bool) {
	w := th.wait
	if w == nil || th.injects {
		return
	}
	c, at := th.call(), now()+t.ahead
	if c == nil {
		return
	}
	failed := int64(c.number) >= 0 && c.result == -int64(unix.EINTR)
	if !th.waitsIn(c.invocation) {
		if failed && byUs { // it had just gone on to another call
			c.setResult(restartAlways)
		}
		t.nextDue = min(t.nextDue, t.due(w)) // or the kernel is about to repeat the call
		return
	}
	if !failed && (c.result > restartFirst || c.result < restartLast) {
		th.dropWait(at)
		return
	}
	left, unit := max(w.until-at, 0), w.kind.unit()
	if w.kind.remains != 0 && !w.absolute {
		c.writeTimes(c.args[w.kind.remains], unit, (left + unit - 1).Truncate(unit))
	}
	if left > 0 {
		t.nextDue = min(t.nextDue, t.due(w))
	} else if th.dropWait(at); !w.kind.countsDown() {
		c.setResult(-int64(w.kind.expired))
	}
}

// ofGoRuntime marks a nanosleep of Go's scheduler, in the place of a pointer for the time that is left.
const ofGoRuntime = 1

// exemptGoRuntime lets further calls of runtime.usleep pass the filter. Go's monitor thread makes thousands in a second, none longer than
// 10 ms, and no timer of a program uses it. It ignores the result, so one instruction can set the mark.
func exemptGoRuntime(c *call) {
	code, at := make([]byte, len(usleep)), c.registers.PC()-uint64(len(usleep))
	if c.readBytes(at, code) && string(code) == usleep {
		c.writeBytes(at+markAt, []byte(markUsleep))
	}
}

// sleepsInGoRuntime handles such a call, and reports whether the clock may jump. A short one is part of work. A longer one ends at
// the next jump, because the monitor may have to hand work to another thread.
func (t *tracer) sleepsInGoRuntime(th *thread, in invocation) bool {
	const short = 100 * time.Microsecond
	length, _ := th.readTime(in.args[0], timespec)
	if at := now() + t.ahead; length > short {
		th.wait = &wait{invocation: in, kind: timedCalls[in.number], began: at, until: at + length, latest: at + mostLate, byKernel: never,
			stretched: true, unstopped: true}
	}
	return length > short
}
