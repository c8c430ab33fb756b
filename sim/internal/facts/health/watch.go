package health

import (
	"cmp"
	"context"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

const (
	defaultStartTimeout = 2 * time.Minute
	// phase keeps the probes apart from a timer of the program that has the same period.
	phase = 137 * time.Millisecond
)

// Supervisor is what a mode offers to the health check of one process.
type Supervisor struct {
	// Joined is closed when the process is in a consumer group. It may be nil.
	Joined <-chan struct{}
	// Restart sends SIGTERM, kills the process after its grace period, and starts it again. If it is nil, failures are only noted.
	Restart func()
}

type supervisorKey struct{}

// WithSupervisor adds s to the context of a process.
func WithSupervisor(ctx context.Context, s Supervisor) context.Context {
	return context.WithValue(ctx, supervisorKey{}, s)
}

// WithoutRestarts is for the runs that show what a program does without faults: a restart would put duplicates into the baseline.
func WithoutRestarts(ctx context.Context) context.Context { return WithSupervisor(ctx, Supervisor{}) }

// Watcher probes one process.
type Watcher struct {
	Probe  Probe
	Target Target
	// Report writes a note into the history.
	Report func(op string, counts []model.Count, note string)
	// StartTimeout allows for a machine on which a process starts more slowly than in production, default 2 minutes. Until it is over,
	// failures count only if the process has passed once or has joined its group.
	StartTimeout time.Duration
	// Sparse sends one probe a minute to a process that has been healthy for a minute. It is a shortcut for the quiet time.
	Sparse bool
}

// Run probes the process until ctx ends, or until it has asked the [Supervisor] of ctx for a restart.
func (w Watcher) Run(ctx context.Context) {
	s := watch{Watcher: w, began: time.Now()}
	s.Supervisor, _ = ctx.Value(supervisorKey{}).(Supervisor)
	for i, probe := range w.Probe.Sequence() {
		s.isStartup = i == 0 && w.Probe.Startup != nil
		if !s.repeat(ctx, probe) {
			return
		}
	}
}

// watch is the state of [Watcher.Run].
type watch struct {
	Watcher
	Supervisor
	began time.Time
	// isStartup says which probe is being sent, and hasStarted that its failures count.
	isStartup, hasStarted bool
}

// repeat sends one probe again and again. It returns true if that is a startup probe, and has passed.
func (w *watch) repeat(ctx context.Context, probe Probe) bool {
	times := probe.UsedTimes()
	if w.Restart == nil { // such a run must show that the probe can pass, and may be shorter than its period
		times.Period = min(times.Period, Period)
	}
	first := times.Period + phase
	if w.hasStarted { // the startup probe has just passed
		first = phase
	}
	startDeadline := w.began.Add(cmp.Or(w.StartTimeout, defaultStartTimeout))
	timer := time.NewTimer(first)
	defer timer.Stop()
	var passes, failures int // in a row
	for failures < times.Threshold || w.Restart == nil {
		select {
		case <-ctx.Done():
			return false
		case <-timer.C:
		}
		timer.Reset(times.Period)
		isDelayOver := time.Since(w.began) >= times.Delay
		w.Report(model.ProbeSent, nil, "")
		err := probe.Check(ctx, w.Target)
		if ctx.Err() != nil {
			return false
		}
		w.reportResult(err)
		w.hasStarted = w.hasStarted || err == nil || isClosed(w.Joined) || !time.Now().Before(startDeadline)
		switch {
		case err == nil && w.isStartup && (isDelayOver || w.Restart == nil):
			return true
		case err == nil:
			passes, failures = passes+1, 0
		case w.hasStarted && isDelayOver:
			passes, failures = 0, failures+1
		default:
			passes = 0
		}
		healthyFor := time.Duration(passes) * times.Period
		if w.Sparse && healthyFor >= time.Minute && times.Period < time.Minute {
			timer.Reset(time.Minute)
		}
	}
	w.Restart()
	return false
}

func (w *watch) reportResult(err error) {
	switch {
	case err == nil && w.isStartup:
		w.Report(model.Healthy, nil, model.StartupProbe)
	case err == nil:
		w.Report(model.Healthy, nil, "")
	case w.isStartup:
		w.Report(model.Unhealthy, nil, model.StartupProbe+": "+err.Error())
	default:
		w.Report(model.Unhealthy, nil, err.Error())
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
