package props

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// readVersions applies the committed writes of databases: see [model.RowVersion].
func (l *ledger) readVersions() {
	writers := make(map[[2]string]*model.Event) // by database and word
	for i := range l.h.Events() {
		if e := &l.h.Events()[i]; e.Kind == model.Return {
			for word := range strings.FieldsSeq(e.LSN) {
				writers[[2]string{model.DatabaseOf(e.Op), word}] = e
			}
		}
	}
	for i := range l.h.Events() {
		e := &l.h.Events()[i]
		if e.Kind != model.Observe || e.Op != model.RowVersion {
			continue
		}
		r := row{
			Effect: Effect{Sink: e.Sink, Place: e.Place, Seq: e.Seq, Since: e.Seq},
			style:  resource, stored: true, line: e.Sink, nth: e.Seq,
		}
		if by := writers[[2]string{e.Key, e.LSN}]; by != nil {
			r.Seq, r.Since = by.Seq, by.Took()
		}
		if len(e.Rows) > 0 {
			r.cell = e.Rows[0].Key
		}
		r.asPath()
		l.replace(slot{e.Sink, e.Place}, r, e.Rows, e.Does == model.Removes)
	}
}

// inDatabase reports whether a sink is a table or a kind of key in a real database.
func (l *ledger) inDatabase(sink string) bool {
	return len(l.bySink[sink]) > 0 && l.bySink[sink][0].stored
}

// onlyChanges reports whether the history lacks the first state of a table: see [model.OnlyChanges].
func (l *ledger) onlyChanges(sink string) bool {
	return l.inDatabase(sink) && slices.ContainsFunc(l.bySink[sink], func(r *row) bool {
		return r.nth > 0 && r.nth <= int64(l.h.Len()) && l.event(r.nth).Note == model.OnlyChanges
	})
}

// outdated reports whether a database has got a record and kept a later one instead, as an UPDATE with a condition on
// the version does. If it is not known which records share a row, each later one will do.
func (l *ledger) outdated(s *source, sink string) bool {
	if !l.inDatabase(sink) || !slices.ContainsFunc(s.requests, func(r *row) bool { return r.stored && l.reaches(r, sink) }) {
		return false
	}
	return l.followed(s, sink) || l.learnt(sink).Collides && slices.ContainsFunc(l.bySink[sink], func(r *row) bool {
		return slices.ContainsFunc(r.of, func(other *source) bool { return other.rank > s.rank })
	})
}

// reaches reports whether a request to a database may be meant for a sink: it names the sink, or is like one that has
// written there, as a batch or a script does.
func (l *ledger) reaches(request *row, sink string) bool {
	call := l.event(request.Seq)
	return request.Target == sink || slices.ContainsFunc(l.bySink[sink], func(r *row) bool {
		writer := l.event(r.Seq)
		unknown := writer.Kind != model.Return && writer.Key == model.DatabaseOf(call.Op)
		return unknown || writer.Op == call.Op && writer.Sink == call.Sink
	})
}

// unwritten reports whether a sink is a table of a database that the run has left as it was. Its rows are not known.
func (l *ledger) unwritten(sink string) bool {
	observed := func(key, sink string) bool {
		return anyEvent(l.h, func(e *model.Event) bool {
			return e.Kind == model.Observe && (e.Key == key || key == "") && e.Sink == sink
		})
	}
	database := map[SinkKind]string{TableSink: model.SQL, CollectionSink: model.Mongo}[sinkKind(sink)]
	return database != "" && observed(database, "") && !observed("", sink)
}
