package engine

import (
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// Advance tells a slow consumer from a stuck one. Only steps that cannot go on for ever count: new input, a higher
// commit in a topic of the input, and the first write of an ID to a sink. The first read of an ID there counts too: a program may look
// each record up, and write none. So does an HTTP request that is accepted after faults have ended. The zero value is ready to use.
type Advance struct {
	// At is the time of the last step.
	At time.Duration
	// Wrote is the time of the last write with an ID. Writes that repeat for ever, such as snapshots, stop counting.
	Wrote time.Duration
	// Retries says whether the program waits on purpose.
	Retries Retries

	healed    bool
	calls     map[[3]string]int        // by operation, sink and ID. With the sink "", it counts the sinks
	writes    map[[3]string]int        // by sink, place and ID
	committed map[model.Position]int64 // by partition of the input
	fetched   map[model.Position]int64 // the offset after the last record that a Fetch has returned
}

// Apply takes the next event of a run.
func (a *Advance) Apply(e *model.Event) {
	a.Retries.Apply(e)
	if a.healed = a.healed || e.Kind == model.Heal; a.healed && e.OfHTTPRequest() && e.Outcome == model.Done {
		a.At = e.At
	}
	if e.Kind == model.Return && e.Err == "" || e.Kind == model.Request && e.Op == "Produce" { // acks=0 has no response
		for i := range e.Parts {
			a.count(e, &e.Parts[i])
		}
	}
	if e.Kind != model.Reply && e.Kind != model.Return || e.Err != "" {
		return
	}
	if a.calls == nil {
		a.calls = make(map[[3]string]int)
		a.committed = make(map[model.Position]int64)
		a.fetched = make(map[model.Position]int64)
	}
	if e.Op == "Fetch" {
		a.seeFetch(e)
		return
	}
	for i := range e.Parts {
		p := &e.Parts[i]
		partition := model.Position{Topic: p.Topic, Partition: p.Partition}
		switch done, input := a.committed[partition]; {
		case p.Err != "":
		case e.Proc == Feeder && e.Op == "Produce":
			a.At, a.committed[partition] = e.At, done
		case e.CommitsOffsets():
			if input && p.Offset > done {
				a.At, a.committed[partition] = e.At, p.Offset
			}
		default:
			for _, id := range idsIn(p) {
				if a.isFirstCall(e.Op, e.Meaning().Sink+p.Topic, id) {
					a.At = e.At
				}
			}
		}
	}
}

// mostWrites is how many writes of one ID to one sink count as work.
const mostWrites = 16

// mostSinks is in how many sinks one operation with one ID is progress. A loop may make up a new name for each try, as for a key in Redis.
const mostSinks = 16

// isFirstCall notes a call that has succeeded, and reports whether it is progress.
func (a *Advance) isFirstCall(op, sink, id string) bool {
	call, anySink := [3]string{op, sink, id}, [3]string{op, "", id}
	if a.calls[call] > 0 || a.calls[anySink] == mostSinks {
		return false
	}
	a.calls[call]++
	a.calls[anySink]++
	return true
}

func (a *Advance) count(e *model.Event, p *model.Part) {
	if a.writes == nil {
		a.writes = make(map[[3]string]int)
	}
	m := e.Meaning()
	for _, id := range idsIn(p) {
		sink, place := [3]string{m.Sink + p.Topic, "", id}, [3]string{m.Sink, m.Place, id}
		if id == "" || p.Err == model.ItemRefused || m.Does == model.Reads || a.writes[sink] == mostWrites || m.Place != "" && a.writes[place] > 0 {
			continue
		}
		if a.writes[sink]++; m.Place != "" {
			a.writes[place]++
		}
		if a.Wrote = e.At; e.Kind == model.Request && a.writes[sink] == 1 {
			a.At = e.At
		}
	}
}

// Busy reports whether a program that has committed all its input since a time has gone on writing, so that a run should
// wait for longer than settle.
func (a *Advance) Busy(since, settle time.Duration) bool { return a.Wrote > since+settle/2 }
