package exec

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/netpolicy"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/place"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/sandbox"
	programs "github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/quickstart"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/waits"
	"github.com/hopcheck/hopcheck/sim/internal/live/runtimes/nodetimers"
	"github.com/hopcheck/hopcheck/sim/internal/live/runtimes/pythonlines"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
)

// testEnv holds what the test has set up in this process for all its runs.
type testEnv struct {
	config       *Config
	startOptions *StartOptions
	console      *console
	beganAt      time.Time // on the real clock
	waitStatus   *waits.Board

	router   *connectionRouter
	files    testFiles
	jvms     *quickstart.JVMs
	crossRun crossRunState
	// pythonProbe changes only during discovery.
	pythonProbe pythonlines.Probe
	nodeTimers  nodetimers.Script
	// postponesLaterWork says that discovery does not wait for writes by a slow timer: see later_work.go.
	postponesLaterWork bool
	// reserveRecordIDs returns the first of n IDs that no other run has.
	reserveRecordIDs func(n int) int
}

// newTestEnv returns one that still needs setLogAndStopCallbacks, and then open or openInWorker.
func newTestEnv(config *Config, start *StartOptions, waitBoard *waits.Board) *testEnv {
	start.allowForStartupProbes(config)
	return &testEnv{
		config: config, startOptions: start, console: new(console), beganAt: clock.Real(), waitStatus: waitBoard,
		jvms: new(quickstart.JVMs), reserveRecordIDs: new(recordIDAllocator).reserve,
	}
}

// setLogAndStopCallbacks says where messages go, and how a refused connection ends the test.
func (e *testEnv) setLogAndStopCallbacks(warn, note func(text string), stop func()) {
	e.console.warn, e.console.log = warn, note
	e.waitStatus.Say, e.waitStatus.Note = warn, note
	guard := &e.startOptions.Guard
	guard.Say = warn
	guard.Stop = stop
	guard.Dial = netpolicy.Dial
}

// open sets up the main process. Call end after the last run.
func (e *testEnv) open() (end func(), err error) {
	if e.startOptions.Timeout <= 0 {
		return nil, exit.Wrong("--start-timeout: want more than 0")
	}
	certificates, err := newCertificates(e.startOptions.CAFile)
	if err != nil {
		return nil, err
	}
	e.router, err = openConnectionRouter(e.startOptions, certificates)
	if err != nil {
		certificates.Remove()
		return nil, exit.Failed(err)
	}
	end = func() {
		e.jvms.Close()
		e.files.close()
		e.router.close()
		certificates.Remove()
	}
	if err := e.prepareIsolation(); err != nil {
		end()
		return nil, err
	}
	if err := errors.Join(e.installPythonProbe(), e.installNodeTimers()); err != nil {
		end()
		return nil, exit.Failed(err)
	}
	e.prepareJVMs()
	if !e.startOptions.isIsolated() && e.startOptions.Ports.KafkaTaken() {
		e.console.warn(fmt.Sprintf("warning: something else listens at port %d. If the program has that port in its source or its "+
			"configuration, it will read and write there, and not in this test", e.startOptions.Ports.Kafka))
	}
	return end, nil
}

// prepareIsolation chooses the isolation, and prepares what depends on it: the port, the files, and the clock.
func (e *testEnv) prepareIsolation() error {
	whyNoBetter, err := e.startOptions.chooseIsolation(e.config, e.router.tempDir())
	if err != nil {
		return err
	}
	e.router.printSetupOnce = sync.OnceFunc(func() { e.startOptions.printClockAndIsolation(e.console, whyNoBetter) })
	for _, port := range append(e.config.healthPorts(), e.config.Port) {
		if port == "" || e.startOptions.Isolation == sandbox.OwnNetwork {
			continue
		}
		if err := programs.AwaitFree("", port); err != nil {
			return exit.Failed(err)
		}
	}
	if e.files, err = openTestFiles(e.config, e.startOptions, e.router.tempDir(), string(e.router.certificates)); err != nil {
		return err
	}
	return requireIsolationForClockJumps(e.config, e.startOptions)
}

// installNodeTimers does nothing on the real clock, where a timer costs little.
func (e *testEnv) installNodeTimers() (err error) {
	if clock.Jumps() {
		e.nodeTimers, err = nodetimers.Install(place.Real(e.router.tempDir()))
	}
	return err
}

func (e *testEnv) prepareJVMs() {
	all := []programs.Member{{Name: stateFolder, Args: e.config.Command, Dir: e.config.Dir}}
	for _, m := range e.config.Members {
		all = append(all, m.Member)
	}
	var choices []string
	e.jvms, choices = quickstart.Open(all, e.router.tempDir())
	e.startOptions.AutoChoiceNotices = append(e.startOptions.AutoChoiceNotices, choices...)
}

// openInWorker sets up a worker with the choices of the main process. Call end after the last run.
func (e *testEnv) openInWorker(from *workerSetup) (end func(), err error) {
	e.startOptions.Isolation = from.Isolation
	e.files = from.Files
	e.pythonProbe = from.PythonProbe
	e.nodeTimers = from.NodeTimers
	e.router, err = openConnectionRouter(e.startOptions, from.Certificates)
	if err != nil {
		return nil, err
	}
	e.router.noTLS = from.NoTLS
	e.router.omittedEnvVars = from.OmittedEnvVars
	if err := requireIsolationForClockJumps(e.config, e.startOptions); err != nil {
		e.router.close()
		return nil, err
	}
	return e.router.close, nil
}

// runsSharePorts reports whether two runs would need the same port. requestPort is "" if each life gets a free one.
func (e *testEnv) runsSharePorts(requestPort string) bool {
	hasFixedPort := requestPort != "" || e.config.healthProbes() != nil ||
		slices.ContainsFunc(e.config.Members, func(m Member) bool { return m.Port != "" })
	return hasFixedPort && e.startOptions.Isolation != sandbox.OwnNetwork || e.router.cannotIdentifyClientProcess()
}

// console takes messages for the user.
type console struct {
	warn            func(text string) // what the user must know before the end
	log             func(text string) // what is only for the log
	printedWarnings stringSet
}

func (c *console) warnOnce(text string) {
	isNew := c.printedWarnings.add(text)
	if isNew {
		c.warn(text)
	}
}
