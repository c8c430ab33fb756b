package supervise

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/proc"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// startFeeder starts the life of the feeder for a round. The channel is closed when the lookups are written.
func (r *run) startFeeder(all *sync.WaitGroup, round int) <-chan struct{} {
	stocked := make(chan struct{})
	all.Go(func() {
		ready := sync.OnceFunc(func() { close(stocked) })
		defer ready()
		err := r.feed(round, ready)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.fed = true
		if err != nil {
			r.err = fmt.Errorf("feeding the world: %w", err)
		}
	})
	return stocked
}

// findPartitions is how soon input also goes to a partition that was added.
const findPartitions = 5 * time.Second

// feed produces the input. Its requests pass a tap, so that the history has them, but faults do not strike there.
// It calls ready when the lookups are written.
func (r *run) feed(round int, ready func()) error {
	if len(r.Traffic.Inputs)+len(r.Traffic.Lookups) == 0 {
		return nil
	}
	file, err := proc.NewFile(proc.FileConfig{
		Path: r.Folder.Events(engine.Feeder, round), Proc: engine.Feeder, Life: round, Began: r.Began,
		Names: r.names(),
	})
	if err != nil {
		return err
	}
	gate := proc.NewGate(proc.GateConfig{File: file})
	done := make(chan struct{})
	defer close(done)
	go gate.Run(done)
	life := tap.NewLife(engine.Feeder, round, gate, r.names().Boundary(r.World))
	file.Record(model.Event{Kind: model.Start})
	client, err := r.Target.Client(
		kgo.Dialer(life.Dialer(r.Target.Dial)),
		kgo.WithHooks(tap.Hook{Life: life}), kgo.ManualFlushing(), engine.ByLane(),
		kgo.ProducerBatchCompression(kgo.NoCompression()), // not every program has every codec
		kgo.MetadataMaxAge(findPartitions))
	if err != nil {
		return err
	}
	defer client.Close()
	if err := engine.Feed(r.stopping.Done(), client, time.Now(), r.prefixed(r.Traffic.Lookups)); err != nil {
		return err
	}
	ready()
	<-r.begins
	if r.AwaitsFetch && round == 1 {
		if err := r.awaitFetch(); err != nil {
			return err
		}
	}
	began := time.Now()
	// Get a producer ID before the first input: a cluster that has just started needs seconds for it.
	_, _, _ = client.ProducerID(context.Background()) // Feed gets the same error
	return engine.Feed(r.stopping.Done(), client, began, r.prefixed(r.Traffic.Inputs))
}

// prefixed returns inputs and their related records for the topics of this run.
func (r *run) prefixed(inputs []sim.Input) (all []engine.Input) {
	for _, i := range inputs {
		for _, in := range engine.WithRelated(engine.Input(i)) {
			in.Topic = r.names().Of(in.Topic)
			all = append(all, in)
		}
	}
	return all
}
