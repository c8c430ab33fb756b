package cause

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file show programs that do something again that was right the first time.

func isWrongStateWithoutLoss(c *failure) *evidence {
	return holdsIf(c.OfState() && len(c.Missing()) == 0)
}

func refusedAsKnownEachTime(c *failure) *evidence {
	refused := c.Unresolved().Where(known)
	if len(refused) < often {
		return nil
	}
	first := c.Steps.Like(refused[0]).Where((*trace.Step).Effective).First()
	if first == nil {
		return nil
	}
	return shownBy(trace.Steps{refused[0], first}, "The record is stored already, so %s fails each time that it comes again.", first.Name())
}

// repeat is a write that takes effect twice.
type repeat struct {
	*failure
	first, again *trace.Step
}

// repeatOf returns the first one that has a reason, or nil.
func repeatOf(c *failure) *repeat {
	for _, again := range c.Extra() {
		r := &repeat{c, c.Steps.Like(again).Where((*trace.Step).Effective).First(), again}
		isHarmless := c.OfState() && !adds(c, r.first, again)
		mayBeIdempotentForShorter := downBetween(c, r.first, again)
		if !isHarmless && !mayBeIdempotentForShorter && r.reason() != "" {
			return r
		}
	}
	return nil
}

// reason begins a sentence about why the write is made again, or returns "".
func (r *repeat) reason() string {
	first, again := r.first, r.again
	earlier := r.Run.Steps.Where(again.With).Before(again)
	mayHaveTimedOut := again.Seq < first.Ended() || len(earlier.In(trace.Upset)) > 0
	switch {
	case len(r.Steps.Before(again).In(trace.Delivery)) > 1 || r.Is(props.KindResent):
		return "The record is delivered twice"
	case !again.With(first) && again.Proc == first.Proc && byRelay(r.failure, again):
		return "The relay starts again before it has noted that the record is sent"
	case slices.ContainsFunc(earlier, (*trace.Step).Failed):
		return "The program tries again after an error"
	case r.Run.Faulty && again.Repeats(first) && mayHaveTimedOut:
		return "The program tries again when a response is late"
	case (erasure{first, again}).isBySuccessor(r.Run):
		return "The program takes up its unfinished work after a restart"
	}
	return ""
}

func takesEffectAgain(c *failure) *evidence {
	r := repeatOf(c)
	if r == nil {
		return nil
	}
	steps := trace.Steps{r.again, r.first}
	if r.again.CommitsTable() {
		return shownBy(steps, "%s, and both version %d and version %d add its row.", r.reason(), r.first.Lake.Version, r.again.Lake.Version)
	}
	if changes := r.again.Changes; len(changes) > 0 && len(changes) < len(r.first.Changes) && r.knownMarker() != nil { // of one statement
		return shownBy(steps, "%s, and its write to %s takes effect again.", r.reason(), changes[0].Sink)
	}
	if r.again.Server() == model.ObjectStore && r.again.Name() != r.first.Name() && r.again.Lake == nil {
		return shownBy(steps, "%s, and %s stores it again.", r.reason(), r.again.Name())
	}
	return shownBy(steps, "%s, and %s takes effect again.", r.reason(), r.again.Name())
}

// knownMarker returns a row with the record's ID that the first attempt has added in the same database, and that the second one has
// tried to add without an effect. It may be nil.
func (r *repeat) knownMarker() *trace.Change {
	for _, write := range r.Steps.Where(r.first.With).Where((*trace.Step).Effective) {
		retry := r.Steps.Like(write).After(write).Where(r.again.With).Where((*trace.Step).Applied).Last()
		if retry == nil || retry.Seq > r.again.Seq || write.Server() != model.SQL || r.again.Server() != model.SQL {
			continue
		}
		for _, row := range write.Changes {
			changesAgain := slices.ContainsFunc(retry.Changes, func(c *trace.Change) bool { return c.Sink == row.Sink })
			if trace.Mention(row.Place, r.OwnID()) >= 0 && !changesAgain {
				return row
			}
		}
	}
	return nil
}

// storesOwnOffset reports whether each record of a run without faults leaves its own offset in a row without an ID.
func (r *repeat) storesOwnOffset() bool {
	if len(r.Calm) == 0 || r.again.Server() != model.SQL {
		return false
	}
	stored := 0
	for _, one := range r.Calm[0].Records {
		hasOffset := func(c *trace.Change) bool {
			return c.Fields() != nil && c.Rows[0].ID == "" && slices.Contains(slices.Collect(maps.Values(c.Fields())), fmt.Sprint(one.Offset))
		}
		if slices.ContainsFunc(one.Steps, func(s *trace.Step) bool { return slices.ContainsFunc(s.Changes, hasOffset) }) {
			stored++
		} else if one.Offset > 0 { // the row may begin with 0
			return false
		}
	}
	return stored >= often
}

