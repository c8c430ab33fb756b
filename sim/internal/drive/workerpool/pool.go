package workerpool

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
	"github.com/hopcheck/hopcheck/sim/internal/util/ondisk"
)

// variable holds the [Task] of a worker, as JSON.
const variable = "HOPCHECK_WORKER"

// Task says which campaign a worker works for.
type Task struct {
	Test string
	Nth  int // among the campaigns of the test
	Dir  string
	Lead int // ID of the first process
}

// Pool is the part of one process in a task. A nil Pool has no jobs to share.
type Pool struct {
	Task
	workers     []*exec.Cmd
	ends        []workerEnd // after Close
	hasTakenJob bool
	startWorker func() error // one more
	stopWorkers context.CancelFunc
	nextJob     int // all jobs below it are taken
	retired     int // of workers
	// leavesJobsToWorkers says that the first process leaves the jobs to workers. triedLeavingJobsToWorkers says that it has done so before.
	leavesJobsToWorkers, triedLeavingJobsToWorkers bool
}

// ParentPoolIfWorker returns the pool of this process if it is a worker, and otherwise nil.
func ParentPoolIfWorker() *Pool {
	p := new(Pool)
	if json.Unmarshal([]byte(os.Getenv(variable)), &p.Task) != nil {
		return nil
	}
	return p
}

// New returns a pool without workers. Each one that is added runs this program again, with some arguments and a standard input. It finds
// the task, which needs no Dir and no Lead, by [ParentPoolIfWorker].
func New(about Task, args []string, input []byte) (*Pool, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "hopcheck-crew-")
	if err != nil {
		return nil, err
	}
	inputPath := filepath.Join(dir, "input") // a pipe would need a goroutine
	if err := os.WriteFile(inputPath, input, 0o600); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	ctx, stop := context.WithCancel(context.Background())
	p := &Pool{Task: Task{about.Test, about.Nth, dir, os.Getpid()}, stopWorkers: stop}
	task, _ := json.Marshal(p.Task) // strings and numbers cannot fail
	p.startWorker = func() error {
		cmd := exec.CommandContext(ctx, self, args...)
		cmd.Dir, cmd.Env = firstDir, append(os.Environ(), variable+"="+string(task))
		cmd.Cancel, cmd.WaitDelay = nil, 10*time.Second // its test may have to clean up
		output, err := os.Create(filepath.Join(dir, outputName(len(p.workers))))
		if err != nil {
			return err
		}
		defer output.Close() // the worker has its own descriptor
		stdin, err := os.Open(inputPath)
		if err != nil {
			return err
		}
		defer stdin.Close()
		cmd.Stdin, cmd.Stdout, cmd.Stderr = stdin, output, output
		if err := cmd.Start(); err != nil {
			return err
		}
		halt.Adopt(cmd.Process)
		p.workers = append(p.workers, cmd)
		return nil
	}
	return p, nil
}

// AddWorkers starts more.
func (p *Pool) AddWorkers(n int) error {
	for range n {
		if err := p.startWorker(); err != nil {
			return err
		}
	}
	return nil
}

// Workers returns how many were started, without those that have taken the place of another.
func (p *Pool) Workers() int {
	if p == nil {
		return 0
	}
	return len(p.workers) - p.retired
}

// firstDir is the folder of the package. A test may leave it.
var firstDir, _ = os.Getwd()

// Pattern returns the value of -run that selects one test or subtest.
func Pattern(test string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
}

// TestArguments run a Go test again, with its flags. They leave out those of package testing, which name files of this process.
func TestArguments(test string) []string {
	all := []string{"-test.run=" + Pattern(test)}
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") || f.Name == "test.short" {
			all = append(all, "-"+f.Name+"="+f.Value.String())
		}
	})
	return all
}

// Close returns when the workers have ended.
func (p *Pool) Close() {
	if p == nil {
		return
	}
	over := p.Dir + "-over"
	_ = os.Rename(p.Dir, over) // at once, while workers may still write there
	p.stopWorkers()
	for i, cmd := range p.workers {
		if halt.Cause() != nil {
			_ = cmd.Process.Kill() // the report cannot wait
		}
		_ = cmd.Wait() // its state says more
		p.ends = append(p.ends, readEnd(cmd.ProcessState, filepath.Join(over, outputName(i))))
	}
	p.workers = nil
	_ = os.RemoveAll(over)
}

// WorkerShouldContinue reports whether a worker should go on.
func (p *Pool) WorkerShouldContinue() bool {
	if os.Getppid() != p.Lead {
		_ = os.RemoveAll(p.Dir)
	}
	return ondisk.Exists(p.Dir)
}

func (p *Pool) jobFilePath(job int, ending string) string {
	return filepath.Join(p.Dir, fmt.Sprint(job, ending))
}

// Claim takes a job, and reports whether no process has taken it before.
func (p *Pool) Claim(job int) bool {
	mark, err := os.OpenFile(p.jobFilePath(job, ""), os.O_CREATE|os.O_EXCL, 0o600)
	return err == nil && mark.Close() == nil
}

// TakeJob returns the first job below a limit that no process has taken, or false.
func (p *Pool) TakeJob(limit int) (job int, ok bool) {
	for ; p.nextJob < limit; p.nextJob++ {
		if p.Claim(p.nextJob) {
			return p.nextJob, true
		}
	}
	return 0, false
}

// PutJob says what a job is. If that fails, the first process does the job.
func (p *Pool) PutJob(job int, about any) { p.put(job, ".job", about) }

// AwaitJob takes the next job of a worker, and what [Pool.PutJob] says of it. It returns false if the pool is closed first.
func (p *Pool) AwaitJob(about any) (job int, ok bool) {
	for ; !ok && p.WorkerShouldContinue(); p.nextJob++ {
		job, ok = p.nextJob, p.Claim(p.nextJob)
	}
	for ; ok && p.WorkerShouldContinue(); time.Sleep(2 * time.Millisecond) {
		if p.take(job, ".job", about) {
			p.hasTakenJob = true
			return job, true
		}
	}
	return 0, false
}

// PutResult publishes the result of a job. If that fails, the first process does the job again.
func (p *Pool) PutResult(job int, result any) { p.put(job, ".json", result) }

// TryTakeResult takes the result of a job, and reports whether there is one yet.
func (p *Pool) TryTakeResult(job int, result any) bool { return p.take(job, ".json", result) }

func (p *Pool) put(job int, ending string, value any) {
	if p == nil {
		return
	}
	if text, err := json.Marshal(value); err == nil {
		_ = os.WriteFile(p.jobFilePath(job, ending), text, 0o600) // a part of it is not valid JSON
	}
}

func (p *Pool) take(job int, ending string, value any) bool {
	if p == nil {
		return false
	}
	text, err := os.ReadFile(p.jobFilePath(job, ending))
	if err != nil || json.Unmarshal(text, value) != nil {
		return false
	}
	_ = os.Remove(p.jobFilePath(job, ending)) // Close removes it at the latest
	return true
}
