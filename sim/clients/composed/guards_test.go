package composed

import (
	"context"
	"fmt"
)

// guard is how a job knows that it has done an order before.
type guard struct {
	table string
	// mark returns what the table holds once the order is done. A higher number covers the order too.
	mark func(order) (key string, n int64)
	// apart is a mistake: it commits the mark before the work.
	apart bool
}

const (
	noGuard    = "none"
	inbox      = "inbox"
	offsets    = "offsets"
	earlyInbox = "inbox, committed first"
)

var guards = map[string]guard{
	noGuard:    {},
	inbox:      {table: "inbox", mark: markID},
	offsets:    {table: "offsets", mark: markOffset},
	earlyInbox: {table: "inbox", mark: markID, apart: true},
}

func markID(o order) (string, int64) { return o.ID, 1 }

func markOffset(o order) (string, int64) { return fmt.Sprint("partition-", o.partition), o.offset + 1 }

// admits marks an order, and reports whether it is new.
func (g guard) admits(tx transaction, o order) bool {
	if g.mark == nil {
		return true
	}
	key, n := g.mark(o)
	if before, _ := tx.get(g.table, key); before.N >= n {
		return false
	}
	tx.put(g.table, key, cell{N: n})
	return true
}

// lacks reports whether the tables show that an order was never admitted.
func (g guard) lacks(held tables, o order) bool {
	if g.mark == nil {
		return false
	}
	key, n := g.mark(o)
	return held[g.table][key].N < n
}

// once does the work for an order if the order is new, and reports whether it was.
func (g guard) once(ctx context.Context, db database, o order, work func(transaction)) (isNew bool, err error) {
	err = db.transact(ctx, func(tx transaction) {
		if isNew = g.admits(tx, o); isNew && !g.apart {
			work(tx)
		}
	})
	if err == nil && isNew && g.apart {
		err = db.transact(ctx, work)
	}
	return isNew, err
}
