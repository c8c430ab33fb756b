package netpolicy

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/host/sockets"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
)

// Decide says what happens to a connection at its stage.
func (r *Run) Decide(c Connection) Decision {
	if c.Unread != "" {
		r.end("the test cannot see where a process of the program connects: " + c.Unread + ". To test it without that check, add --isolation none")
		return Decision{Do: Refuse}
	}
	q := r.question(c)
	if c.Datagram {
		return Decision{Do: q.forDatagrams()}
	}
	if c.To.unix() {
		if do, decided := q.atUnixSocket(); decided {
			return Decision{Do: do}
		}
	} else if c.Stage == Dialed && (c.To.Port == 0 || c.To.Port == dns || q.real.Local() && q.own()) {
		return Decision{Do: Leave}
	}
	if q.dispensable() {
		r.sayOnce("refused", q.server, "connections to %s are refused, and the test goes on", q.server)
		return Decision{Do: Refuse}
	}
	if c.Stage == Encrypted && q.among(q.Allow) { // it is to pass with its own TLS, so only the server can say what it is
		q = q.probed()
	}
	// It may be the user's own MySQL, at another port. At a Unix socket, the server's greeting will show that.
	if c.Stage == Silent && q.server.Protocol == "" && !c.served() && (q.Migrates || !q.among(q.Allow)) {
		q.server.Protocol = q.greeter().Protocol
	}
	d := Decision{Key: q.ours(), Real: q.real}
	if d.Do = q.action(d.Key != ""); d.Do == Pass && web(q.server.Protocol) && d.Key == "" {
		d.Key = q.provided(q.atUsual).Key
	}
	if d.Do == Pass && q.forbidden() {
		return Decision{Do: Refuse}
	}
	d.MayDial = d.Do == Pass && (q.allowed() || q.awaitsGreeting())
	return d
}

const dns = 53

// forDatagrams drops them without ending the test: they are metrics and logs, and a program cannot rely on their arrival.
func (q question) forDatagrams() Action {
	_, noFile := os.Stat(q.To.Host)
	getsTrueError := strings.HasPrefix(q.To.Host, "/") && noFile != nil
	if q.To.Port == dns || getsTrueError || q.allowed() || q.To.unix() && q.Listens(q.To) {
		return Leave
	}
	return Refuse
}

func (q question) own() bool { return q.ownsPort(q.real.Port) || q.Listens(q.real) }

func (q question) serverSpeaksFirst() bool {
	return Named(q.server.Protocol).Greets || q.greets(q.real)
}

// closed reports whether a port of this machine is to refuse, as it would without the test. At first, each port accepts,
// because the program may want Kafka there. If a script only checks whether its own server is up, that misleads it. So
// the port refuses from the next start on, unless the program has gone on to use a server of the test there.
func (q question) closed() bool {
	return q.real.Local() && !q.real.unix() && !q.Checked && has(q.Guard, &q.unused, q.here()) && q.ours() == "" && q.provided(q.atUsual).Key == "" &&
		len(sockets.AtPort(os.Getpid(), q.real.Port)) == 0
}

// here returns the address of a server of this machine, without the differences between its IP addresses.
func (q question) here() Address {
	if q.real.unix() {
		return q.real
	}
	return Address{Port: q.real.Port}
}

// dispensable reports whether the server is refused without ending the test.
func (q question) dispensable() bool {
	// A name is resolved only once no first bytes can come that show another host at that IP address.
	resolve := q.Stage != Dialed || q.serverSpeaksFirst()
	named := slices.ContainsFunc(q.Refuse, q.is) || resolve && q.among(q.Refuse)
	isUsual := slices.ContainsFunc(dispensable, q.is) || desktopSocket.MatchString(q.To.Host)
	return named || isUsual && q.ours() == "" && !q.allowed()
}

