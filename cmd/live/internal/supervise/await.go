package supervise

import (
	"fmt"
	"math"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// awaitFetch returns when each partition of the first topic was fetched. By then a consumer has chosen where it starts.
func (r *run) awaitFetch() error {
	topic, fetched := r.World.Topics[0], make(map[int32]bool)
	events, over := follow(r.Folder), time.After(r.Safety/2)
	for len(fetched) < int(topic.Partitions) {
		select {
		case <-r.stopping.Done():
			return nil
		case <-over:
			if r.NewGroups { // it would be accused of records from before its start
				return fmt.Errorf("the program did not read all partitions of %s within %v", topic.Name, r.Safety/2)
			}
			return nil
		case <-time.After(r.pace().look):
		}
		err := events.read(math.MaxInt64, func(e *model.Event) {
			for _, p := range e.Parts {
				if e.Kind == model.Request && e.Op == "Fetch" && p.Topic == topic.Name {
					fetched[p.Partition] = true
				}
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}
