package hop

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/util/dates"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// A program that aggregates by windows of event time writes a window only when a record with a later time arrives. So the last
// windows of a run stay open. For such a program, the test sends "later records" at the end: copies of the input with new IDs,
// whose times are some days later. They are not judged.

// windowsEndIn outlasts a window of a day with a grace period of a day. It is less than the usual retention of a topic, because
// the usual records are that old: a broker refuses timestamps from the future.
const windowsEndIn = 3 * 24 * time.Hour

// discoverWindows is [Hop.discoverJoin] with a second try. A program that leaves the end of its input unwritten may wait for a window
// of event time to end. It then gets later records.
func (h Hop) discoverWindows(name string, play simulate.BaselinePlayer) (Found, error) {
	first, err := h.discoverJoin(name, play)
	b := first.Behaviour
	if h.Request != "" || b.Entities || h.timing.OnlyBySize() || len(b.Baseline) == 0 {
		return first, err
	}
	writesNothing := errors.As(err, new(NoEffect))
	omitsLastRecords := err == nil && !b.Baseline[0].RealTime() && leavesWindowsOpen(b)
	if !writesNothing && !omitsLastRecords {
		return first, err
	}
	laterRecords := laterFor(first)
	// try repeats discovery with later records. They help if the program is then testable, and has closed its windows.
	try := func(laterBy time.Duration) (_ Found, helps bool) {
		later := laterRecords
		later.By = laterBy
		h.later = &later
		f, err := h.discoverJoin(name, play)
		return f, err == nil && !leavesWindowsOpen(f.Behaviour) && (!writesNothing || !f.Behaviour.Baseline[0].TimedOut())
	}
	closed, helps := try(windowsEndIn)
	if helps && !writesNothing {
		// If further records help even with the same times, the program waits for a full batch, and not for a window. That is a
		// mistake, which later records would hide.
		_, waitsForBatch := try(0)
		helps = !waitsForBatch
	}
	if !helps {
		return first, err
	}
	return closed, nil
}

// leavesWindowsOpen reports whether some run without faults looks as if its last windows had not ended: it has written or
// committed nothing for the last record of each partition.
func leavesWindowsOpen(b claims.Behaviour) bool {
	return slices.ContainsFunc(b.Baseline, func(h *model.History) bool {
		if h.TimedOut() { // it has not committed all input, and no failure of a process explains that
			return !slices.ContainsFunc(h.Events(), func(e model.Event) bool { return e.Kind == model.Exit && !engine.Succeeded(&e) })
		}
		account := b.Account(h)
		if !b.HasSink(claims.HasIDs) { // it has sums in some run, but none in this one
			return b.HasSink(claims.IsJudged) && !slices.ContainsFunc(account.Sinks, func(s props.Holding) bool { return s.Role == props.Results && s.Rows > 0 })
		}
		written := make(map[model.Position]bool) // by partition: whether its last record has an effect
		for _, f := range account.Records {
			written[model.Position{Topic: f.Position.Topic, Partition: f.Position.Partition}] = len(f.Effects) > 0
		}
		return !b.Filters && len(written) > 0 && !slices.Contains(slices.Collect(maps.Values(written)), true)
	})
}

// laterFor describes the later records for a hop, from its runs without them: the timestamp of the usual records, and the fields
// of their values that have times.
func laterFor(f Found) input.Later {
	b := f.Behaviour
	now := f.World.Begins()
	if b.Baseline[0].RealTime() {
		now = time.Now()
	}
	later := input.Later{
		Timestamp: now.Truncate(24 * time.Hour).Add(-windowsEndIn), Fields: make(map[string]time.Time),
		Uncommitted: b.Rest > 0 || slices.ContainsFunc(b.Baseline, (*model.History).TimedOut),
	}
	var all []dates.Date
	for _, first := range b.FirstInput {
		for _, in := range engine.WithRelated(first) {
			all = append(all, dates.InJSON(f.Hop.reader().RecordJSON(tap.Raw{Topic: in.Topic, Value: in.Value}))...)
		}
	}
	for _, date := range dates.Latest(all) {
		if date.Sure {
			later.Fields[date.Field] = date.Time
		}
	}
	return later
}

// withWindowClosingRecords adds the later records to the input, if the hop has them.
func withWindowClosingRecords(f Found) Found {
	later := f.Hop.later
	f.Hop.source.Later = later
	f.Behaviour.LaterRecords = later
	f.Behaviour.Windows = later != nil && f.Behaviour.ClaimsAny(claims.ExactlyOnce) // at least once allows a window to be written again
	if later != nil && later.Uncommitted {
		f.World.Classify = input.Classify
	}
	return f
}
