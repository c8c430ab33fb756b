package supervise

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/live/cluster/target"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/proc"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
	"github.com/hopcheck/hopcheck/sim/internal/util/harness"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// canStop refuses faults that stop a server outside the local stack, that wait until offsets expire, or that have no folder to empty.
func (r *run) canStop() error {
	for _, f := range r.Schedule.Faults {
		if f.Action.Do == schedule.Database && r.database == "" {
			return fmt.Errorf("only a database of the local stack is stopped, and this is another: "+
				"leave the fault out: %s", f)
		}
		if why := r.whyNoBrokerFails(f); why != "" {
			return fmt.Errorf("no broker can fail, because %s: leave the fault out: %s", why, f)
		}
		if f.Action.Do == schedule.Wipe && (r.Program == nil || r.Program.Volumes.Paths == nil) {
			return fmt.Errorf("this fault empties the folders of `live exec --state`: name one, or leave the fault out: %s", f)
		}
		if f.Action.Code == schedule.ExpiresOffsets {
			return fmt.Errorf("offsets expire after a week, and only simulation can wait: leave the fault out: %s", f)
		}
	}
	return nil
}

// strike notes that a fault strikes a life, and does the part that the life cannot do itself. After a fault of the
// database, it returns the slot's confirmed position.
func (r *run) strike(l *life, line, peer string) (lsn string) {
	f, err := schedule.ParseFault(line)
	if err != nil {
		return "" // never: the line is from our own schedule
	}
	a := f.Action
	r.tell(line)
	if a.Code == schedule.AddsPartition && r.Program != nil {
		a.For = findsPartition
		r.grew()
	}
	r.mu.Lock()
	delete(r.unfired, line)
	healing, until := r.healing, time.Now().Add(a.For+r.pace().settle)
	if healing.Err() == nil && until.After(r.standing) {
		r.standing, r.calm = until, proc.Now()-r.Began+a.For
	}
	if (a.TakesDown() || a.Do == schedule.Downtime) && until.After(r.upAt) {
		r.upAt, r.downFor = until, a.For
	}
	r.mu.Unlock()
	switch a.Do {
	case schedule.Stop:
		go r.killLate(l)
	case schedule.Pause:
		l.signal(syscall.SIGSTOP)
		_ = halt.Sleep(healing, a.For)
		l.signal(syscall.SIGCONT)
	case schedule.Downtime:
		r.keepDown(l, a.For)
	case schedule.Wipe:
		l.wipes.Store(true)
	case schedule.Outage:
		r.outage(a.For)
	case schedule.Broker:
		if !r.OwnBroker {
			r.failBroker(peer, a)
		}
	case schedule.Database:
		if lsn, err = r.failover(a.Code); harness.In(err) != nil {
			r.fail(err)
		} else if err != nil && r.ctx.Err() == nil {
			fmt.Fprintln(os.Stderr, "live:", err) // the run goes on
		}
	}
	return lsn
}

// killLate kills a life that was asked to end, if it still runs after the grace period.
func (r *run) killLate(l *life) {
	select {
	case <-l.gone:
	case <-time.After(r.World.Profile().Health.Grace(props.HopOf(l.replica))):
		l.kill("grace period over")
	}
}

// keepDown kills the other replicas of a life that is about to die, and lets none start for some time.
func (r *run) keepDown(l *life, d time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.backAt == nil {
		r.backAt = make(map[string]time.Time)
	}
	program := props.HopOf(l.replica)
	r.backAt[program] = time.Now().Add(d)
	for _, other := range r.lives {
		if other != l && props.HopOf(other.replica) == program {
			other.kill(engine.WithProgram)
		}
	}
}

// wipe takes its state on disk from a life that has ended, if that fault has struck it.
func (r *run) wipe(l *life) {
	if !l.wipes.Load() {
		return
	}
	if err := r.Program.Volumes.Wipe(l.replica, l.number); err != nil {
		r.fail(harness.Failed("emptying the folders of --state", err))
	}
}

// shortFault is the longest fault that the usual waits of a run allow for.
const shortFault = 15 * time.Second

