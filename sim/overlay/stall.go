package overlay

import (
	"net"
	"time"
)

// stalls is nil if an older simrun has built this program. The functions of this file then do nothing.
var stalls, _ = any(net.DefaultResolver).(interface {
	Spins(first, again int, f func(owner uint64, pauses int))
	AtExit(f func(owner uint64, f func()))
	Clock() int64
	Dump(buf []byte) int
})

// Spins sets the function that a goroutine of a process calls when it has received from closed channels first times at
// one virtual time. From then on, again times are enough. f should sleep. pauses is how often it has done so since the
// goroutine last waited by itself. A wait for a sync.WaitGroup counts as such a receive.
func Spins(first, again int, f func(process uint64, pauses int)) {
	if stalls != nil {
		stalls.Spins(first, again, f)
	}
}

// AtExit sets the function that gets what must be released when a process is over.
func AtExit(f func(process uint64, release func())) {
	if stalls != nil {
		stalls.AtExit(f)
	}
}

// Clock returns the time of the bubble that has last called [Begin]. Any goroutine may call it.
func Clock() time.Time {
	if stalls == nil {
		return time.Time{}
	}
	return time.Unix(0, stalls.Clock())
}

// Dump returns the stacks of that bubble, and of the goroutines outside of all bubbles. It stops the world.
func Dump() string {
	for size := 1 << 20; stalls != nil; size *= 8 {
		buf := make([]byte, size)
		if n := stalls.Dump(buf); n < size || size >= 64<<20 {
			return string(buf[:n])
		}
	}
	return ""
}
