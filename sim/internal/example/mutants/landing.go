package mutants

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/hops"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/example/bus"
	"github.com/hopcheck/hopcheck/sim/internal/example/worlds"
	"github.com/hopcheck/hopcheck/sim/tap"
)

func init() { later = append(later, registerLanding) }

func registerLanding() {
	register(Mutant{
		Name: "commit-first", Case: "S1",
		Says:   "each batch is committed before its work is done",
		World:  with(landingOne(), commitFirst),
		Breaks: "no-loss",
	})
	register(Mutant{
		Name: "auto-commit", Case: "S2",
		Says:   "records are buffered in memory, while auto-commit commits all that was polled",
		World:  with(landingOne(), autoCommit),
		Breaks: "no-loss",
	})
	register(Mutant{
		Name: "commit-last", Case: "S7",
		Says: "the offset of the last record that is done is committed, instead of the next " +
			"one to read",
		World:  with(landingOne(), commitLast),
		Breaks: "drains",
	})
	register(Mutant{
		Name: "commit-highest", Case: "A3",
		Says:   "records are stored in parallel, and the highest finished offset is committed before lower ones finish",
		World:  with(landingOne(), commitHighest),
		Breaks: "commit-within-resolved",
	})
	register(Mutant{
		Name: "no-seek-back", Case: "A7",
		Says: "a batch that the store rejects is not committed, but the loop goes on, and " +
			"the commit of the next batch passes it",
		World:  with(landingOne(), noSeekBack),
		Breaks: "no-loss",
	})
	register(Mutant{
		Name: "dlq-error-ignored", Case: "S4",
		Says:   "a failed write to the dead-letter topic is only logged, and the offset is committed",
		World:  with(landingOne(), dlqErrorIgnored),
		Breaks: "no-loss",
	})
	register(Mutant{
		Name: "collapse-copies", Case: "S5",
		Says:   "an event whose id was seen before is taken for a duplicate and left out",
		World:  with(landingOne(), collapseCopies),
		Breaks: "no-loss",
	})
	register(Mutant{
		Name: "poll-named", Case: "A6",
		Says:   "an object holds, and is named by, the range of offsets that one poll brought",
		World:  with(landingOne(), pollNamed),
		Breaks: "one-object-per-offset",
	})
	w := landingOne()
	w.Describe = describeLog
	register(Mutant{
		Name: "date-stamped", Case: "S3",
		Says:   "each batch is appended to an object named by the time of day",
		World:  with(w, dateStamped),
		Breaks: "one-object-per-offset",
	})
	register(Mutant{
		Name: "block-full", Case: "A4",
		Says:   "a full block is stored without the current record, but the offset of that record is committed",
		World:  blocksOn(func(s tap.Store) tap.Store { return shortBlocks{s} }),
		Breaks: "no-loss",
	})
	register(Mutant{
		Name: "zombie-overwrite", Case: "A5",
		Says: "a block is stored as it is in memory, over whatever the store has: a member " +
			"that was evicted puts back a shorter one",
		World:  blocksOn(zombieOverwrite),
		Breaks: "no-loss",
	})
	register(Mutant{
		Name: "cooperative-balancer", Case: "S37",
		Says:   "with a cooperative balancer, an evicted member keeps its records, rejoins and commits stale offsets",
		World:  with(worlds.Landing("landing-classic", classicMembers), cooperative),
		Breaks: "commit-monotonic",
	})
	register(Mutant{
		Name: "counts-lines", Case: "S22",
		Says:   "the daily report counts lines instead of distinct event IDs, so a resent event counts twice",
		World:  withProcess(landingOne(), "course_day", countLines),
		Breaks: "course-day",
	})
}

// landingOne is the world with one landing member, so that a second one cannot be the cause of a failure.
func landingOne() sim.World { return worlds.Landing("landing-one", worlds.Setup{Replicas: 1}) }

// commitFirst commits first, so that nothing is stored twice.
func commitFirst(ctx context.Context, env sim.Env) error {
	return consume(ctx, env, func(ctx context.Context, c *consumer, batch []*kgo.Record) error {
		if err := c.CommitRecords(ctx, batch...); err != nil { // the mistake: it comes too early
			return err
		}
		return c.landAll(ctx, batch)
	})
}