// action has the rules for each stage. ours says that the test has a server for the connection.
func (q question) action(ours bool) Action {
	kind := Named(q.server.Protocol)
	passes := func() bool { return !ours && (q.allowed() || q.onlyMisses()) } // it can take milliseconds
	switch q.Stage {
	case Dialed: // any protocol may be at the ports of HTTP, but Kafka is not at that of a database
		switch greets := q.serverSpeaksFirst(); {
		case q.closed():
			return Refuse
		case (greets || q.real.Local() && kind.Ports != nil && kind.Name != HTTP) && passes():
			return Pass
		case ours && kind.Greets:
			q.replaced()
			return Replace
		case ours || !greets:
			return Look
		}
	case Silent:
		switch {
		case ours && kind.Greets:
			q.replaced()
			return Replace
		case ours:
			return Look
		case passes() || q.awaitsGreeting():
			return Pass
		}
		return Refuse // unless it speaks after all
	case Encrypted:
		switch {
		case q.server.Protocol == HTTP && !q.allowed(): // it may be S3 or a schema registry, also at a free port of this machine
			return Look
		case (q.server.Protocol != "" || q.among(q.Allow)) && passes():
			return Pass
		case q.server.Protocol != http2:
			return Look
		}
	case Distrusted:
		return q.distrusted()
	case Spoke:
		switch {
		case ours:
			q.replaced()
			return Replace
		case passes():
			return Pass
		}
	case Absent, Empty:
		q.unserved(q.Stage == Absent || !ours && !passes())
		return Refuse
	case Passing:
		q.learn(q.real, q.Protocol, q.Greeted)
		q.passed()
		return Pass
	}
	q.refused()
	return Refuse
}

// distrusted handles a program that has refused our certificate. Replace lets the run try other ways to trust it.
func (q question) distrusted() Action {
	if q.miss(q.server); q.ours() != "" || q.Retries {
		return Replace
	}
	if q.server.Protocol == "" {
		lines := []string{
			fmt.Sprintf("%s uses TLS for %s, and does not trust the CA of the test. So the protocol cannot be seen, and the "+
				"connection was refused", q.who(), q.server),
			"  if it is Kafka, let the program trust the file $HOPCHECK_CA_FILE",
		}
		if flag := Guess(q.server.Address, "").Flag(false); flag != "" {
			lines = append(lines, "  if it is a web service, do that too, and add "+flag)
		}
		q.end(append(lines, "  to let it reach the real server, add --allow "+q.server.Address.String())...)
		return Refuse
	}
	if q.server.Protocol == HTTP && q.onlyMisses() {
		q.unserved(true)
		return Refuse
	}
	q.refused()
	return Refuse
}

// unserved notes a connection that has ended without a server. missed says that the program may need that server.
func (q question) unserved(missed bool) {
	if q.real.Local() && (!q.real.unix() || q.Vacant && q.Stage == Absent) {
		note(q.Guard, &q.unused, q.here())
	}
	if missed {
		q.miss(q.server)
	}
	if q.Waited {
		q.sayOnce("waited", q.server, "the program has connected to %s, and sent nothing. If it has waited for a greeting, "+
			"as from MySQL, add --allow %s", q.server, q.server.Address)
	}
}

// Saw judges a connection that a program without a filter has already made. Its protocol is only a guess.
func (r *Run) Saw(to Address) {
	q := r.question(Connection{To: to})
	const stopped = "the program connects to %s, %s, so it was stopped. It may have read or written something there. %s"
	switch {
	case q.real.Local() && q.own():
	case q.server.Protocol == serve.Kafka:
		r.end(fmt.Sprintf(stopped, to, "which is not the broker of this test", "Let it take the address from the variable "+
			"KAFKA_BOOTSTRAP_SERVERS, or use a free port of localhost and --kafka-port"))
	case q.ours() != "":
		r.end(fmt.Sprintf(stopped, q.server, "which is not that of this test", "Let it take the address from a variable, or add --allow "+to.String()))
	case q.allowed():
		q.passed()
	case !q.dispensable():
		r.end(fmt.Sprintf(stopped, q.server, "outside the test", "Unless that is Kafka, you can add --allow "+to.String()))
	}
}
