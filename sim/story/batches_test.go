package story_test

import (
	"errors"
	"net/http"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/testprograms"
)

// sharesOneParcel fills the same variable for each parcel of a batch.
func sharesOneParcel(cure string) sim.Hop {
	h := posting(nil)
	h.Run = testprograms.Polling(func(j *testprograms.Job) {
		var batch []*testprograms.Parcel
		row := new(testprograms.Parcel)
		for _, p := range j.Parcels {
			if cure != uncured {
				row = new(testprograms.Parcel)
			}
			*row = p
			batch = append(batch, row)
		}
		j.Request(http.MethodPost, "/parcels", testprograms.AsJSON(batch))
	})
	return h
}

// postsInParallel has a worker for each parcel of a poll, or with its cure for each depot.
func postsInParallel(cure string) sim.Hop {
	h := posting(nil)
	h.Run = testprograms.Polling(func(j *testprograms.Job) {
		queues := make(map[string][]testprograms.Parcel)
		for _, p := range j.Parcels {
			worker := p.Depot
			if cure == uncured {
				worker = p.ID
			}
			queues[worker] = append(queues[worker], p)
		}
		results := make(chan error)
		for _, queue := range queues {
			go func() {
				worker := &testprograms.Job{Ctx: j.Ctx}
				for _, p := range queue {
					job{Job: worker, Parcel: p}.post(p.ID)
				}
				results <- worker.Err
			}()
		}
		for range queues {
			j.Err = errors.Join(j.Err, <-results)
		}
	})
	return claiming(sim.InOrder, h)
}
