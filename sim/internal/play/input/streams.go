package input

import (
	"maps"
	"slices"
	"time"
)

// A stream is a topic whose records are judged, with the topics in which they have partners. Streams are equals. They take turns, so
// with three of them, the records 1, 4 and 7 of a run are those of the second.
type stream struct {
	topic   string
	judged  []template
	related []related
}

// related is a topic in which each record has a partner.
type related struct {
	topic    string
	after    time.Duration
	partners []template // one for each of stream.judged
}

// Turns returns how many topics take turns in the input. It is 1 for a nil source.
func (s *Source) Turns() int {
	if s == nil {
		return 1
	}
	return len(s.streams)
}

// Others returns the topics beside Topic that get input.
func (s *Source) Others() []string { return slices.Concat(s.Streams, s.Further) }

// OnlyFirst returns a source without the streams after the first. Call [Source.Bind] before.
func (s *Source) OnlyFirst() *Source {
	return &Source{Topic: s.Topic, Further: s.Further, Lookups: s.Lookups, Later: s.Later, streams: s.streams[:1], fixed: s.fixed, schemas: s.schemas}
}

// turn returns the stream of a record, and the number that the record has there.
func (s *Source) turn(n int) (*stream, int) { return s.streams[n%len(s.streams)], n / len(s.streams) }

// sample returns the one for a record of the stream.
func (st *stream) sample(n int) template { return st.judged[n%len(st.judged)] }

// hasJudged reports whether some stream has such a sample.
func (s *Source) hasJudged(such func(template) bool) bool {
	return slices.ContainsFunc(s.streams, func(st *stream) bool { return slices.ContainsFunc(st.judged, such) })
}

// separate sorts samples by their streams. Those of the first stream have the given topic, or none. Others join the first stream with which they
// share an ID, or else begin their own. A lookup begins none, and nor do samples without a value, which copy the records of the first.
func separate(all []Samples, topic string) (streams [][]Samples) {
	streamOf := map[string]int{"": 0, topic: 0} // by topic
	isFirst := func(s Samples) bool { return !s.Lookup && (s.Topic == "" || s.Topic == topic) }
	if !slices.ContainsFunc(all, func(s Samples) bool { return !s.Lookup && !isFirst(s) }) {
		return [][]Samples{all}
	}
	ids := []sampleIDs{{}} // by stream
	for _, from := range all {
		if isFirst(from) {
			maps.Copy(ids[0], from.ids())
		}
	}
	streams = make([][]Samples, 1)
	for _, from := range all {
		i, known := streamOf[from.Topic]
		if !isFirst(from) {
			own := from.ids()
			if !known {
				i = slices.IndexFunc(ids, own.shares)
			}
			if canBegin := !from.Lookup && from.File+from.Value != ""; i < 0 && canBegin {
				i, streams, ids = len(streams), append(streams, nil), append(ids, sampleIDs{})
			}
			i = max(i, 0)
			maps.Copy(ids[i], own)
		}
		streamOf[from.Topic], streams[i] = i, append(streams[i], from)
	}
	return streams
}

// sampleIDs has the IDs that some samples came with. It says of each whether it may be the same in two topics by chance: both number
// their records from 1.
type sampleIDs map[string]bool

// ids leaves out marks such as {id}, and samples that cannot be read: [Load] reports those.
func (s Samples) ids() sampleIDs {
	found := make(sampleIDs)
	all, _ := s.parse()
	for _, t := range shortlist(all, 0) {
		if s.Entity != "" {
			t.was = t.valueAt(s.Entity)
		} else {
			t, _ = t.identified(s.ID, "")
		}
		if t.was != "" && markIn([]byte(t.was)) == "" {
			found[t.was] = t.idAt == "id" && len(t.was) < distinctLength
		}
	}
	return found
}

// shares reports whether both have an ID, and not by chance.
func (ids sampleIDs) shares(other sampleIDs) bool {
	for id, isCounter := range ids {
		if isOtherCounter, has := other[id]; has && !(isCounter && isOtherCounter) {
			return true
		}
	}
	return false
}
