package composed

import (
	"fmt"

	"github.com/hopcheck/hopcheck/sim"
)

// The results of these jobs depend on the order of records from different partitions. Each such order is right.

// supply is the stock of each product at the start. It is not enough for all orders.
const supply = 6

func (o order) product() string { return fmt.Sprint("product-", o.Cents%2) }

// stockJob reserves the items of an order, or none if too few are left.
var stockJob = job{
	claim: sim.ExactlyOnce, tables: []string{"sold", "reservations"},
	mistakes: []string{noGuard, earlyInbox, skipsFailed, commitsFirst},
	apply: func(p program, tx transaction, o order) {
		reservation := cell{Note: "sold out"}
		if sold, _ := tx.get("sold", o.product()); sold.N+int64(o.Items) <= supply {
			reservation = cell{int64(o.Items), "reserved"}
			tx.put("sold", o.product(), p.signed(sold.N+reservation.N, o))
		}
		tx.put("reservations", o.ID, reservation)
	},
	count: func(_ program, out outcome) (wrong []string) {
		reserved := make(map[string]int64)
		for _, o := range out.orders {
			left := supply - out.served.tables["sold"][o.product()].N
			switch r, found := out.served.tables["reservations"][o.ID]; {
			case r.N == int64(o.Items) && left >= 0:
				reserved[o.product()] += r.N
			case !found || r.N != 0 || left >= int64(o.Items):
				wrong = append(wrong, fmt.Sprintf("%s wants %d items and has %v, and %d are left", o.ID, o.Items, r, left))
			}
		}
		return append(wrong, out.differs("sold", reserved)...)
	},
	rule: fmt.Sprintf(`
		select * from (select id, items, r.n, coalesce(s.n, 0) as sold, sum(r.n) over (partition by cents %% 2)
			from orders left join reservations r on r.key = id left join sold s on s.key = 'product-' || cents %% 2) o
		where (sold = sum and sold <= %d and (n = items or n = 0 and sold + items > %[1]d)) is not true`, supply),
}

// numbersJob numbers the orders from 1, without gaps.
var numbersJob = job{
	claim: sim.ExactlyOnce, tables: []string{"counters", "receipts"},
	mistakes: []string{noGuard, commitsFirst, earlyInbox, skipsFailed},
	apply: func(p program, tx transaction, o order) {
		last, _ := tx.get("counters", "receipt")
		tx.put("counters", "receipt", p.signed(last.N+1, o))
		tx.put("receipts", o.ID, cell{last.N + 1, o.Customer})
	},
	count: func(_ program, out outcome) (wrong []string) {
		taken := make(map[int64]bool)
		for _, o := range out.orders {
			n := out.served.tables["receipts"][o.ID].N
			if n < 1 || n > int64(len(out.orders)) || taken[n] {
				wrong = append(wrong, fmt.Sprintf("%s has the number %d", o.ID, n))
			}
			taken[n] = true
		}
		return wrong
	},
	rule: `
		select generate_series(1, count(*)) from orders except select n from receipts join orders on id = key`,
}
