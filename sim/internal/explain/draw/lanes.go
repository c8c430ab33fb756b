package draw

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
)

// The lanes of a sequence diagram that are no process.
const (
	application = "application"
	brokers     = "brokers"
	store       = "store"
	database    = "database"
	mongoDB     = "MongoDB"
	redis       = "Redis"
)

// farSide returns a function that gives the lane on the far side of an event, or "". A hop has one for each sink,
// but a database is one lane.
func farSide(h *model.History) func(*model.Event) string {
	d, judged := props.DeliveryIn(h)
	if !judged {
		return other
	}
	target := d.TargetOf(h)
	return func(e *model.Event) string {
		if (e.Op == "Produce" || e.Op == "log") && len(e.Parts) > 0 && e.Parts[0].Topic != "" && !d.Judges(e.Parts[0].Topic) {
			return "topic " + e.Parts[0].Topic
		}
		if e.Op == model.HTTP {
			return cmp.Or(target(e), e.Meaning().Sink)
		}
		return cmp.Or(server(e), target(e), e.Sink, other(e))
	}
}

// lanes returns the applications, the processes, and what stands behind them, as far as events show them.
func lanes(events []model.Event, other func(*model.Event) string) []string {
	seen, processes := make(map[string]bool), make(map[string]bool)
	for i := range events {
		processes[events[i].Proc] = true
		seen[events[i].Proc], seen[other(&events[i])] = true, true
	}
	delete(seen, "")
	places := []string{application, engine.Feeder, "the processes", brokers, store, database, mongoDB, redis}
	rank := func(name string) int {
		if i := slices.Index(places, name); i >= 0 {
			return i
		}
		if processes[name] {
			return 2
		}
		return len(places)
	}
	all := slices.Sorted(maps.Keys(seen))
	slices.SortStableFunc(all, func(a, b string) int { return rank(a) - rank(b) })
	return all
}

// server returns the lane of an event of a database, and "" for other events.
func server(e *model.Event) string {
	of := model.DatabaseOf(e.Op)
	if e.Kind == model.Observe {
		of = e.Key
	}
	switch of {
	case model.SQL:
		return database
	case model.Mongo:
		return mongoDB
	case model.Redis:
		return redis
	}
	return ""
}

// other returns the lane on the far side of an event, or "".
func other(e *model.Event) string {
	switch e.Kind {
	case model.Request, model.Reply:
		return brokers
	case model.Call, model.Return:
		if e.Meaning().Sink == model.ObjectStore {
			return store
		}
		return cmp.Or(server(e), database)
	case model.Note:
		if e.Op == "ask" || e.Op == "answer" {
			return application
		}
	case model.Observe:
		if e.Op == model.Rule {
			return ""
		}
		if e.Key != "" {
			return cmp.Or(server(e), store)
		}
		return brokers
	}
	return ""
}

// way returns the lanes between which an event runs. Both are the same if it stays in one lane, and -1 if it has
// none.
func way(e *model.Event, lanes []string, other func(*model.Event) string) (from, to int) {
	from, to = slices.Index(lanes, e.Proc), slices.Index(lanes, other(e))
	if from < 0 {
		from = to
	}
	if to < 0 {
		to = from
	}
	if e.Kind == model.Reply || e.Kind == model.Return || e.Op == "ask" {
		return to, from
	}
	return from, to
}
