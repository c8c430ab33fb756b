package exec

import (
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/reach"
	"github.com/hopcheck/hopcheck/cmd/live/internal/seal"
)

// account returns the last output of the program, what it did, and the flag that is most likely missing.
func (w *watch) account() string {
	var facts []string
	servers := unreached(w.output)
	for _, server := range w.of.Start.Guard.Outside() {
		facts = append(facts, fmt.Sprintf("connected to %s, outside the test", server))
	}
	for _, server := range w.of.Start.Guard.Missed() {
		servers, facts = append(servers, server), append(facts, fmt.Sprintf("did not reach %s", server))
	}
	for _, port := range slices.Sorted(maps.Keys(w.listens)) {
		facts = append(facts, fmt.Sprint("listened at port ", port))
	}
	text := w.conduct.Text(w.output, facts...)
	if advice := w.advice(servers); advice != "" {
		text += "\n" + advice
	}
	return text
}

func (w *watch) advice(servers []reach.Server) string {
	ports := w.of.Start.Ports
	if !w.of.Start.isolated() && slices.ContainsFunc(w.output, func(line string) bool {
		return strings.Contains(line, "already in use") && ports.S3 > 0 && strings.Contains(line, fmt.Sprint(ports.S3))
	}) {
		return fmt.Sprintf("The test serves S3 at port %d. If the program needs that port, add --s3-port 0", ports.S3)
	}
	if w.of.Start.isolated() && slices.ContainsFunc(w.output, needsPrivileges.MatchString) {
		return "With isolation, a program cannot get more rights, as by sudo or as a snap. If it needs them, add --isolation none"
	}
	for _, s := range servers {
		provided := w.fence != nil && slices.ContainsFunc(w.fence.Provides, func(p reach.Provided) bool {
			return p.Protocol == s.Protocol && s.Protocol != reach.HTTP
		})
		if advice := w.of.Start.adviceFor(s, provided); advice != "" && !(s.Local() && w.listens[s.Port]) {
			return fmt.Sprintf("It seems to need %s: %s", s, advice)
		}
	}
	switch listens := slices.Sorted(maps.Keys(w.listens)); {
	case len(listens) > 0 && len(w.seen.reads) == 0 && w.why == nil && w.of.Hop.Request == "":
		return fmt.Sprintf("If it produces from HTTP requests, add --request 'POST :%d/PATH'", listens[0])
	case w.exits > 0 && len(w.seen.ids) > 0:
		return "If it does not understand the records, say by --record or --input what it expects. For Avro or Protobuf, add --schema FILE"
	}
	return ""
}

// adviceFor says how a program can get a server that it has not reached, or "".
func (s *Start) adviceFor(server reach.Server, provided bool) string {
	const ownDatabase = "start one for tests, put its URL into a variable of the program, and add a --sink that prints the results"
	var text []string
	switch flag := server.Flag(!s.isolated() && server.Local()); {
	case provided && (s.Isolation == seal.OwnNetwork || server.Local() && (s.isolated() || flag == "")):
		return "" // it has failed for another reason
	case server.Protocol == "":
		return ""
	case flag != "" && (!provided || server.Local()):
		text = append(text, "add "+flag)
	case !provided:
		text = append(text, ownDatabase)
	}
	if _, noIP := netip.ParseAddr(server.Host); !server.Local() && (!s.isolated() || s.Isolation == seal.Filter && noIP != nil) {
		text = append(text, "without its own network, the program must take the address from a variable, or use localhost")
	}
	return strings.Join(text, "; ")
}

var (
	cannotConnect = regexp.MustCompile(`(?i)refused|could not be established|(failed|unable) to (connect|resolve)|no such host|` +
		`ENOTFOUND|not known|connect call failed`)
	hostAndPort     = regexp.MustCompile(`(\b[a-z][a-z0-9.-]*|\b\d+\.\d+\.\d+\.\d+|::1)(?:\]?:|['")]*, (?:port[ =])?)(\d{2,5})\b`)
	needsPrivileges = regexp.MustCompile(`no new privileges|must be owned by uid 0|snap-confine`)
	sourceFile      = regexp.MustCompile(`\.(go|py|js|ts|java|kt|rs)$`)
)

// unreached returns the servers that a program complains about, the last one first. A refused connection is over too
// soon to be seen among its sockets.
func unreached(output []string) (all []reach.Server) {
	const enough = 20
	for _, line := range slices.Backward(output) {
		if len(all) >= enough || !cannotConnect.MatchString(line) {
			continue
		}
		for _, found := range hostAndPort.FindAllStringSubmatch(line, -1) {
			if port, err := strconv.ParseUint(found[2], 10, 16); err == nil && !sourceFile.MatchString(found[1]) {
				all = append(all, reach.Guess(reach.Address{Host: found[1], Port: uint16(port)}.Plain(), line))
			}
		}
	}
	return all
}
