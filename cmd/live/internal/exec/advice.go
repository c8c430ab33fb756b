package exec

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/netpolicy"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/sim/input"
)

// account returns the last output of the program, what it did, and the flag that is most likely missing.
func (w *watch) account() string { return w.accountWith(w.requestAdvice()) }

// accountSoFar is account for a run that goes on.
func (w *watch) accountSoFar() string {
	w.readOutput()
	return strings.ReplaceAll(w.accountWith(""), "\n", "\n  ")
}

// accountWith ends with the given advice if no other one fits.
func (w *watch) accountWith(otherwise string) string {
	var facts []string
	shown := w.output
	if len(w.errors) > 0 {
		w.output, shown = w.errors, nil
	}
	servers := unreached(w.output)
	for _, server := range w.site.Guard.Reached() {
		facts = append(facts, fmt.Sprintf("connected to %s, outside the test", server))
	}
	for _, server := range w.site.Guard.Missed() {
		servers, facts = append(servers, server), append(facts, fmt.Sprintf("did not reach %s", server))
	}
	for _, port := range slices.Sorted(maps.Keys(w.listens)) {
		facts = append(facts, fmt.Sprint("listened at port ", port))
	}
	text := w.conduct.Text(shown, facts...)
	if advice := cmp.Or(w.advice(servers), otherwise); advice != "" {
		text += "\n" + advice
	}
	if names := unresolved(w.output); names != nil && w.site.Isolation == sandbox.Filter {
		text += "\nWithout its own network, each host name must resolve. In Docker, add --add-host " +
			strings.Join(names, ":127.0.0.1 --add-host ") + ":127.0.0.1. Elsewhere, add this line to /etc/hosts: 127.0.0.1 " + strings.Join(names, " ")
	}
	return text
}

func (w *watch) advice(servers []netpolicy.Server) string {
	ports := w.site.Ports
	if !w.site.isolated() && slices.ContainsFunc(w.output, func(line string) bool {
		return strings.Contains(line, "already in use") && ports.S3 > 0 && strings.Contains(line, fmt.Sprint(ports.S3))
	}) {
		return fmt.Sprintf("The test serves S3 at port %d. If the program needs that port, add --s3-port 0", ports.S3)
	}
	if advice := w.takenPortAdvice(); advice != "" {
		return advice
	}
	if w.site.isolated() && slices.ContainsFunc(w.output, needsPrivileges.MatchString) {
		return "With isolation, a program cannot get more rights, as by sudo or as a snap. If it needs them, add --isolation none"
	}
	for _, s := range servers {
		provided := w.fence != nil && slices.ContainsFunc(w.fence.Provides, func(p netpolicy.Provided) bool {
			return p.Protocol == s.Protocol && s.Protocol != netpolicy.HTTP
		})
		if advice := w.site.adviceFor(s, provided); advice != "" && !(s.Local() && w.listens[s.Port]) {
			return fmt.Sprintf("It seems to need %s: %s", s, advice)
		}
	}
	return w.recordAdvice()
}

// requestAdvice is for a program that has listened for a while, and shows no sign of a consumer.
func (w *watch) requestAdvice() string {
	if len(w.listens) == 0 || len(w.seen.reads) > 0 || w.why != nil || w.config.Hop.Request != "" || w.traits.Connect ||
		w.course.members.Joined() || w.seen.ends > 0 || time.Since(w.listening) < min(otherPortAfter, w.site.connectIn()/2) {
		return ""
	}
	return fmt.Sprintf("If it produces from HTTP requests, add --request 'POST :%d/PATH'", slices.Min(slices.Collect(maps.Keys(w.listens))))
}

// recordAdvice is for a program that has got records, and then failed with an error about data.
func (w *watch) recordAdvice() string {
	errors := strings.Join(waits.Errors(w.output), "\n")
	stated := w.config.given("record") || w.config.given("input")
	switch failed := w.exits > 0 || w.traits.Connect && len(w.errors) > 0; {
	case !w.course.delivered || w.site.leaks():
		return ""
	case wantsUUID.MatchString(strings.Join(w.output, "\n")) && !isUUID.MatchString(w.World.Source().Example()):
		return `Its log asks for a UUID. In a sample, {uuid} is the ID of the record in that form: --record '{"id":"{uuid}"}'`
	case failed && len(w.config.Hop.Input) > 0 && strings.Contains(w.config.Hop.Input[0].Value, `\x`):
		return `The record has \x as two letters. For other bytes, ` + input.AsBytes + ", and name it by --input"
	case !failed || !aboutData.MatchString(errors):
		return ""
	case strings.Contains(errors, "schemas.enable"):
		return "Its JsonConverter needs a schema in each record, with the columns of your table. For example: " +
			map[bool]string{false: "--record "}[stated] + envelope
	}
	text := "If it does not understand the records, say by --record or --input what it expects"
	if stated {
		text = "It may not understand the records that you have given"
	}
	return text + w.config.unlessGiven("schema", ". For Avro or Protobuf, add --schema FILE")
}

