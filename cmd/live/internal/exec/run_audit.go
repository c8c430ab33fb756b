package exec

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/rule/collect"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// auditor reads the sinks of a run to complete its history, at its end or while it goes on.
type auditor struct {
	setup     *runSetup
	run       *campaign.Run // gets the Audit
	databases servers.All
	connector *connector
	sink      *printedSink
	rules     *ruleChecker
	tester    *policy.Tester
	rounds    *roundSeries // may be nil

	isCaching     bool
	cachedHistory *model.History
}

// readSinks begins an audit: it reads the servers beside Kafka and S3, and --sink.
func (a *auditor) readSinks(ctx context.Context) (err error) {
	setup, run := a.setup, a.run
	if setup.checksRules() { // a new one, because an object of an earlier audit may be gone
		a.rules.auditData = new(collect.Collector)
		run.Keeper = a.rules.auditData
	}
	run.Databases, err = a.databases.Holds(ctx, setup.world.Rows)
	err = cmp.Or(err, a.connector.checkReplicasTraceable(setup.config))
	if err != nil || setup.config.Sink == "" || !setup.hasInput() {
		return err
	}
	output, err := a.sink.commands.runSink(ctx)
	if err != nil && !setup.withoutProgram { // without the program, its file may be missing
		return err
	}
	run.Databases = append(run.Databases, splitRowsWithoutIDs(setup.config, a.sink.rowsOfThisRun(output))...)
	if a.rules.auditData == nil || len(bytes.TrimSpace(output)) == 0 {
		return nil
	}
	return a.rules.auditData.Table(*setup.world.Rows, printedTable, output)
}

// closingEvents ends an audit: it returns the last events of a history.
func (a *auditor) closingEvents(ctx context.Context, h *model.History) []model.Event {
	events := a.rules.check(ctx, h)
	if !a.setup.known.hasBaseline {
		return events
	}
	return append(events, a.tester.ClaimsNote(a.setup.spec, h, events...))
}

// historySoFar returns the history that the run would have if it ended now.
func (a *auditor) historySoFar(ctx context.Context) (*model.History, error) {
	if a.cachedHistory != nil {
		return a.cachedHistory, nil
	}
	if err := a.readSinks(ctx); err != nil {
		return nil, err
	}
	h, err := supervise.History(ctx, a.run.Written, a.run.ID, a.run.World, a.run.Target, a.run.Audit)
	err = cmp.Or(err, a.rules.lastErr)
	if err == nil && a.isCaching {
		a.cachedHistory = h
	}
	return h, err
}

// roundHistorySoFar is [auditor.historySoFar] for the current round.
func (a *auditor) roundHistorySoFar(ctx context.Context) (*model.History, error) {
	h, err := a.historySoFar(ctx)
	if err == nil && a.rounds.isLaterRound() {
		h = a.rounds.judgeLastRound(a.run.World, h).History
	}
	return h, err
}

// cacheHistory lets the decisions of one moment share an audit, until end is called.
func (a *auditor) cacheHistory() (end func()) {
	a.isCaching = true
	return func() {
		a.isCaching = false
		a.cachedHistory = nil
	}
}

// hasDatabase reports whether the program has a place where work can wait for a relay.
func (a *auditor) hasDatabase() bool {
	return a.setup.config.Sink != "" ||
		slices.ContainsFunc(a.databases, func(s servers.Served) bool { return s.Show != nil || s.Tables != nil })
}
