package clock

import (
	"context"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock/tracer"
)

var began, beganReally = time.Now(), tracer.Now()

// Real is [time.Now] without the jumps. It is for all times that a person waits for.
func Real() time.Time {
	if !Jumps() {
		return time.Now()
	}
	return began.Add(tracer.Now() - beganReally)
}

// RealSince is [time.Since] for a result of [Real].
func RealSince(t time.Time) time.Duration { return Real().Sub(t) }

// Ahead returns by how much the clock has jumped since this process began, give or take some microseconds.
func Ahead() time.Duration {
	for {
		before := Real()
		if ahead := time.Since(before); RealSince(before) < 100*time.Microsecond { // or this thread has lost its core in between
			return ahead
		}
	}
}

// RealAfterFunc is [time.AfterFunc] for real time.
func RealAfterFunc(d time.Duration, f func()) (stop func()) {
	ctx, stop := context.WithCancel(context.Background())
	go func(from time.Time) {
		for left := d; left > 0; left = d - RealSince(from) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(left):
			}
		}
		f()
	}(Real())
	return stop
}
