package hop

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/internal/run"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/overlay"
	"github.com/hopcheck/hopcheck/sim/s3"
	"github.com/hopcheck/hopcheck/sim/serve"
	"github.com/hopcheck/hopcheck/sim/support/health"
	"github.com/hopcheck/hopcheck/sim/support/staging"
)

// The command cmd/live can run the program of a test on real servers. It starts the test with these environment
// variables, and check.CheckHop reads them.
const (
	// DescribeEnv names a file. CheckHop writes a [HopDescription] there, as JSON, and tests nothing. ScheduleEnv
	// can name a schedule file for it.
	DescribeEnv, ScheduleEnv = "HOPCHECK_DESCRIBE", "HOPCHECK_SCHEDULE"
	// BrokerEnv is the address of a broker. CheckHop runs the program once with this broker, in real time, and
	// then exits.
	BrokerEnv = "HOPCHECK_BROKER"
	// ReplicaEnv is the number of the replica, from 0, and LifeEnv that of its start, from 1.
	ReplicaEnv, LifeEnv = "HOPCHECK_REPLICA", "HOPCHECK_LIFE"
	// ServerEnv and the name of a protocol in capitals is the address of its server: HOPCHECK_SERVER_REDIS.
	ServerEnv = "HOPCHECK_SERVER_"
	// BrokerHost is the host name of further brokers, which listen on 127.0.0.1.
	BrokerHost = "broker.hopcheck"
)

// RunOnRealServers is one life of the program on real servers. It does not return.
func (h Hop) RunOnRealServers(broker string) {
	ports := new(run.PrivatePorts)
	overlay.Everywhere(front{broker, os.Getenv("AWS_ENDPOINT_URL"), ports})
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	say := func(what, detail string) { fmt.Fprintln(os.Stderr, what+":", detail) }
	replica, _ := strconv.Atoi(os.Getenv(ReplicaEnv))
	life, _ := strconv.Atoi(os.Getenv(LifeEnv))
	name := "program"
	h.Run = withHealthCheck(h.Run, h.Health)
	ctx = health.WithSupervisor(ctx, health.Supervisor{Restart: askLiveForRestart})
	if os.Getenv(staging.Env) == staging.Relay {
		name = "relay"
		replica = 0
		h.Run = h.Relay
	}
	env := scenario.Env{
		Incarnation: scenario.Incarnation(engine.NewIncarnation(name, replica, life, 0)),
		OnEnd:       func(func()) {},             // a process closes everything when it ends
		Objects:     s3.Client("http://objects"), // front connects it to the real store
		Call:        run.CallDirectly,
		Notes:       scenario.Notes{Alert: say, Report: func(op string, _ []model.Count, note string) { say(op, note) }},
	}
	env = scenario.WithOwnPorts(env, ports.Dial)
	overlay.Hosts(func(uint64) string { return env.Instance })
	if err := h.Run(scenario.WithEnv(ctx, env)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// askLiveForRestart signals the process of the command `live` that has started this one, and that leads its process group.
func askLiveForRestart() {
	_ = syscall.Kill(syscall.Getpgrp(), health.RestartSignal) // without that process, this one is killed
}

// front is the network of a program on real servers. Every address leads to the server for the protocol that the
// program speaks.
type front struct {
	broker, store string
	ports         *run.PrivatePorts
}

// DialContext implements [overlay.Network].
func (f front) DialContext(_ context.Context, _ uint64, _, address string) (net.Conn, error) {
	_, conn := run.Pipe(serve.Link{Address: address}, func(link serve.Link) {
		var first []byte
		if !greeter(address).Greets {
			first, link.Program = serve.Peek(link.Program)
		}
		link.Dial = func() (net.Conn, error) { return connect(f.route(address, first)) }
		serve.Pass(link)
	})
	return conn, nil
}

// greeter returns the protocol at an address if its server speaks first. A variable may have given the program our own.
func greeter(address string) serve.Protocol {
	usual := serve.Recognize(address, nil).Name
	return serve.Find(func(p serve.Protocol) bool {
		return p.Greets && (p.Name == usual || os.Getenv(ServerEnv+strings.ToUpper(p.Name)) == address)
	})
}

// route returns the address of the server for a connection that begins with these bytes, or "".
func (f front) route(address string, first []byte) string {
	protocol := cmp.Or(greeter(address).Name, serve.Recognize(address, first).Name)
	switch host, port, _ := strings.Cut(address, ":"); {
	case host == BrokerHost:
		return "127.0.0.1:" + port
	case protocol == serve.Kafka:
		return f.broker
	case protocol == serve.S3, protocol == "HTTP": // Env.Objects does not sign its requests
		return strings.TrimPrefix(f.store, "http://")
	}
	return os.Getenv(ServerEnv + strings.ToUpper(protocol))
}

// Listen implements [overlay.Network]. Only the probe of Hop.Health connects there.
func (f front) Listen(_ uint64, network, address string) (net.Listener, error) {
	return f.ports.Listen(network, address)
}

// connect connects to a port of this machine. It uses system calls, because package net would call front.
func connect(address string) (net.Conn, error) {
	_, text, _ := strings.Cut(address, ":")
	port, err := strconv.Atoi(text)
	if err != nil {
		return nil, err
	}
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, os.NewSyscallError("socket", err)
	}
	f := os.NewFile(uintptr(fd), address)
	defer f.Close()
	if err := syscall.Connect(fd, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		return nil, os.NewSyscallError("connect", err)
	}
	return net.FileConn(f)
}
