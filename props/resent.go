package props

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// OncePerEventClaim is the claim of [OncePerEvent] in [Delivery].Claims. With it, the runs of the [Reference] must
// have each event only once.
const OncePerEventClaim = "once per event"

// OncePerEvent requires that an event that is at two offsets has the rows of one record, and that its second copy
// does not replace a later event of its key.
func OncePerEvent(d Delivery) Property {
	d.With = append(slices.Clip(d.With), model.InputResent)
	return Property{
		Name:   KindResent.Of(d.Topic),
		Says:   "An event that is sent to " + d.Topic + " twice has its effect once.",
		Topics: []string{d.Topic},
		Check:  func(h *model.History) []Broken { return d.checkResent(h) },
		Holds:  Fill(resentInput+"end=1 {@0 id=a}]\n", "TOPIC", d.Topic),
		Breaks: Fill(resentInput+"end=2 {@0 id=a} {@1 id=a}]\n", "TOPIC", d.Topic),
	}
}

const resentInput = `
1 1s world/0 life 1 reply Produce 1 done [TOPIC/0 @0 {@0 id=a} {@1 id=a}]
2 9s - observe log [sink/0 @0 `

func (d Delivery) perEvent() bool { return slices.Contains(d.Claims, OncePerEventClaim) }

func (d Delivery) checkResent(h *model.History) (f Findings) {
	j := judge{ledger: d.of(h).read(h)}
	add := func(s *source, did string, r *row) {
		f.Add(fmt.Sprintf("%s and %s are one event, and it %s", s.Position, s.resent.Position, did), s.seq, s.resent.seq, r.Since)
	}
	results := j.results()
	for _, s := range j.sources {
		if s.resent == nil {
			continue
		}
		for _, sink := range results {
			_, most, _ := j.allowed(s, sink)
			if held, _ := s.in(sink); len(held) > most && !j.statement(sink).Latest {
				add(s, fmt.Sprintf("has %d effects in %s, not %d", len(held), sink, most), held[most])
				f[len(f)-1].Unless = j.unlessKeyed(held)
			}
		}
	}
	if len(f) > 0 {
		return f
	}
	for _, line := range j.lines() {
		last := line[len(line)-1]
		if last.from.resent == nil || !last.repeat {
			continue
		}
		if later := j.replacedBy(last, line); later != nil {
			add(last.from, fmt.Sprintf("was written again over the later %s (%s)", later.Position, last.Place), last.row)
		}
	}
	return f
}

// replacedBy returns the latest record of a line, if a sink that keeps the latest has an earlier one in its place.
func (l *ledger) replacedBy(last placed, line []placed) *source {
	latest := slices.MaxFunc(line, func(a, b placed) int { return int(a.from.Offset - b.from.Offset) })
	for _, sink := range l.results() {
		early, _ := last.from.in(sink)
		late, _ := latest.from.in(sink)
		hidden := sink == last.Target && last.style == topic && last.cell == latest.cell
		if latest.from != last.from && l.learnt(sink).Latest && len(early) > 0 && (len(late) == 0 || hidden) {
			return latest.from
		}
	}
	return nil
}

// allowedPerRecord is allowed for the claims about records. A program may process both copies of an event, or one.
func (j judge) allowedPerRecord(s *source, sink string) (least, most int, rows []fields) {
	least, most, rows = j.allowed(s, sink)
	switch {
	case s.resent == nil || most == unlimited:
		return least, most, rows
	case j.perEvent() || !j.exact() || j.statement(sink).Rows > 0:
		return least, 2 * most, nil
	default: // the reference has had both copies
		return (least + 1) / 2, max(most, 2*j.learnt(sink).Most), nil
	}
}

// comesAgain reports whether an effect may be that of a later copy of its record.
func (d Delivery) comesAgain(e placed) bool { return e.from.resent != nil && !d.perEvent() }

// eachOnce adds to findings about state that their reference has had other input.
func (l *ledger) eachOnce(f Findings) Findings {
	if i := slices.IndexFunc(l.sources, func(s *source) bool { return s.resent != nil }); i >= 0 && l.perEvent() {
		for k := range f {
			f[k].Witness += fmt.Sprintf(", if each event comes once. Here %s came again as %s", l.sources[i].Position, l.sources[i].resent.Position)
		}
	}
	return f
}
