package mutants

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/hops"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/example/bus"
	"github.com/hopcheck/hopcheck/sim/internal/example/worlds"
	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
)

func init() { later = append(later, registerValidatedCopier) }

func registerValidatedCopier() {
	register(Mutant{
		Name: "put-in-transaction", Case: "S6",
		Says: "each batch is also put into the object store before its transaction is " +
			"committed, as if the transaction held the object too",
		World:  withProcess(validatedOne(), "validated", copying{inside: putInside}.run),
		Breaks: "no-external-call-in-transaction",
	})
	register(Mutant{
		Name: "slow-call-in-transaction", Case: "S17",
		Says: "a service is asked about each record within the transaction: when a backlog " +
			"comes, the transaction times out, and so does every one after it",
		World:  withProcess(validatedOne(), "validated", copying{inside: askInside}.run),
		Breaks: "drains",
	})
	w := withProcess(validatedOne(), "validated", newIDEachLife)
	w.Verbs = killVerbs
	register(Mutant{
		Name: "random-transactional-id", Case: "A12",
		Says:   "each start uses a new transactional ID, so the open transaction of a crashed process blocks readers",
		World:  w,
		Breaks: "lso-progress",
	})
	register(Mutant{
		Name: "reinitialise", Case: "S15",
		Says:   "a fenced producer creates a new client with the same transactional ID, which fences its successor",
		World:  withProcess(validatedTwo(), "validated", copying{}.reinitialising),
		Breaks: "fenced-stops",
	})
	// The correct program stops when it is fenced, and the other member goes on. These two fence each other
	// forever, and copy nothing. If they exited instead, and were started again, the same would happen more
	// slowly.
	register(Mutant{
		Name: "shared-transactional-id", Case: "S14",
		Says: "two instances share one transactional ID, and keep fencing each other",
		World: withProcess(
			worlds.Validated("validated-twins", worlds.ValidatedSetup{Replicas: 2, Twins: true}),
			"validated", copying{id: "validator"}.reinitialising), // the mistake
		Breaks: "epochs-bounded",
	})
	register(Mutant{
		Name: "stale-rewind", Case: "A10",
		Says:   "a commit that timed out counts as failed: the program rewinds to stale cached offsets",
		World:  withProcess(validatedOne(), "validated", rewindsAfterSlowCommit),
		Breaks: "exactly-once",
	})
}

// copier is a simple transactional copy program with one session: poll, begin, produce, end. It exits at the first
// error, and is then started again at the committed offset. It is correct: the mutants add their mistakes.
type copier struct {
	sim.Env
	*kgo.GroupTransactSession
}

// copying says how a copier differs. The zero value is correct.
type copying struct {
	// id is the transactional ID. Default: one for each instance.
	id string
	// timeout is the transaction timeout. Default: transactionTimeout.
	timeout time.Duration
	// inside, if set, is called in the transaction, after the output is written.
	inside func(ctx context.Context, c *copier, records []*kgo.Record) error
	// ended, if set, ends the transaction instead of commitOrFail.
	ended func(ctx context.Context, c *copier) (bool, error)
}

// transactionTimeout is that of the correct hop in these worlds.
const transactionTimeout = 15 * time.Second

// errAborted ends a copier whose transaction was not committed.
var errAborted = errors.New("the transaction was aborted")

// run copies until ctx ends.
func (o copying) run(ctx context.Context, env sim.Env) error {
	session, err := kgo.NewGroupTransactSession(slices.Concat(consuming(env), writing(
		env, cmp.Or(o.id, env.Instance), cmp.Or(o.timeout, transactionTimeout)), env.Kafka)...)
	if err != nil {
		return err
	}
	defer session.CloseAllowingRebalance()
	// End a transaction that is still open from before a restart. The client itself would do this only before its
	// first write, but it cannot read before the offsets in that transaction are committed or aborted.
	if _, _, err := session.Client().ProducerID(ctx); err != nil {
		return err
	}
	c := &copier{Env: env, GroupTransactSession: session}
	for {
		fetches := session.PollRecords(ctx, maxPoll)
		if ctx.Err() != nil || fetches.IsClientClosed() {
			return nil
		}
		if err := fetches.Err(); err != nil {
			return err
		}
		// Finish a transaction that has begun, even if ctx ends.
		if err := o.carry(context.WithoutCancel(ctx), c, fetches.Records()); err != nil {
			return err
		}
	}
}

// carry copies the records of one poll in one transaction.
func (o copying) carry(ctx context.Context, c *copier, records []*kgo.Record) error {
	if len(records) == 0 {
		return nil
	}
	if err := c.Begin(); err != nil {
		return err
	}
	err := c.ProduceSync(ctx, outputs(c.Env, records)...).FirstErr()
	if err == nil && o.inside != nil {
		err = o.inside(ctx, c, records)
	}
	if err != nil {
		_, _ = c.End(ctx, kgo.TryAbort)
		return err
	}
	end := o.ended
	if end == nil {
		end = commitOrFail
	}
	committed, err := end(ctx, c)
	if err == nil && !committed {
		err = errAborted
	}
	return err
}

func commitOrFail(ctx context.Context, c *copier) (bool, error) {
	return c.End(ctx, kgo.TryCommit)
}

