package input

import (
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// Lag is the time between a record and its partner in another topic. One half of a join waits that long.
const Lag = 1200 * time.Millisecond

// Schemas encode records and decode them: see package sim/registry.
type Schemas interface {
	rows.Schemas
	// Judges names the topic whose records the test judges, or "" if it is not known yet.
	Judges(topic string) error
	// Encode returns a record whose key and value are JSON in the format of its topic.
	Encode(tap.Raw) (tap.Raw, error)
}

// Source makes records from [Samples]. After [Source.Bind], it is safe for concurrent use.
type Source struct {
	// Topic has records that are judged; "" if it is not known yet. So do Streams, which have IDs of their own. Further are the other
	// topics with input, and Lookups some of these.
	Topic                     string
	Streams, Further, Lookups []string
	// Later adds records that close windows, unless it is nil. Set it before Bind.
	Later *Later

	streams []*stream // that of Topic, and then those of Streams
	fixed   []template
	schemas Schemas
	err     atomic.Pointer[error]
}

// Bind sets the topic and the schemas, which may be nil. It returns an error if a sample does not give a record.
func (s *Source) Bind(topic string, schemas Schemas) error {
	if s.Topic, s.streams[0].topic, s.schemas = topic, topic, schemas; schemas != nil {
		if err := schemas.Judges(topic); err != nil {
			return err
		}
	}
	reader := rows.Reader{Small: true}.With(schemas)
	for n := range s.mostSamples() * len(s.streams) {
		st, nth := s.turn(n)
		t := st.sample(nth)
		if t.value == nil { // the caller makes the records
			continue
		}
		in := s.Record(rows.ID(n), n)
		if id, _ := reader.Identify(tap.Raw{Topic: in.Topic, Key: in.Key, Value: in.Value, Headers: in.Headers}); id == "" && s.Err() == nil {
			return fmt.Errorf("%s: its ID cannot be found again. No digit may stand beside it, and a schema must have its field", t.where)
		}
	}
	s.Fixed()
	return s.Err()
}

// Err returns the first error of making a record.
func (s *Source) Err() error {
	if err := s.err.Load(); err != nil {
		return *err
	}
	return nil
}

func (s *Source) keep(r tap.Raw, err error) tap.Raw {
	if err != nil {
		s.err.CompareAndSwap(nil, &err)
	}
	return r
}

// Example returns the value of the first record, before it is encoded.
func (s *Source) Example() string { return Fill(string(s.streams[0].judged[0].value), rows.ID(1), 1) }

// Record returns the record with this ID and number, from the samples.
func (s *Source) Record(id string, n int) engine.Input {
	st, nth := s.turn(n)
	r := s.keep(st.sample(nth).fill(id, nth))
	return s.Complete(engine.Input{Key: r.Key, Value: r.Value, Headers: r.Headers}, id, n)
}

// Complete adds to a record its topic, the later events of its entity and its partners in other topics, and encodes them all.
func (s *Source) Complete(in engine.Input, id string, n int) engine.Input {
	st, n := s.turn(n)
	in.Topic, in.Related = st.topic, slices.Clone(in.Related)
	from := make([]template, len(in.Related)) // of each partner, for errors
	for i, t := range st.sample(n).later {
		in.Related, from = append(in.Related, s.event(t, i+1, in, id, n)), append(from, t)
	}
	for _, more := range st.related {
		t := more.partners[n%len(more.partners)]
		if t.value == nil {
			t.value, t.headers = in.Value, slices.Concat(in.Headers, t.headers)
		}
		r := s.keep(t.fill(id, n))
		if !t.keyed {
			r.Key = in.Key
		}
		from = append(from, t)
		in.Related = append(in.Related, engine.Related{After: more.after, Topic: more.topic, Key: r.Key, Value: r.Value, Headers: r.Headers})
	}
	in = s.withLater(engine.Input{Topic: in.Topic, Key: in.Key, Value: in.Value, Headers: in.Headers, Related: in.Related}, id, n)
	from = append(from, make([]template, len(in.Related)-len(from))...)
	for i, partner := range in.Related {
		r := s.encoded(from[i], partner.Topic, tap.Raw{Key: partner.Key, Value: partner.Value})
		in.Related[i].Key, in.Related[i].Value = r.Key, r.Value
	}
	r := s.encoded(st.sample(n), st.topic, tap.Raw{Key: in.Key, Value: in.Value})
	in.Key, in.Value = r.Key, r.Value
	return in
}

// Fixed returns the records that each run begins with.
func (s *Source) Fixed() (all []engine.Input) {
	for n, t := range s.fixed {
		r := s.encoded(t, t.topic, s.keep(t.fill(rows.ID(n), n)))
		all = append(all, engine.Input{Topic: t.topic, Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: s.lookupTime()})
	}
	return all
}

func (s *Source) encoded(from template, topic string, r tap.Raw) tap.Raw {
	if s.schemas == nil {
		return r
	}
	r.Topic = topic
	encoded, err := s.schemas.Encode(r)
	if err != nil && from.where == "" {
		err = fmt.Errorf("the record %.200q: %w", r.Value, err)
	} else if err != nil {
		err = fmt.Errorf("%s: %w", from.where, err)
	}
	return s.keep(encoded, err)
}

// Small reports whether some record has its ID as a number of 32 bits: see [rows.Reader].
func (s *Source) Small() bool {
	hasSmall := func(r related) bool { return slices.ContainsFunc(r.partners, template.small) }
	return s.hasJudged(template.small) || slices.ContainsFunc(s.streams, func(st *stream) bool { return slices.ContainsFunc(st.related, hasSmall) })
}

// HasTombstones reports whether the samples that are judged had a record without a value. The source makes none: see [Plan].With.
func (s *Source) HasTombstones() bool {
	return s.hasJudged(func(t template) bool { return t.besideTombstones })
}
