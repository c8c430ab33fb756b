package hops

import (
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The response to a commit is lost, so the position is set twice: by the session, and then by the hop. Each time the
// client starts a new goroutine that fetches. Here the first of them stands still until after the second time, as on
// a busy machine. Then the client stops fetching: see [fetchWaker].
func TestValidatedLateFetchLoop(t *testing.T) {
	eachProtocol(t, func(t *testing.T, group func(*ValidatedConfig)) {
		inPipe(t, 2, func(t *testing.T, p *pipe) {
			var inside insideClient
			held := make(chan func(), 1)
			p.append(0, p.good(3)...)
			l := p.start("a", group, quickly, func(cfg *ValidatedConfig) {
				cfg.Kafka = append(cfg.Kafka, kgo.WithHooks(&inside))
				// The alert about the commit comes between the two times.
				hold := sync.OnceFunc(func() { held <- inside.holdFetchLoop() })
				cfg.Alert = func(Alert) { hold() }
			})
			l.line.setFaults(func(k kmsg.Key, nth int) fate {
				if k == kmsg.EndTxn && nth <= 2 {
					inside.client.PauseFetchTopics(topic) // so the test decides when the goroutine starts
					return loseReply
				}
				return deliver
			})
			wait(31) // long enough that one try to wake the client is not enough
			if len(held) == 0 {
				t.Fatal("the commit raised no alert")
			}
			fetches := l.line.count(kmsg.Fetch)
			(<-held)()
			time.Sleep(time.Millisecond)
			if l.line.count(kmsg.Fetch) != fetches {
				t.Error("the client fetches by itself: if franz-go no longer has the defect, remove fetchWaker")
			}
			p.append(0, p.good(2)...)
			wait(30)
			p.wants(map[int32][]int64{0: upTo(5)})
		})
	})
}

// insideClient is a hook that reaches into a client. No callback of franz-go runs where the goroutine must stop.
type insideClient struct{ client *kgo.Client }

func (c *insideClient) OnNewClient(client *kgo.Client) { c.client = client }

// holdFetchLoop resumes the paused input. The goroutine that is to fetch it stops after it has read the consumer
// session, and before it counts as a worker of that session. It goes on at release.
func (c *insideClient) holdFetchLoop() (release func()) {
	time.Sleep(time.Millisecond) // earlier goroutines end, because the input is paused
	current := fieldOf[atomic.Value](reflect.ValueOf(c.client).Elem().FieldByName("consumer"), "session")
	session := reflect.ValueOf(current.Load()).Elem()
	// The goroutine waits for a lock of the session. The rest of the client gets a copy, in which that lock is free.
	twin := reflect.New(session.Type())
	twin.Elem().Set(session)
	workers := fieldOf[sync.Mutex](session, "workersMu")
	workers.Lock()
	c.client.ResumeFetchTopics(topic)
	time.Sleep(time.Millisecond)
	current.Store(twin.Interface())
	return workers.Unlock
}

// fieldOf returns the address of a field, also of an unexported one. It panics if the field is missing or no T.
func fieldOf[T any](of reflect.Value, name string) *T {
	field := of.FieldByName(name)
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Interface().(*T)
}

// The client has a goroutine for each broker, so one broker can be silent while the others are not.
func TestFetchWakerWatchesEachBroker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w fetchWaker
		w.OnNewClient(nil)
		fetch := func(broker int32) {
			w.OnBrokerWrite(kgo.BrokerMetadata{NodeID: broker}, kmsg.Fetch.Int16(), 0, 0, 0, nil)
		}
		fetch(1)
		time.Sleep(fetchSilence + time.Second)
		if fetch(2); !w.silent() {
			t.Error("a Fetch to broker 2 hides that broker 1 gets none")
		}
		if fetch(1); w.silent() {
			t.Error("both brokers have got a Fetch, but one counts as silent")
		}
	})
}
