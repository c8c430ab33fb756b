// Package clock runs a command, and all processes that it starts, on one clock that jumps forward whenever all of them wait.
// So an outage of three minutes costs only the processor time that the processes need in it.
//
// There are three processes:
//
//	the caller of [Run]    stays on the real clock. It can do the work itself if the command has to leave the clock
//	the tracer             is the clock: see package tracer
//	the command            and its descendants are on the clock. There, package time has the time that jumps
//
// If the command has to leave the clock, the caller starts the work from its beginning. A seccomp filter cannot be removed, and a
// clock cannot go back.
//
// A process can have only one time. So for a further clock, the command starts a [Copy] of itself.
//
// # Reading order
//
// run.go is for the caller, inside.go and stall.go for the command, and real.go for both.
package clock
