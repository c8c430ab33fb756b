package boundary

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/hopcheck/hopcheck/model"
)

// This file makes the requests and responses of the real broker fit a [Cluster]. A write loses its refused partitions on the way to the
// broker. A read has no effect, so the broker gets all of it, and the errors go into the response.

// amendment is what becomes of one request.
type amendment struct {
	request  kmsg.Request        // for the broker. Nil: that of the process
	response func(kmsg.Response) // changes that of the broker. It may be nil
	// refusesAll says that nothing is left for the broker. refusesSome says that a partition of a write is refused.
	refusesAll, refusesSome bool
}

// amendment returns the zero value for a request that needs none.
func (s sent) amendment() amendment {
	x := s.crossing
	if x.Cluster.Nodes == nil && x.Cluster.Away == nil && x.Rejected == nil {
		return amendment{}
	}
	switch req := s.req.(type) {
	case *kmsg.ProduceRequest:
		return x.amendProduce(req)
	case *kmsg.FetchRequest:
		return x.amendFetch(req)
	case *kmsg.ListOffsetsRequest:
		return x.amendListOffsets(req)
	case *kmsg.OffsetForLeaderEpochRequest:
		return x.amendEpochEnds(req)
	case *kmsg.ApiVersionsRequest:
		if x.Node != NoNode { // the real broker would say that it is another one (KIP-1242)
			anonymous := *req
			anonymous.ClusterID, anonymous.NodeID = nil, -1
			return amendment{request: &anonymous}
		}
	case *kmsg.MetadataRequest:
		return amendment{response: func(p kmsg.Response) { x.amendMetadata(p.(*kmsg.MetadataResponse)) }}
	case *kmsg.FindCoordinatorRequest:
		return amendment{response: func(p kmsg.Response) { x.amendCoordinators(req, p.(*kmsg.FindCoordinatorResponse)) }}
	}
	return amendment{}
}

// pass sends a request to the broker, as far as the cluster of its crossing accepts it.
func (c *Conn) pass(s sent, frame []byte) {
	a := s.amendment()
	if a.response != nil && s.replies {
		s.amend = a.response
		c.mu.Lock()
		c.asked[s.corr] = s
		c.mu.Unlock()
	}
	switch {
	case a.refusesAll && s.replies:
		c.inTurn(madeUp{frame: s.frame(s.req.ResponseKind())})
		return
	case a.request != nil:
		frame = a.request.AppendTo(slices.Clone(frame[:s.head]))
		binary.BigEndian.PutUint32(frame, uint32(len(frame)-4))
	}
	c.await(s)
	c.forward(frame)
	if a.refusesSome && !s.replies { // that is how a broker tells a producer with acks=0
		c.abort()
	}
}

// amended returns a frame of the broker as the process gets it.
func (s sent) amended(frame []byte) []byte {
	if s.amend == nil {
		return frame
	}
	resp := s.response(frame)
	if resp == nil {
		return frame
	}
	s.amend(resp)
	return s.frame(resp)
}

// isPartlyRefused reports whether a Produce was written except for partitions that the broker never got.
func (s sent) isPartlyRefused(reply *model.Event) bool {
	if s.amend == nil || reply.Op != "Produce" {
		return false
	}
	failedAtBroker := func(p model.Part) bool { return p.Err != "" && s.crossing.refusal(p.Topic, p.Partition, -1) == nil }
	return slices.ContainsFunc(reply.Parts, func(p model.Part) bool { return p.Err == "" }) && !slices.ContainsFunc(reply.Parts, failedAtBroker)
}

