package observe

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// Keys is the first word of the sinks in Redis.
const Keys = "keys"

// readTables returns the servers that have said what they hold.
func (run *Run) readTables() (servers []string) {
	for e := range run.Events {
		if e.Kind == model.Observe && e.Op == model.Table {
			servers = append(servers, e.Key)
			for n, r := range run.add(Row{Style: Table, Server: e.Sink, Seq: e.Seq}, e.Rows...) {
				r.Cell, r.Place = r.Key, cmp.Or(r.Key, "row "+strconv.Itoa(n+1))
			}
		}
	}
	return servers
}

// readVersions applies the committed writes of databases: see [model.RowVersion].
func (run *Run) readVersions() {
	writerOf := model.Writers(run.History)
	for e := range run.Events {
		if e.Kind == model.Observe && e.Op == model.RowVersion {
			run.replace(address{e.Sink, e.Place}, versionOf(e, writerOf(e)), e.Does == model.Removes, e.Rows...)
		}
	}
}

// versionOf returns what the rows of a committed write have in common. writer is the result of the call that has made it, or nil.
func versionOf(e, writer *model.Event) Row {
	r := Row{Style: Resource, Stored: true, Server: e.Sink, Place: e.Place, Seq: e.Seq, Since: e.Seq, Line: e.Sink, Nth: e.Seq}
	if writer != nil {
		r.Seq, r.Since = writer.Seq, writer.Took()
	}
	if e.Key == model.Lake {
		r.inLake(writer)
	}
	if len(e.Rows) > 0 {
		r.Cell = e.Rows[0].Key
	}
	// A key without a variable part is like the path of an object. So many keys such as "balance:alice" can become one sink.
	key, isInRedis := strings.CutPrefix(e.Sink, Keys)
	if isFixedKey := isInRedis && !strings.Contains(key, "*"); isFixedKey {
		r.Server, r.Path = Keys, key
	}
	return r
}

// CommittedAt returns when the transaction that wrote a row in a database ended, or when the row was written if it had none.
func (run *Run) CommittedAt(r *Row) int64 {
	if !r.Stored || r.Style == Lake {
		return r.Since
	}
	writer := run.Event(r.Since).Incarnation()
	for seq := r.Since + 1; seq <= int64(run.History.Len()); seq++ {
		e := run.Event(seq)
		if isCallOfWriter := e.Kind == model.Call && e.Incarnation() == writer; !isCallOfWriter {
			continue
		}
		switch e.Meaning().Does {
		case model.CommitsTx:
			return e.Seq
		case model.BeginsTx:
			return r.Since
		}
	}
	return r.Since
}

// turn says when a run has processed a record.
type turn struct {
	rank             int
	began, committed int64
	hasWrite         bool // if not, both times are those of its first fetch
}

func (run *Run) turnOf(rec *Record) turn {
	rows := rec.Rows
	if stored := list.Filter(rows, func(r *Row) bool { return r.Stored }); stored != nil {
		rows = stored // a relay may produce the others much later
	}
	if len(rows) > 0 {
		first := slices.MinFunc(rows, Earlier)
		return turn{rank: rec.Rank, began: first.Since, committed: run.CommittedAt(first), hasWrite: true}
	}
	got := rec.Seq
	if fetches := rec.Fetches(); len(fetches) > 0 {
		got = fetches[0].Response.Seq
	}
	return turn{rank: rec.Rank, began: got, committed: got}
}

// Orders returns the ranks of the records by first write, and by commit: see props.Delivery.Orders.
func (run *Run) Orders() (orders [][]int, known bool) {
	turns := list.Map(run.Records, run.turnOf)
	byFirstWrite := func(a, b turn) int { return cmp.Or(cmp.Compare(a.began, b.began), a.rank-b.rank) }
	byCommit := func(a, b turn) int { return cmp.Or(cmp.Compare(a.committed, b.committed), byFirstWrite(a, b)) }
	for _, order := range []func(a, b turn) int{byFirstWrite, byCommit} {
		slices.SortFunc(turns, order)
		orders = append(orders, list.Map(turns, func(t turn) int { return t.rank }))
	}
	return slices.CompactFunc(orders, slices.Equal), list.All(turns, func(t turn) bool { return t.hasWrite })
}
