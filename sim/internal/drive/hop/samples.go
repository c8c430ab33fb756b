package hop

import (
	"errors"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/play/request"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
)

// Samples are the user's example records, in Hop.Input. The test copies them, and puts a new ID into each copy.

// withSource reads the samples into h.source. They may name the input topic too.
func (h Hop) withSource() (_ Hop, err error) {
	h.source, err = input.Load(h.Input, h.sampleOptions())
	t, wrong := request.Parse(h.Request)
	secret.LearnSamples(t.Data()...)
	if errors.Is(err, input.ErrNoID) && wrong == nil && t.HasID() {
		// The samples have no place for an ID, but the request has one, as in its path. Put it into the key, which is never sent.
		keyed := slices.Clone(h.Input)
		keyed[0].ID = "key"
		h.source, err = input.Load(keyed, h.sampleOptions())
	}
	if err == nil {
		h.Topic = h.source.Topic
		err = h.source.Bind(h.source.Topic, h.schemas())
	}
	return h, asInputError(err)
}

// sampleOptions says how the samples are read. Requests are one stream.
func (h Hop) sampleOptions() input.Options {
	return input.Options{Topic: h.Topic, Own: h.makesRecords(), Records: h.Records, Joined: h.joins || h.Request != ""}
}

// asInputError returns err as a mistake in Hop.Input, or nil.
func asInputError(err error) error {
	if err == nil {
		return nil
	}
	return message.Wrongf("%s%w", message.InInput, err)
}

// discoverJoin is [Hop.discoverAsStated] with a second try. A program that writes nothing, or nothing for one of its streams, may be
// a join. All its topics then get the IDs of the first one, and those without samples a copy of each record.
func (h Hop) discoverJoin(name string, play simulate.BaselinePlayer) (Found, error) {
	first, err := h.discoverAsStated(name, play)
	b := first.Behaviour
	streams := b.Topics()[1:]
	hasNoEffect := errors.As(err, new(NoEffect)) && len(b.UnfedTopics)+len(streams) > 0
	if !hasNoEffect && !errors.Is(err, errUncommittedStream) && (err != nil || !hasIdleStream(b)) {
		return first, err
	}
	var copied []string
	if hasNoEffect {
		copied = b.UnfedTopics
	}
	h.Topic, h.joins = b.Topic, true
	for _, topic := range copied {
		h.Input = append(slices.Clip(h.Input), input.Samples{Topic: topic})
	}
	isNew := func(sink props.Holding) bool {
		return !b.HasSink(func(known props.Holding) bool { return known.Name == sink.Name })
	}
	if joined, failure := h.discoverAsStated(name, play); failure == nil && (err != nil || joined.HasSink(isNew)) {
		joined.CopiedTopics, joined.PairedTopics = copied, streams
		joined.World.Hop.Judge.CopiedTopics, joined.World.Hop.Judge.PairedTopics = copied, streams
		return joined, nil
	}
	if err != nil {
		for _, note := range b.NoEffectNotes() {
			err = message.Errorf("%w\n%s", err, note)
		}
	}
	return first, err
}

// keepingNames returns a player that keeps the names of the program's topics, groups and tables readable.
func keepingNames(play simulate.BaselinePlayer) simulate.BaselinePlayer {
	return func(w scenario.World, pace input.Pace) (*model.History, error) {
		h, err := play(w, pace)
		if h != nil {
			engine.KeepNames(h.Events())
		}
		return h, err
	}
}
