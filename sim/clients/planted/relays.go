package main

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// toOutbox is correct. The mistake is in the relay.
func toOutbox(p *process, b batch) error {
	return b.commitAfter(func(o order) error {
		return inTime(func(ctx context.Context) error {
			return pgx.BeginFunc(ctx, p.db, func(tx pgx.Tx) error {
				_, err := tx.Exec(ctx, "insert into outbox (v) values ($1)", string(o))
				return err
			})
		})
	})
}

// marksFirst marks a row as sent before the sink has acknowledged it.
func marksFirst(p *process) error { return p.forward("not sent", p.wrong) }

// passesNumber goes on after the highest number that it has sent. A row with a lower one can commit later.
func passesNumber(p *process) error {
	if p.wrong {
		return p.forward("n > (select coalesce(max(n), 0) from outbox where sent)", false)
	}
	return p.forward("not sent", false)
}

// forward sends and marks the rows of the outbox that meet a condition.
func (p *process) forward(condition string, markFirst bool) error {
	type row struct {
		N     int64
		Order order
	}
	var due []row
	err := inTime(func(ctx context.Context) (err error) {
		rows, _ := p.db.Query(ctx, "select n, v::text from outbox where "+condition+" order by n limit 100") // rows has the error too
		due, err = pgx.CollectRows(rows, pgx.RowToStructByPos[row])
		return err
	})
	if err != nil {
		return err
	}
	return each(due, func(r row) error {
		send := func() error { return p.invoice(r.Order) }
		mark := func() error { return p.sql("update outbox set sent = true where n = $1", r.N) }
		return inTurn(send, mark, markFirst)
	})
}

func (p *process) poll(ctx context.Context) error {
	for ; ctx.Err() == nil; time.Sleep(time.Second) {
		if err := p.relay(p); err != nil {
			return err
		}
	}
	return nil
}
