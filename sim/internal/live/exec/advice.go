package exec

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/live/host/netpolicy"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/sandbox"
	programs "github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/waits"
	"github.com/hopcheck/hopcheck/sim/internal/live/runtimes/printed"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/util/logline"
)

// startupAdvisor tells the user what the program did in a discovery run, and which flag is most likely missing.
type startupAdvisor struct {
	setup       *runSetup
	progress    *runProgress
	diagnostics *startupDiagnostics
}

// readProgramOutput returns the lines that the program printed before its first restart.
func (a *startupAdvisor) readProgramOutput() []string {
	log := printed.Text(a.setup.folder.Log(engine.Replica(a.progress.pipeline.programLikelyCausingError(), 0), 1))
	text, _, _ := strings.Cut(log, "live: "+programs.Ended)
	return strings.Split(text, "\n")
}

// errorLinesOrAllOutput returns the lines that advice rests on: the errors that have ended the run, or else all output.
func (a *startupAdvisor) errorLinesOrAllOutput(output []string) []string {
	if len(a.diagnostics.errorLogLines) > 0 {
		return a.diagnostics.errorLogLines
	}
	return output
}

// describeRunSoFar is describeRun for a run that goes on. It is "" for a program that may only start slowly: if it never takes input, the
// error at the end has its output.
func (a *startupAdvisor) describeRunSoFar() string {
	output := a.readProgramOutput()
	hasLoggedError := slices.ContainsFunc(output, func(line string) bool { return logline.IsError(logline.Message(line)) })
	unreached := append(failedConnectionsInLog(output), a.setup.startOptions.Guard.Missed()...)
	if !hasLoggedError && len(unreached) == 0 && a.bestAdvice(output, nil) == "" {
		return ""
	}
	return strings.ReplaceAll(a.describeRun(output, ""), "\n", "\n  ")
}

// describeRun returns the last output of the program, what it did, and advice.
func (a *startupAdvisor) describeRun(output []string, fallbackAdvice string) string {
	var facts []string
	shown := output
	if len(a.diagnostics.errorLogLines) > 0 {
		shown = nil // the error has them
	}
	output = a.errorLinesOrAllOutput(output)
	unreached := failedConnectionsInLog(output)
	for _, server := range a.setup.startOptions.Guard.Reached() {
		facts = append(facts, fmt.Sprintf("connected to %s, outside the test", server))
	}
	for _, server := range a.setup.startOptions.Guard.Missed() {
		unreached = append(unreached, server)
		facts = append(facts, fmt.Sprintf("did not reach %s", server))
	}
	if ports := a.diagnostics.sortedPorts(); len(ports) == 1 {
		facts = append(facts, fmt.Sprint("listened at port ", ports[0]))
	} else if len(ports) > 1 {
		facts = append(facts, fmt.Sprintf("listened at %d ports, from %d to %d", len(ports), ports[0], ports[len(ports)-1]))
	}
	text := a.diagnostics.requestSummary.Text(shown, facts...)
	if advice := cmp.Or(a.bestAdvice(output, unreached), fallbackAdvice); advice != "" {
		text += "\n" + advice
	}
	if names := unresolvedHosts(output); names != nil && a.setup.startOptions.Isolation == sandbox.Filter {
		text += "\nWithout its own network, each host name must resolve. In Docker, add --add-host " +
			strings.Join(names, ":127.0.0.1 --add-host ") + ":127.0.0.1. Elsewhere, add this line to /etc/hosts: 127.0.0.1 " +
			strings.Join(names, " ")
	}
	return text
}

const privilegesAdvice = "With isolation, a process cannot get more rights, as by sudo or as a snap. If it needs them, add --isolation none"

