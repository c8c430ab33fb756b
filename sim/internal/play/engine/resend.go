package engine

import (
	"iter"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// strangers are the errors of a broker that does not know where an idempotent producer stands. A broker that has just
// stored a batch knows that: when the batch comes again, it answers with its offset.
var strangers = []string{
	kerr.OutOfOrderSequenceNumber.Message, kerr.UnknownProducerID.Message, kerr.InvalidProducerEpoch.Message,
}

// forContent are the errors for what a batch contains. A broker that has accepted a batch accepts the same bytes again.
var forContent = []string{kerr.InvalidRecord.Message, kerr.MessageTooLarge.Message}

// sequenced is a batch of an idempotent producer, as a broker recognizes it.
type sequenced struct {
	topic     string
	topicID   [16]byte
	partition int32
	producer  int64
	epoch     int16
	first     int32
}

// sequenced yields the batches of a Produce request of an idempotent producer without transactions.
func (c *Crossing) sequenced() iter.Seq[sequenced] {
	return func(yield func(sequenced) bool) {
		req, ok := c.Request.(*kmsg.ProduceRequest)
		if !ok || req.TransactionID != nil {
			return
		}
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				var b kmsg.RecordBatch
				if b.ReadFrom(p.Records) != nil || b.ProducerID < 0 {
					continue
				}
				if !yield(sequenced{t.Topic, t.TopicID, p.Partition, b.ProducerID, b.ProducerEpoch, b.FirstSequence}) {
					return
				}
			}
		}
	}
}

// noteBatches remembers the batches of a request that goes to the broker.
func (c *Crossing) noteBatches() {
	for b := range c.sequenced() {
		c.life.batches[b] = true
	}
}

// impossible reports whether no broker would answer the request with this error. A client that got it would repeat records
// that Kafka does not repeat, or take a stored record for refused.
func (c *Crossing) impossible(code string) bool {
	return c.notForClient(code) || (slices.Contains(strangers, code) || slices.Contains(forContent, code)) && c.isResend()
}

// isResend reports whether a batch of the request has gone to a broker before.
func (c *Crossing) isResend() bool {
	for b := range c.sequenced() {
		if c.life.batches[b] {
			return true
		}
	}
	return false
}
