package reach

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"net/rpc"
	"os"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/seal"
	"github.com/hopcheck/hopcheck/sim/serve"
)

// Connection is what is known of a connection so far.
type Connection struct {
	To      Address // an IP address or a path
	Unread  string  // why To could not be read
	Command bool    // it is from --sink or --reset
	Stage   Stage

	// From its first bytes.
	Protocol string
	Named    string  // the host, as TLS or HTTP names it
	Target   Address // the server behind To, if that is a proxy for HTTP
	Greeted  bool    // the server has spoken first
}

// Stage says how far a connection has come.
type Stage int

// The stages.
const (
	Dialed     Stage = iota // the program waits in connect
	Silent                  // it has sent nothing for a second
	Unanswered              // and then nothing either
	Encrypted               // it has begun TLS
	Distrusted              // and has refused our certificate
	Spoke                   // its first bytes are known
	Absent                  // the real server has not accepted
	Passing                 // the real server has accepted, and the first byte is about to pass
)

// Action is what happens to a connection.
type Action int

// The actions.
const (
	Refuse  Action = iota
	Leave          // the system makes the connection as usual
	Look           // wait for more, and ask again
	Replace        // a server of the test gets it
	Pass           // the real server gets it
)

// Decision is the answer to a [Connection].
type Decision struct {
	Do Action
	// Key is the server of the test. With Pass, it gets the connection if the real one does not accept.
	Key string
	// Real is the address to dial.
	Real Address
}

// Provided is a server of the test.
type Provided struct {
	Key      string
	Protocol string
	// Hosts are the addresses for which a web service stands. Other servers stand for all that speak their protocol.
	Hosts []Address
	// Usual is the port of localhost at which the program expects it, or 0.
	Usual uint16
}

// Run decides the connections of one run.
type Run struct {
	*Guard
	Provides []Provided
	// Direct are the Unix sockets at which commands reach servers of the test.
	Direct []string
	// Keeper has the run's own network, or is nil.
	Keeper *seal.Keeper
	// Listens reports whether a process of the run listens at a port or a path of this machine.
	Listens func(Address) bool
	// Retries says that the run is repeated with more ways to trust our CA, if the program refuses that.
	Retries bool
}

// Serve answers routers at the path of a socket, until end is called.
func (r *Run) Serve(socket string) (end func(), err error) {
	server := rpc.NewServer()
	if err := server.RegisterName("Run", remote{r}); err != nil {
		return nil, err
	}
	l, err := net.Listen("unix", socket)
	if err != nil {
		return nil, err
	}
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go server.ServeConn(conn)
		}
	}()
	return func() { _ = l.Close() }, nil
}

// remote has the method that routers call.
type remote struct{ run *Run }

func (r remote) Decide(c Connection, d *Decision) error {
	*d = r.run.Decide(c)
	return nil
}

// question is a connection, and what follows from its address.
type question struct {
	*Run
	Connection
	real   Address // with the host name that the program has looked up, if that is known
	server Server  // what the user knows it by. Its protocol may be a guess
}

func (r *Run) question(c Connection) question {
	q := question{Run: r, Connection: c, real: c.To}
	if ip, err := netip.ParseAddr(c.To.Host); err == nil && r.Keeper != nil {
		if q.real.Host = cmp.Or(r.Keeper.NameOf(ip), c.To.Host); ip == seal.Own {
			q.real.Host = "127.0.0.1"
		}
	}
	q.server.Address = cmp.Or(c.Target, q.real)
	if q.server.Address == c.To && !c.To.Local() { // without its own network, a run sees no look-ups
		q.server.Host = cmp.Or(c.Named, c.To.Host)
	}
	q.server.Protocol = cmp.Or(c.Protocol, q.guess())
	if c.Stage == Encrypted || c.Stage == Distrusted { // TLS says only "HTTP" for S3 and a schema registry
		if known := r.protocolAt(q.real); amazonS3.MatchString(q.server.Host) {
			q.server.Protocol = serve.S3
		} else if web(known) {
			q.server.Protocol = known
		}
	}
	return q
}

// guess returns the protocol of a server before it is seen, or "".
func (q question) guess() string {
	usual := q.provided(func(p Provided) bool { return q.atUsual(p) && !web(p.Protocol) })
	return cmp.Or(q.protocolAt(q.real), usual.Protocol, q.protocolInVariables(q.real), Guess(q.real, "").Protocol)
}

func (q question) atUsual(p Provided) bool { return q.real.Plain() == Address{"localhost", p.Usual} }

func (q question) provided(fits func(Provided) bool) Provided {
	if i := slices.IndexFunc(q.Provides, fits); i >= 0 {
		return q.Provides[i]
	}
	return Provided{}
}

// ours returns the key of the test's server that stands for this one, or "". Only --brokers leads to another Kafka.
func (q question) ours() string {
	protocol := q.server.Protocol
	if q.Target != (Address{}) || protocol != serve.Kafka && q.among(q.Allow) {
		return ""
	}
	byHost := q.provided(func(p Provided) bool {
		return (web(protocol) || protocol == "" && q.Stage != Spoke) && slices.ContainsFunc(p.Hosts, q.is)
	})
	byProtocol := q.provided(func(p Provided) bool { return p.Protocol == protocol && protocol != HTTP })
	return cmp.Or(byHost.Key, byProtocol.Key)
}

// is reports whether a rule names the server, by any name that is known for it.
func (q question) is(rule Address) bool {
	if q.Target != (Address{}) {
		return rule.covers(q.Target)
	}
	return rule.covers(q.real) || q.Named != "" && rule.covers(Address{q.Named, q.real.Port})
}

// among is like is, and also resolves the names in rules if only an IP address is known.
func (q question) among(rules []Address) bool {
	return slices.ContainsFunc(rules, q.is) ||
		q.Target == (Address{}) && slices.ContainsFunc(rules, func(rule Address) bool { return q.resolvesTo(rule, q.real) })
}

// passes returns why the program may reach the real server, or "".
func (q question) passes() string {
	switch {
	case q.among(q.Allow):
		return "you have allowed it"
	case q.server.Local():
		return "it is on this machine"
	case q.Command:
		return "it is for a command of yours"
	case q.OwnDatabase && q.among(q.inVariables()):
		return "a variable names it, and there is a --sink or --reset"
	}
	return ""
}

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
