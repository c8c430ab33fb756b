package baseline

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// findKeeping finds out how a sink keeps its rows.
func (l lesson) findKeeping() {
	rows := slices.Concat(list.Map(l.all, func(k *Sink) []*row { return k.Rows })...)
	if rows == nil {
		return
	}
	now := l.replacing(rows[0].Style)
	if !l.Collides { // otherwise a small input may fit a field by chance
		l.By, l.AnyKey, l.Collides = cmp.Or(l.By, now.By), l.AnyKey || now.AnyKey, now.Collides
	}
	if l.fresh {
		l.Emptied, l.Keeps, l.Grows = !list.Any(rows, (*row).Held), true, true
	}
	// The earlier input may not have had two records with one key.
	l.Latest, l.Skips, l.IDs = l.Latest || now.Latest, l.Skips || now.Skips, l.IDs || observe.Owners(rows) != nil
	l.Atomic, l.Stored = l.first.AllOrNothing(), rows[0].Stored
	l.Grows = l.Grows && l.Stored && !l.IDs && list.All(rows, (*row).Held)
	glance := !l.fresh && len(l.runs) == 1 && !l.ref.Ordered // its one pace may be that at which rows are lost
	l.Keeps = l.Keeps && !l.Emptied && (glance || list.Any(l.all, func(k *Sink) bool {
		return k.InDatabase() && !list.Any(k.Rows, func(r *row) bool { return list.Any(r.Of, func(rec *record) bool { return k.vanished(r, rec) }) })
	}))
}

// keysUnknown reports whether a table does not show which row has replaced which.
func keysUnknown(style observe.Style) bool { return style == observe.Table || style == observe.Lake }

// replacing finds out whether a sink replaces rows as a rule.
func (l lesson) replacing(style observe.Style) (b Learnt) {
	fixed, always, replaces, stated, table := true, true, false, l.first.Stated.Latest, keysUnknown(style)
	var skipped []*record
	cells := make(map[int]string) // by rank
	for _, k := range l.all {
		some := false
		for _, rec := range k.Run.Records {
			held, gone := k.Held(rec), k.Gone(rec)
			for _, cell := range list.Map(slices.Concat(held, gone), (*row).NeutralCell) {
				cells[rec.Rank] = cmp.Or(cells[rec.Rank], cell)
				fixed = fixed && cells[rec.Rank] == cell // the record decides where it goes
			}
			switch {
			case held != nil:
				always = always && (!table || !k.followed(rec)) // it has two records of a key
			case gone != nil:
				some, replaces = true, true
			case k.followed(rec):
				some, skipped = true, append(skipped, rec)
			}
		}
		always = always && some
	}
	skips := list.Any(skipped, func(rec *record) bool { // and not a record that never goes there
		_, written := cells[rec.Rank]
		return written || stated && rec.Rows == nil
	})
	b.Latest = stated || always && (replaces || table) // a table does not show what it has replaced
	b.Skips, b.AnyKey = b.Latest && (skips || table), b.Latest && fixed && style == observe.Resource
	if (table || b.Latest) && list.Any(l.all, func(k *Sink) bool { return displaced(k, table) != nil }) {
		l.findUpserts(&b, table, fixed)
	}
	return b
}

// AnyField stands for a field that is not known. No record has it, so all records have the same value in it.
const AnyField = "*"

// findUpserts adds why records with different keys overwrite each other. That is meant if the sink keeps the latest by some field of
// the input, and a mistake if it names places by offsets. Otherwise it is unknown. fixed says that a record has one place in all runs.
func (l lesson) findUpserts(b *Learnt, table, fixed bool) {
	by := list.Find(list.Keys(list.Map(l.runs[0].Records, (*record).Fields)...), func(name string) bool {
		return (fixed || table) && list.All(l.all, func(k *Sink) bool { return keepsBy(k, table, name) })
	})
	switch stated := l.first.Stated.Latest; {
	case by != "":
		b.By, b.Latest, b.AnyKey, b.Skips = by, true, !table, b.Skips && !table
	case table && stated:
		b.By, b.Collides, b.Skips = AnyField, true, false
	case !table && !stated:
		b.Collides, b.AnyKey = true, b.AnyKey && !l.first.ByOffset()
	}
}

// displaced returns the records that were sent to a sink and are not there, although no later record of their key has
// taken their place. It is not known for which table a request is.
func displaced(k *Sink, table bool) []*record {
	return list.Filter(k.Run.Records, func(rec *record) bool {
		gone := k.Gone(rec)
		overwritten := gone != nil && gone[0].Slot.Rows != nil && !gone[0].Slot.HasKey(rec.Key)
		return k.Held(rec) == nil && !rec.DeletedLater() && (overwritten || table && k.mayHaveGot(rec) && !k.followed(rec))
	})
}

// keepsBy reports whether a sink has one place for each value of a field of the input, and several places.
func keepsBy(k *Sink, table bool, field string) bool {
	places, values, pairs := make(map[string]bool), make(map[string]bool), make(map[[2]string]bool)
	rows := k.Rows
	if table {
		rows = k.Left()
	}
	for _, r := range rows {
		for _, rec := range r.Of {
			if value, has := rec.Fields()[field]; has {
				places[r.Place], values[value], pairs[[2]string{r.Place, value}] = true, true, true
			}
		}
	}
	return len(pairs) > 1 && len(pairs) == len(places) && len(pairs) == len(values) &&
		(!table || list.All(displaced(k, table), func(rec *record) bool { return k.superseded(rec, field) }))
}

var digits = regexp.MustCompile(`\d+`)

// ByOffset reports whether each place in the sink has the offset of its record in its name.
func (k *Sink) ByOffset() bool {
	return list.All(k.Rows, func(r *row) bool {
		return len(r.Of) == 1 && list.Any(digits.FindAllString(r.Cell, -1), func(text string) bool {
			n, err := strconv.ParseInt(text, 10, 64)
			return err == nil && n == r.Of[0].Offset
		})
	})
}

// findDirect notes whether a web server accepts requests without a redirect. One run shows that: another may have met a gateway.
func (l lesson) findDirect() {
	l.Direct = list.Any(l.all, func(k *Sink) bool {
		isRequest := len(k.Rows) > 0 && k.Run.Event(k.Rows[0].Seq).Op == model.HTTP
		return isRequest && !list.Any(k.Rows, func(r *row) bool { return k.Run.Event(r.Seq).LeadsToResult() })
	})
}

// AnswersDirectly implements [observe.Servers].
func (p *Program) AnswersDirectly(server, path string, keys map[string]bool) bool {
	known := p.Ref.Sinks[model.Printable(p.SinkAt(server, path, keys))]
	return known != nil && known.Direct
}