// effectAdvice is for a program that takes its records, and writes nothing that the test sees.
func (t *Program) effectAdvice() string {
	return t.unlessGiven("input", t.unlessGiven("record", ". Say by --record what the program understands")) +
		cmp.Or(t.unlessGiven("sink", ". If it writes elsewhere, say by --sink how to see that"), ". Your --sink has printed no ID either") +
		t.unlessGiven("rest", ". If it writes by a slow timer, say by --rest how long to wait")
}

// envelope is a record as the JsonConverter of Kafka Connect reads it by default.
const envelope = `'{"schema":{"type":"struct","fields":[{"field":"id","type":"string"}]},"payload":{"id":"{id}"}}'`

// adviceFor says how a program can get a server that it has not reached, or "".
func (s *Start) adviceFor(server netpolicy.Server, provided bool) string {
	const ownDatabase = "start one for tests, put its URL into a variable of the program, and add a --sink that prints the results"
	var text []string
	switch flag := server.Flag(!s.isolated() && server.Local()); {
	case provided && (s.Isolation == sandbox.OwnNetwork || server.Local() && (s.isolated() || flag == "")):
		return "" // it has failed for another reason
	case server.Protocol == "":
		return ""
	case flag != "" && (!provided || server.Local()):
		text = append(text, "add "+flag)
	case !provided && !s.Guard.OwnDatabase:
		text = append(text, ownDatabase)
	}
	if !server.Local() && !s.isolated() {
		text = append(text, "without its own network, the program must take the address from a variable, or use localhost")
	}
	return strings.Join(text, "; ")
}

var (
	cannotConnect = regexp.MustCompile(`(?i)refused|could not be established|(failed|unable) to (connect|resolve)|no such host|` +
		`ENOTFOUND|not known|connect call failed`)
	hostAndPort     = regexp.MustCompile(`(\b[a-z][a-z0-9.-]*|\b\d+\.\d+\.\d+\.\d+|::1)(?:\]?:|['")]*, (?:port[ =])?)(\d{2,5})\b`)
	needsPrivileges = regexp.MustCompile(`no new privileges|must be owned by uid 0|snap-confine`)
	aboutData       = regexp.MustCompile(`(?i)json|pars|decod|seriali|marshal|schema|magic byte|field|valid|malformed|missing|` +
		`undefined|null|nil |(Key|Index|Type|Value|Attribute)Error|FormatException|unexpected`)
	wantsUUID = regexp.MustCompile(`(?i)(invalid|not a valid|badly formed|pars|must be|expected|cannot|can't|unrecogni[sz]ed).*\b[ug]uid|` +
		`\b[ug]uid\b.*(invalid|not valid|has to be|must|should|pars|format|length)`)
	isUUID     = regexp.MustCompile(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	sourceFile = regexp.MustCompile(`\.(go|py|js|ts|java|kt|rs)$`)
)

// unreached returns the servers that a program complains about, the last one first. A refused connection is over too
// soon to be seen among its sockets.
func unreached(output []string) (all []netpolicy.Server) {
	const enough = 20
	for _, line := range slices.Backward(output) {
		if len(all) >= enough || !cannotConnect.MatchString(line) {
			continue
		}
		for _, found := range hostAndPort.FindAllStringSubmatch(line, -1) {
			if port, err := strconv.ParseUint(found[2], 10, 16); err == nil && !sourceFile.MatchString(found[1]) {
				all = append(all, netpolicy.Guess(netpolicy.Address{Host: found[1], Port: uint16(port)}.Plain(), line))
			}
		}
	}
	return all
}

// cannotResolve has the words of resolvers and clients. One of its groups is the host name.
var cannotResolve = regexp.MustCompile(strings.ReplaceAll(`lookup NAME(?: on \S+:53:|: no such host)|getaddrinfo E[A-Z_]+ NAME|`+
	`(?:UnknownHostException:|DNS (?:lookup|resolution) failed for) NAME|(?:[Ff]ailed to resolve|resolve host|translate host name|server host) ['"]NAME|`+
	`NAME:\d+\W+(?:Errno -[23]\] |ssl:\w+ \[)?(?:Name or service not known|Name does not resolve|Temporary failure in name resolution)`,
	"NAME", `([A-Za-z][\w-]*(?:\.[\w-]+)*)`))

// unresolved returns the host names that a program could not look up.
func unresolved(output []string) (names []string) {
	for _, line := range output {
		for _, found := range cannotResolve.FindAllStringSubmatch(line, -1) {
			if name := cmp.Or(found[1:]...); !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}
