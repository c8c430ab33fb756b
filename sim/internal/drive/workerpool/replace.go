package workerpool

import (
	"os"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
)

// patience is how long a resting process waits for the result of a job.
const patience = time.Minute

// RetireThisWorker asks for a new copy in the place of this one, which must then end.
func (p *Pool) RetireThisWorker() {
	_ = os.WriteFile(p.jobFilePath(os.Getpid(), ".retired"), nil, 0o600) // if that fails, the others do the jobs
}

// ReplaceRetiredWorkers starts a worker for each one that has called [Pool.RetireThisWorker].
func (p *Pool) ReplaceRetiredWorkers() {
	if p == nil {
		return
	}
	for _, cmd := range p.workers {
		if os.Remove(p.jobFilePath(cmd.Process.Pid, ".retired")) == nil {
			p.retired++
			_ = p.startWorker() // if that fails, the others do the jobs
		}
	}
}

// DelegateToWorkers starts a worker in the place of the first process, which from now on should call [Pool.AwaitResult] for each job. Only the
// first call has an effect.
func (p *Pool) DelegateToWorkers() {
	if p != nil && !p.triedLeavingJobsToWorkers {
		p.triedLeavingJobsToWorkers, p.leavesJobsToWorkers = true, p.startWorker() == nil
	}
}

// AwaitResult is [Pool.TryTakeResult] that waits. It returns false at once unless this process rests. The rest ends if no worker takes the job.
func (p *Pool) AwaitResult(job int, result any) bool {
	if p == nil || !p.leavesJobsToWorkers {
		return false
	}
	for began := time.Now(); time.Since(began) < patience && halt.Cause() == nil; time.Sleep(20 * time.Millisecond) {
		if p.TryTakeResult(job, result) {
			return true
		}
		p.ReplaceRetiredWorkers()
	}
	_, err := os.Stat(p.jobFilePath(job, ""))
	p.leavesJobsToWorkers = err == nil
	return false
}