func (c *Crossing) amendProduce(req *kmsg.ProduceRequest) amendment {
	rest := *req
	rest.Topics = nil
	var refused []kmsg.ProduceResponseTopic
	for _, t := range req.Topics {
		errors := kmsg.ProduceResponseTopic{Topic: t.Topic, TopicID: t.TopicID}
		t.Partitions = slices.DeleteFunc(slices.Clone(t.Partitions), func(p kmsg.ProduceRequestTopicPartition) bool {
			err := c.refusal(c.Life.names.topic(t.Topic, t.TopicID), p.Partition, -1)
			if err != nil {
				result := kmsg.NewProduceResponseTopicPartition()
				result.Partition, result.ErrorCode, result.BaseOffset = p.Partition, err.Code, -1
				errors.Partitions = append(errors.Partitions, result)
			}
			return err != nil
		})
		if len(t.Partitions) > 0 {
			rest.Topics = append(rest.Topics, t)
		}
		if len(errors.Partitions) > 0 {
			refused = append(refused, errors)
		}
	}
	if refused == nil {
		return amendment{}
	}
	return amendment{request: &rest, refusesAll: rest.Topics == nil, refusesSome: true, response: func(p kmsg.Response) {
		resp := p.(*kmsg.ProduceResponse)
		resp.Topics = inOrderOf(req, append(resp.Topics, refused...))
	}}
}

// inOrderOf returns the results of a Produce request in its own order. Some clients report them to their program in the order in which
// they come.
func inOrderOf(req *kmsg.ProduceRequest, results []kmsg.ProduceResponseTopic) (all []kmsg.ProduceResponseTopic) {
	for _, t := range req.Topics {
		ordered := kmsg.ProduceResponseTopic{Topic: t.Topic, TopicID: t.TopicID}
		for _, p := range t.Partitions {
			for _, got := range results {
				i := slices.IndexFunc(got.Partitions, func(r kmsg.ProduceResponseTopicPartition) bool { return r.Partition == p.Partition })
				if i >= 0 && got.Topic == t.Topic && got.TopicID == t.TopicID {
					ordered.Partitions = append(ordered.Partitions, got.Partitions[i])
				}
			}
		}
		all = append(all, ordered)
	}
	return all
}

// refusals has the errors for the partitions of a read.
type refusals map[fetchPartition]*kerr.Error

// decide notes the error of a partition, if it has one. The real broker knows no other epoch than 0, so it gets none.
func (r refusals) decide(c *Crossing, p fetchPartition, epoch *int32) {
	if err := c.refusal(c.Life.names.topic(p.topic, p.topicID), p.partition, *epoch); err != nil {
		r[p] = err
	}
	if c.Cluster.Nodes != nil {
		*epoch = -1
	}
}

func (c *Crossing) amendFetch(req *kmsg.FetchRequest) amendment {
	refused, copied, session := make(refusals), copyOf(req), c.session
	for _, p := range session {
		refused.decide(c, p, new(int32(-1)))
	}
	for _, t := range copied.Topics {
		for i, p := range t.Partitions {
			refused.decide(c, fetchPartition{t.Topic, t.TopicID, p.Partition}, &t.Partitions[i].CurrentLeaderEpoch)
		}
	}
	if len(refused) > 0 { // a broker answers an error at once
		copied.MaxWaitMillis = 0
	}
	return amendment{request: copied, response: func(p kmsg.Response) {
		resp := p.(*kmsg.FetchResponse)
		for _, p := range session {
			if err := refused[p]; err != nil && resp.ErrorCode == 0 {
				result := p.in(resp)
				*result = kmsg.NewFetchResponseTopicPartition()
				result.Partition, result.ErrorCode, result.HighWatermark = p.partition, err.Code, -1
				result.RecordBatches = []byte{} // librdkafka cannot read null here
			}
		}
	}}
}

func (c *Crossing) amendListOffsets(req *kmsg.ListOffsetsRequest) amendment {
	refused, copied := make(refusals), copyOf(req)
	for _, t := range copied.Topics {
		for i, p := range t.Partitions {
			refused.decide(c, fetchPartition{topic: t.Topic, partition: p.Partition}, &t.Partitions[i].CurrentLeaderEpoch)
		}
	}
	return amendment{request: copied, response: func(p kmsg.Response) {
		for _, t := range p.(*kmsg.ListOffsetsResponse).Topics {
			for i, p := range t.Partitions {
				if err := refused[fetchPartition{topic: t.Topic, partition: p.Partition}]; err != nil {
					t.Partitions[i] = kmsg.NewListOffsetsResponseTopicPartition()
					t.Partitions[i].Partition, t.Partitions[i].ErrorCode = p.Partition, err.Code
				}
			}
		}
	}}
}

