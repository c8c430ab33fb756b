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
		if e.Kind != model.Observe || e.Op != model.RowVersion {
			continue
		}
		r := Row{Style: Resource, Stored: true, Server: e.Sink, Place: e.Place, Seq: e.Seq, Since: e.Seq, Line: e.Sink, Nth: e.Seq}
		by := writerOf(e)
		if by != nil {
			r.Seq, r.Since = by.Seq, by.Took()
		}
		if e.Key == model.Lake {
			r.inLake(by)
		}
		if len(e.Rows) > 0 {
			r.Cell = e.Rows[0].Key
		}
		// A key without a variable part is like the path of an object. So many keys such as "balance:alice" can become one sink.
		if key, ok := strings.CutPrefix(e.Sink, Keys); ok && !strings.Contains(key, "*") {
			r.Server, r.Path = Keys, key
		}
		run.replace(address{e.Sink, e.Place}, r, e.Does == model.Removes, e.Rows...)
	}
}

// committed returns when the transaction that wrote a row ended, or when the row was written if it had none.
func (run *Run) committed(r *Row) int64 {
	if r.Style == Lake {
		return r.Since
	}
	for seq, by := r.Since+1, run.Event(r.Since).Incarnation(); r.Stored && seq <= int64(run.History.Len()); seq++ {
		switch e := run.Event(seq); {
		case e.Kind != model.Call || e.Incarnation() != by:
		case e.Meaning().Does == model.CommitsTx:
			return e.Seq
		case e.Meaning().Does == model.BeginsTx:
			return r.Since
		}
	}
	return r.Since
}

// Orders returns the ranks of the records by first write, and by commit: see props.Delivery.Orders.
func (run *Run) Orders() (orders [][]int, known bool) {
	first, last := make([]int64, len(run.Records)), make([]int64, len(run.Records))
	for _, rec := range run.Records {
		rows := rec.Rows
		if stored := list.Filter(rows, func(r *Row) bool { return r.Stored }); stored != nil {
			rows = stored // a relay may produce the others much later
		}
		if first[rec.Rank] = rec.Seq; len(rows) > 0 {
			r := slices.MinFunc(rows, Earlier)
			first[rec.Rank], last[rec.Rank] = r.Since, run.committed(r)
		} else if fetches := rec.Fetches(); len(fetches) > 0 {
			first[rec.Rank] = fetches[0].Response.Seq
		}
	}
	for _, by := range [][]int64{first, last} {
		orders = append(orders, slices.SortedFunc(slices.Values(list.Map(run.Records, func(rec *Record) int { return rec.Rank })), func(a, b int) int {
			return cmp.Or(cmp.Compare(cmp.Or(by[a], first[a]), cmp.Or(by[b], first[b])), cmp.Compare(first[a], first[b]), a-b)
		}))
	}
	return slices.CompactFunc(orders, slices.Equal), !slices.Contains(last, 0)
}
