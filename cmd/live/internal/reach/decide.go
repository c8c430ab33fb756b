package reach

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/serve"
)

// Decide says what happens to a connection at its stage.
func (r *Run) Decide(c Connection) Decision {
	if c.Unread != "" {
		r.end("the test cannot see where a process of the program connects: " + c.Unread + ". To test it without that check, add --isolation none")
		return Decision{Do: Refuse}
	}
	q := r.question(c)
	if c.To.unix() && c.Stage == Dialed {
		return Decision{Do: q.unixSocket()}
	}
	const dns = 53
	if c.Stage == Dialed && (c.To.Port == 0 || c.To.Port == dns || q.real.Local() && q.own()) {
		return Decision{Do: Leave}
	}
	if q.dispensable() {
		r.sayOnce("refused", q.server, "connections to %s are refused, and the test goes on. To let them pass, add --allow %s", q.server, q.server.Address)
		return Decision{Do: Refuse}
	}
	d := Decision{Key: q.ours(), Real: q.real}
	if d.Do = q.action(d.Key != ""); d.Do == Pass && web(q.server.Protocol) && d.Key == "" {
		d.Key = q.provided(q.atUsual).Key
	}
	return d
}

func (q question) own() bool { return q.ownsPort(q.real.Port) || q.Listens(q.real) }

// dispensable reports whether the server is refused without ending the test.
func (q question) dispensable() bool {
	return !q.Command && (q.among(q.Refuse) || slices.ContainsFunc(dispensable, q.is) && q.ours() == "" && q.passes() == "")
}

// action has the rules for each stage. ours says that the test has a server for the connection.
func (q question) action(ours bool) Action {
	kind := kindNamed(q.server.Protocol)
	passes := !ours && !q.To.unix() && q.passes() != ""
	switch q.Stage {
	case Dialed: // any protocol may be at the ports of HTTP, but Kafka is not at that of a database
		switch greets := kind.greets || q.greets(q.real); {
		case passes && (greets || q.real.Local() && kind.name != "" && kind.name != HTTP):
			return Pass
		case ours || !greets:
			return Look
		}
	case Silent:
		switch {
		case ours:
			return Look
		case passes:
			return Pass
		}
		return Refuse // unless it speaks after all
	case Encrypted:
		switch {
		case passes && (q.server.Protocol != "" || q.among(q.Allow)):
			return Pass
		case q.server.Protocol != http2:
			return Look
		}
	case Distrusted:
		if q.miss(q.server); ours || q.Retries {
			return Replace
		}
		if q.server.Protocol == "" {
			q.end(fmt.Sprintf("the program uses TLS for %s, and does not trust the CA of the test. So the protocol cannot be seen, and "+
				"it was refused. If that is Kafka, let it trust the file $HOPCHECK_CA_FILE. Otherwise add --allow %[1]s", q.server))
			return Refuse
		}
	case Spoke:
		switch {
		case ours:
			q.replaced()
			return Replace
		case passes:
			return Pass
		}
	case Absent:
		q.miss(q.server)
		return Refuse
	case Passing:
		q.learn(q.real, q.Protocol, q.Greeted)
		q.passed()
		return Pass
	}
	q.refused()
	return Refuse
}

// unixSocket decides by the path alone. Such sockets can carry files and credentials, so we stand between only to replace.
func (q question) unixSocket() Action {
	path := q.To.Host
	_, missing := os.Stat(path)
	switch {
	case q.Keeper != nil && strings.Contains(path, "/nscd/"): // it would look up names outside of the run
		return Refuse
	case systemSocket.MatchString(path), q.Command && slices.Contains(q.Direct, path), q.Listens(q.To):
		return Leave
	case q.dispensable():
		return Refuse
	case q.ours() != "":
		return Look
	case missing != nil:
		q.miss(q.server)
	case engineSocket.MatchString(path) && !q.Command && !q.among(q.Allow):
		q.end(fmt.Sprintf("the program connects to %s, and was refused: the test cannot see what a container reaches. If the program "+
			"runs in a container, add --isolation none. If it only uses containers, add --allow %[1]s", path))
		return Refuse
	default:
		q.passed()
	}
	return Leave
}

// Saw judges a connection that a program without a filter has already made. Its protocol is only a guess. So a server
// of this machine counts as foreign unless its port, a variable or a flag says what it is.
func (r *Run) Saw(to Address) {
	q := r.question(Connection{To: to})
	known := !to.Local() || q.server.Protocol != "" || q.among(q.Allow) || slices.ContainsFunc(q.inVariables(), q.is)
	const stopped = "the program connects to %s, %s, so it was stopped. It may have read or written something there. %s"
	switch {
	case q.real.Local() && q.own():
	case q.server.Protocol == serve.Kafka:
		r.end(fmt.Sprintf(stopped, to, "which is not the broker of this test", "Let it take the address from the variable "+
			"KAFKA_BOOTSTRAP_SERVERS, or use a free port of localhost and --kafka-port"))
	case q.ours() != "":
		r.end(fmt.Sprintf(stopped, q.server, "which is not that of this test", "Let it take the address from a variable, or add --allow "+to.String()))
	case known && q.passes() != "":
		q.passed()
	case !q.dispensable():
		r.end(fmt.Sprintf(stopped, q.server, "outside the test", "Unless that is Kafka, you can add --allow "+to.String()))
	}
}
