package baseline

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// findState finds the measures of a sink that all runs agree on.
func (l lesson) findState() {
	if l.first.Role != Results || l.Unread != "" {
		if l.Values = false; l.Markers && !l.IDs && !PositionName.MatchString(l.name) { // a single counter looks like a marker
			l.ref.States[l.name] = l.agreed(RowsIn, LastOf+"value")
		}
		return
	}
	if l.fresh {
		l.Running, l.Gathers, l.Aside = l.running(), list.All(l.all, gathers), !l.IDs && !list.Any(l.all, keepsState)
	}
	stable, compared, varying := l.sortMeasures()
	// A value that is the same with half of the input may not come from the input at all, as with a login. It may also be the one mail
	// for each of 6 customers, who all have an order among the first 20. So it breaks no claim, and raises a question.
	if len(l.Fixed) > 0 && len(l.agreed(l.Fixed...)) > 0 {
		l.ref.Fixed[l.name] = l.agreed(l.Fixed...)
	}
	data := func(field string) bool { return field != "" && observe.Inner(field) }
	if l.fresh {
		l.LeftOut = list.Filter(list.Without(list.Set(l.Varying, varying), compared), data)
		l.findTrends(stable)
	}
	if len(l.first.Stated.Varying) > 0 && !l.IDs && !list.Any(compared, data) {
		clear(stable) // that the rows are there says nothing about their sums
	}
	if len(l.LeftOut) > 0 && (l.IDs || len(stable) > 0) {
		l.addFilled(stable)
	}
	if len(stable) > 0 {
		l.Values, l.ref.States[l.name] = true, stable
	}
}

// sortMeasures returns those that all runs agree on and that depend on the input, their fields, and the fields of those that vary.
func (l lesson) sortMeasures() (stable State, compared, varying []string) {
	stable, states := State{}, list.Map(l.all, (*Sink).State)
	shorter := list.Map(l.shorter, func(run *Run) State { return run.Sink(l.name).State() })
	for _, name := range list.Without(list.Keys(states...), l.Unstable) {
		_, field, _ := strings.Cut(name, " ")
		switch m := l.agreedIn(states, name); {
		case m == nil || l.first.Stated.varies(field):
			l.Unstable, varying = append(slices.Clip(l.Unstable), name), append(varying, field)
		case list.Any(shorter, func(other State) bool { return maps.Equal(other[name], m) }):
			l.Unstable, l.Fixed = append(slices.Clip(l.Unstable), name), append(slices.Clip(l.Fixed), name)
		default:
			stable[name], compared = m, append(compared, field)
		}
	}
	return stable, compared, varying
}

func (l lesson) addFilled(stable State) {
	all := list.Map(l.all, (*Sink).Filled)
	for _, name := range list.Without(list.Keys(all[0]), l.Unstable) {
		switch {
		case l.first.Stated.varies(strings.TrimPrefix(name, FilledIn)):
		case list.All(all, func(s State) bool { return maps.Equal(s[name], all[0][name]) }):
			stable[name] = all[0][name]
		default:
			l.Unstable = append(slices.Clip(l.Unstable), name)
		}
	}
}

// findTrends finds those of the last values and the sums, from a run with a part of the input. It leaves out FromZero.
func (l lesson) findTrends(whole State) {
	if l.shorter == nil {
		return
	}
	part := l.shorter[0].Sink(l.name).State()
	l.Trends = make(map[string]Trend)
	for _, name := range slices.Concat(whole.Of(LastOf), whole.Of(SumOf)) {
		fitting := []Trend{FromZero, falls, rises}
		for cell, value := range whole[name] {
			if before := part[name][cell]; before != value && number(before) != nil && number(value) != nil {
				fitting = list.Filter(fitting, func(t Trend) bool { return t.Beyond(value, before) })
			}
		}
		if t := append(fitting, bothWays)[0]; t != FromZero {
			l.Trends[name] = t
		}
	}
}

// agreed returns those of some measures that all runs agree on.
func (l lesson) agreed(names ...string) State {
	all, states := State{}, list.Map(l.all, (*Sink).State)
	for _, name := range names {
		if m := l.agreedIn(states, name); m != nil {
			all[name] = m
		}
	}
	return all
}

