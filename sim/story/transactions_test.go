package story_test

import (
	"net/http"
	"time"

	"github.com/hopcheck/hopcheck/sim"
)

// marksFailedWork tries a parcel again after an error, but commits its marker also if the lookup has failed.
func marksFailedWork(cure string) sim.Hop {
	attempt := func(j job) (failed bool) {
		j.sql("begin")
		if j.isNew() {
			failed = j.Failed(func() { j.Request(http.MethodGet, "/prices/"+j.ID, "") })
			if !failed {
				j.store()
			}
		}
		if failed && cure != uncured {
			j.sql("rollback")
		} else {
			j.sql("commit")
		}
		return failed
	}
	h := storing(func(j job) {
		for attempt(j) && j.Ctx.Err() == nil {
			time.Sleep(time.Second)
		}
	})
	h.Servers = posting(nil).Servers
	return h
}

// ignoresKnownDepot takes the error for a known depot for harmless, and goes on in its transaction.
func ignoresKnownDepot(cure string) sim.Hop {
	return storing(func(j job) {
		j.sql("begin")
		if cure == uncured {
			j.Failed(func() { j.sql("insert into depots values ($1, 0)", j.Depot) })
		} else {
			j.sql("insert into depots values ($1, 0) on conflict do nothing", j.Depot)
		}
		j.store()
		j.sql("commit")
	})
}

// addsInMemory reads a total that all replicas share, and writes it back.
func addsInMemory(cure string) sim.Hop {
	add := func(j job) {
		if cure == "in the statement" {
			j.sql("update depots set grams = grams + $1", j.Grams)
			return
		}
		var grams int
		query := "select grams from depots"
		if cure != uncured {
			query += " for update"
		}
		j.Try(func() error { return j.db.QueryRow(j.Ctx, query).Scan(&grams) })
		j.sql("update depots set grams = $1", grams+j.Grams)
	}
	return claiming(sim.ExactlyOnce, storing(func(j job) {
		j.sql("begin")
		if j.isNew() {
			add(j)
		}
		j.sql("commit")
	}, "insert into depots values ('all', 0) on conflict do nothing"))
}

// emptiesOutbox also deletes the rows that have come since its poll.
var emptiesOutbox = unlessCured(func() sim.Hop {
	h := serving(job.enqueue, relaying("where number = (select min(number) from outbox)", func(j job) {
		j.label()
		j.sql("delete from outbox")
	}))
	h.Sinks = []sim.Sink{{Name: "topic labels", Rows: 1}} // it loses rows without faults too, so the test would ask
	return h
})

// storesAndQueues writes a parcel and its outbox row one after the other.
var storesAndQueues = unlessCured(func() sim.Hop {
	h := withOutbox()
	h.Run = serving(func(j job) { j.sql("commit"); j.enqueue() }, nil).Run
	return h
})
