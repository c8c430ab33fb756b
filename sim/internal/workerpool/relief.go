package workerpool

import (
	"os"
	"time"

	"github.com/hopcheck/hopcheck/sim/support/halt"
)

// patience is how long a resting process waits for the result of a job.
const patience = time.Minute

// Retire asks for a new copy in the place of this one, which must then end.
func (c *Crew) Retire() {
	_ = os.WriteFile(c.path(os.Getpid(), ".retired"), nil, 0o600) // if that fails, the others do the jobs
}

// ReplaceRetired starts a copy for each one that has called [Crew.Retire].
func (c *Crew) ReplaceRetired() {
	if c == nil {
		return
	}
	for _, cmd := range c.copies {
		if os.Remove(c.path(cmd.Process.Pid, ".retired")) == nil {
			_ = c.start() // if that fails, the others do the jobs
		}
	}
}

// Rest starts a copy in the place of the first process, which from now on should call [Crew.Await] for each job. Only the
// first call has an effect.
func (c *Crew) Rest() {
	if c != nil && !c.relieved {
		c.relieved, c.resting = true, c.start() == nil
	}
}

// Await is [Crew.Get] that waits. It returns false at once unless this process rests. The rest ends if no copy takes the job.
func (c *Crew) Await(job int, result any) bool {
	if c == nil || !c.resting {
		return false
	}
	for began := time.Now(); time.Since(began) < patience && halt.Cause() == nil; time.Sleep(20 * time.Millisecond) {
		if c.Get(job, result) {
			return true
		}
		c.ReplaceRetired()
	}
	_, err := os.Stat(c.path(job, ""))
	c.resting = err == nil
	return false
}
