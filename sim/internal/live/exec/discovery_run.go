package exec

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/missing"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	programs "github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/live/servers"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// discoveryRun is a [policy.DiscoveryRun] that has ended, with what shows whether the program has started as it must.
type discoveryRun struct {
	*runResult
	setup       *runSetup
	progress    *runProgress
	diagnostics *startupDiagnostics
	advisor     *startupAdvisor
	// output is what the program has printed. It is read if discovery fails, before the files are removed.
	output []string
}

// checkConnectedToKafka returns an error if the program has not connected to Kafka as it must.
func (r *discoveryRun) checkConnectedToKafka() error {
	switch start := r.setup.startOptions; {
	case len(r.progress.activity.connectedReplicas) > 0:
	case r.setup.config.Brokers != nil && !start.isIsolated():
		return errors.New("the program made no connection over `live exec`. It may have used a cluster directly, with its own " +
			"topics: it must take the address from the variable KAFKA_BOOTSTRAP_SERVERS")
	case r.progress.activity.exitCount == 0:
		return fmt.Errorf("the program made no connection to Kafka within %v (--start-timeout). It finds a broker by the "+
			"variable KAFKA_BOOTSTRAP_SERVERS, or %s", start.startTimeout(), start.describeDefaultServerAddress(programs.Port(start.Ports.Kafka)))
	}
	return nil
}

// slowStartAdvice is for a program that has connected to Kafka, and whose time to start was over before it read a topic.
func (r *discoveryRun) slowStartAdvice() string {
	a := r.progress.activity
	isStarting := !r.setup.hasInput() && len(a.connectedReplicas) > 0 && len(a.topicsRead) == 0 && a.exitCount == 0
	if hasEndedByError := r.History == nil; hasEndedByError || !isStarting || r.History.RunAlert(model.NotDrained) == nil {
		return ""
	}
	return fmt.Sprintf("It was still running after %v. If it needs longer to start, as on a busy machine, add a longer --start-timeout",
		r.setup.startOptions.startTimeout())
}

// checkUsesDatabases returns an error if a program works without the database of its run. A verdict would leave out its
// tables, and it may be writing to another server.
func (r *discoveryRun) checkUsesDatabases() error {
	if !r.setup.hasInput() { // it may connect for its first record
		return nil
	}
	for _, f := range r.Program.Fronts {
		database := programs.Proxies[f.Protocol].Redirect
		if database == nil || slices.ContainsFunc(r.History.Events(), func(e model.Event) bool { return e.ConnectsTo() == f.Protocol }) {
			continue
		}
		return fmt.Errorf("the program made no connection to the database of --%s. It finds it by %s, or %s. If it connects only for "+
			"records that it understands, give it such records by --record",
			servers.Kind{Protocol: f.Protocol}.Flag(), database.FoundBy, r.setup.startOptions.describeDefaultServerAddress(f.Usual))
	}
	return nil
}

// warnOfExitsWithoutReading names the programs of a pipeline that have ended well and read nothing, in the run without input.
func (r *discoveryRun) warnOfExitsWithoutReading(to *console) {
	startups := r.progress.pipeline.startups
	for _, m := range r.setup.config.Members {
		if r.diagnostics.exitedWithZero[m.Name] && !startups.readsTopic(m.Name) && !startups.listensOnPort(m.Name) {
			to.warnOnce(m.Name + " ends with status 0 and reads no topic, so the test starts it again and again. If it is a job " +
				"that has no part in this pipeline, remove it from `programs`")
		}
	}
}

// missingSettings returns the lines that the file of options seems to lack, after discovery has ended with err.
func (r *discoveryRun) missingSettings(err error) []missing.Line {
	config, guard, a := r.setup.config, &r.setup.startOptions.Guard, r.progress.activity
	program := r.progress.pipeline.programLikelyCausingError()
	dir, _ := os.Getwd() // without it, no file is proposed
	s := missing.Start{
		Dir: dir, Log: r.output, Refusals: r.diagnostics.sqlErrors, Asked: r.diagnostics.queriedWebServices, OnJVM: r.progress.observed.OnJVM,
		Exits: a.exitCount > 0, Succeeds: r.diagnostics.exitedWithZero[program],
		Reads: len(a.topicsRead) > 0, Got: r.progress.processes.gotInput, Commits: a.triedCommit,
		Silent: errors.As(err, new(hop.NoEffect)), WantsTopic: strings.Contains(message.WithFlags(err), "--from") && !config.hasFlag("from"),
		SQL: map[string]string{"PostgreSQL": "postgres", "MySQL": "mysql"}[r.SQLServer()],
		Has: func(name string) bool {
			setsName := func(variable string) bool { return strings.HasPrefix(variable, name+"=") }
			return os.Getenv(name) != "" || slices.Contains(config.webServiceNames, name) ||
				slices.ContainsFunc(config.Members, func(m Member) bool { return m.Name == program && slices.ContainsFunc(m.Env, setsName) })
		},
	}
	hasOpenUpload := strings.Contains(message.WithFlags(err), "begins an upload")
	s.WaitedBriefly = (s.Silent || hasOpenUpload) && !clock.Jumps() && !config.hasFlag("rest")
	if config.isPipeline() {
		s.Program = program
		s.Reads = r.progress.pipeline.startups.readsTopic(program)
	}
	for _, server := range slices.Concat(guard.Refused(), guard.Missed()) {
		if flag := server.Flag(false); flag != "" && !r.diagnostics.testProvidesServer(server) && !r.diagnostics.programListensAt(server) {
			s.Servers = append(s.Servers, flag)
		}
	}
	return s.Lines()
}
