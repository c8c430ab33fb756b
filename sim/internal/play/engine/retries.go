package engine

import (
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/servers/lakeaudit"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

const (
	// longestRetry is for how long a record may wait for its next try. Usual delays of retry topics are up to an hour.
	longestRetry = 65 * time.Minute
	// growth is by how much a pause between two tries can be longer than the one before.
	growth = 10
)

// Retries follows a program that waits on purpose before it tries a record again. The zero value is ready to use.
type Retries struct {
	// Refused is the time of the last error that a fault has made, or 0.
	Refused time.Duration
	// WritesTable says that the program writes to a table in the object store. It may try a commit only every few minutes.
	WritesTable bool

	pause   time.Duration            // before that error, if it has met a retry
	readers map[string]string        // the program whose group reads a topic
	parked  map[model.Position]int64 // the last offset of each partition of a retry topic, until it is committed
	sent    map[[2]string]int        // by retry topic and ID
	exits   int                      // with an error, since faults have ended
	control string                   // it is no retry topic: see [model.IcebergControl]
}

// Apply takes the next event of a run.
func (r *Retries) Apply(e *model.Event) {
	switch {
	case e.Kind == model.Fault:
		if f, _ := schedule.ParseFault(e.Note); f.Action.Do == schedule.Answer {
			if r.pause = 0; r.Refused > 0 && strings.HasSuffix(f.At.Among, "(retry)") {
				r.pause = e.At - r.Refused
			}
			r.Refused = e.At
		}
	case e.Kind == model.Call:
		r.WritesTable = r.WritesTable || lakeaudit.ShowsTable(e)
	case r.WritesTable && e.Op == "OffsetFetch" && len(e.Parts) > 0 && strings.HasSuffix(e.Group, "-coord"):
		r.control = e.Parts[0].Topic
	case e.Kind == model.Heal:
		r.exits = 0
	case e.Kind == model.Exit && !Succeeded(e):
		r.exits++
	case e.Kind == model.Reply && e.Err == "" && e.Proc != Feeder && e.Proc != "":
		for i := range e.Parts {
			if e.Parts[i].Err == "" && e.Parts[i].Topic != r.control {
				r.seeTopic(e, &e.Parts[i])
			}
		}
	}
}

// seeTopic follows retry topics. A group reads such a topic, and either the same program writes it, or its name says so.
func (r *Retries) seeTopic(e *model.Event, p *model.Part) {
	program, _, _ := strings.Cut(e.Proc, "/")
	switch partition := (model.Position{Topic: p.Topic, Partition: p.Partition}); e.Op {
	case "OffsetFetch":
		if r.readers == nil {
			r.readers, r.parked, r.sent = make(map[string]string), make(map[model.Position]int64), make(map[[2]string]int)
		}
		r.readers[p.Topic] = program
	case model.OffsetCommit, model.TxnOffsetCommit:
		if p.Offset > r.parked[partition] {
			delete(r.parked, partition)
		}
	case "Produce":
		reader, read := r.readers[p.Topic]
		if !read || strings.Contains(p.Topic, "repartition") || reader != program && !strings.Contains(strings.ToLower(p.Topic), "retry") {
			return
		}
		for _, record := range p.Records {
			again := [2]string{p.Topic, record.ID}
			if r.sent[again]++; r.sent[again] <= mostWrites { // else it goes round in a loop
				r.parked[partition] = record.Offset
			}
		}
	}
}

// keepsExiting reports whether the program does not wait, but fails.
func (r *Retries) keepsExiting() bool { return r.exits >= mostRepeats }

// Patience returns for how long the program may do nothing, if that is usual for other programs. After a pause of 4 minutes
// between two tries, it gets 40. With a record in a retry topic it gets 65, if waiting is cheap, as on a clock that jumps.
func (r *Retries) Patience(usual time.Duration, cheap bool) time.Duration {
	switch {
	case r.keepsExiting():
		return usual
	case cheap && len(r.parked) > 0:
		return max(usual, longestRetry)
	case cheap && r.WritesTable && usual >= LongWait:
		usual = max(usual, TableWait)
	}
	return max(usual, min(growth*r.pause.Round(time.Second), longestRetry))
}
