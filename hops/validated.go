package hops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// ValidatedConfig configures a [Validated]. Input, Output, Group and Instance are required. The zero value of
// another field means its default.
type ValidatedConfig struct {
	// Kafka has client options such as brokers and TLS. They are applied after the hop's own.
	Kafka []kgo.Opt
	// Input is the topic to read, Output the topic for valid records, and Group the consumer group. Nothing else
	// may commit offsets for that group.
	Input, Output, Group string
	// Instance names this member of the group, and is part of its transactional id. It must be the same after a
	// restart, and different from that of every other running member.
	Instance string
	// Classic uses the classic group protocol with the eager sticky balancer,
	// instead of server-side assignment (KIP-848).
	Classic bool
	// TransactionTimeout is when the coordinator aborts a transaction that was left open. So a dead member can
	// block readers for this long. Default 15 s.
	TransactionTimeout time.Duration
	// MaxPoll bounds the records of one poll, and so of one transaction.
	// Default 500.
	MaxPoll int
	// MaxBatchTime is how long the output of one transaction may take to be
	// acknowledged before the transaction is aborted. It must be below
	// TransactionTimeout. Default half of it.
	MaxBatchTime time.Duration
	// Backoff is the wait after a failure; it doubles up to CoolDown as long as
	// nothing succeeds. Default 100 ms.
	Backoff time.Duration
	// CoolDown is the longest wait after a failure. Default 5 s.
	CoolDown time.Duration
	// CallTimeout bounds one try to abort a transaction or to get the group's offsets. A stop takes at most twice as
	// long. Default 30 s.
	CallTimeout time.Duration
	// Alert, if set, gets the alerts. Run calls it, so it must not block.
	Alert func(Alert)
}

// TransactionalID returns the transactional id of this instance. Two running processes with the same id fence each
// other.
func (cfg ValidatedConfig) TransactionalID() string {
	return cfg.Group + "/" + cfg.Instance
}

// FencedError says that this process was fenced: another one uses the same transactional id or static group
// instance id, or the coordinator aborted a transaction of this process and raised the epoch. A restart would
// fence the other process in turn. So [Validated.Run] ends with this error, and an operator decides.
type FencedError struct {
	TransactionalID string
	Err             error
}

// Error names the transactional id and says what to do.
func (e *FencedError) Error() string {
	return fmt.Sprintf("validated: fenced as %s, do not restart while another instance owns it: %v",
		e.TransactionalID, e.Err)
}

// Unwrap returns the cause.
func (e *FencedError) Unwrap() error { return e.Err }

// Validated copies valid records from one topic to another, exactly once: the output of a poll and the group's
// next offsets are in one transaction. Readers of the output must use read_committed. Build one with
// [NewValidated]; call Run once.
//
// A record keeps its key, value and headers, and gets the three origin headers (see [OriginOf]). They name its
// input record, so that a reader can find duplicates, and an operator can trace a record back.
type Validated struct {
	cfg     ValidatedConfig
	session *kgo.GroupTransactSession
	started atomic.Bool
	seen    map[int32]bool // partitions that had records
	failed  int            // failed rounds in a row

	fenced atomic.Pointer[error] // the error of a produce that was fenced

	// moves counts how often partitions were revoked or lost. It is guarded by assign, which is also held while
	// positions are set; see [Validated.rewind].
	assign sync.Mutex
	moves  int
}

// NewValidated returns a processor that connects and joins its group when Run
// begins. It fails when the configuration cannot work.
func NewValidated(cfg ValidatedConfig) (*Validated, error) {
	if cfg.Input == "" || cfg.Output == "" || cfg.Group == "" || cfg.Instance == "" {
		return nil, errors.New("validated: Input, Output, Group and Instance are required")
	}
	if cfg.Input == cfg.Output {
		return nil, errors.New("validated: Input and Output must differ")
	}
	cfg.TransactionTimeout = cmp.Or(cfg.TransactionTimeout, 15*time.Second)
	cfg.MaxPoll = cmp.Or(cfg.MaxPoll, 500)
	cfg.MaxBatchTime = cmp.Or(cfg.MaxBatchTime, cfg.TransactionTimeout/2)
	cfg.Backoff = cmp.Or(cfg.Backoff, 100*time.Millisecond)
	cfg.CoolDown = cmp.Or(cfg.CoolDown, 5*time.Second)
	cfg.CallTimeout = cmp.Or(cfg.CallTimeout, 30*time.Second)
	if min(cfg.TransactionTimeout, cfg.MaxBatchTime, cfg.Backoff, cfg.CoolDown,
		cfg.CallTimeout) < 0 || cfg.MaxPoll < 0 {
		return nil, errors.New("validated: durations and MaxPoll must not be negative")
	}
	if cfg.MaxBatchTime >= cfg.TransactionTimeout {
		return nil, fmt.Errorf("validated: MaxBatchTime is %v, not below TransactionTimeout, %v",
			cfg.MaxBatchTime, cfg.TransactionTimeout)
	}
	cfg.Alert = orIgnored(cfg.Alert)
	v := &Validated{cfg: cfg, seen: make(map[int32]bool)}
	if err := kgo.ValidateOpts(v.options()...); err != nil {
		return nil, fmt.Errorf("validated: %w", err)
	}
	return v, nil
}

