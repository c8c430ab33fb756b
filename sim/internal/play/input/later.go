package input

import (
	"bytes"
	"regexp"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/internal/util/dates"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// Later describes records that close the windows of a stream processor. Each usual record gets one, with the same key and
// a later event time. They come after all others, and are not judged: their own windows stay open.
type Later struct {
	// Timestamp is that of all usual records, so each run has the same windows. Later records are By later.
	Timestamp time.Time
	By        time.Duration
	// Fields has the latest time of each field of the input, by a path such as "value.order.paid_at". Later records have that
	// time plus By there.
	Fields map[string]time.Time
	// Uncommitted says that the program commits no record of an open window, so no run waits for that.
	Uncommitted bool
}

// laterHeader marks the records for [Classify] that need no commit.
const laterHeader = "hopcheck-later"

// firstLaterID is above the number of each ID that a test gives out, so no reader finds these.
const firstLaterID = 9_500_000

// closing returns the later records for record number n and its partners, before they are encoded.
func (l *Later) closing(in engine.Input, id string, n int) (all []engine.Related) {
	other := rows.ID(firstLaterID + n)
	renamed := func(text []byte) []byte {
		for _, form := range []string{uuidMark, idMark, intMark} {
			text = bytes.ReplaceAll(text, []byte(Fill(form, id, n)), []byte(Fill(form, other, n)))
		}
		return text
	}
	for _, r := range append([]engine.Related{{Topic: in.Topic, Key: in.Key, Value: in.Value, Headers: in.Headers}}, in.Related...) {
		one := engine.Related{Topic: r.Topic, Key: r.Key, Value: l.moved(renamed(r.Value)), Timestamp: l.Timestamp.Add(l.By), Last: true}
		for _, h := range r.Headers {
			one.Headers = append(one.Headers, tap.Header{Key: h.Key, Value: renamed(h.Value)})
		}
		if l.Uncommitted {
			one.Headers = append(one.Headers, tap.Header{Key: laterHeader, Value: []byte(model.InputLater)})
		}
		all = append(all, one)
	}
	return all
}

var arrayIndex = regexp.MustCompile(`\.\d+\b`)

// moved returns a JSON value with later times in its fields.
func (l *Later) moved(value []byte) []byte {
	for _, s := range slices.Backward(leaves(value)) {
		field, text := arrayIndex.ReplaceAllString("value."+s.path, ""), s.in(value)
		latest, known := l.Fields[field]
		if found := dates.In(field, string(content(text))); known && len(found) == 1 {
			text = bytes.Replace(text, []byte(found[0].Text), []byte(found[0].Like(latest.Add(l.By))), 1)
			value = slices.Concat(value[:s.start], text, value[s.end:])
		}
	}
	return value
}

// withLater gives a record and its partners their timestamp, and adds the later records. Nothing is encoded yet.
func (s *Source) withLater(in engine.Input, id string, n int) engine.Input {
	if s.Later == nil {
		return in
	}
	in.Timestamp = s.Later.Timestamp
	for i := range in.Related {
		in.Related[i].Timestamp = in.Timestamp
	}
	in.Related = append(in.Related, s.Later.closing(in, id, n)...)
	return in
}

// lookupTime returns the timestamp of lookups, or zero for the time at which they are sent. A processor that reads by
// timestamp must get them first.
func (s *Source) lookupTime() time.Time {
	if s.Later == nil {
		return time.Time{}
	}
	return s.Later.Timestamp.Add(-time.Second)
}
