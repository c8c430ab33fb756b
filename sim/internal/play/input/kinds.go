package input

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// Kinds returns the values of Plan.With.
func Kinds() []string {
	return []string{model.InputTombstones, model.InputUnreadable, model.InputLarge, model.InputAborted, model.InputResent, model.InputUnstorable}
}

const (
	// unreadable is not JSON, XML or Protobuf, and lacks the first byte of a schema registry.
	unreadable = "not a valid record"
	// largeBytes stays below the 1 MB of a broker, also in base64.
	largeBytes = 512 << 10
)

// ExtraIDs returns how many IDs the kinds of the plan need beyond those of Plan.Records.
func (p Plan) ExtraIDs() int {
	if p.has(model.InputAborted) {
		return 3 * p.turns()
	}
	return 0
}

// Check returns an error if the plan cannot give one of its kinds.
func (p Plan) Check() (err error) {
	defer func() {
		if why := recover(); why != nil {
			err = fmt.Errorf("%d records are needed, and one could not be made: %v", p.Records+p.ExtraIDs(), why)
		}
	}()
	all := p.records()[:p.Records]
	for _, first := range all[:p.turns()] {
		if err := p.checkTopic(inTopic(all, first.Topic)); err != nil && p.Turns > 1 {
			return fmt.Errorf("topic %s: %w", first.Topic, err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (p Plan) checkTopic(all []engine.Input) error {
	if p.has(model.InputLarge) && !slices.ContainsFunc(all, canPad) {
		return fmt.Errorf("%q needs values that are JSON objects. In another format, make some records large yourself", model.InputLarge)
	}
	if p.has(model.InputUnstorable) && len(all) > 1 && p.recordsToSpoil(all[0]) > len(all) {
		return fmt.Errorf("%q needs %d records to try each field, and a run has %d: raise that number",
			model.InputUnstorable, p.recordsToSpoil(all[0]), len(all))
	}
	if p.has(model.InputUnstorable) && !p.spoil(all) {
		return fmt.Errorf("%q needs at least two records whose values are JSON objects, with a text or a number beside the ID", model.InputUnstorable)
	}
	return nil
}

// inTopic returns a copy of the records of one topic.
func inTopic(all []engine.Input, topic string) []engine.Input {
	return slices.DeleteFunc(slices.Clone(all), func(in engine.Input) bool { return in.Topic != topic })
}

func (p Plan) has(kind string) bool { return slices.Contains(p.With, kind) }

// mixEach adds the kinds of the plan to the usual records of each topic.
func (p Plan) mixEach(usual, aborted []engine.Input) (all []engine.Input) {
	mixed := make(map[string][][]engine.Input) // what is left of each topic
	for _, in := range usual {
		if mixed[in.Topic] == nil {
			mixed[in.Topic] = p.mix(inTopic(usual, in.Topic), inTopic(aborted, in.Topic))
		}
		all, mixed[in.Topic] = append(all, mixed[in.Topic][0]...), mixed[in.Topic][1:]
	}
	return all
}

// mix returns each usual record of one topic with those that the kinds of the plan add to it. A new record comes together with the one
// after it, so that there is a rest of the batch to lose.
func (p Plan) mix(usual, aborted []engine.Input) [][]engine.Input {
	n, all := len(usual), make([][]engine.Input, len(usual))
	if p.has(model.InputLarge) {
		p.padOne(usual)
	}
	if p.has(model.InputUnstorable) {
		p.spoil(usual)
	}
	for i, next := range usual {
		add := func(kind string, like engine.Input, key, value []byte) {
			if p.has(kind) {
				all[i] = append(all[i], engine.Input{
					At: next.At, Topic: next.Topic, Key: key, Value: value, Headers: like.Headers, Lane: like.Lane, Kind: kind,
					Timestamp: like.Timestamp,
				})
			}
		}
		if i == min(n/8, 5) { // early, because each transaction divides a backlog
			for _, in := range aborted {
				add(model.InputAborted, in, in.Key, in.Value)
			}
		}
		if last := usual[max(i-1, 0)]; i == n/4 && p.has(model.InputTombstones) {
			add(model.InputTombstones, p.anonymous(last), last.Key, nil)
		}
		if i == n/3 && p.has(model.InputUnreadable) {
			other := p.anonymous(next)
			add(model.InputUnreadable, other, other.Key, []byte(unreadable))
		}
		all[i] = append(all[i], next)
		if i == n-1 { // last, so that the other records have the same offsets in a reference without these
			for _, k := range slices.Compact([]int{n - 1, n / 2, 0}) { // the oldest last, so that no other repairs what it does
				add(model.InputResent, usual[k], usual[k].Key, usual[k].Value)
			}
		}
	}
	return all
}

func canPad(in engine.Input) bool {
	return bytes.HasPrefix(bytes.TrimSpace(in.Value), []byte("{")) && json.Valid(in.Value)
}

// padOne makes one record large. It adds white space, because a strict program would refuse another field.
func (p Plan) padOne(all []engine.Input) {
	for i := range all {
		if in := &all[(len(all)*2/3+i)%len(all)]; canPad(*in) {
			in.Value, in.Kind = bytes.Replace(in.Value, []byte("{"), append([]byte("{"), p.padding(*in)...), 1), model.InputLarge
			return
		}
	}
}

// padding fills a record up to largeBytes. Near the limit it is random, so that compression does not make it small.
func (p Plan) padding(in engine.Input) []byte {
	const usualLimit, aroundRecord = 1_048_588, 512 // bytes
	if p.Shape != schedule.NearLimit {
		return bytes.Repeat([]byte(" "), max(0, largeBytes-len(in.Value)))
	}
	limit, _ := strconv.Atoi(p.Limit) // the broker has accepted it
	padding := make([]byte, max(0, cmp.Or(limit, usualLimit)-aroundRecord-engine.SizeOf(in)))
	rng := rand.New(rand.NewPCG(p.Seed, 0))
	for i := range padding {
		padding[i] = " 	"[rng.IntN(2)]
	}
	return padding
}

// anonymous returns a record without the IDs in its key and its headers.
func (p Plan) anonymous(in engine.Input) engine.Input {
	in.Key, in.Headers = p.withoutIDs(in.Topic, in.Key), slices.Clone(in.Headers)
	for i, h := range in.Headers {
		in.Headers[i].Value = p.withoutIDs(in.Topic, h.Value)
	}
	return in
}

func (p Plan) withoutIDs(topic string, key []byte) []byte {
	for _, id := range p.Reader.IDs("", key) {
		for _, form := range []string{id, fmt.Sprint(rows.Int32(id))} {
			key = bytes.ReplaceAll(key, []byte(form), bytes.Repeat([]byte("1"), len(form)))
		}
	}
	if id, _ := p.Reader.Identify(tap.Raw{Topic: topic, Key: key}); id != "" { // not as text
		return []byte(unreadable)
	}
	return key
}

// Classify is a [tap.Classify] that marks unusual records in a history, so that a failure can name them.
func Classify(r tap.Raw) (class, cell string) {
	switch {
	case slices.ContainsFunc(r.Headers, func(h tap.Header) bool { return h.Key == laterHeader }):
		class = model.InputLater
	case r.Value == nil:
		class = model.InputTombstones
	case string(r.Value) == unreadable:
		class = model.InputUnreadable
	case len(r.Value) >= largeBytes:
		class = model.InputLarge
	case isUnstorable(r.Value):
		class = model.InputUnstorable
	}
	return class, ""
}
