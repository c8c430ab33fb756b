package diff

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// Late is an effect of Record that came after one of Later, which has the same key.
type Late struct {
	*observe.Row
	Record, Later *record
	repeat        bool // it is not the first effect of its record in its line
}

func byOffset(a, b Late) int { return cmp.Compare(a.Record.Offset, b.Record.Offset) }

// lines returns the effects whose order can be compared: a sorted slice for each key in each sink. Later is the latest record so far.
func lines(run *baseline.Run) [][]Late {
	type name struct {
		server, line string
		key          observe.Key
	}
	all := make(map[name][]Late)
	for _, r := range run.Rows {
		for _, rec := range r.Of {
			if at := (name{r.Server, r.Line, rec.PartitionKey()}); rec.Key != "" && r.Line != "" && ordered(run.Of(r), r, rec) {
				all[at] = append(all[at], Late{Row: r, Record: rec})
			}
		}
	}
	for _, line := range all {
		slices.SortFunc(line, func(a, b Late) int { return cmp.Or(cmp.Compare(a.Nth, b.Nth), byOffset(a, b)) })
		seen, latest := make(map[int64]bool), line[0]
		for i, e := range line {
			latest = slices.MaxFunc([]Late{latest, e}, byOffset)
			line[i].Later, line[i].repeat, seen[e.Record.Offset] = latest.Record, seen[e.Record.Offset], true
		}
	}
	return slices.SortedFunc(maps.Values(all), func(x, y []Late) int {
		a, b := x[0], y[0]
		return cmp.Or(cmp.Compare(a.Record.Seq, b.Record.Seq), cmp.Compare(a.Server, b.Server), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Record.ID, b.Record.ID))
	})
}

// ordered reports whether the order of a row matters.
func ordered(k *sink, r *row, rec *record) bool {
	if r.Request {
		return k.Stated.Role != baseline.Ignored && k.Stated.Role != baseline.DeadLetters
	}
	return (k.Run.Plain || k.Role == baseline.Results) && (r.Style != observe.Object || k.Counts(r, rec))
}

// HasOrder reports whether two records with one key, or two events of an entity, have effects whose order can be compared.
func HasOrder(run *baseline.Run) bool {
	for _, rec := range run.Records {
		for _, t := range run.Expected(rec).Trails {
			if t.Ordered && list.Any(slices.Collect(maps.Values(t.Fields)), func(all []baseline.Change) bool { return len(all) > 0 && list.Last(all).Event > 0 }) {
				return true
			}
		}
	}
	return list.Any(lines(run), func(line []Late) bool { return byOffset(line[0], list.Last(line)) != 0 })
}

// late reports whether an effect came after that of a later record, and cannot be that of a later copy of its own record.
func (e Late) late(run *baseline.Run) bool {
	return e.Record.Offset < e.Later.Offset && (e.Record.Resent == nil || run.PerEvent)
}

// Reordered returns the first effects of records that came late.
func Reordered(run *baseline.Run) []Late {
	return list.Filter(slices.Concat(lines(run)...), func(e Late) bool { return e.late(run) && !e.repeat })
}

// Moved returns the first effects that are in another partition of a topic than those of the record before, although both have the same
// key there and in the input. A reader may get them in any order. A new partition moves keys whatever the program does, so then there are none.
func Moved(run *baseline.Run) (all []Late) {
	if run.Saw(func(e *model.Event) bool {
		return e.Kind == model.Fault && strings.HasSuffix(e.Note, " adds-partition")
	}) {
		return nil
	}
	type name struct {
		topic, key string
		input      observe.Key
	}
	type latest struct {
		record *record
		lines  []string
	}
	last, hasMoved := make(map[name]latest), make(map[name]bool)
	for _, rec := range slices.SortedFunc(slices.Values(run.Records), func(a, b *record) int { return cmp.Compare(a.Offset, b.Offset) }) {
		rows := list.Filter(rec.Rows, func(r *row) bool {
			return r.Style == observe.Topic && r.Cell != "" && rec.Key != "" && ordered(run.Of(r), r, rec)
		})
		for _, r := range rows {
			at := name{r.Server, r.Cell, rec.PartitionKey()}
			alike := list.Filter(rows, func(other *row) bool { return other.Server == r.Server && other.Cell == r.Cell })
			before, now := last[at], latest{rec, list.Map(alike, func(r *row) string { return r.Line })}
			sharesLine := list.Any(now.lines, func(line string) bool { return slices.Contains(before.lines, line) })
			if last[at] = now; before.record != nil && !sharesLine && !hasMoved[at] {
				all, hasMoved[at] = append(all, Late{Row: r, Record: before.record, Later: rec}), true
			}
		}
	}
	return all
}