func (v *Validated) options() []kgo.Opt {
	balancer := kgo.ServerSideBalancer()
	if v.cfg.Classic {
		// Eager, as in landing: each rebalance revokes all partitions, so the session aborts its transaction.
		balancer = kgo.Balancers(kgo.StickyBalancer())
	}
	return append([]kgo.Opt{
		kgo.ConsumerGroup(v.cfg.Group),
		kgo.ConsumeTopics(v.cfg.Input),
		balancer,
		kgo.TransactionalID(v.cfg.TransactionalID()),
		kgo.TransactionTimeout(v.cfg.TransactionTimeout),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		// Only transactions commit offsets. When a partition is assigned, the client always waits for open
		// transactions that may still change its offset.
		kgo.DisableAutoCommit(),
		kgo.ConsumeStartOffset(kgo.NewOffset().AtStart()),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.OnPartitionsRevoked(v.gone),
		kgo.OnPartitionsLost(v.gone),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		// Give up a produce request while there is still time to abort.
		kgo.ProduceRequestTimeout(max(v.cfg.TransactionTimeout/6, 100*time.Millisecond)),
		// After a lost response the client refreshes its metadata before it retries, and it cannot cancel the
		// batch before a response. With the default of 5 s, three lost responses take longer than the transaction
		// may.
		kgo.MetadataMinAge(time.Second),
		// The origin headers make a record larger, as in landing.
		kgo.ProducerBatchMaxBytes(1_040_000),
	}, v.cfg.Kafka...)
}

// Run copies until ctx ends. Then it commits or aborts its transaction, leaves the group and returns nil. It
// returns early with a [*FencedError] if it was fenced, and with another error if the broker refuses the producer
// for good, or does not say how a transaction has ended.
func (v *Validated) Run(ctx context.Context) error {
	if v.started.Swap(true) {
		return errors.New("validated: Run was called before")
	}
	session, err := kgo.NewGroupTransactSession(v.options()...)
	if err != nil {
		return fmt.Errorf("validated: creating the Kafka client: %w", err)
	}
	v.session = session
	defer session.CloseAllowingRebalance()
	defer v.closeLate(ctx)()
	for ctx.Err() == nil {
		if err = v.round(ctx); err != nil {
			break
		}
	}
	if err != nil {
		return v.fatal(err)
	}
	leave, cancel := context.WithTimeout(context.WithoutCancel(ctx), v.cfg.CallTimeout)
	defer cancel()
	_ = session.Client().LeaveGroupContext(leave) // if this fails, the session timeout does it
	return nil
}

// closeLate closes the client if a stop takes too long. To begin a transaction takes no context, and waits as long
// as the coordinator tells the client to retry.
func (v *Validated) closeLate(ctx context.Context) (done func()) {
	over := make(chan struct{})
	go func() {
		select {
		case <-over:
			return
		case <-ctx.Done():
		}
		late := time.NewTimer(2 * v.cfg.CallTimeout)
		defer late.Stop()
		select {
		case <-over:
		case <-late.C:
			v.session.CloseAllowingRebalance()
		}
	}()
	return func() { close(over) }
}

// fatal raises the alert for an error that ends Run.
func (v *Validated) fatal(err error) error {
	if isFenced(err) {
		fenced := &FencedError{TransactionalID: v.cfg.TransactionalID(), Err: err}
		v.alert(AlertFenced, "%v", fenced)
		return fenced
	}
	v.alert(AlertStopped, "%v", err)
	return fmt.Errorf("validated: %w", err)
}

// isFenced reports whether an error means that this process was fenced. A member that the group has removed is not
// fenced: it keeps its transactional id, and joins again.
func isFenced(err error) bool {
	return errors.Is(err, kerr.ProducerFenced) || errors.Is(err, kerr.InvalidProducerEpoch) ||
		errors.Is(err, kerr.FencedInstanceID)
}

func (v *Validated) alert(what, format string, args ...any) {
	v.cfg.Alert(Alert{Hop: "validated", What: what, Detail: fmt.Sprintf(format, args...)})
}