// autoCommit stores the gathered records twice a second, and when it is stopped.
func autoCommit(ctx context.Context, env sim.Env) error {
	const (
		gather = 500 * time.Millisecond // virtual
		every  = time.Second            // between two commits of the client, virtual
	)
	var gathered []*kgo.Record
	var landed time.Time
	landGathered := func(ctx context.Context, c *consumer) error {
		if err := c.landAll(ctx, gathered); err != nil {
			return err
		}
		gathered, landed = nil, time.Now()
		return nil
	}
	return loop{
		do: func(_ context.Context, _ *consumer, batch []*kgo.Record) error {
			gathered = append(gathered, batch...)
			return nil // the mistake: the next poll tells the client that these are done
		},
		tick: func(ctx context.Context, c *consumer) error {
			if time.Since(landed) < gather {
				return nil
			}
			return landGathered(ctx, c)
		},
		end:     landGathered,
		options: []kgo.Opt{kgo.AutoCommitInterval(every)},
	}.run(ctx, env)
}

// commitLast processes the last record again after every restart. This only replaces the same object, so the only
// sign is that the group never reaches the end of the log.
func commitLast(ctx context.Context, env sim.Env) error {
	return consume(ctx, env, func(ctx context.Context, c *consumer, batch []*kgo.Record) error {
		if err := c.landAll(ctx, batch); err != nil {
			return err
		}
		last := *batch[len(batch)-1]
		last.Offset-- // the mistake: one short
		return c.CommitRecords(ctx, &last)
	})
}

// commitHighest marks each record when it is stored, and retries a failed put until it succeeds. The report is
// vectordotdev/vector#24215: the put of offset 2 fails, 3 is stored, and 4 is committed.
func commitHighest(ctx context.Context, env sim.Env) error {
	const every = time.Second // between two commits of the client, virtual
	return consume(ctx, env, func(ctx context.Context, c *consumer, batch []*kgo.Record) error {
		for _, r := range batch {
			c.open.Go(func() {
				if c.insist(ctx, r) == nil {
					c.MarkCommitRecords(r) // the mistake: a mark covers all lower offsets, too
				}
			})
		}
		return nil
	}, kgo.AutoCommitMarks(), kgo.AutoCommitInterval(every))
}

// noSeekBack expects to poll a record again if it is not committed. The report is vectordotdev/vector#24543:
// records that the sink rejects are neither stored nor dead-lettered.
func noSeekBack(ctx context.Context, env sim.Env) error {
	return consume(ctx, env, func(ctx context.Context, c *consumer, batch []*kgo.Record) error {
		if err := c.landAll(ctx, batch); err != nil {
			c.Alert("batch-failed", err.Error())
			return nil // the mistake: the client's position is past the batch
		}
		return c.CommitRecords(ctx, batch...)
	})
}

// dlqErrorIgnored goes on if it cannot dead-letter a record, so that good records do not have to wait.
func dlqErrorIgnored(ctx context.Context, env sim.Env) error {
	const patience = 5 * time.Second // for the dead-letter topic, virtual
	return consume(ctx, env, func(ctx context.Context, c *consumer, batch []*kgo.Record) error {
		for _, r := range batch {
			err := c.land(ctx, r)
			if err != nil && lineOf(r).Reject != "" {
				c.Alert("dlq-failed", err.Error())
				err = nil // the mistake
			}
			if err != nil {
				return err
			}
		}
		return c.CommitRecords(ctx, batch...)
	}, kgo.DisableAutoCommit(), kgo.RecordDeliveryTimeout(patience))
}

// collapseCopies skips records whose ID it has stored since its start.
func collapseCopies(ctx context.Context, env sim.Env) error {
	seen := make(map[string]bool)
	return consume(ctx, env, func(ctx context.Context, c *consumer, batch []*kgo.Record) error {
		for _, r := range batch {
			var e hops.Progress
			_ = json.Unmarshal(r.Value, &e) // a rejected record may have no ID, and is not skipped
			if e.EventID != "" && seen[e.EventID] {
				continue // the mistake: no object has this offset
			}
			if err := c.land(ctx, r); err != nil {
				return err
			}
			seen[e.EventID] = true
		}
		return c.CommitRecords(ctx, batch...)
	})
}

