package props

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// BrokenTable requires that each table that a run writes in the object store can be read at the end: no file of its last version
// is missing, changed or damaged. A file that is in no version does no harm. It concludes nothing about earlier versions.
func BrokenTable(d Delivery) Property {
	return Property{
		Name:   KindBrokenTable.Of(d.Subject()),
		Says:   "No committed file of a table is missing or changed.",
		Holds:  "1 0s - heal\n",
		Breaks: `1 0s - observe broken-table key=lake/orders/1.parquet note="is missing" sink="Delta table s3://lake/orders"` + "\n",
		Check: func(h *model.History) []Broken {
			var f Findings
			for i := range h.Events() {
				if e := &h.Events()[i]; e.Kind == model.Observe && e.Op == model.BrokenTable && !d.ignores(e.Sink) {
					witness := fmt.Sprintf("%s is broken: %s %s", e.Sink, model.Printable(e.Key), e.Note)
					f.addAbout(About{Sinks: []string{e.Sink}, Places: []string{e.Key}}, witness, e.Seq, lastWrite(h, e.Key))
				}
			}
			return f
		},
	}
}

func (d Delivery) ignores(sink string) bool {
	return slices.ContainsFunc(d.Sinks, func(s Sink) bool { return s.Role == Ignored && s.Names(sink) })
}

// lastWrite returns the Seq of the last call that has replaced or removed an object, or 0.
func lastWrite(h *model.History, key string) (seq int64) {
	for _, x := range model.Applied(model.Calls(h, "put", "putif", "delete")) {
		if x.Request.Key == key {
			seq = x.Request.Seq
		}
	}
	return seq
}
