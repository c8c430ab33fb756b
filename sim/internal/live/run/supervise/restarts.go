package supervise

import (
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// restartIn returns how long after the end of a life the next one starts. In a long outage, quick restarts save no time, and
// those that would end alike cost CPU time for nothing.
func (r *run) restartIn(l *life, loop *crashLoop) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	usual, outageLeft := engine.Restart(l.number), time.Until(r.upAt)
	wait := r.pace().restart * usual / 100
	if r.downFor <= shortFault || outageLeft <= 0 {
		*loop = crashLoop{}
		return wait
	}
	repeats := loop.add(l.events)
	switch {
	case r.Program == nil:
	case failedToStart(l.events):
		return max(wait, outageLeft)
	case repeats && r.BacksOff != nil && r.BacksOff():
		return max(wait, loop.backOff(outageLeft))
	}
	return max(wait, min(usual, outageLeft))
}

// failedToStart reports whether a life has exited before it has seen a record or written anything.
func failedToStart(events []model.Event) bool {
	return !slices.ContainsFunc(events, func(e model.Event) bool {
		hasRecords := slices.ContainsFunc(e.Parts, func(p model.Part) bool { return len(p.Records) > 0 })
		writes := schedule.Decides(e.Kind, e.Op) && e.Outcome != model.NotDone
		return hasRecords || writes || e.Kind == model.Crash || e.Kind == model.Stop
	})
}

// crashLoop follows the lives of one replica during an outage. The zero value is ready to use.
type crashLoop struct {
	refused  string          // the last request that the last life has had refused, if it has then exited
	lifetime time.Duration   // of that life
	sent     map[string]bool // the records that any of the lives has sent to Kafka
	waited   bool            // for the end of the outage to come near
}

// add takes the events of a life that has ended. It reports whether that has exited at the same request as the one before, and has
// stored nothing new.
func (c *crashLoop) add(events []model.Event) (repeats bool) {
	refused, exits, storesNew := "", false, false
	for i := range events {
		switch e := &events[i]; {
		case e.Kind == model.Exit:
			exits, c.lifetime = true, e.At-events[0].At
		case e.Kind == model.Note && e.Op == "dial":
			refused = e.Op
		case e.Outcome == model.NotDone:
			refused = e.Op + " " + e.Meaning().Sink
		case e.Kind == model.Request && e.CommitsOffsets():
			storesNew = true // even with the same offset: its metadata can count the tries, and a history does not have that
		case e.Kind == model.Request && e.Op == "Produce":
			storesNew = c.addSent(e) || storesNew || readsBack(events, e)
		case e.Kind == model.Return:
			storesNew = storesNew || mayHaveStored(e)
		}
	}
	if !exits {
		refused = ""
	}
	repeats = refused != "" && refused == c.refused && !storesNew
	c.refused = refused
	return repeats
}

// addSent reports whether a Produce has a record that no earlier one had.
func (c *crashLoop) addSent(request *model.Event) (isNew bool) {
	if c.sent == nil {
		c.sent = make(map[string]bool)
	}
	before := len(c.sent)
	for _, p := range request.Parts {
		for _, record := range p.Records {
			c.sent[p.Topic+" "+record.Digest] = true
		}
	}
	return len(c.sent) > before
}

// readsBack reports whether a life reads a topic to which it produces. Then even equal values can count its tries: by their number,
// or in a header.
func readsBack(events []model.Event, request *model.Event) bool {
	isWritten := func(read model.Part) bool {
		return slices.ContainsFunc(request.Parts, func(written model.Part) bool { return written.Topic == read.Topic })
	}
	return slices.ContainsFunc(events, func(e model.Event) bool {
		return (e.Op == "Fetch" || e.Op == "ListOffsets") && slices.ContainsFunc(e.Parts, isWritten)
	})
}

// mayHaveStored takes the return of a call. The same call may store something new each time, as INCR does.
func mayHaveStored(e *model.Event) bool {
	if e.LSN != "" { // also after a SELECT of a function that writes
		return true
	}
	changesNoRow := model.DatabaseOf(e.Op) == model.SQL && strings.HasSuffix(e.Note, " 0")
	onlyFramesOthers := slices.Contains([]model.Action{model.BeginsTx, model.CommitsTx, model.RollsBackTx}, e.Meaning().Does)
	return e.Err == "" && e.Meaning().Does != model.Reads && !onlyFramesOthers && !changesNoRow
}

// backOff returns for how long the replica stays down. It has one more life near the end of the outage, because a program may give up
// a record by its age. With 160 s left and lives of 4 s, that one starts after 147 s.
func (c *crashLoop) backOff(outageLeft time.Duration) time.Duration {
	const margin = 5 * time.Second
	if c.waited {
		return outageLeft
	}
	c.waited = true
	return outageLeft - 2*c.lifetime - margin
}
