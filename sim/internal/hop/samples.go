package hop

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/collection"
	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/request"
)

// loadSamples reads the files of the input.
func (h *Hop) loadSamples() (err error) {
	h.source, err = input.Load(h.Input, h.Topic, h.makesRecords())
	if t, wrong := request.Parse(h.Request); errors.Is(err, input.ErrNoID) && wrong == nil && t.HasID() {
		keyed := slices.Clone(h.Input)
		keyed[0].ID = "key" // no request has that
		h.source, err = input.Load(keyed, h.Topic, h.makesRecords())
	}
	if err == nil {
		h.source.Choose(h.Records)
		h.Topic = h.source.Topic
		err = h.source.Bind(h.source.Topic, h.schemas())
	}
	return ofInput(err)
}

func ofInput(err error) error {
	if err == nil {
		return nil
	}
	return message.Wrongf("%s%w", message.InInput, err)
}

// findSource completes the input, now that its topic is known.
func (f *finder) findSource() error {
	if slices.Contains(f.requested, scenario.Wipe) && !f.seen.RealTime() {
		return message.Wrongf("%s: a simulation has no files for the fault %q. Use `live exec --state FOLDER --with %s`", message.WithField, scenario.Wipe, scenario.Wipe)
	}
	f.sendLater()
	f.w.Hop.Source = f.source
	f.d.Joins = slices.Clone(f.source.Further)
	f.d.Entities = f.source.HasEntities()
	if f.d.Entities && f.Request != "" {
		return message.Wrongf("%s is for records, and the input is HTTP requests", message.EntityField)
	}
	if first, second, field := f.source.SharedID(); field != "" {
		f.d.EntityHint = new(message.Wordsf("%s and %s have the same %s, but got different IDs. If they are events of one entity, say so by %s",
			first, second, field, message.About("Input", fmt.Sprintf("Entity: %q in Hop.Input", field), "--entity "+field)))
	}
	for _, topic := range f.d.Joins {
		addTopic(&f.w, topic)
	}
	return ofInput(f.source.Bind(f.d.Topic, f.schemas()))
}

// findJoins finds the further topics that get input, and those that the program reads in vain.
func (f *finder) findJoins() error {
	for _, in := range f.paces.FirstInput {
		f.d.FirstInput = append(f.d.FirstInput, engine.Input(in))
	}
	written := make(map[string]bool)
	for _, x := range model.Applied(model.Requests(f.seen, "Produce")) {
		for _, p := range x.Request.Parts {
			written[p.Topic] = true
			if x.Request.Proc == engine.Feeder && p.Topic != f.d.Topic {
				f.d.Joins = collection.Including(f.d.Joins, p.Topic)
			}
		}
	}
	for _, log := range model.Audit(f.seen).Logs { // a write with acks=0 has no response
		written[log.Topic] = written[log.Topic] || log.Start > 0 // it has first records
		for range log.Committed() {
			written[log.Topic] = true
		}
	}
	reads, _ := reading(f.seen)
	for _, topic := range f.d.Joins {
		if !slices.Contains(reads, topic) {
			return ofInput(fmt.Errorf("topic %s gets records, but the program reads %s", topic, strings.Join(reads, " and ")))
		}
	}
	f.d.UnfedTopics = slices.DeleteFunc(reads, func(topic string) bool { return written[topic] || OwnTopic(topic) })
	return nil
}

// findJoined is [Hop.findBy] without later records. A program that writes nothing, and reads topics
// without input, may be a join. It gets a second try, with each record in all of these topics.
func (h *Hop) findJoined(name string, run simulate.BaselinePlayer) (scenario.World, claims.Behaviour, error) {
	join := *h
	w, b, err := h.findAsStated(name, run)
	if !errors.As(err, new(NoEffect)) || len(b.UnfedTopics) == 0 {
		return w, b, err
	}
	for _, topic := range b.UnfedTopics {
		join.Topic = b.Topic
		join.Input = append(slices.Clip(join.Input), input.Samples{Topic: topic})
	}
	if w, joined, err := join.findAsStated(name, run); err == nil {
		*h = join
		joined.CopiedTopics = b.UnfedTopics
		return w, joined, nil
	}
	for _, note := range b.InputNotes() {
		err = message.Errorf("%w\n%s", err, note)
	}
	return w, b, err
}

// emptyInput lets the topics of the input begin as the hop states.
func (f *finder) emptyInput() error {
	f.w.First = f.w.First.Without(f.d.Topic).Without(f.source.Further...)
	return nil
}
