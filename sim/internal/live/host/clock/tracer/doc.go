// Package tracer is the clock of package clock, for Linux on amd64 and arm64. It needs no root, and no change of a program.
//
// The time of the traced processes is the real time plus one number, which only grows. To them, a jump looks like a machine
// that has stalled for a moment.
//
//   - They read the time through the vDSO. Each process gets functions there that add the number.
//   - A seccomp filter stops each system call that has a timeout or sets a timer. The tracer notes when it is due, and ends it then.
//   - It also stops each call that reads the times of a file. The tracer adds what the number was at those times.
//   - If no thread runs, the number grows to the next timeout, or up to 80 ms beyond it, so that one jump serves many timers.
//
// A time namespace would not do, because its offset cannot change. The times of files are converted for every program: each runtime
// calls stat, so that call does not show which program depends on the age of a file.
//
// A series of sleeps takes at most 1% plus 100 ms longer than on a real clock. Long idle times are an exception: they pass in steps of
// 2 s, or of up to 6 s for a program that flushes by the clock. The processor's cycle counter stays in real time. Each test begins at
// the real date, so a timestamp that an earlier test has stored may lie in the future.
//
// # Reading order
//
//   - launch.go: the tracer's process. ask.go: what the command can ask of it. loop.go: the stops of threads.
//   - check.go: a trial at the start. copies.go: further tracers for the same command. outside.go: programs without a tracer.
//   - calls.go: the table of system calls. filter.go: the filter that is made of it. vdso.go: reading the time.
//   - waits.go: timeouts. lateness.go: how late they may be. pollers.go: endless short ones. spin.go: timeouts of 0.
//   - upkeep.go: timeouts that no program sees. signals.go: signals that interrupt a wait.
//   - files.go: calls that read or set the times of files. stamps.go: how those times are converted.
//   - jump.go: whether all wait, and how far the clock jumps.
//   - timers.go and timerfd.go: timers of the kernel. sockets.go: their timeouts, and bytes that are under way.
//   - process.go and thread.go: ptrace and /proc. users.go: processes of other users. rights.go: programs that need more rights.
//   - alarm.go: how the tracer sleeps. cpu_linux_*.go: all that depends on the processor.
package tracer