// agreedIn returns a measure if all runs agree on it, or else nil. Replicas that overwrite each other's sums lose
// updates without any fault, and that must not pass for a value that varies. So for amounts that the program
// reads back, or that a server adds up, it is enough that the runs with one replica agree.
func (l lesson) agreedIn(states []State, name string) measure {
	agree := func(some []State) bool {
		return list.All(some, func(s State) bool { return maps.Equal(s[name], some[0][name]) })
	}
	if agree(states) {
		return states[0][name]
	}
	if m := l.agreedWithoutDuplicates(states, name); m != nil {
		return m
	}
	var alone []State
	for i, run := range l.runs {
		if !run.Saw(func(e *model.Event) bool { return e.Kind == model.Start && !strings.HasSuffix(e.Proc, "/0") }) {
			alone = append(alone, states[i])
		}
	}
	if len(alone) < 2 || !agree(alone) || !strings.HasPrefix(name, LastOf) {
		return nil
	}
	m := alone[0][name]
	amount := list.Any(list.Keys(m), func(cell string) bool { // not the number of a replica or an epoch
		return rises.Beyond(strings.Split(m[cell], Between)[0], "2")
	})
	sameCells := list.All(states, func(s State) bool { return slices.Equal(list.Keys(s[name]), list.Keys(m)) })
	// If nothing reads it back, the last value may only depend on the order of partitions.
	if amount && sameCells && (l.first.Keeping(observe.Table) || l.first.InDatabase() || readsBack(l.first)) {
		return m
	}
	return nil
}

// readsBack reports whether the program reads a place in a sink.
func readsBack(k *Sink) bool {
	return k.Run.Saw(func(e *model.Event) bool {
		m := e.Meaning()
		_, url, _ := strings.Cut(e.Key, " ")
		return e.Kind == model.Call && m.Does == model.Reads && list.Any(k.Rows, func(r *row) bool { return r.Cell != "" && r.Cell == cmp.Or(m.Place, url, e.Key) })
	})
}

// keepsState reports whether the rows of a sink without IDs must be taken as results. An HTTP request may be a lookup or
// a metric, and a topic with few records may have notices, if the results are elsewhere.
func keepsState(k *Sink) bool {
	switch {
	case k.Stated.Results(), k.Stated.Latest, k.Run.Results == nil:
		return true
	case k.Rows == nil, k.Keeping(observe.Topic):
		return 2*len(k.Rows) > len(k.Run.Records)
	}
	return k.Run.Event(k.Rows[0].Seq).Op != model.HTTP || readsBack(k)
}

// gathers reports whether a topic or a server gets few rows for many records, and a topic only one for each key.
func gathers(k *Sink) bool {
	keys := make(map[string]int)
	return !k.Run.Windows && 2*len(k.Rows) <= len(k.Run.Records) && list.All(k.Rows, func(r *row) bool {
		keys[r.Cell]++
		return (r.Style == observe.Topic || r.Style == observe.Appended) && (r.Cell == "" || keys[r.Cell] == 1)
	})
}

// running reports whether the records of a topic are running totals: some number ends the same in all runs, and depends on
// earlier records of its key. A number that only grows need not: it may be an offset, or a time from the input.
func (l lesson) running() bool {
	grows, last := make(map[string]bool), make(map[[2]string]string)
	for _, r := range l.first.Rows {
		if r.Style != observe.Topic || r.Cell == "" || r.Of != nil {
			return false
		}
		for name, value := range r.Fields {
			at := [2]string{r.Cell, name}
			if was, seen := grows[name]; number(last[at]) != nil {
				grows[name] = (was || !seen) && rises.Beyond(value, last[at])
			}
			last[at] = value
		}
	}
	return list.Any(list.Keys(grows), func(name string) bool {
		ends, depends := l.agreed(LastOf + name)[LastOf+name], grows[name]
		for _, tail := range l.tails {
			own := tail.Sink(l.name).State()[LastOf+name]
			depends = list.Any(list.Keys(own), func(cell string) bool { return number(own[cell]) != nil && own[cell] != ends[cell] })
		}
		return ends != nil && depends && !copies(l.runs[0], Column(observe.FieldsOf(l.first.Rows), name))
	})
}

// copies reports whether the values of a field are those of the input: its offsets, or one of its fields.
func copies(run *Run, values []string) bool {
	partitions := list.Set(list.Map(slices.Collect(maps.Keys(run.ByKey)), func(at observe.Key) string { return at.Topic + "/" + strconv.Itoa(int(at.Partition)) }))
	input := list.Map(run.Records, func(rec *record) fields {
		f := maps.Collect(maps.All(rec.Fields()))
		if len(partitions) < len(run.ByKey) { // with one key in each, a count would be the same as the next offset
			f["@offset"], f["@next"] = strconv.FormatInt(rec.Offset, 10), strconv.FormatInt(rec.Offset+1, 10)
		}
		return f
	})
	return list.Any(list.Keys(input...), func(name string) bool { return slices.Equal(Column(input, name), values) })
}
