package engine

import (
	"net"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/servers/boundary"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file carries out the fault broker. The state of the cluster follows from the list of [Down] and the time, so all processes
// agree on it.

// The times of Apache Kafka, with its defaults.
const (
	// noticedAfter is broker.session.timeout.ms. For so long, the cluster still counts on a broker that has crashed or is frozen.
	noticedAfter = 9 * time.Second
	// closesAfter is for how long a broker that stops still answers.
	closesAfter = 5 * time.Second
	// catchesUpIn is the time from its return until it gets its partitions and groups back. It then needs loadsIn to read their offsets.
	catchesUpIn, loadsIn = 5 * time.Second, time.Second
	// commitTimeout is offsets.commit.timeout.ms.
	commitTimeout = 5 * time.Second
)

// failBroker lets the broker of the crossing fail. A real cluster is left to the supervisor.
func (c *Crossing) failBroker(run Faults, f schedule.Fault) {
	nodes, now, node := c.Life.Brokers(), run.Now(), max(c.Node, 0)
	switch {
	case nodes == 0:
	case f.Action.Code == schedule.Rolls:
		turn := f.Action.For / time.Duration(nodes)
		for i := range nodes {
			from := now + time.Duration(i)*turn
			run.TakeDown(Down{Mode: schedule.Stops, Node: (node + i) % nodes, From: from, Until: from + turn*2/3})
		}
	default:
		run.TakeDown(Down{Mode: f.Action.Code, Node: node, From: now, Until: now + f.Action.For})
	}
}

func (d Down) isOfBroker() bool {
	return d.Mode == schedule.Stops || d.Mode == schedule.Crashes || d.Mode == schedule.Freezes
}

// takeover returns when another broker takes over, and when that ends. Both are the same if the broker is back before.
func (d Down) takeover() (from, until time.Duration) {
	if from = d.From; d.Mode != schedule.Stops {
		from += noticedAfter
	}
	if from >= d.Until {
		return d.Until, d.Until
	}
	return from, d.Until + min(catchesUpIn, (d.Until-d.From)/4)
}

// isSilent reports whether a broker answers no request at some time.
func (d Down) isSilent(now time.Duration) bool {
	from := d.From
	if d.Mode == schedule.Stops {
		from += closesAfter
	}
	return d.isOfBroker() && from <= now && now < d.Until
}

// nodesAt returns the states of so many brokers.
func nodesAt(brokers int, downs []Down, now time.Duration) []boundary.Node {
	if brokers == 0 {
		return nil
	}
	nodes := make([]boundary.Node, brokers)
	for _, d := range downs {
		from, until := d.takeover()
		switch node := &nodes[d.Node]; {
		case !d.isOfBroker() || from == until || now < from:
		case now < until:
			node.Replaced, node.Unlisted = true, node.Unlisted || d.isSilent(now)
			node.Moves++
		default:
			node.Moves += 2
		}
	}
	return nodes
}

// ShowBrokers gives a life the cluster that the fault broker needs. state returns [Faults.Downs] and [Faults.Now], on any goroutine.
func ShowBrokers(l *boundary.Life, prefix string, state func() ([]Down, time.Duration)) {
	l.ShowBrokers(schedule.ClusterSize, prefix, func(node int) error {
		downs, now := state()
		if !slices.ContainsFunc(downs, func(d Down) bool { return d.Node == node && d.isSilent(now) && d.Mode != schedule.Freezes }) {
			return nil
		}
		time.Sleep(longestRefusedDial) // or a client that dials again at once would stop virtual time
		return RefusedDial("tcp")
	})
}

// RefusedDial returns the error of a connection to a closed port.
func RefusedDial(network string) error {
	return &net.OpError{Op: "dial", Net: network, Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
}

// meetSilence does to a request or a response what its broker does while it is gone. It reports whether the crossing has to wait.
func (c *Crossing) meetSilence(run Faults, downs []Down) (waits bool) {
	now := run.Now()
	i := slices.IndexFunc(downs, func(d Down) bool { return d.Node == c.Node && d.isSilent(now) })
	if i < 0 {
		return false
	}
	d := downs[i]
	if d.Mode == schedule.Freezes {
		if from, until := d.takeover(); from == until || c.Answer() {
			return run.Delay(schedule.Fault{Action: schedule.Action{Do: schedule.Delay, For: d.Until - now}})
		}
		c.Lag = d.Until - now // the request has no effect: when the broker wakes up, another one has taken over
	}
	c.verdict = boundary.Verdict{Do: boundary.Lose}
	return false
}

// meetCoordinator refuses a request about a group or a transaction if its broker does not coordinate that now.
func (c *Crossing) meetCoordinator(downs []Down, now time.Duration) {
	key := c.coordinated()
	if key == "" || c.Node == boundary.NoNode {
		return
	}
	home := c.Life.Home(key, 0)
	isLoading := func(d Down) bool {
		from, until := d.takeover()
		return d.isOfBroker() && d.Node == home && from < until && until <= now && now < until+loadsIn
	}
	switch {
	case c.Cluster.Serving(home, 0) != c.Node:
		c.verdict = boundary.Verdict{Do: boundary.Answer, Code: kerr.NotCoordinator.Message}
	case c.Event.Op != "Heartbeat" && slices.ContainsFunc(downs, isLoading): // a heartbeat succeeds meanwhile
		c.verdict = boundary.Verdict{Do: boundary.Answer, Code: kerr.CoordinatorLoadInProgress.Message}
	}
}

// coordinated returns the group or the transactional ID whose coordinator must get the request, or "".
func (c *Crossing) coordinated() string {
	switch c.Event.Op {
	case "InitProducerID", "AddPartitionsToTxn", "AddOffsetsToTxn", "EndTxn":
		return c.Event.TxnID
	default:
		return c.Event.Group
	}
}

// awaitReplica holds back the response to a write for as long as the cluster counts on a broker that does not copy it. The write is
// applied, even if its time runs out before.
func (c *Crossing) awaitReplica(downs []Down, now time.Duration) {
	patience, timedOut := commitTimeout, kerr.CoordinatorNotAvailable
	if req, ok := c.Request.(*kmsg.ProduceRequest); ok && !c.trustsLeader() {
		patience, timedOut = time.Duration(req.TimeoutMillis)*time.Millisecond, kerr.RequestTimedOut
	} else if c.Event.Kind != model.Request || !c.Event.CommitsOffsetsAtOnce() {
		return
	}
	for _, d := range downs {
		if noticed, _ := d.takeover(); d.isSilent(now) && now < noticed {
			if c.Lag = min(noticed-now, patience); noticed-now > patience {
				c.TimesOut = timedOut.Message
			}
		}
	}
}
