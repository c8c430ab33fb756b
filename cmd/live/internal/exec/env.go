package exec

import (
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/netpolicy"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/quickstart"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
)

// testEnv holds what the test has set up in this process for all its runs.
type testEnv struct {
	config    *Config
	start     *Start
	console   *console
	waitBoard *waits.Board

	connector    *connector
	stateFolders *stateFolders
	jvms         *quickstart.JVMs
	crossRun     crossRunState
	// reserveIDs returns the first of n IDs that no other run has.
	reserveIDs func(n int) int
}

// newTestEnv returns one that still needs reportTo, and then open or openInWorker.
func newTestEnv(config *Config, start *Start, waitBoard *waits.Board) *testEnv {
	return &testEnv{
		config: config, start: start, console: new(console), waitBoard: waitBoard,
		jvms: new(quickstart.JVMs), reserveIDs: new(idAllocator).reserve,
	}
}

// reportTo says where messages go, and how a refused connection ends the test.
func (e *testEnv) reportTo(warn, note func(text string), stop func()) {
	e.console.warn, e.console.note = warn, note
	e.waitBoard.Say, e.waitBoard.Note = warn, note
	guard := &e.start.Guard
	guard.Say = warn
	guard.Stop = stop
	guard.OwnDatabase = e.config.Sink != "" || e.config.Reset != ""
	guard.Dial = netpolicy.Dial
}

// open sets up the main process. Call end after the last run.
func (e *testEnv) open() (end func(), err error) {
	if e.start.Timeout <= 0 {
		return nil, exit.Wrong("--start-timeout: want more than 0")
	}
	certificates, err := newCertificates(e.start.CAFile)
	if err != nil {
		return nil, err
	}
	e.connector, err = openConnector(e.start, certificates)
	if err != nil {
		certificates.Remove()
		return nil, exit.Failed(err)
	}
	end = func() {
		e.jvms.Close()
		e.connector.close()
		certificates.Remove()
	}
	if err := e.prepareIsolation(); err != nil {
		end()
		return nil, err
	}
	e.prepareJVMs()
	if !e.start.isIsolated() && e.start.Ports.KafkaTaken() {
		e.console.warn(fmt.Sprintf("warning: something else listens at port %d. If the program has that port in its source or its "+
			"configuration, it will read and write there, and not in this test", e.start.Ports.Kafka))
	}
	return end, nil
}

// prepareIsolation chooses the isolation, and prepares what depends on it: the port, the folders for state, and the clock.
func (e *testEnv) prepareIsolation() error {
	whyNoBetter, err := e.start.chooseIsolation(e.config, e.connector.tempDir())
	if err != nil {
		return err
	}
	e.connector.announceSetup = sync.OnceFunc(func() { e.start.printSetup(e.console, whyNoBetter) })
	if e.config.Port != "" && e.start.Isolation != sandbox.OwnNetwork {
		if err := programs.AwaitFree("", e.config.Port); err != nil {
			return exit.Failed(err)
		}
	}
	e.stateFolders = &stateFolders{
		config: e.config, isolation: e.start.Isolation, console: e.console, journalFile: filepath.Join(e.connector.tempDir(), "created"),
	}
	if err := e.stateFolders.open([]string{e.config.Out, e.connector.tempDir(), string(e.connector.certificates)}); err != nil {
		return err
	}
	return prepareClock(e.config, e.start, whyNoBetter)
}

func (e *testEnv) prepareJVMs() {
	all := []programs.Member{{Name: stateFolder, Args: e.config.Command, Dir: e.config.Dir}}
	for _, m := range e.config.Members {
		all = append(all, m.Member)
	}
	var choices []string
	e.jvms, choices = quickstart.Open(all, e.connector.tempDir())
	e.start.Choices = append(e.start.Choices, choices...)
}

// openInWorker sets up a worker with the choices of the main process. Call end after the last run.
func (e *testEnv) openInWorker(from *workerSetup) (end func(), err error) {
	e.start.Isolation = from.Isolation
	e.stateFolders = &stateFolders{volumePaths: from.VolumePaths, journalFile: from.JournalFile}
	e.connector, err = openConnector(e.start, from.Certificates)
	if err != nil {
		return nil, err
	}
	e.connector.noTLS = from.NoTLS
	e.connector.withheldVariables = from.WithheldVariables
	if err := prepareClock(e.config, e.start, ""); err != nil {
		e.connector.close()
		return nil, err
	}
	return e.connector.close, nil
}

// runsSharePorts reports whether two runs would need the same port. requestPort is "" if each life gets a free one.
func (e *testEnv) runsSharePorts(requestPort string) bool {
	hasFixedPort := requestPort != "" || slices.ContainsFunc(e.config.Members, func(m Member) bool { return m.Port != "" })
	return hasFixedPort && e.start.Isolation != sandbox.OwnNetwork || e.connector.cannotTraceConnections()
}

// console takes messages for the user.
type console struct {
	warn            func(text string) // what the user must know before the end
	note            func(text string) // what is only for the log
	printedWarnings stringSet
}

func (c *console) warnOnce(text string) {
	isNew := c.printedWarnings.add(text)
	if isNew {
		c.warn(text)
	}
}
