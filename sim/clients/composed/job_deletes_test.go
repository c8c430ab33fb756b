package composed

import (
	"context"

	"github.com/hopcheck/hopcheck/sim"
)

const deletesLater = "deletes after its transaction"

// cancels reports whether an order ends the plan of its customer.
func (o order) cancels() bool { return o.Items == 1 }

// deletesJob keeps the latest plan of each customer, and deletes it if the customer cancels.
var deletesJob = job{
	claim: sim.ExactlyOnce, tables: []string{"plans"},
	mistakes: []string{skipsFailed, deletesLater, commitsFirst, earlyInbox, noGuard},
	apply: func(p program, tx transaction, o order) {
		if !o.cancels() {
			tx.put("plans", o.Customer, p.signed(o.Cents, o))
		} else if p.Mistake != deletesLater {
			tx.remove("plans", o.Customer)
		}
	},
	after: func(ctx context.Context, p *process, o order) error {
		if !o.cancels() || p.Mistake != deletesLater {
			return nil
		}
		return databases[p.Database].transact(ctx, func(tx transaction) { tx.remove("plans", o.Customer) })
	},
	count: func(_ program, out outcome) []string {
		want := make(map[string]int64)
		for _, o := range out.orders {
			if want[o.Customer] = o.Cents; o.cancels() {
				delete(want, o.Customer)
			}
		}
		return out.differs("plans", want)
	},
	rule: `
		select * from (select distinct on (customer) customer as key, * from orders order by customer, nth desc) latest
		full join plans using (key) where n is distinct from case when items > 1 then cents end`,
	hides: func(p program, out outcome, o order) bool {
		return guards[p.Guard].lacks(out.served.tables, o) || p.Signs && !o.cancels() && !out.everHad("plans", o)
	},
}
