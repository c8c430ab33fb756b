package props

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Left requires that each sink with the stated role [Temporary] is empty at the end, such as an outbox. A key in Redis
// counts even if it has a time to live. It concludes nothing if the run has not finished.
func Left(d Delivery) Property {
	example := func(rows ...model.SinkRow) string {
		e := model.Event{Kind: model.Observe, Op: model.Table, Sink: "table outbox", Rows: rows}
		if i := slices.IndexFunc(d.Sinks, func(s Sink) bool { return s.Role == Temporary }); i >= 0 {
			e.Sink = d.Sinks[i].Name
		}
		h := new(model.History)
		h.Append(e)
		var text strings.Builder
		_ = h.WriteText(&text) // a builder takes all
		return text.String()
	}
	return Property{
		Name: KindLeft.Of(d.Topic), Says: "Nothing is left in a temporary sink.",
		Check: func(h *model.History) []Broken { return d.checkLeft(h) },
		Holds: example(), Breaks: example(model.SinkRow{ID: "a"}),
	}
}

func (d Delivery) checkLeft(h *model.History) (f Findings) {
	l := d.of(h).read(h)
	if !l.audit.Ran() || unfinished(h) != nil {
		return nil
	}
	for _, sink := range l.sinks() {
		if l.statement(sink).Role == Temporary {
			for _, r := range l.left(sink) {
				f.Add(fmt.Sprintf("%s is left in %s", r.Place, sink), r.Since)
			}
		}
	}
	return f
}

// left returns the rows that a sink holds at the end.
func (l *ledger) left(sink string) []*row {
	return slices.DeleteFunc(slices.Clone(l.bySink[sink]), func(r *row) bool { return r.Replaced })
}
