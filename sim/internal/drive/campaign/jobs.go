package campaign

import (
	"fmt"
	"maps"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/decide/growth"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/workerpool"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/run"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file shares the runs of a simulation among processes. The main process goes through its runs in the same order as if it were alone,
// and offers those that come soon as jobs. It takes the result of a job that has held from whichever process has run it, and runs each
// other one itself. So a failure is always found and shrunk in the main process, and the number of workers changes no result.

// job is a trial of the table, a batch of random schedules, or else the batch of an enumeration that has this index.
type job struct {
	Schedules []schedule.Schedule
	IsTrial   bool
	Index     int
	// Measured is that of the report. A run need not be judged for a guarantee that a simpler one has broken.
	Measured map[string]Counterexample
}

// name is the same for jobs that have the same result.
func (j job) name() string {
	if j.IsTrial {
		return j.Schedules[0].String()
	}
	return fmt.Sprint(j.Index)
}

// jobResult is what processes send each other.
type jobResult struct {
	TestFingerprint string
	Report          *Report // nil unless all properties held
	Seen            claims.Observations
	Parents         []*growth.Parent
	Outcome         *faultplan.Outcome // of a trial
	// Broken names the property that has broken, and its schedule. Error says why the job could not be finished.
	Broken, Error string
	found         *finding // if Broken is set, in the process that has run the job
}

// jobRunner is the part of one process.
type jobRunner struct {
	campaign   Campaign
	player     *schedulePlayer
	random     *randomSchedules
	enumerated *enumeration // if set, it replaces the random schedules

	pool *workerpool.Pool // nil: this process works alone
	// testFingerprint names the first run and the properties. A process that gets another one tests something else.
	testFingerprint    string
	leakedBytesAtStart uint64

	// The main process numbers the jobs that it offers. open and ahead have those whose turn has not come, and its own results for them.
	offered int
	numbers map[string]int
	open    map[int]job
	ahead   map[int]jobResult
}

// maxLeakedBytes is by how much the memory of a process may grow before a new one takes over.
const maxLeakedBytes = 64 << 20

func (c Campaign) newJobRunner(random *randomSchedules) *jobRunner {
	r := &jobRunner{
		campaign: c, player: random.player, random: random, pool: c.WorkerPool, leakedBytesAtStart: run.Kept(),
		numbers: make(map[string]int), open: make(map[int]job), ahead: make(map[int]jobResult),
	}
	first := random.baseline.firstResult
	if first != nil && c.WorkerPool != nil {
		r.testFingerprint = fingerprintOfTest(r.player, first)
	}
	if c.enumerates() {
		r.enumerated = c.newEnumeration(r.player, first)
	}
	return r
}

// fingerprintOfTest returns a text that differs between processes if their first runs, faults or properties differ.
func fingerprintOfTest(p *schedulePlayer, first *simulate.Result) string {
	allowed := p.allowedFaults()
	text := first.History.Digest() + fmt.Sprint(allowed.randomScheduleOptions(simulate.ServerCanCrash(first)), allowed.inputShapes())
	for _, property := range p.world.Properties {
		text += " " + property.Name
	}
	return text
}

// countWorkers returns how many there are, after it has replaced those whose memory has grown.
func (r *jobRunner) countWorkers() int {
	r.pool.ReplaceRetiredWorkers()
	if r.overMemoryLimit() {
		r.pool.DelegateToWorkers()
	}
	return r.pool.Workers()
}

// overMemoryLimit reports whether this process should leave further jobs to a new one. Only its end frees the memory of killed
// programs that never return.
func (r *jobRunner) overMemoryLimit() bool { return run.Kept() > r.leakedBytesAtStart+maxLeakedBytes }

// offer lets any process run a job, unless it was offered before.
func (r *jobRunner) offer(j job, report *Report) {
	name := j.name()
	if _, known := r.numbers[name]; known {
		return
	}
	j.Measured = maps.Clone(report.Measured)
	r.numbers[name], r.open[r.offered] = r.offered, j
	r.pool.PutJob(r.offered, j)
	r.offered++
}

// resultOf returns the result of a job whose turn has come, or the zero value if the caller should run it. While a worker has the job, this
// process runs later ones. It never waits: that worker may have died.
func (r *jobRunner) resultOf(j job) (result jobResult) {
	number, wasOffered := r.numbers[j.name()]
	if !wasOffered {
		return result
	}
	result, hasRun := r.ahead[number]
	delete(r.numbers, j.name())
	delete(r.open, number)
	delete(r.ahead, number)
	if !hasRun && !r.pool.AwaitResult(number, &result) && !r.pool.Claim(number) {
		for !r.pool.TryTakeResult(number, &result) && r.runLaterJob() {
		}
	}
	if result.TestFingerprint != r.testFingerprint {
		return jobResult{}
	}
	if result.Error != "" {
		r.player.logProgressMessage("hopcheck: some schedules are run again, after this error: " + result.Error)
	}
	return result
}

// runLaterJob reports whether there was one that no process had taken.
func (r *jobRunner) runLaterJob() bool {
	number, ok := r.pool.TakeJob(r.offered)
	if j, isOpen := r.open[number]; ok && isOpen {
		r.ahead[number] = r.runApart(j, nil)
	}
	return ok
}

// errKeepsState returns the error for a job that the main process has run without a failure, or nil if it had none before either.
func (result jobResult) errKeepsState() error {
	if result.Broken == "" {
		return nil
	}
	return fmt.Errorf("%w: the program or the test keeps state from run to run. A property has broken once, and then held: %s",
		verdict.ErrNotTested, result.Broken)
}

// addJob adds the runs of a job that has held to the report and to the search, and tells the progress.
func (r *jobRunner) addJob(builder *reportBuilder, result jobResult) {
	builder.report.Merge(result.Report)
	if builder.tally != nil {
		builder.tally.Seen.Add(result.Seen)
	}
	r.random.learn(result.Parents...)
	builder.notifyProgress()
}

// run plays the schedules of a job in this process, until one breaks a property. It sets only Parents and Outcome.
func (r *jobRunner) run(builder *reportBuilder, j job) (found *finding, result jobResult, err error) {
	if j.Schedules == nil {
		found, err = r.enumerated.runBatch(builder, j.Index)
		return found, result, err
	}
	for _, s := range j.Schedules {
		res, err := r.player.play(s)
		if err != nil {
			return nil, result, err
		}
		if j.IsTrial && len(res.Broken) == 0 {
			result.Outcome = new(outcomeForPlan(res, r.player.world, builder.tally))
		}
		if found = builder.addRunAndNoteFinding(s, res); found != nil || builder.report.Stopped {
			break
		}
		result.Parents = append(result.Parents, r.random.parentOf(s, res))
	}
	return found, result, nil
}

// runApart runs a job with a report of its own, ahead of its turn.
func (r *jobRunner) runApart(j job, progress func(*Report) bool) jobResult {
	apart := r.campaign
	apart.Progress, apart.Schedules = progress, 0 // the main process keeps to the limit
	if apart.Tally != nil {
		apart.Tally = &claims.Tally{Behaviour: apart.Tally.Behaviour}
	}
	builder := apart.newReportBuilder(r.player)
	maps.Copy(builder.report.Measured, j.Measured)
	found, result, err := r.run(builder, j)
	result.TestFingerprint = r.testFingerprint
	switch {
	case err != nil:
		result.Error = err.Error()
	case found != nil:
		result.found, result.Broken = found, fmt.Sprintf("%s, by this schedule:\n%s", found.property, found.originalSchedule)
	case !builder.report.Stopped:
		result.Report = builder.report
	}
	if builder.tally != nil {
		result.Seen = builder.tally.Seen
	}
	return result
}

// RunAsWorker runs jobs for the main process of a pool, for as long as it wants them.
func (c Campaign) RunAsWorker(t *testing.T) {
	p, pool := c.newSimulatedPlayer(t), c.WorkerPool
	c.Part = DrawsOnly
	baseline, err := runBaseline(p, c.newReportBuilder(p), c.Seed, nil)
	if err != nil || baseline.finding != nil { // the main process reports that
		return
	}
	r := c.newJobRunner(c.newRandomSchedules(p, baseline))
	for {
		var j job
		number, ok := pool.AwaitJob(&j)
		if !ok {
			return
		}
		result := r.runApart(j, func(*Report) bool { return pool.WorkerShouldContinue() })
		pool.PutResult(number, result)
		if result.Error != "" {
			return
		}
		// The main process does not wait for a slow worker, so it may never read this result.
		if result.found != nil && r.holdsAgain(result.found) {
			t.Error(result.errKeepsState())
			return
		}
		if r.overMemoryLimit() {
			pool.RetireThisWorker()
			return
		}
	}
}

// holdsAgain plays the schedule of a finding once more, and reports whether its property now holds.
func (r *jobRunner) holdsAgain(f *finding) bool {
	res, err := r.player.play(f.originalSchedule)
	return err == nil && !breaksProperty(res, f.property)
}