// consuming returns the options of the consumer.
func consuming(env sim.Env) []kgo.Opt {
	return []kgo.Opt{
		kgo.ConsumerGroup(env.Of(bus.ValidatedGroup)),
		kgo.ConsumeTopics(env.Of(bus.Progress)),
		kgo.ServerSideBalancer(), kgo.DisableAutoCommit(),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
	}
}

// writing returns the options of the transactional producer.
func writing(env sim.Env, id string, timeout time.Duration) []kgo.Opt {
	return []kgo.Opt{kgo.TransactionalID(env.Of("copier-" + id)), kgo.TransactionTimeout(timeout)}
}

// outputs returns a copy of each valid record for the output, with its origin.
func outputs(env sim.Env, records []*kgo.Record) []*kgo.Record {
	var out []*kgo.Record
	for _, r := range records {
		if lineOf(r).Reject == "" {
			out = append(out, madeFrom(r, env.Of(bus.ValidatedTopic)))
		}
	}
	return out
}

// withProcess returns w with another program in the process of that name. It panics if w has no such process.
func withProcess(
	w sim.World, name string, run func(context.Context, sim.Env) error,
) sim.World {
	w.Processes = slices.Clone(w.Processes)
	at := slices.IndexFunc(w.Processes, func(p sim.Process) bool { return p.Name == name })
	if at < 0 {
		panic("mutants: world " + w.Name + " has no process " + name)
	}
	w.Processes[at].Run = run
	return w
}

// validatedOne is the world with one transactional member, so that a second one cannot be the cause of a failure.
func validatedOne() sim.World {
	return worlds.Validated("validated-one", worlds.ValidatedSetup{Replicas: 1})
}

// validatedTwo is the world with two members.
func validatedTwo() sim.World {
	return worlds.Validated("validated", worlds.ValidatedSetup{Replicas: 2})
}

// putInside stores a batch in an object that is named after the first offset. An abort does not delete the object,
// and the next try can have other records.
func putInside(ctx context.Context, c *copier, records []*kgo.Record) error {
	first := records[0]
	key := hops.ObjectKey(first.Topic, first.Partition, first.Offset)
	_, err := c.Objects.Put(ctx, key, hops.AppendBody(nil, linesOf(records)...))
	return err // the mistake: an abort does not undo it
}

// askInside makes a slow call for each record. This is fast enough for two or three records. But meanwhile more
// arrive, and these take longer than the transaction timeout. The next try has even more of them.
func askInside(ctx context.Context, c *copier, records []*kgo.Record) error {
	const each = 1500 * time.Millisecond // for one call, virtual
	for _, r := range records {
		_, _, err := c.Objects.Get(ctx, "learners/"+string(r.Key)) // the mistake
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		_ = halt.Sleep(ctx, each)
	}
	return nil
}

// killVerbs has only crashes: a program that is paused leaves its transaction open with any transactional ID.
var killVerbs = []string{"crash"}

// longTimeout is a transaction timeout for slow batches. With a stable transactional ID it does no harm, because
// the next start of a killed program ends the transaction at once.
const longTimeout = 10 * time.Minute

// newIDEachLife has a new transactional ID after each restart, such as the name of a container. A random one would
// do the same, but a run could not be repeated. The report is twmb/franz-go#581.
func newIDEachLife(ctx context.Context, env sim.Env) error {
	return copying{
		id:      env.Instance + "-" + strconv.Itoa(env.Life), // the mistake
		timeout: longTimeout,
	}.run(ctx, env)
}

// reinitialising treats a fenced producer like a broken connection.
func (o copying) reinitialising(ctx context.Context, env sim.Env) error {
	for {
		err := o.run(ctx, env)
		if !errors.Is(err, kerr.ProducerFenced) && !errors.Is(err, kerr.InvalidProducerEpoch) {
			return err
		}
		_ = halt.Sleep(ctx, 100*time.Millisecond) // the mistake: it should end here
	}
}

// rewindsAfterSlowCommit takes a slow commit for one that has failed, and goes back to the first records of that
// transaction. The reports are twmb/franz-go#1207 and #1052.
func rewindsAfterSlowCommit(ctx context.Context, env sim.Env) error {
	const patience = 5 * time.Second // virtual
	var cached map[int32]kgo.EpochOffset
	remember := func(_ context.Context, _ *copier, records []*kgo.Record) error {
		cached = make(map[int32]kgo.EpochOffset)
		for _, r := range slices.Backward(records) {
			cached[r.Partition] = kgo.EpochOffset{Epoch: r.LeaderEpoch, Offset: r.Offset}
		}
		return nil
	}
	end := func(ctx context.Context, c *copier) (bool, error) {
		began := time.Now()
		committed, err := c.End(ctx, kgo.TryCommit)
		if err == nil && time.Since(began) >= patience {
			c.Alert("commit-failed", "the commit has timed out")
			// The mistake: only the group knows where to continue.
			c.Client().SetOffsets(map[string]map[int32]kgo.EpochOffset{env.Of(bus.Progress): cached})
		}
		return committed, err
	}
	return copying{inside: remember, ended: end}.run(ctx, env)
}
