package composed

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/postgres"
)

// job is work whose result cannot be judged by looking for the ID of each order.
type job struct {
	claim  sim.Claim // what its author wants to know
	tables []string
	// vary draws the parts that only this job has. It may be nil.
	vary func(*rapid.T, *program)
	// mistakes are those that can spoil its result.
	mistakes []string

	// apply is its work for a new order. after follows the commit of that work, and may be nil.
	apply func(program, transaction, order)
	after func(context.Context, *process, order) error

	// count and rule each say what the job is meant to do, and share no code. count returns what is wrong at the end of a run.
	// rule is a query. It sees the tables of the job, and the input as the table orders.
	count func(program, outcome) []string
	rule  string
	// hides reports whether an order was dropped, even if a later one has made up for that. It may be nil.
	hides func(program, outcome, order) bool
}

var jobs = map[string]job{
	"balances": balancesJob, "deletes": deletesJob, "outbox": outboxJob, "stock": stockJob, "numbers": numbersJob, "logs": logsJob,
}

// Mistakes that several jobs can have, beside noGuard and earlyInbox.
const (
	commitsFirst = "commits first"
	skipsFailed  = "skips an order that fails"
)

// jobPrograms composes programs for a job, with one of its mistakes. With the mistake "", they are correct.
func jobPrograms(name, mistake string) *rapid.Generator[program] {
	return rapid.Custom(func(t *rapid.T) program {
		p := consumer(t)
		p.Job, p.Mistake, p.AllAcks = name, mistake, true
		p.Commits, p.OnError = pick(t, afterWriting, afterWriting, byTimer), pick(t, exits, retriesWrite, retriesBatch)
		p.Database, p.Guard, p.Signs = pick(t, names(databases)...), pick(t, inbox, offsets), oneIn(t, 3)
		if oneIn(t, 4) {
			addLog(t, &p)
		}
		if vary := jobs[name].vary; vary != nil {
			vary(t, &p)
		}
		switch mistake {
		case noGuard, earlyInbox:
			p.Guard = mistake
		case commitsFirst:
			p.Commits = beforeWriting
		case skipsFailed:
			p.OnError = goesOn
		}
		return p
	})
}

// tables returns the names of those that the job of a program needs.
func (p program) tables() []string {
	return slices.Concat(jobs[p.Job].tables, strings.Fields(guards[p.Guard].table))
}

// signed returns a cell that many orders write to. Some programs note in it which order was the last.
func (p program) signed(n int64, o order) cell {
	if p.Signs {
		return cell{n, o.ID}
	}
	return cell{N: n}
}

// doJob does the job of the program for one order.
func (p *process) doJob(ctx context.Context, o order) error {
	j := jobs[p.Job]
	isNew, err := guards[p.Guard].once(ctx, databases[p.Database], o, func(tx transaction) { j.apply(p.program, tx, o) })
	if err == nil && isNew && j.after != nil {
		err = j.after(ctx, p, o)
	}
	p.log(o, err)
	return err
}

// rule returns the rule of the job for the database of the program.
func (p program) rule() sim.Rule {
	views := `with orders as (select n as nth, o.* from input, jsonb_to_record(v) as o(id text, customer text, cents bigint, items int))`
	for _, table := range jobs[p.Job].tables {
		views += ", " + table + " as (" + fmt.Sprintf(databases[p.Database].view, table) + ")"
	}
	return postgres.Rule(p.Job, views+jobs[p.Job].rule)
}
