package program

import (
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/pgrun"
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
	// Env are variables for the program, NAME=VALUE. Here and in With, {address}, {host} and {port} stand for the listener.
	Env []string `json:"env,omitempty"`
	// Match is a regular expression. With replaces it in the arguments and variables that the program has already.
	Match string `json:"match,omitempty"`
	With  string `json:"with,omitempty"`
	// Usual is a port that programs have in their source. The switchboard listens there, if it is free.
	Usual string `json:"usual,omitempty"`
	// Registry is set if the server is a schema registry.
	Registry *registry.Remote `json:"registry,omitempty"`
}

// protocols serve one connection to a [Front].
var protocols = map[string]func(Front, serve.Link){
	"bytes": func(_ Front, l serve.Link) { serve.Relay(l) },
	"HTTP":  func(_ Front, l serve.Link) { serve.HTTP(l.Decrypted()) },

	"HTTP proxy":   func(_ Front, l serve.Link) { serve.HTTPProxy(l) },
	proxy.Protocol: servePostgres,
	redis.Protocol: func(_ Front, l serve.Link) { redis.Proxy(l.Decrypted()) },
	serve.Registry: func(_ Front, l serve.Link) { serve.Pass(l.Decrypted()) },
}

// DistrustedFront names the report that a program has refused the certificate of a [Front].
const DistrustedFront = "distrusted-front"

// openFronts listens for the program, and returns the arguments and the environment with which it finds the listeners.
func (c Command) openFronts(env sim.Env, own []string) (args, variables []string, err error) {
	args = slices.Clone(c.Args)
	for _, f := range c.Fronts {
		address, err := c.open(env, f)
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
		if f.Protocol == proxy.Protocol && !c.Test {
			args, own = pgrun.Redirect(args, own, address)
		}
		for _, v := range f.Env {
			variables = append(variables, fill(v))
		}
		if c.Test {
			variables = append(variables, sim.ServerEnv+strings.ToUpper(f.Protocol)+"="+address)
		}
	}
	return args, append(own, variables...), nil
}

// open serves a front until this process ends, and returns its address.
func (c Command) open(env sim.Env, f Front) (string, error) {
	protocol, reader := protocols[f.Protocol], c.World().Rows
	if protocol == nil {
		return "", fmt.Errorf("no protocol %q", f.Protocol)
	}
	each := func(program net.Conn) {
		protocol(f, serve.Link{
			Program: program, Address: f.Name, Call: env.Call, Rows: reader, TLS: c.TLS(),
			Distrusts: func() { env.Notes.Report(DistrustedFront, nil, "") },
			Dial:      func() (net.Conn, error) { return net.Dial("tcp", f.Server) },
		})
	}
	l, err := net.Listen("tcp", anyPort)
	if err != nil {
		return "", err
	}
	go sockets.Accept(l, each)
	return l.Addr().String(), c.join(f.Usual, func(l net.Listener) { sockets.Accept(l, each) })
}
