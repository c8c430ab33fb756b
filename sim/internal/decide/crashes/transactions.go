package crashes

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/servers/tables"
)

// end is the event that ends a transaction.
type end struct {
	seq     int64
	commits bool
	// overlaps says that another transaction of the process is still open.
	overlaps bool
}

// session has the open transactions of a process at one server. Calls do not name their connection.
type session struct {
	open   int
	writes []*model.Event
	known  statements
	alone  map[string]bool // gets the statements that are sent while no transaction is open
}

// statements is what a run without faults shows about each statement. It tells apart the writes of threads that overlap.
type statements struct {
	withoutRecords map[string]bool // see [learnStatements]
	// alone has those that need no transaction. A consumer may store a job while its worker has a transaction open, and that one
	// may then take this very job.
	alone map[string]bool
}

// transactions returns how the transaction of each write ends. The end is zero if the history has none. It also returns the
// statements that were sent while no transaction was open.
func transactions(h *model.History, known statements) (_ map[int64]end, alone map[string]bool) {
	type name struct {
		model.Incarnation
		server string
	}
	alone = make(map[string]bool)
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
			sessions[at] = &session{known: known, alone: alone}
		}
		sessions[at].follow(e, refused[e.Seq], ends)
	}
	return ends, alone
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
	case verb == "session" && e.Key == "commit": // of a transaction that has only read
		s.open = max(s.open-1, 0)
	case verb == "rollback" || m.Does == model.RollsBackTx || e.Op == "EndTxn" || e.Op == "InitProducerID":
		s.end(e, false, ends)
	case model.DatabaseOf(e.Op) == model.SQL && (s.open == 0 || s.known.alone[e.Key]):
		s.alone[e.Key] = true
	case !refused && (e.TxnID != "" || s.open > 0 && m.Does != model.Reads && m.Sink != model.ObjectStore):
		s.writes, ends[e.Seq] = append(s.writes, e), end{}
	}
}

// end ends one transaction. The commit of a real database has the IDs of its writes, which tells them from those of other threads.
func (s *session) end(e *model.Event, commits bool, ends map[int64]end) {
	own := make(map[string]bool)
	for _, id := range e.RecordIDs() {
		own[id] = true
	}
	s.open = max(s.open-1, 0)
	s.writes = slices.DeleteFunc(s.writes, func(write *model.Event) bool {
		switch {
		case commits && (s.mayBelongTo(write, own) || model.DatabaseOf(e.Op) == ""), !commits && s.open == 0:
			ends[write.Seq] = end{seq: e.Seq, commits: commits, overlaps: s.open > 0}
		case s.open == 0: // it was in no transaction
			delete(ends, write.Seq)
		default:
			return false
		}
		return true
	})
}

// mayBelongTo reports whether a write may be part of the transaction whose commit has some IDs.
func (s *session) mayBelongTo(write *model.Event, committed map[string]bool) bool {
	if ids := write.RecordIDs(); ids != nil {
		return committed[ids[0]]
	}
	withoutRecords, known := s.known.withoutRecords[write.Key]
	return !known || s.open == 0 || withoutRecords == (len(committed) == 0)
}

// learnStatements reads a run without faults. It finds out for each statement without an ID whether its whole transaction has none.
// That is so for a relay's "UPDATE outbox SET sent = true", and not for a sum beside the INSERT of its record. So each finds its own
// commit when two threads overlap. It learns from commits that leave no transaction open, and leaves out a statement that is in both kinds.
func learnStatements(h *model.History) statements {
	ends, alone := transactions(h, statements{})
	learned, inBoth := make(map[string]bool), make(map[string]bool)
	for seq, tx := range ends {
		write := &h.Events()[seq-1]
		if !tx.commits || tx.overlaps || write.RecordIDs() != nil {
			continue
		}
		withoutRecords := h.Events()[tx.seq-1].RecordIDs() == nil
		if before, known := learned[write.Key]; known && before != withoutRecords {
			inBoth[write.Key] = true
		}
		learned[write.Key] = withoutRecords
	}
	maps.DeleteFunc(learned, func(statement string, _ bool) bool { return inBoth[statement] })
	return statements{withoutRecords: learned, alone: alone}
}
