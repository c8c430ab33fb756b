//go:build linux && amd64

package tracer

import "time"

const (
	// mostLate is how far a jump may go beyond a timeout. Of the 100 ms that are promised, the rest is for the scheduler.
	mostLate = 80 * time.Millisecond
	// shortWait is the longest timeout of a thread that polls. Each such timeout adds slackStep to its slack.
	shortWait, slackStep = 50 * time.Millisecond, 500 * time.Microsecond
	// pollEvery is its shortest wait in real time. KafkaJS always has a timer of 1 ms, and a dozen such processes would never
	// all wait at the same moment.
	pollEvery = 20 * time.Millisecond
)

// lateness says by how much the timeouts of one thread may be late. Each jump costs processor time, so one should serve many
// timers. But a program that counts its sleeps adds up what they were late.
//
// So long waits are late by a tenth in the long run: 600 sleeps of 100 ms take at most 66 s. Short ones are given up bit by bit: the
// first sleep of 5 ms takes up to 10 ms, the 40th up to 30 ms, and each from the 80th on up to 50 ms.
type lateness struct {
	owed  time.Duration // what its long waits were late, beyond their tenth
	slack time.Duration
}

const driftShare = 10

func (l *lateness) allowed(timeout time.Duration) time.Duration {
	if timeout > shortWait {
		return min(mostLate-l.owed+timeout/driftShare, mostLate)
	}
	return max(timeout, min(timeout+l.slack, shortWait-timeout), 0)
}

func (l *lateness) timedOut(timeout, late time.Duration) {
	if timeout > shortWait {
		l.owed = min(max(l.owed+late-timeout/driftShare, 0), mostLate)
	} else {
		l.slack = min(l.slack+slackStep, shortWait)
	}
}

// polls reports whether a timeout should be pollEvery instead.
func (l *lateness) polls(timeout time.Duration) bool {
	return l.slack == shortWait && timeout > 0 && timeout < pollEvery/2
}
