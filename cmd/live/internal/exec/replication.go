package exec

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/replication"
)

// errReplicates ends the run that first shows logical replication. The test then begins again.
var errReplicates = errors.New("the program uses logical replication")

// logReader is what the first runs have shown of a program or a relay that reads the log of PostgreSQL.
type logReader struct {
	Database string // as it calls it. "": it uses no replication
	// Early says that it reads the log before any input. Input then waits for that: a new slot has no earlier changes.
	Early bool
}

// logReading is how far such a program is in one run.
type logReading struct {
	database         string
	reads, confirmed bool
	ahead            bool      // its first stream has begun beyond the end of the log
	got              time.Time // the first change
}

// Apply takes the next event of the run.
func (l *logReading) Apply(e *model.Event) {
	if l.database == "" {
		l.database = replication.Database(e)
	}
	if replication.HasRead(e) && !l.reads {
		l.reads, l.ahead = true, e.Note == replication.Ahead
	}
	if e.Op == replication.Stream && l.got.IsZero() {
		l.got = time.Now()
	}
	l.confirmed = l.confirmed || e.Op == replication.Confirm
}

// learnLog takes note of a run. It returns an error if the run was not prepared for replication, and has used it.
func (a *attempt) learnLog() error {
	known, seen := &a.traits.Log, &a.seen.log
	switch unprepared := known.Database == "" && seen.database != ""; {
	case unprepared && a.base.knowsSinks:
		return fmt.Errorf("%w: the first runs had ended before replication began. Add a longer --rest", sim.ErrNotTested)
	case unprepared:
		known.Database = seen.database
		return errReplicates
	case a.watch != nil && a.World.Input == nil && seen.reads:
		known.Early = true
	}
	return a.keptPosition()
}

// awaitsStream reports whether the run waits for the program to begin to read the log.
func (a *attempt) awaitsStream() bool {
	expected := a.traits.Log.Early || a.World.Input == nil && (a.traits.Log.Database != "" || a.config.relaysByDebezium())
	return expected && !a.seen.log.reads && !a.rules.withoutProgram
}

// awaitsConfirmation reports whether the run must outlast the timer by which the program confirms: the table gets its rows
// from runs without faults, and a fault there must strike.
func (a *attempt) awaitsConfirmation() bool {
	seen, faults := &a.seen.log, a.Schedule.Faults
	if seen.got.IsZero() || seen.confirmed || a.isBaselineRun() || a.shared.unconfirmed.Load() {
		return false
	}
	if len(faults) > 0 && !slices.ContainsFunc(faults, func(f schedule.Fault) bool { return f.At.Op == replication.Confirm }) {
		return false
	}
	if time.Since(seen.got) < commitIn {
		return true
	}
	if len(faults) == 0 {
		a.shared.unconfirmed.Store(true)
	}
	return false
}

func (s *shared) logWarnings() []string {
	if !s.unconfirmed.Load() {
		return nil
	}
	return []string{fmt.Sprintf("no change of the replication stream was confirmed within %v, so confirmations are not tested. "+
		"PostgreSQL keeps its log until it is confirmed", commitIn)}
}

// forLog is the wait of awaitsStream or awaitsConfirmation.
func (a *attempt) forLog() waits.Wait {
	if a.awaitsStream() || a.World.Input == nil {
		return waits.Wait{
			For: "the replication stream to begin", State: "The input comes after that",
			More: func() string { return waits.Quote(a.logOf(relay, 1)) },
		}
	}
	return waits.Wait{
		For: "a confirmation of the replication stream", Since: a.seen.log.got,
		Advice: "If it comes by a timer, set that to about a second for the test: status_interval in psycopg2, " +
			"offset.flush.interval.ms in Kafka Connect",
	}
}

// noStream returns an error if the program has started, but its relay has not begun to read the log. Runs without faults
// would lack its records, so their loss would pass.
func (a *attempt) noStream() error {
	if a.config.Relay == "" || !a.course.takes || !a.awaitsStream() {
		return nil
	}
	return fmt.Errorf("%w: the relay did not begin to read the log of PostgreSQL. If it needs more than %v, add a longer --start-timeout%s",
		sim.ErrNotTested, a.site.connectIn(), waits.Quote(a.logOf(relay, 1)))
}

// keptPosition returns an error if the program has a position from another run. Its losses would not be real.
func (a *attempt) keptPosition() error {
	if !a.seen.log.ahead {
		return nil
	}
	return fmt.Errorf("%w: the replication stream began at a position from another run. Each run has a new database, so keep "+
		"the position in the folder $HOPCHECK_DIR, or remove it by --reset", sim.ErrNotTested)
}
