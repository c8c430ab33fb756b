package input

import (
	"cmp"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Plan describes the input of one run.
type Plan struct {
	// Topic is that of the records which have none. Turns is [Source.Turns], or 0 for 1.
	Topic string
	Turns int
	// Record returns the record with this number. It is called in order, from 0.
	Record  func(n int) engine.Input
	Records int // of all topics
	// Shape, Span and Seed are as in [Times]. The first record comes at Begin.
	Shape       string
	Begin, Span time.Duration
	Seed        uint64
	// Times, if set, replaces the function [Times].
	Times func(shape string, n int, span time.Duration, seed uint64) []time.Duration
	// FillsBatches says that a flood must have its number of records, even if these are large.
	FillsBatches bool
	// NeedsAll says that a flood does not end where Record panics: the panic goes on.
	NeedsAll bool
	// Postpones, if set, is [schedule.Schedule.Postpones].
	Postpones func(record int) time.Duration
	// With are some of [Kinds]. Record must then make [Plan.ExtraIDs] more records.
	With []string
	// Limit is max.message.bytes of the topic, or "". SharesKeys says that a key must go where the producers of other topics send it.
	Limit      string
	SharesKeys bool
	// Reader finds the IDs, which an unreadable record must not have.
	Reader rows.Reader
}

func (p Plan) turns() int { return max(p.Turns, 1) }

// A flood of large records ends early, at so many bytes.
const floodBytes, floodBytesForBatches = 8 << 20, 128 << 20

// Draw returns the input. Without NeedsAll, a flood ends early if Record panics, as one with a fixed list of examples does.
func (p Plan) Draw() []engine.Input {
	all := p.records()
	n := max(0, len(all)-p.ExtraIDs())
	times := Times
	if p.Times != nil {
		times = p.Times
	}
	for i, at := range times(p.Shape, n, p.Span, p.Seed) {
		if p.Postpones != nil {
			at += p.Postpones(i)
		}
		if all[i].At = p.Begin + at; p.Shape == schedule.Backlog {
			all[i] = Together(all[i])
		} else if p.Shape == schedule.Gaps && all[i].Kind == "" {
			all[i].Kind = model.InputCommitted
		}
	}
	p.spreadKeys(all)
	return p.mixEach(all[:n], all[n:])
}

// spreadKeys chooses the partitions for the shapes that are about these. With 24 partitions, eight keys get 1, 12, 23, 10, 21, 8, 19 and 6.
func (p Plan) spreadKeys(all []engine.Input) {
	lanes := make(map[string]int32)
	for i := range all {
		switch in := &all[i]; {
		case p.Shape == schedule.HotPartition:
			in.Lane = 1
		case p.Shape == schedule.Wide && in.Key != nil && in.Lane == 0 && !p.SharesKeys:
			if lanes[string(in.Key)] == 0 {
				lanes[string(in.Key)] = int32(1 + 11*len(lanes))
			}
			in.Lane = lanes[string(in.Key)]
		}
	}
}

// Spreads reports whether records without a key go to all partitions in turn. Otherwise they fill one at a time.
func Spreads(shape string) bool { return shape != "" && shape != schedule.Steady }

// lane chooses the partition of a record without a key. Records 0 and 8 both have the {n} 0. With 2 partitions, they go to the
// same one, unless the input is mixed.
func (p Plan) lane(n int) int32 {
	n /= p.turns()
	if p.Shape == schedule.Mixed {
		n = n%Keys + n/Keys
	}
	return int32(n + 1)
}

func (p Plan) records() (all []engine.Input) {
	flood := schedule.Floods(p.Shape)
	if flood && !p.NeedsAll {
		defer func() {
			if failure := recover(); failure != nil && !p.endsAt(len(all)) {
				panic(failure)
			}
		}()
	}
	mostBytes := floodBytes
	if p.FillsBatches {
		mostBytes = floodBytesForBatches
	}
	for size := 0; len(all) < p.Records+p.ExtraIDs() && (!flood || size < mostBytes); {
		in := p.Record(len(all))
		if in.Topic = cmp.Or(in.Topic, p.Topic); in.Key == nil && (Spreads(p.Shape) || len(p.With)+len(in.Related) > 0) {
			in.Lane = p.lane(len(all))
		}
		all, size = append(all, in), size+len(in.Value)
	}
	return all
}

// endsAt reports whether Record panics for a number once more, as at the end of a list. Otherwise its first panic was a failure.
func (p Plan) endsAt(n int) (panics bool) {
	defer func() { panics = recover() != nil }()
	p.Record(n)
	return false
}