// amendEpochEnds is for the request by which a consumer checks that a new leader has all that it has read. Each record has the epoch 0,
// and so the broker answers with the end of its log.
func (c *Crossing) amendEpochEnds(req *kmsg.OffsetForLeaderEpochRequest) amendment {
	refused, copied := make(refusals), copyOf(req)
	for _, t := range copied.Topics {
		for i, p := range t.Partitions {
			refused.decide(c, fetchPartition{topic: t.Topic, partition: p.Partition}, &t.Partitions[i].CurrentLeaderEpoch)
			if c.Cluster.Nodes != nil {
				t.Partitions[i].LeaderEpoch = min(p.LeaderEpoch, 0)
			}
		}
	}
	return amendment{request: copied, response: func(p kmsg.Response) {
		for _, t := range p.(*kmsg.OffsetForLeaderEpochResponse).Topics {
			for i, p := range t.Partitions {
				if err := refused[fetchPartition{topic: t.Topic, partition: p.Partition}]; err != nil {
					t.Partitions[i] = kmsg.NewOffsetForLeaderEpochResponseTopicPartition()
					t.Partitions[i].Partition, t.Partitions[i].ErrorCode = p.Partition, err.Code
				}
			}
		}
	}}
}

// copyOf returns a deep copy of a request.
func copyOf[R kmsg.Request](req R) R {
	copied := kmsg.RequestForKey(req.Key())
	copied.SetVersion(req.GetVersion())
	_ = copied.ReadFrom(req.AppendTo(nil)) // it reads what it has written
	return copied.(R)
}

func (c *Crossing) amendMetadata(resp *kmsg.MetadataResponse) {
	nodes := c.Cluster.Nodes
	if nodes != nil && len(resp.Brokers) > 0 {
		real := resp.Brokers[0]
		resp.Brokers, resp.ControllerID = nil, int32(c.Cluster.Serving(0, 0))
		for id, node := range nodes {
			if !node.Unlisted {
				resp.Brokers = append(resp.Brokers, kmsg.MetadataResponseBroker{
					NodeID: int32(id), Host: real.Host, Port: c.Life.portOf(id, real.Host, real.Port),
				})
			}
		}
	}
	for _, t := range resp.Topics {
		for i := range t.Partitions {
			p, topic := &t.Partitions[i], c.Life.names.topic(*cmp.Or(t.Topic, new(string)), t.TopicID)
			if nodes != nil {
				c.Cluster.place(p, c.Life.Home(topic, p.Partition))
			}
			if slices.ContainsFunc(c.Cluster.Away, func(a Away) bool { return a.Leaderless && a.has(topic, p.Partition) }) {
				p.ErrorCode, p.Leader = kerr.LeaderNotAvailable.Code, -1
			}
		}
	}
}

// place gives a partition a replica on each node.
func (c Cluster) place(p *kmsg.MetadataResponseTopicPartition, home int) {
	p.Leader, p.LeaderEpoch = int32(c.Serving(home, p.Partition)), c.Nodes[home].Moves
	p.Replicas, p.ISR, p.OfflineReplicas = nil, nil, nil
	for _, id := range c.replicas(home, p.Partition) {
		if p.Replicas = append(p.Replicas, int32(id)); !c.Nodes[id].Replaced {
			p.ISR = append(p.ISR, int32(id))
		}
		if c.Nodes[id].Unlisted {
			p.OfflineReplicas = append(p.OfflineReplicas, int32(id))
		}
	}
}

func (c *Crossing) amendCoordinators(req *kmsg.FindCoordinatorRequest, resp *kmsg.FindCoordinatorResponse) {
	move := func(key string, code int16, host string, id, port *int32) {
		if c.Cluster.Nodes != nil && code == 0 && host != "" {
			node := c.Cluster.Serving(c.Life.Home(key, 0), 0)
			*id, *port = int32(node), c.Life.portOf(node, host, *port)
		}
	}
	move(req.CoordinatorKey, resp.ErrorCode, resp.Host, &resp.NodeID, &resp.Port)
	for i := range resp.Coordinators {
		found := &resp.Coordinators[i]
		move(found.Key, found.ErrorCode, found.Host, &found.NodeID, &found.Port)
	}
}
