package boundary

import (
	"hash/crc32"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/hopcheck/hopcheck/model"
)

// A process sees brokers only through its boundary. So the boundary can show one real broker as several, each with its own address,
// partitions and groups, and can let some of them fail. The real broker keeps all data, and notices nothing.
// docs/decisions/broker.md has the reasons.

// Cluster is what a process finds of Kafka at one moment. The zero value is the real cluster, as it is.
type Cluster struct {
	// Nodes are the brokers that stand for the real one: see [Life.ShowBrokers].
	Nodes []Node
	// Away are partitions that no broker serves.
	Away []Away
}

// Node is the state of a broker. Its ID is its index in Cluster.Nodes.
type Node struct {
	// Replaced says that other brokers lead its partitions and coordinate its groups. Unlisted says that Metadata lacks it.
	Replaced, Unlisted bool
	// Moves counts how often these have gone to another broker or come back. It is their leader epoch.
	Moves int32
}

// Away is every third partition of some topics.
type Away struct {
	Topics []string // nil: all
	Like   int32    // one of the partitions
	// Leaderless says that Metadata shows it. Otherwise only their leader knows.
	Leaderless bool
}

func (a Away) has(topic string, partition int32) bool {
	return partition%3 == a.Like%3 && (a.Topics == nil || slices.Contains(a.Topics, topic))
}

// NoNode is the broker of a connection to the bootstrap address, or to a real broker. It serves each partition, and never fails.
const NoNode = -1

// firstNodePort is the port of the node 0. Nothing listens there: [Life.Dialer] leads to the real broker.
const firstNodePort = 19092

// ShowBrokers makes the life see so many brokers in the place of a single one. Call it before its first connection. prefix is that of
// its topics and groups, which must not decide where these are. reaches returns the error of a new connection to a node, or nil.
func (l *Life) ShowBrokers(n int, prefix string, reaches func(node int) error) {
	l.nodes, l.prefix, l.reaches = n, prefix, reaches
}

// Brokers returns the number from [Life.ShowBrokers], or 0.
func (l *Life) Brokers() int { return l.nodes }

// NodeAt returns the broker that the life finds at an address, or [NoNode].
func (l *Life) NodeAt(address string) int {
	_, port, _ := net.SplitHostPort(address)
	if n, _ := strconv.Atoi(port); n >= firstNodePort && n < firstNodePort+l.nodes && l.realBroker.Load() != nil {
		return n - firstNodePort
	}
	return NoNode
}

// portOf returns the port of a node that stands for the broker at a host and port.
func (l *Life) portOf(node int, host string, port int32) int32 {
	l.realBroker.Store(new(net.JoinHostPort(host, strconv.Itoa(int(port)))))
	return int32(firstNodePort + node)
}

// Home returns the node that has a partition of a topic while all work. For the coordinator of a group or a transactional ID, the
// partition is 0.
func (l *Life) Home(name string, partition int32) int {
	return int((crc32.ChecksumIEEE([]byte(strings.TrimPrefix(name, l.prefix))) + uint32(partition)) % uint32(l.nodes))
}

// replicas returns the nodes in the order in which they take over a partition. The partitions of one node go to both others, as in
// Kafka. So each of the partitions 0 and 1 goes to the leader of the other, which a client may already have sent its request to.
func (c Cluster) replicas(home int, partition int32) (all []int) {
	step := 1
	if partition%2 == 1 {
		step = len(c.Nodes) - 1
	}
	for i := range c.Nodes {
		all = append(all, (home+i*step)%len(c.Nodes))
	}
	return all
}

// Serving returns the node that has a partition now, or that coordinates a group: see [Life.Home].
func (c Cluster) Serving(home int, partition int32) int {
	for _, node := range c.replicas(home, partition) {
		if !c.Nodes[node].Replaced {
			return node
		}
	}
	return home
}

// Refuses reports whether the cluster of a request refuses one of its partitions.
func (c *Crossing) Refuses() bool {
	return slices.ContainsFunc(c.Partitions(), func(p model.Part) bool { return c.refusal(p.Topic, p.Partition, -1) != nil })
}

// Partitions returns those whose leader must get the request. A Fetch has all of its session.
func (c *Crossing) Partitions() (all []model.Part) {
	if c.Event.Op == "Produce" || c.Event.Op == "ListOffsets" {
		return c.Event.Parts
	}
	for _, p := range c.session {
		all = append(all, model.PartOf(c.Life.names.topic(p.topic, p.topicID), p.partition))
	}
	return all
}

// refusal returns the error that a partition gets in this request, or nil. epoch is the leader epoch that the client knows, or -1.
func (c *Crossing) refusal(topic string, partition, epoch int32) *kerr.Error {
	if c.Rejected != nil && c.Rejected.Topic == topic && c.Rejected.Partition == partition {
		return kerr.InvalidRecord
	}
	if c.Node != NoNode && c.Cluster.Nodes != nil {
		home := c.Life.Home(topic, partition)
		if 0 <= epoch && epoch < c.Cluster.Nodes[home].Moves {
			return kerr.FencedLeaderEpoch
		}
		if c.Cluster.Serving(home, partition) != c.Node {
			return kerr.NotLeaderForPartition
		}
	}
	i := slices.IndexFunc(c.Cluster.Away, func(a Away) bool { return a.has(topic, partition) })
	switch {
	case i < 0:
		return nil
	case c.Event.Op == "Produce" && c.Event.Acks() == "all" && !c.Cluster.Away[i].Leaderless:
		return kerr.NotEnoughReplicas
	}
	return kerr.NotLeaderForPartition
}
