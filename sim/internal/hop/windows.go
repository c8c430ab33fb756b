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
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// windowsEndIn outlasts a window of a day with a grace period of a day. It is less than the usual retention of a topic, because
// the usual records are that old: a broker refuses timestamps from the future.
const windowsEndIn = 3 * 24 * time.Hour

// findBy is [Hop.DiscoverWith] with a given timing. A program that leaves the end of its input unwritten may
// wait for a window of event time to end. It gets a second try, with later records.
func (h *Hop) findBy(name string, run simulate.BaselinePlayer) (scenario.World, claims.Behaviour, error) {
	stated := *h
	w, b, err := h.findJoined(name, run)
	silent := errors.As(err, new(NoEffect))
	if h.Request != "" || b.Entities || h.timing.OnlyBySize() || len(b.Baseline) == 0 || !silent && (err != nil || b.Baseline[0].RealTime() || !leavesWindowsOpen(b)) {
		return w, b, err
	}
	later := h.laterFor(w, b)
	try := func(by time.Duration) (Hop, scenario.World, claims.Behaviour, bool) {
		h := stated
		later := later
		later.By = by
		h.later = &later
		w, b, err := h.findJoined(name, run)
		return h, w, b, err == nil && !leavesWindowsOpen(b) && (!silent || !b.Baseline[0].TimedOut())
	}
	closing, closed, found, helps := try(windowsEndIn)
	if helps && !silent { // If any further records help, it waits for a full batch. Later ones would hide that mistake.
		_, _, _, anyHelp := try(0)
		helps = !anyHelp
	}
	if !helps {
		return w, b, err
	}
	*h = closing
	return closed, found, nil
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
func (h *Hop) laterFor(w scenario.World, b claims.Behaviour) input.Later {
	now := w.Begins()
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
			all = append(all, dates.InJSON(h.reader().RecordJSON(tap.Raw{Topic: in.Topic, Value: in.Value}))...)
		}
	}
	for _, date := range dates.Latest(all) {
		if date.Sure {
			later.Fields[date.Field] = date.Time
		}
	}
	return later
}

// sendLater adds the later records to the input, if the hop has them.
func (f *finder) sendLater() {
	f.d.Windows = f.later != nil && f.d.ClaimsAny(claims.ExactlyOnce) // at least once allows a window to be written again
	f.source.Later = f.later
	f.d.LaterRecords = f.later
	if f.later != nil && f.later.Uncommitted {
		f.w.Classify = input.Classify
	}
}
