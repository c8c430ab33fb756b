package exec

import (
	"bytes"
	"cmp"
	"context"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/rule/collect"
)

// collect begins an audit: it reads the servers beside Kafka and S3.
func (a *attempt) collect(ctx context.Context) (err error) {
	if a.checksRules(a.World) { // a new one, because an object of an earlier audit may be gone
		a.rules.kept = new(collect.Collector)
		a.Keeper = a.rules.kept
	}
	a.Databases, err = a.others.Holds(ctx, a.World.Rows)
	if err = cmp.Or(err, a.toldApart()); err != nil || a.config.Sink == "" || a.World.Input == nil {
		return err
	}
	out, err := a.printed(ctx)
	if err != nil && !a.rules.withoutProgram { // without the program, its file may be missing
		return err
	}
	if a.Databases = append(a.Databases, a.config.apart(a.table(out))...); a.rules.kept == nil || len(bytes.TrimSpace(out)) == 0 {
		return nil
	}
	return a.rules.kept.Table(*a.World.Rows, printedTable, out)
}

// closing ends an audit: it returns the last events of a history.
func (a *attempt) closing(ctx context.Context, h *model.History) []model.Event {
	events := a.checkRules(ctx, h)
	if !a.base.canJudge {
		return events
	}
	return append(events, a.tester.ClaimsNote(a.spec, h, events...))
}

// soFar returns the history that the run would have if it ended now.
func (a *attempt) soFar(ctx context.Context) (*model.History, error) {
	if a.audit.history != nil {
		return a.audit.history, nil
	}
	if err := a.collect(ctx); err != nil {
		return nil, err
	}
	h, err := supervise.History(ctx, a.Written, a.ID, a.World, a.Target, a.Audit)
	if err = cmp.Or(err, a.rules.err); err == nil && a.audit.shared {
		a.audit.history = h
	}
	return h, err
}

// sharedAudit has the result of soFar while a run makes several decisions at one moment.
type sharedAudit struct {
	shared  bool
	history *model.History
}
