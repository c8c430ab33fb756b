package workerpool

import (
	"os"
	"time"

	"github.com/hopcheck/hopcheck/sim/support/halt"
)

// patience is how long a resting process waits for the result of a job.
const patience = time.Minute

// Retire asks for a new copy in the place of this one, which must then end.
func (p *Pool) Retire() {
	_ = os.WriteFile(p.path(os.Getpid(), ".retired"), nil, 0o600) // if that fails, the others do the jobs
}

// ReplaceRetired starts a copy for each one that has called [Pool.Retire].
func (p *Pool) ReplaceRetired() {
	if p == nil {
		return
	}
	for _, cmd := range p.workers {
		if os.Remove(p.path(cmd.Process.Pid, ".retired")) == nil {
			_ = p.start() // if that fails, the others do the jobs
		}
	}
}

// Rest starts a copy in the place of the first process, which from now on should call [Pool.Await] for each job. Only the
// first call has an effect.
func (p *Pool) Rest() {
	if p != nil && !p.replaced {
		p.replaced, p.resting = true, p.start() == nil
	}
}

// Await is [Pool.Get] that waits. It returns false at once unless this process rests. The rest ends if no copy takes the job.
func (p *Pool) Await(job int, result any) bool {
	if p == nil || !p.resting {
		return false
	}
	for began := time.Now(); time.Since(began) < patience && halt.Cause() == nil; time.Sleep(20 * time.Millisecond) {
		if p.Get(job, result) {
			return true
		}
		p.ReplaceRetired()
	}
	_, err := os.Stat(p.path(job, ""))
	p.resting = err == nil
	return false
}
