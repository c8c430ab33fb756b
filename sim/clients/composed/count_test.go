package composed

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"

	"github.com/hopcheck/hopcheck/model"
)

// ledger is what the test knows about the runs of one program.
type ledger struct {
	sync.Mutex
	orders map[string]order // by the digest of the input record
	rows   map[string][]row // by the digest of their encoding
	served served           // of the latest run
}

func newLedger() *ledger {
	return &ledger{orders: make(map[string]order), rows: make(map[string][]row)}
}

func digest(b []byte) string { return fmt.Sprintf("%.8x", sha256.Sum256(b)) }

func (l *ledger) note(body []byte, rows []row) {
	l.Lock()
	defer l.Unlock()
	l.rows[digest(body)] = rows
}

func (l *ledger) rowsOf(digests []string) (all []row) {
	l.Lock()
	defer l.Unlock()
	for _, d := range digests {
		if l.rows[d] == nil {
			panic("a sink holds bytes that the program has not encoded: " + d)
		}
		all = append(all, l.rows[d]...)
	}
	return all
}

// truth is what has really happened in a run.
type truth struct {
	fates map[model.Position]fate
	// Some balance lacks an order, or has one too often. An order with a dead letter may be in it or not.
	lowSum, highSum bool
}

// fate is what has really happened to an order.
type fate struct {
	id                   string
	lost, repeated, dead bool
	found                string // for people
}

// count reads the sinks after a run.
func (p program) count(e outcome) truth {
	held := make(map[string][]row)
	for _, s := range p.Sinks {
		held[s.Name] = e.ledger.rowsOf(stores[s.Store].holds(e, s.Name))
	}
	t := truth{fates: make(map[model.Position]fate)}
	least, most := make(map[string]int64), make(map[string]int64)
	for _, o := range e.orders {
		f := p.fate(o, held)
		f.lost = f.lost && o.offset < e.audit.Committed(group, input, o.partition).Offset
		t.fates[o.position()] = f
		if p.Sums && p.bills(o) {
			if most[o.Customer] += o.Cents; !f.dead {
				least[o.Customer] += o.Cents
			}
		}
	}
	for customer := range most {
		balance := e.served.balances[customer]
		t.lowSum, t.highSum = t.lowSum || balance < least[customer], t.highSum || balance > most[customer]
	}
	return t
}

// fate compares the rows of an order with those that it is meant to have. What the program states has no part in that.
//
// It is lost if a row is missing and it has no dead letter. It is repeated if it has a row too often, two dead letters, or
// a dead letter whose replay would write a row again. An error report changes nothing.
func (p program) fate(o order, held map[string][]row) fate {
	f := fate{id: o.ID}
	var missing, anyResult bool
	for _, s := range p.Sinks {
		var has []string
		for _, r := range held[s.Name] {
			if r.ID == o.ID {
				has = append(has, r.Entry)
			}
		}
		due := p.due(s, o)
		f.found += fmt.Sprintf("; %s has %v of %v", s.Name, has, due)
		if s.Purpose == errorReport {
			continue
		}
		missing = missing || !within(due, has)
		if s.Purpose == deadLetters {
			f.dead, f.repeated = len(has) > 0, f.repeated || len(has) > 1
			continue
		}
		anyResult = anyResult || len(has) > 0
		f.repeated = f.repeated || !within(has, due) && !stores[s.Store].latest
	}
	f.lost = !f.dead && missing
	f.repeated = f.repeated || f.dead && anyResult && !p.rejects(o)
	return f
}

// within reports whether all has each entry at least as often as some has it.
func within(some, all []string) bool {
	all = slices.Clone(all)
	for _, entry := range some {
		i := slices.Index(all, entry)
		if i < 0 {
			return false
		}
		all = slices.Delete(all, i, i+1)
	}
	return true
}
