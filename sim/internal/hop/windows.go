package hop

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/dates"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/tap"
)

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
	if mayWait := writesNothing || err == nil && !b.Baseline[0].RealTime() && leavesWindowsOpen(b); !mayWait {
		return first, err
	}
	laterRecords := laterFor(first)
	try := func(laterBy time.Duration) (_ Found, helps bool) {
		later := laterRecords
		later.By = laterBy
		h.later = &later
		f, err := h.discoverJoin(name, play)
		return f, err == nil && !leavesWindowsOpen(f.Behaviour) && (!writesNothing || !f.Behaviour.Baseline[0].TimedOut())
	}
	closed, helps := try(windowsEndIn)
	if helps && !writesNothing { // If any further records help, it waits for a full batch. Later ones would hide that mistake.
		_, anyHelp := try(0)
		helps = !anyHelp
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
		if h.TimedOut() {
			return !slices.ContainsFunc(h.Events(), func(e model.Event) bool { return e.Kind == model.Exit && !engine.Succeeded(&e) })
		}
		account := b.Account(h)
		if !b.HasSink(claims.HasIDs) {
			return b.HasSink(claims.IsJudged) && !slices.ContainsFunc(account.Sinks, func(s props.Holding) bool { return s.Role == props.Results && s.Rows > 0 })
		}
		written := make(map[int32]bool) // of the last record
		for _, f := range account.Records {
			written[f.Position.Partition] = len(f.Effects) > 0
		}
		return !b.Filters && len(written) > 0 && !slices.Contains(slices.Collect(maps.Values(written)), true)
	})
}

// laterFor returns the later records for a hop, from its runs without them.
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

// withLaterRecords adds the later records to the input, if the hop has them.
func withLaterRecords(f Found) Found {
	later := f.Hop.later
	f.Hop.source.Later = later
	f.Behaviour.LaterRecords = later
	f.Behaviour.Windows = later != nil && f.Behaviour.ClaimsAny(claims.ExactlyOnce) // at least once allows a window to be written again
	if later != nil && later.Uncommitted {
		f.World.Classify = input.Classify
	}
	return f
}
