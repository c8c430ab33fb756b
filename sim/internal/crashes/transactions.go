package crashes

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/situation"
	"github.com/hopcheck/hopcheck/sim/support/tables"
)

// end is the event that ends a transaction.
type end struct {
	seq     int64
	commits bool
}

// session has the open transactions of a process at one server. Calls do not name their connection.
type session struct {
	open   int
	writes []*model.Event
	// rowIDs has the IDs in the rows that each write has changed, by its Seq.
	rowIDs map[int64][]string
}

// transactions returns how the transaction of each write ends. The end is zero if the history has none.
func transactions(h *model.History, changes []props.Change) map[int64]end {
	type name struct {
		model.Incarnation
		server string
	}
	rowIDs := make(map[int64][]string)
	for _, c := range changes {
		rowIDs[c.Seq] = append(rowIDs[c.Seq], c.IDs...)
	}
	ends, sessions, refused := make(map[int64]end), make(map[name]*session), make(map[int64]bool)
	for i := range h.Events() {
		if e := &h.Events()[i]; e.Err != "" {
			refused[e.Of] = true
		}
	}
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Outcome == model.NotDone || (e.Kind != model.Call || e.Op == model.HTTP) && (e.Kind != model.Request || e.TxnID == "") {
			continue
		}
		at := name{e.Incarnation(), cmp.Or(e.TxnID, model.DatabaseOf(e.Op))}
		if sessions[at] == nil {
			sessions[at] = &session{rowIDs: rowIDs}
		}
		sessions[at].follow(e, refused[e.Seq], ends)
	}
	return ends
}

func (s *session) follow(e *model.Event, refused bool, ends map[int64]end) {
	m, verb := e.Meaning(), model.Verb(e.Op)
	if verb == "begin" || m.Does == model.BeginsTx || slices.Contains(e.Counts, tables.Opening) {
		s.open++
	}
	switch {
	case e.Op == "EndTxn" && refused: // the client tries again
	case verb == "commit" || m.Does == model.CommitsTx || e.Op == "EndTxn" && e.Note == "commit":
		s.end(e, !refused, ends)
	case verb == "rollback" || m.Does == model.RollsBackTx || e.Op == "EndTxn" || e.Op == "InitProducerID":
		s.end(e, false, ends)
	case !refused && (e.TxnID != "" || s.open > 0 && m.Does != model.Reads && m.Sink != model.ObjectStore):
		s.writes, ends[e.Seq] = append(s.writes, e), end{}
	}
}

// end ends one transaction. The commit of a real database has the IDs of its writes, which tells them from those of other threads.
func (s *session) end(e *model.Event, commits bool, ends map[int64]end) {
	own := make(map[string]bool)
	for _, id := range situation.IDs(e) {
		own[id] = true
	}
	s.open = max(s.open-1, 0)
	s.writes = slices.DeleteFunc(s.writes, func(write *model.Event) bool {
		switch {
		case commits && (s.mayBelongTo(write, own) || model.DatabaseOf(e.Op) == ""), !commits && s.open == 0:
			ends[write.Seq] = end{e.Seq, commits}
		case s.open == 0: // it was in no transaction
			delete(ends, write.Seq)
		default:
			return false
		}
		return true
	})
}

// mayBelongTo reports whether a write may be part of the transaction whose commit has some IDs.
//
// A relay's "UPDATE outbox SET sent = true" names no record. If it changes the rows of records 1 and 2 while another thread commits
// record 3, it belongs to the transaction that is still open.
func (s *session) mayBelongTo(write *model.Event, committed map[string]bool) bool {
	if ids := situation.IDs(write); ids != nil {
		return committed[ids[0]]
	}
	changed := s.rowIDs[write.Seq]
	canTell := s.open > 0 && len(changed) > 0 && len(committed) > 0
	return !canTell || slices.ContainsFunc(changed, func(id string) bool { return committed[id] })
}