// pollNamed names an object after the offsets of a poll. After a restart, a poll can return another range from the
// same offset. The reports are confluentinc/kafka-connect-storage-cloud#93 and #341.
func pollNamed(ctx context.Context, env sim.Env) error {
	return consume(ctx, env, func(ctx context.Context, c *consumer, batch []*kgo.Record) error {
		if err := c.bury(ctx, batch...); err != nil {
			return err
		}
		first, last := batch[0], batch[len(batch)-1]
		// The mistake: the name depends on where the poll ends, which is random.
		key := fmt.Sprintf("%s-%020d",
			hops.ObjectKey(first.Topic, first.Partition, first.Offset), last.Offset)
		if _, err := c.Objects.Put(ctx, key, hops.AppendBody(nil, linesOf(batch)...)); err != nil {
			return err
		}
		return c.CommitRecords(ctx, batch...)
	})
}

// dateStamped has one object for each minute and partition. It appends with conditional puts, so nothing is
// overwritten.
func dateStamped(ctx context.Context, env sim.Env) error {
	return consume(ctx, env, func(ctx context.Context, c *consumer, batch []*kgo.Record) error {
		if err := c.bury(ctx, batch...); err != nil {
			return err
		}
		now := time.Now().UTC()
		// The mistake: the name has the time, not the offsets.
		key := fmt.Sprintf("%s/%d/%s",
			env.Of(bus.Progress), batch[0].Partition, now.Format("2006-01-02T15:04"))
		body := hops.AppendBody(nil, linesOf(batch)...)
		if err := appendTo(ctx, c, key, body); err != nil {
			return err
		}
		return c.CommitRecords(ctx, batch...)
	})
}

// appendTo appends to an object: it reads and replaces it.
func appendTo(ctx context.Context, c *consumer, key string, body []byte) error {
	for {
		before, etag, err := c.Objects.Get(ctx, key)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		ok, _, err := c.Objects.PutIf(ctx, key, append(before, body...), etag)
		if ok || err != nil {
			return err
		}
	}
}

// describeLog returns the records of an object whose lines can have any offsets.
func describeLog(key string, body []byte) ([]model.Part, []model.Count) {
	var all []model.Part
	for line := range bytes.Lines(body) {
		parts, _ := bus.Describe(key, line)
		for _, part := range parts {
			if len(all) == 0 {
				all = append(all, part)
				continue
			}
			all[0].Records = append(all[0].Records, part.Records...)
		}
	}
	return all, nil
}

// blocksOn returns the world with two correct members, one object per block, and a wrong store.
func blocksOn(wrong func(tap.Store) tap.Store) sim.World {
	s := worlds.Setup{Replicas: 2, Naming: hops.Block}
	return with(worlds.Landing("landing-block", s), func(ctx context.Context, env sim.Env) error {
		env.Objects = wrong(env.Objects)
		return s.Run(ctx, env)
	})
}

// zombieOverwrite overwrites objects, because it expects only one owner for each partition. The reports are
// confluentinc/kafka-connect-storage-cloud#800 and #253.
func zombieOverwrite(s tap.Store) tap.Store { return wrongStore{s, putOver} }

// shortBlocks has the mistake that grafana/loki#18833 fixed.
type shortBlocks struct{ tap.Store }

func (s shortBlocks) PutIf(ctx context.Context, key string, body []byte, etag string) (bool, string, error) {
	lines, err := hops.ParseBody(body)
	if err != nil {
		return false, "", err
	}
	if len(lines) == worlds.BlockSize {
		body = hops.AppendBody(nil, lines[:len(lines)-1]...) // the mistake
	}
	return s.Store.PutIf(ctx, key, body, etag)
}

var classicMembers = worlds.Setup{Replicas: 2, Classic: true}

// cooperative keeps its partitions through a rebalance, and also its records if they are lost. Up to v1.22.3, franz-go
// did not always report that loss.
func cooperative(ctx context.Context, env sim.Env) error {
	config := classicMembers.Config(env)
	config.Kafka = append(config.Kafka, kgo.Balancers(kgo.CooperativeStickyBalancer()),
		kgo.OnPartitionsLost(func(context.Context, *kgo.Client, map[string][]int32) {})) // the mistake
	landing, err := hops.NewLanding(config)
	if err != nil {
		return err
	}
	return landing.Run(ctx)
}

// countLines counts an event again if it was sent again.
func countLines(ctx context.Context, env sim.Env) error {
	days, err := hops.CourseDays(ctx, env.Objects, env.Of(bus.Progress))
	if err != nil {
		return err
	}
	var counts []model.Count
	for _, d := range days {
		cell := d.CourseID + " " + d.Day
		counts = append(counts,
			model.Count{Of: cell + " lines", N: d.Lines},
			model.Count{Of: cell + " distinct", N: d.Lines}) // the mistake
	}
	env.Report("course-day", counts, "")
	return nil
}
