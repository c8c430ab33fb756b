package hops

import (
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// fetchSilence is how long a broker may get no Fetch before the client is woken. Without new records, the client
// sends one every 5 s.
const fetchSilence = 10 * time.Second

// fetchWaker is a hook that makes a client fetch again if it has stopped. It works around a race in franz-go v1.22.3.
//
// To set a position, the client ends its goroutine that fetches from a broker, and starts another. It does not wait
// for a goroutine that has only just started (loopFetch, between loadSession and incWorker). That one then ends, and
// none follows it. The member keeps its partitions, reads nothing more from that broker, and reports no error.
// [Validated.rewind] invites this, because it sets the positions right after the session has set them.
//
// One call after SetOffsets is not enough, since the late goroutine would discard that too. So fetchWaker checks at
// each heartbeat. To wake a client that has nothing to fetch does no harm, and sends no request.
type fetchWaker struct {
	client *kgo.Client

	mu      sync.Mutex
	fetched map[int32]time.Time // when each broker got its last Fetch
}

// OnNewClient is called before the client sends anything.
func (w *fetchWaker) OnNewClient(client *kgo.Client) {
	w.client, w.fetched = client, make(map[int32]time.Time)
}

// OnBrokerWrite is called for each request, from any goroutine.
func (w *fetchWaker) OnBrokerWrite(broker kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	switch kmsg.Key(key) {
	case kmsg.Fetch:
		w.mu.Lock()
		defer w.mu.Unlock()
		w.fetched[broker.NodeID] = time.Now()
	case kmsg.Heartbeat, kmsg.ConsumerGroupHeartbeat:
		if w.silent() {
			w.client.ResumeFetchTopics() // resumes no topic, but starts each missing goroutine
		}
	}
}

// silent reports whether a broker that was fetched from has got no Fetch for fetchSilence.
func (w *fetchWaker) silent() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, last := range w.fetched {
		if time.Since(last) > fetchSilence {
			return true
		}
	}
	return false
}
