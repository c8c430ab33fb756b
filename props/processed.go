package props

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// Orders returns in which order a run has processed its records. A result may depend on that: the first order gets the last
// goods. Each record is the rank of its ID, from 0 for the lowest.
//
// If the work on two records overlaps, there are two orders: by first write, and by commit. known is false if some record has
// no write with its ID. Such a record is placed where it was first fetched.
func (d Delivery) Orders(h *model.History) (orders [][]int, known bool) {
	l := d.of(h).read(h)
	first, last, fetched := make([]int64, len(l.sources)), make([]int64, len(l.sources)), l.firstFetched()
	known = true
	for _, s := range l.sources {
		rows := s.rows
		if stored := slices.DeleteFunc(slices.Clone(rows), func(r *row) bool { return !r.stored }); len(stored) > 0 {
			rows = stored // a relay may produce the others much later
		}
		if len(rows) == 0 {
			known, first[s.rank] = false, cmp.Or(fetched[s.Position], s.seq)
			last[s.rank] = first[s.rank]
			continue
		}
		r := slices.MinFunc(rows, func(a, b *row) int { return cmp.Compare(a.Since, b.Since) })
		first[s.rank], last[s.rank] = r.Since, l.committed(r)
	}
	for _, by := range [][]int64{first, last} {
		order := make([]int, len(by))
		for rank := range order {
			order[rank] = rank
		}
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(by[a], by[b]), cmp.Compare(first[a], first[b])) })
		orders = append(orders, order)
	}
	return slices.CompactFunc(orders, slices.Equal), known
}

// firstFetched returns the Seq of the first response with each record.
func (l *ledger) firstFetched() map[model.Position]int64 {
	seqs := make(map[model.Position]int64)
	for _, x := range slices.Backward(model.Applied(model.Requests(l.h, "Fetch"))) {
		for _, p := range x.Response.Parts {
			for _, r := range p.Records {
				seqs[model.Position{Topic: p.Topic, Partition: p.Partition, Offset: r.Offset}] = x.Response.Seq
			}
		}
	}
	return seqs
}

// committed returns when the transaction that wrote a row ended, or when the row was written if it had none.
func (l *ledger) committed(r *row) int64 {
	if !r.stored {
		return r.Since
	}
	by := l.event(r.Since).Incarnation()
	for i := r.Since; i < int64(l.h.Len()); i++ {
		switch e := &l.h.Events()[i]; {
		case e.Kind != model.Call || e.Incarnation() != by:
		case e.Meaning().Does == model.CommitsTx:
			return e.Seq
		case e.Meaning().Does == model.BeginsTx:
			return r.Since
		}
	}
	return r.Since
}
