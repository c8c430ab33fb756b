package campaign

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/logline"
)

// Excerpt returns the events that explain what is broken, as in [Failure.Message]. A > marks those in broken.
func Excerpt(h *model.History, broken []props.Broken) string {
	var b strings.Builder
	writeExcerpt(&b, h, broken, ShownColumns, shownHistory)
	return b.String()
}

// writeExcerpt writes the part of the history that shows what is broken: the
// faults, the witnesses, and what went just before them.
func writeExcerpt(b *strings.Builder, h *model.History, broken []props.Broken, columns, mostLines int) {
	witness := witnesses(broken)
	shown := excerpt(h.Events(), witness, mostLines)
	last := int64(0)
	for _, e := range shown {
		if last > 0 && e.Seq > last+1 {
			b.WriteString("    ...\n")
		}
		last = e.Seq
		mark := " "
		if witness[e.Seq] {
			mark = ">"
		}
		if e.Op == model.Print {
			plain := *e
			plain.Note = logline.Message(e.Note)
			e = &plain
		}
		line := fmt.Sprintf("%4d %8s  %s", e.Seq, e.At.Round(time.Millisecond), e.Sentence())
		if r := []rune(line); len(r) > columns-4 { // indent and mark
			line = string(r[:columns-7]) + "..."
		}
		fmt.Fprintf(b, "  %s %s\n", mark, line)
	}
}

// witnesses returns the events that show the first few of broken.
func witnesses(broken []props.Broken) map[int64]bool {
	all := make(map[int64]bool)
	for _, w := range broken[:min(len(broken), shownWitnesses)] {
		for _, seq := range w.Seqs {
			all[seq] = true
		}
	}
	return all
}

// excerpt picks the events to show, until there is no more room: first the witnesses, then faults and the like,
// output, commits and writes, and at last the events before these.
func excerpt(events []model.Event, witness map[int64]bool, mostLines int) []*model.Event {
	picked := make(map[int64]bool)
	lines := 0 // at most: one for each event, and one for each gap before an event
	pick := func(e *model.Event) {
		if picked[e.Seq] || len(picked) == shownEvents {
			return
		}
		more := 2
		if picked[e.Seq-1] || picked[e.Seq+1] {
			more = 1
		}
		if lines+more <= mostLines+1 { // the first gap is not shown
			picked[e.Seq] = true
			lines += more
		}
	}
	for i := range events {
		if witness[events[i].Seq] {
			pick(&events[i])
		}
	}
	for i := range events {
		switch events[i].Kind {
		case model.Crash, model.Fault, model.Pause, model.Resume, model.Stop, model.Exit,
			model.Alert:
			pick(&events[i])
		}
	}
	for i, left := len(events)-1, shownOutput; i >= 0 && left > 0; i-- {
		if events[i].Kind == model.Note && events[i].Op == model.Print {
			pick(&events[i])
			left--
		}
	}
	for i := len(events) - 1; i >= 0; i-- {
		if e := &events[i]; e.Proc != engine.Feeder && schedule.Decides(e.Kind, e.Op) {
			pick(e)
		}
	}
	var before []*model.Event // only those that help: see telling
	for i := range events {
		e := &events[i]
		if picked[e.Seq] && e.Kind != model.Observe {
			for _, b := range before[max(0, len(before)-shownBefore):] {
				pick(b)
			}
		}
		if telling(e) {
			before = append(before, e)
		}
	}
	var out []*model.Event
	for i := range events {
		if picked[events[i].Seq] {
			out = append(out, &events[i])
		}
	}
	slices.SortFunc(out, func(a, b *model.Event) int { return int(a.Seq - b.Seq) })
	return out
}

// telling reports whether an event may help to understand others. Heartbeats and polls without records do not.
func telling(e *model.Event) bool {
	switch {
	case e.Op == "Fetch":
		return e.Kind == model.Reply && slices.ContainsFunc(e.Parts, func(p model.Part) bool {
			return len(p.Records) > 0
		})
	case e.Proc == engine.Feeder:
		return e.Kind == model.Reply && e.Op == "Produce"
	}
	return e.Kind.Boundary() && !schedule.Frequent(e.Op)
}
