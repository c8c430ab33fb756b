package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/internal/expiry"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file adds to the bounds of a hop what its runs show of the program.

// seeExpiries notes for how long the program keeps data, unless the user accepts the risk of a downtime.
func (r *hunt) seeExpiries(h *model.History) {
	if slices.Contains(r.w.Without, Downtime) {
		return
	}
	var seen cover.Bounds
	for sink, seconds := range expiry.In(h) {
		seen.Expiries = append(seen.Expiries, cover.Expiry{Sink: sink, AfterS: seconds, TryWith: r.downtimeBeyond(seconds)})
	}
	r.report.Bounds.Join(seen)
}

// downtimeBeyond returns the setting for a downtime that outlasts an expiry: "--outage 61m" for 3,600 seconds. It returns "" for an
// expiry above 24 hours, because no downtime can be that long.
func (r *hunt) downtimeBeyond(seconds float64) string {
	minutes := min(int(seconds/60)+1, int(longestOutage/time.Minute))
	switch hasFlags := r.runner.With != ""; {
	case seconds > longestOutage.Seconds():
		return ""
	case !hasFlags:
		return fmt.Sprintf("%s: %d * time.Minute", outageField.inGo, minutes)
	case r.runner.waits():
		return fmt.Sprintf("%s %s %s %dm", r.runner.With, Downtime, outageField.inExec, minutes)
	}
	return fmt.Sprintf("%s %dm", outageField.inExec, minutes)
}

// seeCopies notes the duplicates of a run in which one fault has struck.
func (r *hunt) seeCopies(h *model.History) {
	strikes := schedule.Strikes(h)
	if len(strikes) == 0 || slices.ContainsFunc(strikes, func(s schedule.Strike) bool { return s.Note.Note != strikes[0].Note.Note }) {
		return
	}
	for _, f := range r.tally.d.review(h).Records {
		for sink, extra := range rowsBySink(f.Extra) {
			all := rowsBySink(f.Effects)[sink]
			if usual := all - extra; usual > 0 { // a copy has so many rows, and the last one may lack some
				r.report.Bounds.Join(cover.Bounds{MostCopies: cover.Copies{Count: (all + usual - 1) / usual, Sink: sink, Fault: strikes[0].Note.Note}})
			}
		}
	}
}

func rowsBySink(effects []props.Effect) map[string]int {
	rows := make(map[string]int)
	for _, e := range effects {
		if !e.Replaced {
			rows[e.Target]++
		}
	}
	return rows
}

// unfilledQueue says that a flood does not show what a program does when its producer takes no more records. By default, that needs
// 50,000 records with franz-go, 100,000 with librdkafka, and 32 MiB with Java.
func (r *hunt) unfilledQueue() []cover.Untried {
	if r.report.Bounds.Backlog == 0 || !slices.ContainsFunc(r.tally.Holdings(), func(h props.Holding) bool { return h.Kind() == props.TopicSink }) {
		return nil
	}
	return []cover.Untried{{What: "a full producer queue", Why: "most are larger than a flood"}}
}
