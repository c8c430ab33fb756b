package props

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// slot is an object, a URL or a key, where a write replaces the one before.
type slot struct{ server, name string }

// contents are what a place holds.
type contents struct {
	rows    []*row
	removed int64 // Seq of the last call that removed it
}

// readCalls applies the calls that took effect. known are the servers whose tables say what they stored.
func (l *ledger) readCalls(known []string) {
	added := make(map[slot]bool)
	for _, e := range committedCalls(l.h) {
		m, data := e.Meaning(), rowsOf(e)
		if m.Sink == model.ObjectStore {
			l.replace(slot{m.Sink, m.Place}, objectRow(m.Place, e), data, m.Does == model.Removes)
			continue
		}
		r := row{Effect: Effect{Seq: e.Seq, Since: e.Took()}, style: appended, line: m.Sink, nth: e.Took()}
		r.Sink, r.Place = Call(e)
		server, space := model.AllCalls, m.Sink
		if e.Op == model.HTTP {
			_, server, _ = strings.Cut(m.Sink, " ")
			space, r.path = server, strings.TrimPrefix(e.Key, m.Sink)
		}
		r.request = slices.ContainsFunc(known, func(address string) bool { return serves(address, server) })
		if database := model.DatabaseOf(e.Op); database != "" && slices.Contains(known, database) {
			r.request, r.stored, r.line = true, true, "" // it may have changed nothing, so not even its order counts
			l.add(r, data)
			continue
		}
		if key := l.statedKey(r, data); key != "" && m.Does == model.Adds {
			m.Place = key
		}
		r.placed = m.Place != ""
		if len(data) == 0 && l.Reference != nil && (m.Does == model.Adds || m.Does == model.Replaces) {
			r.blank, data = true, make([]model.SinkRow, 1)
		}
		switch once := (slot{r.Sink + r.path, m.Place}); {
		case e.Bulk() && m.Place == "":
			l.readItems(space, r, e.Rows)
		case m.Place != "" && (m.Does == model.Replaces || m.Does == model.Removes):
			r.style, r.cell = resource, m.Place
			l.replace(slot{space, m.Place}, r, data, m.Does == model.Removes)
		case m.Place == "" || !added[once]:
			added[once] = true
			l.add(r, data)
		default:
			for _, one := range data {
				if s := l.byID[one.ID]; s != nil {
					s.refused = true
				}
			}
		}
	}
}

// statedKey returns the idempotency key of a request, if the user has said where it is.
func (l *ledger) statedKey(r row, data []model.SinkRow) string {
	if len(data) == 0 || !slices.ContainsFunc(l.Sinks, func(s Sink) bool { return s.Key != "" }) {
		return ""
	}
	return data[0].Fields[model.KeyField(l.about(r.Sink+r.path).Key)]
}

// serves reports whether a server that listens at an address gets the requests to another. A local one gets all
// requests to its port.
func serves(listens, dialed string) bool {
	host, port, _ := strings.Cut(listens, ":")
	local := slices.Contains([]string{"", "localhost", "127.0.0.1", "0.0.0.0"}, host)
	return listens == dialed || local && port != "" && strings.HasSuffix(dialed, ":"+port)
}

// committedCalls returns the results of the calls that changed something, in the order in which they did.
func committedCalls(h *model.History) (done []*model.Event) {
	var all []*model.Event
	commits := false // if no call does, "begin" means something else
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Kind != model.Call && e.Kind != model.Return {
			continue
		}
		does := e.Meaning().Does
		commits = commits || does == model.CommitsTx || e.Does == model.BeginsTx
		if e.Kind == model.Return && e.Err == "" && does != model.Reads {
			all = append(all, e)
		}
	}
	slices.SortStableFunc(all, func(a, b *model.Event) int { return cmp.Compare(a.Took(), b.Took()) })
	// Calls do not say which transaction they belong to. If a process has several open, a commit counts for all.
	open, pending := make(map[model.Incarnation]int), make(map[model.Incarnation][]*model.Event)
	for _, e := range all {
		switch m, by := e.Meaning(), e.Incarnation(); {
		case m.Does == model.BeginsTx && commits:
			open[by]++
		case m.Does == model.CommitsTx:
			done = append(append(done, pending[by]...), e)
			open[by], pending[by] = max(open[by]-1, 0), nil
		case m.Does == model.RollsBackTx:
			if open[by] = max(open[by]-1, 0); open[by] == 0 {
				pending[by] = nil
			}
		case open[by] > 0 && e.Op != model.HTTP && m.Sink != model.ObjectStore:
			pending[by] = append(pending[by], e)
		default:
			done = append(done, e)
		}
	}
	return done
}

func objectRow(key string, e *model.Event) row {
	return row{
		Effect: Effect{Sink: model.ObjectStore, Place: key, Seq: e.Seq, Since: e.Took()},
		style:  object, path: " " + key, cell: key, line: key, nth: e.Took(),
	}
}

// replace makes data the content of a place. A row with the same IDs as before stays the same row, so that it keeps
// its position in the order of writes.
func (l *ledger) replace(at slot, like row, data []model.SinkRow, removes bool) {
	c := l.places[at]
	if c == nil {
		c = new(contents)
		l.places[at] = c
	}
	if removes {
		c.removed = like.Since
	}
	before := make(map[string][]*row, len(c.rows))
	for _, r := range c.rows {
		r.Replaced, r.until = true, like.Since
		before[r.ID] = append(before[r.ID], r)
	}
	like.in, c.rows = c, nil
	for i, one := range data {
		same := before[one.ID]
		if len(same) == 0 || same[0].Sink != like.Sink {
			c.rows = append(c.rows, l.add(like, data[i:i+1])...)
			continue
		}
		r := same[0]
		r.SinkRow, r.Seq, r.Replaced, r.until = one, like.Seq, false, 0
		r.rewrites++
		l.keepVersion(r, like.Since)
		before[one.ID], c.rows = same[1:], append(c.rows, r)
	}
}

// readObjects replaces what the calls say about objects by what was read at the end.
func (l *ledger) readObjects() {
	there := make(map[string]bool)
	for _, o := range l.audit.Objects {
		e := l.event(o.Seq)
		there[o.Key] = true
		l.replace(slot{model.ObjectStore, o.Key}, objectRow(o.Key, e), rowsOf(e), false)
	}
	for at := range l.places {
		if at.server == model.ObjectStore && !there[at.name] {
			l.replace(at, row{}, nil, false)
		}
	}
}
