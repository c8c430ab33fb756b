package excuse

import (
	"sync"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// runFacts are what rules need to know of a whole run. All its records share them. A rule that searched the run for each record
// would take minutes for a batch of some thousand records.
type runFacts struct {
	waiting      map[string]string      // by ID: the topic for retries in which a record waits
	unreadable   func() []*sink         // may have rows which were not found
	movedTo      func() []*sink         // see [diff.MovedTo]
	failedWrites func() map[string]bool // see [failedWrites]
}

func factsOf(run *baseline.Run) *runFacts {
	return &runFacts{
		waiting: run.Waiting(),
		unreadable: sync.OnceValue(func() []*sink {
			return list.Filter(run.Sinks, func(k *sink) bool { return k.Unread+k.Unreadable(false) != "" })
		}),
		movedTo:      sync.OnceValue(func() []*sink { return diff.MovedTo(run) }),
		failedWrites: sync.OnceValue(func() map[string]bool { return failedWrites(run) }),
	}
}

// failedWrites returns the IDs of the records whose write has failed, although the run has no fault.
func failedWrites(run *baseline.Run) map[string]bool {
	if run.Faulty() {
		return nil
	}
	ids := make(map[string]bool)
	for e := range run.Events {
		refused := e.Err != "" || e.Outcome == model.NotDone || list.Any(e.Parts, func(p model.Part) bool { return p.Err != "" })
		writes := e.Kind == model.Reply && e.Op == "Produce" || e.Kind == model.Return && e.Meaning().Does != model.Reads
		if !writes || !refused {
			continue
		}
		for _, p := range e.Parts {
			for _, r := range p.Records {
				ids[r.ID] = true
			}
		}
	}
	return ids
}
