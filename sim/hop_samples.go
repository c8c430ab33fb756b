package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/request"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// Samples say what the records of a topic look like. Each field may be left out:
//
//	Topic   string   // needed if the program reads several
//	File    string   // JSON lines, a JSON array, or the output of kcat -J
//	Value   string   // one value instead of a file, with marks such as {id}
//	ID      string   // where a sample gets the ID: "order.id", "key" or "header:NAME"
//	Key     string   // replaces the key of a sample
//	Headers []string // "name=value"
//	Lookup  bool     // the program looks things up in this topic, so its records come first
//	Entity  string   // samples with the same value in this field are the events of one entity
//
// [input.Samples] has the details: go doc sim/input.Samples
type Samples = input.Samples

// Header is a header of a record.
type Header = tap.Header

// Related is a record that belongs to an [Input], in another topic: see [engine.Related].
type Related = engine.Related

// UUID returns the ID that [Hop].Record gets as a UUID. The test also finds its 16 bytes.
func UUID(id string) string { return rows.UUID(id) }

// Int32 returns the ID that [Hop].Record gets as a number that fits into 32 bits.
func Int32(id string) int32 { return rows.Int32(id) }

// Source returns what makes the records of a hop, for a caller that chooses their IDs. It is nil in other worlds.
//
// For Hopcheck's commands.
func (w World) Source() *input.Source { return w.hop.source }

// schemas returns the schema registry among the services, or nil.
func (h Hop) schemas() input.Schemas {
	for _, s := range h.Services {
		if schemas, ok := s.(input.Schemas); ok {
			return schemas
		}
	}
	return nil
}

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
		h.Topic, err = h.source.Topic, h.source.Bind(h.source.Topic, h.schemas())
	}
	return ofInput(err)
}

func ofInput(err error) error {
	if err == nil {
		return nil
	}
	return wrongf("%s%w", inInput, err)
}

// findSource completes the input, now that its topic is known.
func (f *finder) findSource() error {
	if slices.Contains(f.requested, Wipe) && !f.seen.RealTime() {
		return wrongf("%s: a simulation has no files for the fault %q. Use `live exec --state FOLDER --with %s`", withField, Wipe, Wipe)
	}
	f.sendLater()
	f.w.hop.source, f.d.Joins, f.d.Entities = f.source, slices.Clone(f.source.Further), f.source.HasEntities()
	if f.d.Entities && f.Request != "" {
		return wrongf("%s is for records, and the input is HTTP requests", entityField)
	}
	if first, second, field := f.source.SharedID(); field != "" {
		f.d.entityHint = new(wordsf("%s and %s have the same %s, but got different IDs. If they are events of one entity, say so by %s",
			first, second, field, words{"Input", fmt.Sprintf("Entity: %q in Hop.Input", field), "--entity " + field}))
	}
	for _, topic := range f.d.Joins {
		f.w.addTopic(topic)
	}
	return ofInput(f.source.Bind(f.d.Topic, f.schemas()))
}

// findJoins finds the further topics that get input, and those that the program reads in vain.
func (f *finder) findJoins() error {
	f.d.input = f.paces.first
	written := make(map[string]bool)
	for _, x := range model.Applied(model.Requests(f.seen, "Produce")) {
		for _, p := range x.Request.Parts {
			if written[p.Topic] = true; x.Request.Proc == engine.Feeder && p.Topic != f.d.Topic {
				f.d.Joins = including(f.d.Joins, p.Topic)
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
	f.d.unfed = slices.DeleteFunc(reads, func(topic string) bool { return written[topic] || OwnTopic(topic) })
	return nil
}

// findJoined is [Hop.findBy] without later records. A program that writes nothing, and reads topics
// without input, may be a join. It gets a second try, with each record in all of these topics.
func (h *Hop) findJoined(name string, run runner) (World, delivery, error) {
	join := *h
	w, d, err := h.findAsStated(name, run)
	if !errors.As(err, new(NoEffect)) || len(d.unfed) == 0 {
		return w, d, err
	}
	for _, topic := range d.unfed {
		join.Topic, join.Input = d.Topic, append(slices.Clip(join.Input), Samples{Topic: topic})
	}
	if w, joined, err := join.findAsStated(name, run); err == nil {
		*h, joined.copied = join, d.unfed
		return w, joined, nil
	}
	for _, note := range d.inputNotes() {
		err = errorf("%w\n%s", err, note)
	}
	return w, d, err
}

// inputNotes say beside a verdict what was assumed about the input, and what was not tried.
func (d delivery) inputNotes() (all []words) {
	all = d.idleRequests()
	for _, topic := range d.copied {
		all = append(all, wordsf("%s got a copy of each record, because %s alone had no effect. Give it samples by %s", topic, d.Topic, inputField))
	}
	if d.timingNote != nil {
		all = append(all, *d.timingNote)
	}
	if d.entityHint != nil {
		all = append(all, *d.entityHint)
	}
	for _, topic := range d.unfed {
		all = append(all, wordsf("the program also reads %s, which got no records. Give it samples by %s", topic, inputField))
	}
	return all
}
