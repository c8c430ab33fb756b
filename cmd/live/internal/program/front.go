package program

import (
	"fmt"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/pgrun"
	"github.com/hopcheck/hopcheck/cmd/live/internal/reach"
	"github.com/hopcheck/hopcheck/cmd/live/internal/sockets"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/postgres/proxy"
	"github.com/hopcheck/hopcheck/sim/redis"
	"github.com/hopcheck/hopcheck/sim/registry"
	"github.com/hopcheck/hopcheck/sim/serve"
)

// Front is a listener that each life puts between the program and one of its servers. It is saved in the manifest of
// the run, so it must have no secrets.
type Front struct {
	// Protocol is a key of protocols.
	Protocol string `json:"protocol,omitempty"`
	// Name is the address of the server in histories, which is the same in all runs. Server is where it listens.
	Name   string `json:"name,omitempty"`
	Server string `json:"server"`
	// Unwatched, if set, replaces Server for a [Shell], so that rules see only the requests of the program.
	Unwatched string `json:"-"`
	// Env are variables for the program, NAME=VALUE. Here and in With, {address}, {host} and {port} stand for the listener.
	Env []string `json:"env,omitempty"`
	// Match is a regular expression. With replaces it in the arguments and variables that the program has already.
	Match string `json:"match,omitempty"`
	With  string `json:"with,omitempty"`
	// Usual is a port that programs have in their source. Without isolation, the switchboard listens there if it is free.
	Usual string `json:"usual,omitempty"`
	// Hosts are the addresses for which a web service stands. Only the guard needs them.
	Hosts []reach.Address `json:"-"`
	// Registry is set if the server is a schema registry.
	Registry *registry.Remote `json:"registry,omitempty"`
}

// WebProxy is the protocol of a front that the program takes for its proxy.
const WebProxy = "HTTP proxy"

// protocols serve one connection to a [Front].
var protocols = map[string]func(Front, serve.Link){
	reach.HTTP:     func(_ Front, l serve.Link) { serve.HTTP(l.Decrypted()) },
	WebProxy:       func(_ Front, l serve.Link) { serve.HTTPProxy(l) },
	proxy.Protocol: servePostgres,
	redis.Protocol: func(_ Front, l serve.Link) { redis.Proxy(l.Decrypted()) },
	serve.Registry: func(_ Front, l serve.Link) { serve.Pass(l.Decrypted()) },
}

// DistrustedFront names the report that a program has refused the certificate of a [Front].
const DistrustedFront = "distrusted-front"

// Key is its name for a [reach.Router].
func (f Front) Key() string {
	if f.Protocol == reach.HTTP {
		return reach.HTTP + " " + f.Name
	}
	return f.Protocol
}

// openFronts listens for the program, and returns the arguments and the environment with which it finds the listeners.
func (a *access) openFronts(args, own []string) (_, variables []string, err error) {
	args, own = slices.Clone(args), slices.Clone(own)
	for _, f := range a.Fronts {
		address, err := a.openFront(f)
		if err != nil {
			return nil, nil, err
		}
		host, port, _ := net.SplitHostPort(address)
		fill := strings.NewReplacer("{address}", address, "{host}", host, "{port}", port).Replace
		if f.Match != "" {
			match, err := regexp.Compile(f.Match)
			if err != nil {
				return nil, nil, err
			}
			for _, texts := range [][]string{args[1:], own} {
				for i := range texts {
					texts[i] = match.ReplaceAllString(texts[i], fill(f.With))
				}
			}
		}
		if f.Protocol == proxy.Protocol && !a.Test {
			args, own = pgrun.Redirect(args, own, address)
		}
		for _, v := range f.Env {
			variables = append(variables, fill(v))
		}
		if a.Test {
			variables = append(variables, sim.ServerEnv+strings.ToUpper(f.Protocol)+"="+address)
		}
	}
	return args, append(own, variables...), nil
}

// openFront serves a front, and returns its address.
func (a *access) openFront(f Front) (string, error) {
	protocol := protocols[f.Protocol]
	if protocol == nil {
		return "", fmt.Errorf("no protocol %q", f.Protocol)
	}
	link := a.link(f.Name)
	link.Dial = func() (net.Conn, error) { return net.Dial("tcp", f.Server) }
	routed := func(program net.Conn) {
		link := link
		link.Program = program
		protocol(f, link)
	}
	a.router.Servers[f.Key()] = routed
	accept := func(l net.Listener) {
		sockets.Accept(l, func(program net.Conn) {
			if f.Protocol == proxy.Protocol && a.Network == "" && !sockets.SameUser(program) { // the proxy accepts any login
				fmt.Fprintln(os.Stderr, "live: a connection to PostgreSQL is closed: only processes of this user may connect")
				return
			}
			routed(program)
		})
	}
	l, err := a.listen()
	if err != nil {
		return "", err
	}
	go accept(l)
	return l.Addr().String(), a.join(f.Usual, accept)
}

// link returns what all connections to a server have in common.
func (a *access) link(name string) serve.Link {
	return serve.Link{
		Address: name, Call: a.env.Call, Rows: a.World().Rows, TLS: a.TLS(),
		Distrusts: func() { a.env.Notes.Report(DistrustedFront, nil, "") },
	}
}
