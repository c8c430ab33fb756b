package engine

import (
	"time"
)

// Times of a run: virtual in simulation, real on real servers.
const (
	// Quiet is how long a run goes on after all input is processed, if some faults have not struck yet. Settle is
	// the time for the end of a run, so that processes can finish their work.
	Quiet  = 10 * time.Second
	Settle = time.Second
	// Grace is the time between asking a process to stop and killing it, unless its health check states another.
	Grace = 30 * time.Second
	// UsualOutage is for how long a server is down by default. Many programs retry for a minute or two.
	UsualOutage = 3 * time.Minute
	// LongWait is for how long a program must do nothing before it is stuck, or a write is missing. The real clock has shorter times.
	LongWait = 5 * time.Minute
	// LongSettle is for how long a first run waits for writes that nothing has announced, such as those of an outbox relay.
	LongSettle = 30 * time.Second
)

// Restart returns how long after the end of a life the next one starts. Lives count from 1.
func Restart(life int) time.Duration {
	return min(time.Second<<min(life-1, 10), 10*time.Second)
}

// WithProgram is the note of the crash of a replica that dies because a downtime has struck another one.
const WithProgram = "the whole program is down"