func (a *startupAdvisor) bestAdvice(output []string, unreached []netpolicy.Server) string {
	ports := a.setup.startOptions.Ports
	if !a.setup.startOptions.isIsolated() && slices.ContainsFunc(output, func(line string) bool {
		return strings.Contains(line, "already in use") && ports.S3 > 0 && strings.Contains(line, fmt.Sprint(ports.S3))
	}) {
		return fmt.Sprintf("The test serves S3 at port %d. If the program needs that port, add --s3-port 0", ports.S3)
	}
	if advice := a.takenPortAdvice(output); advice != "" {
		return advice
	}
	if a.setup.startOptions.isIsolated() && slices.ContainsFunc(output, needsPrivileges.MatchString) {
		return privilegesAdvice
	}
	if a.setup.startOptions.Isolation == sandbox.OwnNetwork && slices.ContainsFunc(output, failsInLayer.MatchString) {
		return "Each run has a private layer over your files. It cannot move a file from one such folder to another, move an older " +
			"folder, or change a file of another user or group. Give the program its folder by --state, or the real one by --allow"
	}
	for _, s := range unreached {
		advice := unreachedServerAdvice(a.setup.startOptions, s, a.diagnostics.testProvidesServer(s))
		if advice != "" && !a.diagnostics.programListensAt(s) {
			return fmt.Sprintf("It seems to need %s: %s", s, advice)
		}
	}
	return a.inputFormatAdvice(output)
}

// takenPortAdvice is for a program that says that its port is in use.
func (a *startupAdvisor) takenPortAdvice(output []string) string {
	switch {
	case !slices.ContainsFunc(output, portTaken.MatchString):
		return ""
	case len(a.setup.config.Members) > 1:
		return fmt.Sprintf("The port of %s is in use. Unlike containers, the programs of a test share their ports, so another "+
			"one may have it. Give each its own port in its `command` or `env`, or let it listen at $PORT", a.progress.pipeline.programLikelyCausingError())
	case a.setup.startOptions.Isolation != sandbox.OwnNetwork:
		return "Its port is in use on this machine, perhaps by another copy of it. Stop that, or give the program another port"
	}
	return "Its port is in use, by its relay or by a server of the test. Give the program another port, or move that server, as by --s3-port"
}

// httpInputAdvice is for a program that has listened for a while, and shows no sign of a consumer.
func (a *startupAdvisor) httpInputAdvice() string {
	p, ports := a.progress, a.diagnostics.sortedPorts()
	hasListenedLong := len(ports) > 0 && time.Since(a.diagnostics.listeningSince) >= min(maxTimeListeningOnWrongPort, a.setup.startOptions.startTimeout()/2)
	listensForItself := p.observed.IsKafkaConnect || p.observed.IsSpark // long before it reads a topic
	isConsumer := len(p.activity.topicsRead) > 0 || listensForItself || p.processes.groupMembers.Joined()
	hasFailed := a.diagnostics.failure != nil || p.activity.exitCount > 0
	awaitsRequests := hasListenedLong && !isConsumer && !hasFailed
	if !awaitsRequests || a.setup.config.Hop.Request != "" {
		return ""
	}
	return fmt.Sprintf("If it produces from HTTP requests, add --request 'POST :%d/PATH'", ports[0])
}

// pipelinePortAdvice names the setting for a program of a pipeline that has not opened its port, if something has listened for a
// while at a port that no program states. Otherwise it returns "".
func (a *startupAdvisor) pipelinePortAdvice(name string) string {
	members := a.setup.config.Members
	statesPort := slices.ContainsFunc(members, func(m Member) bool { return m.Name == name && m.Port != "" })
	if !statesPort || a.progress.pipeline.startups.listensOnPort(name) || time.Since(a.diagnostics.listeningSince) < maxTimeListeningOnWrongPort {
		return ""
	}
	for _, port := range a.diagnostics.nonEphemeralPorts() {
		if !slices.ContainsFunc(members, func(m Member) bool { return m.Port == fmt.Sprint(port) }) {
			return fmt.Sprintf("A program listens at port %d. If that is %s, write \"port: %d\" for it", port, name, port)
		}
	}
	return ""
}

