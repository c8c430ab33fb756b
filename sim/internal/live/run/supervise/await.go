package supervise

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/proc"
	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
)

// awaitFetch returns when each partition of the topics that are judged was fetched. By then a consumer has chosen where it starts.
// It waits a little longer for replicas that have not read yet, unless a fault may keep them from that.
func (r *run) awaitFetch() error {
	const forReplicas = 10 * time.Second // a member learns of a rebalance within 3 s, and a cooperative one needs two
	r.awaitsFetch.Store(true)
	defer r.awaitsFetch.Store(false)
	topic, partitions, fetched := r.World.Topics[0], 0, make(map[model.Position]bool)
	var names []string
	for _, t := range r.World.JudgedTopics() {
		names, partitions = append(names, t.Name), partitions+int(t.Partitions)
	}
	readers, wanted := make(map[string]bool), 0
	var until time.Time
	var polls Polls
	struck := false
	events, over := follow(r.Written), time.After(r.Safety/2)
	for len(fetched) < partitions || len(readers) < wanted && time.Now().Before(until) {
		select {
		case <-r.stopping.Done():
			return nil
		case <-over:
			if !r.NewGroups || len(fetched) >= partitions {
				return nil
			}
			// A new group may start at the end, so records that are sent now would look lost.
			if !struck {
				return fmt.Errorf("the program did not read all partitions of %s within %v", strings.Join(names, " and "), r.Safety/2)
			}
			if r.hadTimeToStart() { // then only input can show that it is stuck
				return nil
			}
			over = time.After(time.Second)
		case <-time.After(r.pace().look):
		}
		err := events.read(math.MaxInt64, func(e *model.Event) {
			polled := polls.Apply(e) && r.World.Rest.Long > 0
			for _, p := range e.Parts {
				if e.Kind == model.Request && (e.Op == "Fetch" || polled) && slices.Contains(names, p.Topic) {
					fetched[model.Position{Topic: p.Topic, Partition: p.Partition}], readers[e.Proc] = true, true
				}
			}
			if e.Kind.Injected() {
				until, struck = time.Now(), true
			} else if readers[e.Proc] && until.IsZero() {
				p, _, _ := r.World.Process(e.Proc) // it runs, so it exists
				wanted, until = min(p.Replicas, int(topic.Partitions)), time.Now().Add(forReplicas)
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// hadTimeToStart reports whether the last fault has been over for as long as a start may take.
func (r *run) hadTimeToStart() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return proc.Now()-r.Began-r.calm >= r.Safety/2
}

// awaitStart closes r.begins when the input may begin: see Options.Awaits.
func (r *run) awaitStart() {
	defer close(r.begins)
	began, events := time.Now(), follow(r.Written)
	for ready := r.Awaits == nil; !ready; {
		if halt.Sleep(r.stopping, r.pace().look) != nil {
			return
		}
		// The run reads the same files, and reports their errors.
		_ = events.read(math.MaxInt64, func(e *model.Event) { ready = ready || r.Awaits(e) })
	}
	r.asks.Postpone(time.Since(began))
}

// inputWaits reports whether the input waits for a process that may still start.
func (r *run) inputWaits() bool {
	select {
	case <-r.begins:
		return r.NewGroups && r.awaitsFetch.Load()
	default:
		return proc.Now()-r.Began < r.Safety
	}
}

// Polls recognizes a program that watches the ends of partitions, and fetches only when they have grown, as Spark does.
type Polls struct {
	asked map[model.Position]int
	group bool
}

// Apply takes the next event of a run, and reports whether it is such a poll.
func (s *Polls) Apply(e *model.Event) (polls bool) {
	const toStart = 4 // other clients ask so often before their first Fetch
	if s.group = s.group || e.Group != ""; s.group || e.Kind != model.Request || e.Op != "ListOffsets" {
		return false
	}
	if s.asked == nil {
		s.asked = make(map[model.Position]int)
	}
	for _, p := range e.Parts {
		at := model.Position{Topic: p.Topic, Partition: p.Partition}
		s.asked[at]++
		polls = polls || s.asked[at] > toStart
	}
	return polls
}
