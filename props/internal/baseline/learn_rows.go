package baseline

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// Column returns the sorted values of a field.
func Column(rows []fields, name string) []string {
	values := list.Map(rows, func(f fields) string { return f[name] })
	slices.Sort(values)
	return values
}

// Differing adds to names the fields whose values are not the same in two lists of rows, whatever their order.
func Differing(names []string, a, b []fields) []string {
	return append(slices.Clip(names), list.Filter(list.Keys(slices.Concat(a, b)...), func(name string) bool {
		return !slices.Contains(names, name) && !slices.Equal(Column(a, name), Column(b, name))
	})...)
}

func leaveOut(rows []fields, names []string) {
	for _, f := range rows {
		maps.DeleteFunc(f, func(name, _ string) bool { return slices.Contains(names, name) })
	}
}

// findRows finds the rows of each record, and the fields that vary.
func (l lesson) findRows() {
	if l.fresh {
		l.Least = Unlimited
	}
	count := func(x sample) int { return x.run.Sink(l.name).Count(x.rec) }
	usual := l.mostWithoutCopies()
	var all []fields
	for rank, samples := range l.samples {
		if samples == nil {
			continue
		}
		fewest := slices.MinFunc(samples, func(a, b sample) int { return count(a) - count(b) })
		want := fewest.rows(l.name)
		if usual > 0 && len(want) > usual && len(fewest.withoutCopies(l.name)) <= usual { // it has come again in each run
			want = fewest.withoutCopies(l.name)
		}
		for _, x := range samples {
			got := x.rows(l.name)
			if len(got) > len(want) && len(want) > 0 && x.again() || x.rec.Resent != nil {
				continue
			}
			if l.Most = max(l.Most, len(got), len(x.held(l.name))); len(got) == len(want) {
				l.Varying = Differing(l.Varying, want, got)
			} else {
				l.Uncounted = true
			}
		}
		if fewest.alive() {
			l.Least = min(l.Least, len(want))
		}
		if all = append(all, want...); slices.Max(list.Map(samples, count)) > 0 {
			l.ref.Records[rank].Rows[l.name] = want
		}
	}
	l.Least, l.Varying = min(l.Least, l.Most), list.Set(l.Varying, l.first.Stated.Varying, list.Filter(list.Keys(all...), l.first.Stated.varies))
	leaveOut(all, l.Varying)
	l.Values = l.Values || !l.Uncounted && list.Any(all, func(f fields) bool {
		return list.Any(observe.Data(f), func(name string) bool { return !strings.Contains(f[name], "{id}") })
	})
}

// findUneven looks at a sink whose rows cannot be counted. If each record has a row of the same form in all runs, rows of other forms
// are about batches.
func (l lesson) findUneven() {
	if !l.Uncounted || !l.fresh {
		return
	}
	l.Complete = list.Any(l.all, func(k *Sink) bool { return !slices.Contains(list.Map(k.Run.Records, k.Count), 0) })
	forms := list.Map(list.Filter(slices.Concat(l.samples...), sample.alive), func(x sample) []string { return list.Map(x.held(l.name), form) })
	own := list.Filter(list.Set(forms...), func(f string) bool {
		return list.All(forms, func(some []string) bool { return slices.Contains(some, f) })
	})
	if own != nil && !l.Latest {
		l.Summaries = list.Without(list.Set(forms...), own)
	}
}

// findDecided finds the varying fields that have the same values in all runs, which a time or a random number has not. The order of
// records decides which of them gets which value, such as "reserved" or "sold out". It also finds how often a record rewrites its row.
func (l lesson) findDecided() {
	for _, name := range list.Without(l.Varying, cmp.Or(l.before[l.name], new(Learnt)).Varying) {
		values := func(k *Sink) []string { return slices.Compact(Column(observe.FieldsOf(k.Rows), name)) }
		if l.Stored && observe.Inner(name) && !l.first.Stated.varies(name) && len(slices.CompactFunc(list.Map(l.all, values), slices.Equal)) == 1 {
			l.Decided = append(slices.Clip(l.Decided), name)
		}
	}
	for _, x := range slices.Concat(l.samples...) {
		if len(l.Decided) > 0 && !x.again() {
			l.Rewrites = max(l.Rewrites, x.run.Sink(l.name).Rewritten(x.rec))
		}
	}
}

// findMemory finds out what earlier records change about the rows of a record: the tail lacks them.
func (l lesson) findMemory() {
	if l.tails == nil || l.Uncounted || l.first.Role != Results {
		return
	}
	for _, rec := range l.tails[0].Records {
		x, want := sample{l.tails[0], rec}, l.ref.Records[len(l.samples)-len(l.tails[0].Records)+rec.Rank].Rows
		switch got := x.rows(l.name); {
		case want == nil || !x.alive() || !x.run.HasResult(rec) || x.again():
		case len(got) == len(want[l.name]):
			l.Carried = Differing(l.Carried, want[l.name], got)
		case l.Least < l.Most:
			l.Remembers = true
		}
	}
}

// findCommon finds the fields that all rows of records have, with their value if that is always the same.
func (l lesson) findCommon() {
	l.Common = maps.Clone(l.Common)
	for _, k := range l.all {
		for _, r := range list.Filter(k.Rows, func(r *row) bool { return r.Of != nil }) {
			if l.Common == nil {
				l.Common = maps.Collect(maps.All(r.Fields))
			}
			for name, value := range l.Common {
				if now, has := r.Fields[name]; !has || !observe.Inner(name) {
					delete(l.Common, name)
				} else if now != value {
					l.Common[name] = ""
				}
			}
		}
	}
}

// findUnread notes if a sink has data that may hide rows. Binary data is trusted if all runs show the same rows in it,
// the one with large batches too.
func (l lesson) findUnread() {
	vanish := list.Any(l.ref.Records, func(e Expected) bool { return e.Silent && e.Rows != nil })
	uneven := l.Uncounted || vanish
	missing := !l.IDs || l.Least == 0 || list.Any(l.ref.Records, func(e Expected) bool { return e.Silent })
	for _, k := range l.all {
		if l.Sealed = l.Sealed || list.Any(k.Rows, func(r *row) bool { return r.Err != "" }); uneven || missing {
			l.Unread = cmp.Or(l.Unread, k.Unreadable(uneven && l.IDs))
		}
		if vanish && l.IDs && !k.Named() && list.Any(l.all, (*Sink).Named) {
			l.Unread = cmp.Or(l.Unread, "with other batches, "+l.name+" has data in which no ID can be found")
		}
	}
}

// findUnjoined notes whether a record needs no partner for its row: some run has written one before the partner came.
func (l lesson) findUnjoined() {
	l.Unjoined = l.Unjoined || list.Any(slices.Concat(l.samples...), func(x sample) bool {
		return !x.run.Entities && len(x.rec.Kin) > 1 && list.Any(x.held(l.name), func(r *row) bool { return r.Since < x.run.Event(x.rec.Kin[1].Seq).Took() })
	})
}
