package hops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Naming is how landing names objects.
type Naming string

// The two namings. To change the naming or BlockSize, use a new prefix, or do it when the group's offset is at the
// start of a block.
const (
	// Record stores one object per accepted offset: topic/partition/<offset>. It overwrites objects without a
	// check. So if the topic is deleted and created again, use a new prefix. Block naming notices this and stops.
	Record Naming = "record"
	// Block stores one object per aligned range of offsets: topic/partition/<first offset of the range>. A range
	// without any record has no object.
	Block Naming = "block"
)

// LandingConfig configures a [Landing]. Store, Topic, DLQ and Group are required. The zero value of another field
// means its default.
type LandingConfig struct {
	// Kafka has client options such as brokers and TLS. They are applied after the hop's own.
	Kafka []kgo.Opt
	// Store takes the objects.
	Store LandingStore
	// Topic is the input, DLQ the dead-letter topic for rejects, and Group the consumer group. DLQ must accept
	// slightly larger records than Topic, because landing adds headers.
	Topic, DLQ, Group string
	// Naming is Record (the default) or Block.
	Naming Naming
	// BlockSize is the number of offsets in a block. Default 1000.
	BlockSize int
	// FlushAfter is how long a partition must be idle before its partial block is stored and committed. 0: never,
	// a block waits until it is whole.
	FlushAfter time.Duration
	// Classic uses the classic group protocol with the eager sticky balancer,
	// instead of server-side assignment (KIP-848).
	Classic bool
	// Retry is for puts, dead letters and commits. CoolDown pauses only the partition that has failed.
	Retry
	// MaxPoll bounds the records of one poll, over all partitions. The group can rebalance only between polls.
	// Default 500.
	MaxPoll int
	// Alert, if set, gets the alerts. Run calls it, so it must not block.
	Alert func(Alert)
}

// LandingStore is the part of an [ObjectStore] that landing uses.
type LandingStore interface {
	ObjectPutter
	ObjectConditional
}

// Landing copies a topic into an object store. It processes records at least once. The names and bytes of objects
// depend on the log alone, so a repetition changes nothing. Build one with [NewLanding]; call Run once.
//
// By default, it also stores records of open and aborted transactions. If a transactional producer writes the
// topic, add kgo.FetchIsolationLevel(kgo.ReadCommitted()) to the Kafka options.
//
// An offset is committed only when everything below it is stored or dead-lettered. After an error of the store or
// of Kafka the outcome is unknown, so landing repeats the step until it succeeds.
type Landing struct {
	cfg     LandingConfig
	client  *kgo.Client
	started atomic.Bool
	hurry   atomic.Bool // a rebalance waits for this round
	wakes   []time.Time // when partitions have work that needs no new records

	// Run uses them between a poll and AllowRebalance, the group's callbacks at other times. The client never lets
	// the two overlap.
	parts  map[int32]*partition
	paused map[int32]bool
	fatal  error
}

// NewLanding returns a landing job that connects and joins its group when Run
// begins. It fails when the configuration cannot work.
func NewLanding(cfg LandingConfig) (*Landing, error) {
	if cfg.Store == nil || cfg.Topic == "" || cfg.DLQ == "" || cfg.Group == "" {
		return nil, errors.New("landing: Store, Topic, DLQ and Group are required")
	}
	cfg.Naming = cmp.Or(cfg.Naming, Record)
	if cfg.Naming != Record && cfg.Naming != Block {
		return nil, fmt.Errorf("landing: Naming is %q, not %q or %q", cfg.Naming, Record, Block)
	}
	cfg.BlockSize = cmp.Or(cfg.BlockSize, 1000)
	cfg.MaxPoll = cmp.Or(cfg.MaxPoll, 500)
	if valid := cfg.Retry.applyDefaults(); !valid || cfg.FlushAfter < 0 ||
		min(cfg.BlockSize, cfg.MaxPoll) < 0 {
		return nil, errors.New("landing: durations, BlockSize and MaxPoll must not be negative")
	}
	cfg.Alert = orIgnored(cfg.Alert)
	l := &Landing{
		cfg:    cfg,
		parts:  make(map[int32]*partition),
		paused: make(map[int32]bool),
	}
	if err := kgo.ValidateOpts(l.options()...); err != nil {
		return nil, fmt.Errorf("landing: %w", err)
	}
	return l, nil
}

func (l *Landing) options() []kgo.Opt {
	balancer := kgo.ServerSideBalancer()
	if l.cfg.Classic {
		// Eager: every rebalance revokes all partitions. So no member can keep old records, and commit their offsets
		// over those of another owner.
		balancer = kgo.Balancers(kgo.StickyBalancer())
	}
	return append([]kgo.Opt{
		kgo.ConsumerGroup(l.cfg.Group),
		kgo.ConsumeTopics(l.cfg.Topic),
		balancer,
		// A commit says that records are stored, so only landing may commit.
		kgo.DisableAutoCommit(),
		// Start at the earliest offset, also if the next offset no longer exists.
		kgo.ConsumeStartOffset(kgo.NewOffset().AtStart()),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		// A partition must not change its owner between a put and its commit.
		kgo.BlockRebalanceOnPoll(),
		kgo.OnPartitionsRevoked(l.drop),
		kgo.OnPartitionsLost(l.drop),
		kgo.OnPartitionsCallbackBlocked(func(context.Context, *kgo.Client) {
			l.hurry.Store(true)
		}),
		// The dead-letter producer: idempotent by default, and never cancelled.
		kgo.RequiredAcks(kgo.AllISRAcks()),
		// The default of 1,000,012 is also a player's largest batch. A reject of that size must still fit, with
		// its new headers. Brokers take 1,048,588.
		kgo.ProducerBatchMaxBytes(1_040_000),
	}, l.cfg.Kafka...)
}

// Run copies until ctx ends. Then it commits what is stored or dead-lettered, leaves the group and returns nil. If
// damage has stopped partitions, it returns their [*DamageError]s instead, joined. It returns early only if
// another process uses the same static instance id.
func (l *Landing) Run(ctx context.Context) error {
	if l.started.Swap(true) {
		return errors.New("landing: Run was called before")
	}
	client, err := kgo.NewClient(l.options()...)
	if err != nil {
		return fmt.Errorf("landing: creating the Kafka client: %w", err)
	}
	l.client = client
	defer client.CloseAllowingRebalance()
	for l.fatal == nil && l.round(ctx) {
	}
	return l.stop(ctx)
}

// stop makes the last commits and leaves the group, within twice CallTimeout.
func (l *Landing) stop(ctx context.Context) error {
	over, cancel := context.WithCancel(context.Background())
	cancel()
	l.client.PollRecords(over, 1) // returns no records, but blocks rebalances

	ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), 2*l.cfg.CallTimeout)
	defer cancel()
	result := l.fatal
	for _, p := range l.sorted() {
		if p.damage != nil {
			result = errors.Join(result, p.damage)
			continue
		}
		if p.done > p.committed {
			// An unknown outcome is fine: the next owner repeats the work.
			_ = l.commit(ctx, p)
		}
	}
	l.client.AllowRebalance()           // otherwise leaving would block
	_ = l.client.LeaveGroupContext(ctx) // if this fails, the session timeout does it
	return result
}
