package sim

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/run"
	"github.com/hopcheck/hopcheck/sim/overlay"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/s3"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/serve"
)

// The command cmd/live can run the program of a test on real servers. It starts the test with these environment
// variables, and [CheckHop] reads them.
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

// HopDescription is what [CheckHop] finds out about a program in runs without faults: see [DescribeEnv].
type HopDescription struct {
	Name     string
	Topics   []Topic
	Groups   []string
	Replicas int
	Claims   []Claim
	Delivery props.Delivery
	Ordered  bool
	Schedule schedule.Schedule `json:",omitzero"` // an empty one cannot be read back
	Traffic  Traffic
	Without  []string
	Hangs    bool `json:",omitempty"` // see [Hang]
	IDs      int  // how many were given out
	// Requested are the faults in [Hop].With. An earlier release sets and reads only Hangs.
	Requested []string `json:",omitempty"`
	// Services are those of the hop as JSON, by their protocols.
	Services map[string]json.RawMessage
	// Holdings are as in [FoundHop]. Doubt is set if a run without faults lacks a record that the others have.
	Holdings []props.Holding
	Doubt    string

	// If one of these is set, the fields above are not. Calls is how often the test calls CheckHop, if that is more
	// than once. NotTested is the text of an [ErrNotTested].
	Calls     int
	NotTested string
}

// World returns a world that can judge runs on real servers. It does not have the program, so it cannot run.
func (d HopDescription) World() World {
	h := Hop{Claims: d.Claims, Replicas: d.Replicas, Without: d.Without, requested: d.Requested}
	if d.Hangs {
		h.requested = including(h.requested, Hang)
	}
	w := h.Draft(d.Name)
	w.Topics, w.Groups = d.Topics, d.Groups
	w.Naming = NamingBy(rows.Reader{Count: d.IDs, Small: d.IDs > 0})
	w.Drained = drained(d.Groups, d.Delivery.Topic, d.Delivery.Reads)
	if d.Delivery.Rest > 0 {
		w.Drained, w.Rest = func(*model.View) bool { return true }, engine.Patience{Long: d.Delivery.Rest}.Full()
	}
	if len(d.Delivery.With) > 0 {
		w.Classify = input.Classify
	}
	judge := delivery{Delivery: d.Delivery, holdings: d.Holdings, ordered: d.Ordered, doubt: d.Doubt}
	if d.Holdings == nil { // the test was built with an earlier release
		judge.holdings = d.Delivery.Account(new(model.History)).Sinks
	}
	if len(judge.Claims) == 0 {
		judge.Claims = claimNames(d.Claims)
	}
	judge.claim(&w)
	w.hop.referee = &referee{delivery: judge}
	w.Closing = func(h *model.History) []model.Event { return []model.Event{judge.Note(h)} }
	return w.Synced()
}

// describing counts the calls of describe.
var describing int

// describe writes a [HopDescription]. On real servers only the first call of CheckHop runs, so a second one must not
// be described in its place.
func (h Hop) describe(t *testing.T, path string) {
	t.Helper()
	var err error
	if describing++; describing > 1 {
		err = HopDescription{Calls: describing}.write(path)
	} else if w, d, why := h.find(t); why == nil {
		err = h.write(t, path, w, d)
	} else if err = why; errors.Is(why, ErrNotTested) {
		err = errors.Join(why, HopDescription{NotTested: why.Error()}.write(path))
	}
	if err != nil {
		t.Fatal(err)
	}
}

func (d HopDescription) write(path string) error {
	text, err := json.Marshal(d)
	if err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o600)
}

// write describes the hop in a file.
func (h Hop) write(t *testing.T, path string, w World, d delivery) error {
	if h.Pipeline != nil {
		return errors.New("the test has Hop.Pipeline: name the binaries under `programs:` in hopcheck.yaml, and run `live exec`")
	}
	if h.Request != "" || h.Relay != nil {
		return errors.New("the program uses Hop.Request or Hop.Relay: test its binary by `live exec --request` or `--relay`")
	}
	if len(h.Rules) > 0 {
		return errors.New("the program has Hop.Rules: test its binary by `live exec --rule`")
	}
	if d.Rest > 0 && h.Rest == 0 {
		d.Rest = max(realRest.Long, w.Rest.Short)
	}
	if len(h.Servers)+len(h.Fakes)+len(h.Formats) > 0 {
		return errors.New("the program uses Hop.Servers, Hop.Fakes or Hop.Formats, which only a simulation has")
	}
	for _, sink := range d.sinks() {
		served := slices.ContainsFunc(d.holdings, func(h props.Holding) bool { return h.Sink == sink && h.Database })
		if kind, _ := props.SplitSink(sink); !served && sink != "objects" && kind != props.TopicSink {
			return fmt.Errorf("the program writes to %s, which only a simulation sees", sink)
		}
	}
	about := HopDescription{
		Name: w.Name, Topics: w.Topics, Groups: w.Groups, Replicas: w.Processes[0].Replicas, Claims: h.Claims, Without: h.Without,
		Requested: w.hop.requested, Hangs: slices.Contains(w.hop.requested, Hang),
		Delivery: d.Delivery, Ordered: d.ordered, Schedule: schedule.Schedule{World: w.Name, Seed: 1}, IDs: w.Rows.Count,
		Holdings: d.holdings, Doubt: d.lostAtOnePace(),
	}
	var err error
	about.Services = make(map[string]json.RawMessage)
	for _, s := range h.Services {
		if about.Services[s.Protocol()], err = json.Marshal(s); err != nil {
			return fmt.Errorf("describing %s: %w", s.Protocol(), err)
		}
	}
	if saved := os.Getenv(ScheduleEnv); saved != "" {
		if about.Schedule, err = schedule.Load(saved); err != nil {
			return err
		}
	}
	calm, _, err := pacesFor(w, about.Schedule)
	if err != nil {
		return err
	}
	runs, err := calm.play(simulated(t, about.Schedule.Seed), UsualPace, BacklogPace, SlowPace)
	if err != nil {
		return err
	}
	about.Delivery.Reference = d.Learn(runs...)
	if about.Traffic, err = w.Draw(about.Schedule); err != nil {
		return err
	}
	return about.write(path)
}

// live is one life of the program on real servers. It does not return.
func (h Hop) live(broker string) {
	overlay.Everywhere(front{broker, os.Getenv("AWS_ENDPOINT_URL")})
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	say := func(what, detail string) { fmt.Fprintln(os.Stderr, what+":", detail) }
	replica, _ := strconv.Atoi(os.Getenv(ReplicaEnv))
	life, _ := strconv.Atoi(os.Getenv(LifeEnv))
	env := Env{
		Incarnation: Incarnation(engine.NewIncarnation("program", replica, life, 0)),
		OnEnd:       func(func()) {},             // a process closes everything when it ends
		Objects:     s3.Client("http://objects"), // front connects it to the real store
		Call:        run.CallDirectly,
		Notes:       Notes{Alert: say, Report: func(op string, _ []model.Count, note string) { say(op, note) }},
	}
	overlay.Hosts(func(uint64) string { return env.Instance })
	if err := h.Run(context.WithValue(ctx, envKey{}, env)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// front is the network of a program on real servers. Every address leads to the server for the protocol that the
// program speaks.
type front struct{ broker, store string }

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

// Listen implements [overlay.Network]. Nothing connects there, which is enough for a health port.
func (f front) Listen(_ uint64, network, address string) (net.Listener, error) {
	return run.ListenUnreachable(network, address)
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