// lasting reports whether faults must not end yet, even after Safety: a sink or a program is down, or a client still backs off. A
// program of a user gets each other fault in full, too.
func (r *run) lasting() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Now().Before(r.upAt) || r.brokersAway > 0 || r.Program != nil && time.Now().Before(r.standing) || r.look.backsOff()
}

// awaitsRequest reports whether a world that has drained may still send the request of a fault.
func (r *run) awaitsRequest(waited time.Duration) bool {
	r.mu.Lock()
	awaits := slices.ContainsFunc(r.Schedule.Faults, func(f schedule.Fault) bool { return r.unfired[f.String()] && f.At.Among != "" })
	r.mu.Unlock()
	return awaits && r.Owes != nil && r.Owes(waited)
}

// outage cuts off all processes from the brokers for d, or until faults end, as in a simulation: their connections
// break, and new ones fail. The brokers keep running.
func (r *run) outage(d time.Duration) {
	r.mu.Lock()
	r.away = proc.Now() + d
	away := r.away
	r.mu.Unlock()
	for _, each := range r.running() {
		each.Send(proc.Message{Op: proc.Away, Until: away})
	}
}

// serversIn bounds the kill and the start of a server.
const serversIn = 2 * time.Minute

// failover crashes and starts the database server as the code says, and returns the slot's confirmed position.
func (r *run) failover(code string) (lsn string, err error) {
	r.hurting.Lock() // one crash after the other
	defer r.hurting.Unlock()
	ctx, cancel := context.WithTimeout(r.ctx, serversIn)
	defer cancel()
	if err := r.stack.Kill(ctx, r.database); err != nil {
		return "", harness.Failed("the planned crash of the database", err)
	}
	if err := r.stack.Start(ctx, r.database); err != nil {
		return "", harness.Failed("the restart of the database", err)
	}
	db := r.reader.Database()
	if code == schedule.LosesSlot { // as if a replica without the slot took over
		if err := errors.Join(db.DropSlot(ctx), db.CreateSlot(ctx)); err != nil {
			return "", err
		}
	}
	t, err := db.Audit(ctx)
	return t.Slot.Confirmed, err
}

// heal ends all faults.
func (r *run) heal() {
	r.mu.Lock()
	r.endFaults()
	r.standing, r.calm = time.Time{}, min(r.calm, proc.Now()-r.Began)
	r.mu.Unlock()
	for _, l := range r.running() {
		l.Send(proc.Message{Op: proc.Heal})
	}
}

// Needs returns what the run uses of the servers. If it is not known whether the run stores objects, it uses the
// object store if there is one.
func (o Options) Needs(t target.Target) target.Needs {
	stores, known := o.Choice.Crosses("put", "putif", "get", "list")
	transactions, _ := o.Choice.Crosses("EndTxn")
	stores = stores || o.World.First != nil && len(o.World.First.Objects) > 0
	return target.Needs{
		Kafka: true, Groups: len(o.World.Groups) > 0, Transactions: transactions,
		Objects:  stores || len(o.World.Stored) > 0 || !known && t.Bucket != "",
		Database: o.World.Outside != nil,
	}
}

// refusal returns what a server refused to a process because a right or the object store is missing, else "". That
// is no bug of the program.
func refusal(e *model.Event) string {
	if e.Kind != model.Reply && e.Kind != model.Return {
		return ""
	}
	errs := []string{e.Err}
	for i := range e.Parts {
		errs = append(errs, e.Parts[i].Err)
	}
	for _, err := range errs {
		if err == target.ErrNoStore.Error() || strings.HasSuffix(err, unauthorized) {
			return fmt.Sprintf("%s of %s was refused: %s", e.Op, e.Proc, err)
		}
	}
	return ""
}

// unauthorized ends the names of Kafka's errors about rights.
const unauthorized = "_AUTHORIZATION_FAILED"

// draws reports whether the schedule has such errors itself. Then they are expected.
func draws(s schedule.Schedule) bool {
	return slices.ContainsFunc(s.Faults, func(f schedule.Fault) bool {
		return strings.Contains(f.String(), unauthorized) || f.Action.Do == schedule.Down && f.Action.Code == schedule.Denied
	})
}
