package hops

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// publishError says that a change is not known to be in the topic.
type publishError struct{ err error }

func (e *publishError) Error() string { return "publishing: " + e.err.Error() }

func (e *publishError) Unwrap() error { return e.err }

// mostInFlight is how many records the client buffers by default; it refuses more.
const mostInFlight = 10_000

// errNoAck is why a wait for acknowledgements ended.
var errNoAck = errors.New("no acknowledgement in time")

// changeProducer appends changes with an idempotent client. Its caller must wait for the ack of a change before it
// sends the next one of the same key. Otherwise an append can fail while a later one succeeds, and the key's
// changes are out of order.
//
// After any error, the caller must discard the client. This ends its retries, since the next client sends the same
// changes again. A request that is already in flight may still be appended, as one more duplicate.
type changeProducer struct {
	topic  string
	opts   []kgo.Opt
	client *kgo.Client    // nil: the next append opens one
	open   sync.WaitGroup // the appends whose done has not been called
}

func newChangeProducer(topic string, kafka []kgo.Opt) (*changeProducer, error) {
	p := &changeProducer{topic: topic, opts: append([]kgo.Opt{
		kgo.RequiredAcks(kgo.AllISRAcks()),
		// After a lost response the client refreshes its metadata before it retries. With the default of 5 s, two
		// lost responses take up a good part of AckTimeout.
		kgo.MetadataMinAge(time.Second),
	}, kafka...)}
	return p, kgo.ValidateOpts(p.opts...)
}

// send starts an append. Done is called once, from any goroutine, and must not block. The record's context never
// ends, for the reason given at Player.produce.
func (p *changeProducer) send(key string, value []byte, done func(error)) {
	if p.client == nil {
		client, err := kgo.NewClient(p.opts...)
		if err != nil {
			done(err)
			return
		}
		p.client = client
	}
	record := &kgo.Record{Topic: p.topic, Key: []byte(key), Value: value}
	p.open.Add(1)
	p.client.TryProduce(context.Background(), record, func(r *kgo.Record, err error) {
		defer p.open.Done()
		if err == nil && r.Offset < 0 {
			err = errNoOffset
		}
		done(err)
	})
}

// discard closes the client. Appends without an ack fail. Close does not wait for their promises, so discard does.
func (p *changeProducer) discard() {
	if p.client != nil {
		p.client.Close()
		p.open.Wait()
		p.client = nil
	}
}