func idempotencyKeyChanges(c *failure) *evidence {
	if r := repeatOf(c); r == nil || r.again.IdempotencyKey() == r.first.IdempotencyKey() {
		return nil
	}
	return shownBy(nil, "Its idempotency key is another one each time.")
}

// ofRepeat returns a fact that only a [repeat] can have.
func ofRepeat(holds func(*repeat) bool) fact {
	return func(c *failure) *evidence {
		r := repeatOf(c)
		return holdsIf(r != nil && holds(r))
	}
}

var (
	repeatsTableCommit   = ofRepeat(func(r *repeat) bool { return r.again.CommitsTable() })
	tableStoresOffsets   = ofRepeat(func(r *repeat) bool { return r.again.Lake != nil && r.again.Lake.Offsets })
	repeatsObject        = ofRepeat(func(r *repeat) bool { return r.again.Server() == model.ObjectStore })
	repeatsUnderSameName = ofRepeat(func(r *repeat) bool { return r.again.Key == r.first.Key })
	repeatsSparkFile     = ofRepeat(func(r *repeat) bool { return sparkFile.MatchString(r.again.Key) })
	repeatsInTransaction = ofRepeat(func(r *repeat) bool { return inTransaction(r.again) })

	repeatsBesideKnownMarker    = ofRepeat(func(r *repeat) bool { return r.knownMarker() != nil })
	repeatsBesideStoredPosition = ofRepeat((*repeat).storesOwnOffset)

	resendsAcceptedItem = ofRepeat(func(r *repeat) bool {
		return r.first.PartlyAccepted() && r.again.With(r.first) && len(r.Steps.In(trace.Delivery).After(r.first).Before(r.again)) == 0
	})
)

func commitsOffsetsInTransaction(c *failure) *evidence {
	return holdsIf(slices.ContainsFunc(c.Run.Steps, func(s *trace.Step) bool { return s.Op == model.TxnOffsetCommit }))
}

// downBetween reports whether a program has stayed down between two steps.
func downBetween(c *failure, first, second *trace.Step) bool {
	return slices.ContainsFunc(c.Run.Steps.After(first).Before(second), func(s *trace.Step) bool { return s.Downtime() > 0 })
}

func shortMemory(c *failure) *evidence {
	for _, again := range c.Extra() {
		first := c.Steps.Like(again).Where((*trace.Step).Effective).First()
		work := c.Extra().Where(func(s *trace.Step) bool { return s.Shape != again.Shape }).First()
		if work != nil && again.Named && forgotten(c, first, again) {
			return shownBy(trace.Steps{again, first, work}, "%s marks the record. When it comes again %v later, that marker is gone, and %s takes effect again.",
				first.Name(), (again.At - first.At).Round(time.Second), work.Name())
		}
	}
	return nil
}

// forgotten reports whether a row was gone when a step wrote it again. A row that the program removes by the record's ID is a lock.
func forgotten(c *failure, first, again *trace.Step) bool {
	return downBetween(c, first, again) && slices.ContainsFunc(again.Changes, func(second *trace.Change) bool {
		unlocks := func(s *trace.Step) bool {
			return s.Named && slices.ContainsFunc(s.Changes, func(one *trace.Change) bool { return one.Place == second.Place && one.Does == model.Removes }) &&
				len(s.Parts) > 0
		}
		expired := second.Note == model.CheckedKey && trace.Mention(second.Place, c.OwnID()) >= 0
		return second.Before != nil && (second.Before.Does == model.Removes || expired) && !slices.ContainsFunc(c.Steps, unlocks)
	})
}

// adds reports whether a repeated write leaves more than the first one has: a new row, or other values. Values that a
// history has only as a digest, such as times, do not count.
func adds(c *failure, first, again *trace.Step) bool {
	switch {
	case !again.Stored && again.Meets(first):
		return again.Digest != first.Digest
	case !again.Stored:
		return c.Names(again) || c.Is(props.KindRule) && c.Row == ""
	}
	return slices.ContainsFunc(again.Changes, func(second *trace.Change) bool {
		i := slices.IndexFunc(first.Changes, func(one *trace.Change) bool { return one.Sink == second.Sink && one.Place == second.Place })
		for name, value := range second.Fields() {
			if i < 0 || value != first.Changes[i].Fields()[name] && !strings.HasPrefix(first.Changes[i].Fields()[name], "#") {
				return true
			}
		}
		return false
	})
}
