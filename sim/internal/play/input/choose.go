package input

import (
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/play/variety"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// By default, a run has the first 40 samples, and the 10 most different ones among the others.
const firstSamples, chosenSamples = 40, 10

// To give a sample its ID takes time. So of a long file, only the beginning is kept, and the most different samples of the rest.
const keptSamples, keptOfRest = 5000, 3 * chosenSamples

// shortlist returns the samples that runs with so many records may use. With 0 records, it does not look at the rest.
func shortlist(all []template, records int) []template {
	kept := max(keptSamples, records)
	if len(all) <= kept {
		return all
	}
	short := slices.Clone(all[:kept])
	if records == 0 {
		return short
	}
	raw := make([]tap.Raw, len(all))
	for i, t := range all {
		raw[i] = tap.Raw{Key: t.key, Value: t.value, Headers: t.headers}
	}
	for _, i := range slices.Sorted(slices.Values(variety.Order(raw, kept, keptOfRest))) {
		short = append(short, all[i])
	}
	return short
}

// DefaultRecords returns how many records a run has in each topic by default. The arguments are those of [Load], which reports their errors.
func DefaultRecords(all []Samples, o Options) int {
	s, err := Load(all, o)
	if err != nil {
		return firstSamples
	}
	return min(max(s.mostSamples(), firstSamples), firstSamples+chosenSamples)
}

func (s *Source) mostSamples() (most int) {
	for _, st := range s.streams {
		most = max(most, len(st.judged))
	}
	return most
}

// choose moves the most different samples of a long file to the end of a run, if that has at least the default number of records.
func (s *Source) choose(st *stream, records int) {
	if records < firstSamples+chosenSamples || len(st.judged) <= records {
		return
	}
	var samples []tap.Raw
	for _, t := range st.judged {
		samples = append(samples, s.keep(t.fill(rows.ID(0), 0)))
	}
	first := records - chosenSamples
	chosen := variety.Order(samples, first, chosenSamples)
	slices.Sort(chosen)
	for i, from := range chosen {
		to := first + i
		st.judged[to], st.judged[from] = st.judged[from], st.judged[to]
		for _, r := range st.related {
			r.partners[to], r.partners[from] = r.partners[from], r.partners[to]
		}
	}
}

// Samples returns [Source.Sample] for the records of a run, until each sample was used.
func (s *Source) Samples() (all []tap.Raw) {
	for n := range s.mostSamples() * len(s.streams) {
		all = append(all, s.Sample(n))
	}
	return all
}

// Sample returns what the record with this number looks like, with its topic. All have the same ID, and none is encoded.
func (s *Source) Sample(n int) tap.Raw {
	st, n := s.turn(n)
	r := s.keep(st.sample(n).fill(rows.ID(0), 0))
	r.Topic = st.topic
	return r
}