// inputFormatAdvice is for a program that has got records, and then failed with an error about data.
func (a *startupAdvisor) inputFormatAdvice(output []string) string {
	errors := strings.Join(waits.Errors(output), "\n")
	stated := a.setup.config.hasFlag("record") || a.setup.config.hasFlag("input")
	taskHasStopped := a.progress.observed.IsKafkaConnect && len(a.diagnostics.errorLogLines) > 0
	failed := a.diagnostics.exitsSinceProgress > 0 || taskHasStopped
	lacksSchema := strings.Contains(errors, "schemas.enable")
	// The log can show that a task has rejected a record before the history shows the Fetch.
	gotInput := a.progress.processes.gotInput || taskHasStopped && lacksSchema
	switch {
	case !gotInput:
		return ""
	case wantsUUID.MatchString(strings.Join(output, "\n")) && !isUUID.MatchString(a.setup.world.Hop.Source.Example()):
		return `Its log asks for a UUID. In a sample, {uuid} is the ID of the record in that form: --record '{"id":"{uuid}"}'`
	case failed && len(a.setup.config.Hop.Input) > 0 && strings.Contains(a.setup.config.Hop.Input[0].Value, `\x`):
		return `The record has \x as two letters. For other bytes, ` + input.AsBytes + ", and name it by --input"
	case !failed || !aboutData.MatchString(errors):
		return ""
	case lacksSchema:
		return "Its JsonConverter needs a schema in each record, with the columns of your table. For example: " +
			map[bool]string{false: "--record "}[stated] + kafkaConnectRecordExample
	}
	text := "If it does not understand the records, say by --record or --input what it expects"
	if stated {
		text = "It may not understand the records that you have given"
	}
	return text + a.setup.config.adviceUnlessFlagSet("schema", ". For Avro or Protobuf, add --schema FILE")
}

// kafkaConnectRecordExample is a record as the JsonConverter of Kafka Connect reads it by default.
const kafkaConnectRecordExample = `'{"schema":{"type":"struct","fields":[{"field":"id","type":"string"}]},"payload":{"id":"{id}"}}'`

// noWritesAdvice is for a program that takes its records, and writes nothing that the test sees. probed is for how long a probe has
// waited for a write, or 0.
func noWritesAdvice(c *Config, probed time.Duration) string {
	timer := c.adviceUnlessFlagSet("rest", ". If it writes by a slow timer, say by --rest how long to wait")
	if probed > 0 {
		timer = fmt.Sprintf(". It has written nothing within %.0f minutes. If it collects records for longer, add --rest %.0fm", probed.Minutes(), 2*probed.Minutes())
	}
	return c.adviceUnlessFlagSet("input", c.adviceUnlessFlagSet("record", ". Say by --record what the program understands")) +
		cmp.Or(c.adviceUnlessFlagSet("sink", ". If it writes elsewhere, say by --sink how to see that"),
			". Your --sink has printed no ID either") + timer
}

// unreachedServerAdvice says how a program can get a server that it has not reached, or "".
func unreachedServerAdvice(s *StartOptions, server netpolicy.Server, provided bool) string {
	const ownDatabase = "start one for tests, name it in --allow, and add a --sink that prints the results"
	var text []string
	flag := server.Flag(!s.isIsolated() && server.Local())
	localPortLeadsToTest := server.Local() && (s.isIsolated() || flag == "")
	switch {
	case provided && (s.Isolation == sandbox.OwnNetwork || localPortLeadsToTest):
		return "" // it has failed for another reason
	case server.Protocol == "":
		return ""
	case flag != "" && (!provided || server.Local()):
		text = append(text, "add "+flag)
	case !provided && !s.Guard.Allow.Cover(server.Address):
		text = append(text, ownDatabase)
	}
	if !server.Local() && !s.isIsolated() {
		text = append(text, "without its own network, the program must take the address from a variable, or use localhost")
	}
	return strings.Join(text, "; ")
}