// Stale returns the last effects of keys that came late, unless an object or a table has the later record at the end.
func Stale(run *baseline.Run) []Late {
	inTable := func(r *row) bool { return r.Style == observe.Table }
	return list.Map(list.Filter(lines(run), func(line []Late) bool {
		return list.Last(line).late(run) && !list.Any(line, func(e Late) bool {
			inFiles := e.Style == observe.Object || e.Style == observe.Lake
			return e.Record == list.Last(line).Later && (inFiles && e.Held() || e.Request && list.Any(e.Record.Rows, inTable))
		})
	}), list.Last)
}

// StaleDeletes returns the tombstones that have removed the row of the last record of their key.
func StaleDeletes(run *baseline.Run) (all []Late) {
	for _, rec := range run.Records {
		r := list.Find(rec.Rows, func(r *row) bool {
			return r.ClearedAt() > 0 && run.Of(r).StaleDelete(r, rec) != nil && ordered(run.Of(r), r, rec)
		})
		if r != nil && rec.LastOfKey() {
			all = append(all, Late{Row: r, Record: run.Of(r).StaleDelete(r, rec), Later: rec})
		}
	}
	return all
}

// Resent returns the events that came twice and have the rows of more than one. If there are none, it returns those whose second
// copy has replaced a later event.
func Resent(run *baseline.Run) (twice []*Diff, over []Late) {
	for _, rec := range list.Filter(run.Records, func(rec *record) bool { return rec.Resent != nil }) {
		for _, k := range run.Results {
			d := &Diff{Kind: Extra, Record: rec, Sink: k, Rows: k.Held(rec)}
			_, d.May.Size = k.Once(rec)
			if d.Extra = d.May.Extra(d.Rows); len(d.Extra) > 0 && !k.Stated.Latest {
				twice = append(twice, d)
			}
		}
	}
	for _, line := range lines(run) {
		last := list.Last(line)
		replaces := func(k *sink) bool {
			hides := k.Name == last.Sink && last.Style == observe.Topic && last.Cell == slices.MaxFunc(line, byOffset).Cell
			return k.Latest && k.Held(last.Record) != nil && (k.Held(last.Later) == nil || hides)
		}
		if twice == nil && last.Record.Resent != nil && last.repeat && last.Record != last.Later && list.Any(run.Results, replaces) {
			over = append(over, last)
		}
	}
	return twice, over
}

// AbortedRead is a record of an aborted transaction that has a Row, or that a program without IDs in its sinks has fetched.
type AbortedRead struct {
	Record *record
	Row    *row
	Fetch  int64 // Seq of the response that has it under read_uncommitted, or 0
}

// AbortedReads returns those of a run.
func AbortedReads(run *baseline.Run) (all []AbortedRead) {
	for _, rec := range run.Aborted {
		a := AbortedRead{Record: rec, Row: list.Find(run.Rows, func(r *row) bool {
			return slices.Contains(r.IDs, rec.ID) && run.ByID[rec.ID] == nil && run.Of(r).Stated.Role != baseline.Ignored
		})}
		if f := list.Find(rec.Fetches(), func(f observe.Fetch) bool { return f.Request.Note != "read_committed" }); f.Response != nil {
			a.Fetch = f.Response.Seq
		}
		if a.Row != nil || a.Fetch != 0 && !run.Plain && run.Results == nil {
			all = append(all, a)
		}
	}
	return all
}
