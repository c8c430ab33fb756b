package composed

import (
	"fmt"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/sim"
)

// logsJob stores each order, and has a log topic. A log line has the ID of its order, but it is neither a result nor a dead
// letter. It may be lost or repeated, and it excuses nothing.
var logsJob = job{
	claim: sim.ExactlyOnce, tables: []string{"sales"},
	mistakes: []string{skipsFailed, earlyInbox, commitsFirst},
	vary: func(t *rapid.T, p *program) {
		addLog(t, p)
		p.Guard = pick(t, p.Guard, noGuard) // to store an order again does no harm
	},
	apply: storeSale,
	count: countSales,
	rule: `
		select id, cents from orders except select key, n from sales`,
}

func storeSale(_ program, tx transaction, o order) { tx.put("sales", o.ID, cell{o.Cents, o.Customer}) }

func countSales(_ program, out outcome) []string {
	want := make(map[string]int64)
	for _, o := range out.orders {
		want[o.ID] = o.Cents
	}
	return out.differs("sales", want)
}

// addLog gives a program a log topic. One with a line for every order is named as a log: with any other name, the same
// program could be meant to publish results there, and no judge could be right about both.
func addLog(t *rapid.T, p *program) {
	if p.Log, p.LogsAll = "app-logs", oneIn(t, 2); !p.LogsAll {
		p.Log = pick(t, p.Log, "diagnostics")
	}
}

// log says how the work on an order has ended.
func (p *process) log(o order, err error) {
	if p.Log == "" || err == nil && !p.LogsAll {
		return
	}
	line := `{"level":"info","msg":"processed order %s"}`
	if err != nil {
		line = `{"level":"error","msg":"cannot process order %s"}`
	}
	_ = p.produce(p.Log, group, fmt.Appendf(nil, line, o.ID)) // no order fails for its log line
}
