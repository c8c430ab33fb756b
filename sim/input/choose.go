package input

import (
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/variety"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// By default, a run has the first 40 samples, and the 10 most different ones among the others.
const firstSamples, chosenSamples = 40, 10

// mostCompared is how many samples of a file these are chosen from.
const mostCompared = 5000

// DefaultRecords returns how many records a run has by default. The arguments are those of [Load], which reports their errors.
func DefaultRecords(all []Samples, topic string, own bool) int {
	s, err := Load(all, topic, own)
	if err != nil {
		return firstSamples
	}
	return min(max(len(s.judged), firstSamples), firstSamples+chosenSamples)
}

// Choose moves the most different samples of a long file forward, if runs have the default number of records. Call it before Bind.
func (s *Source) Choose(records int) {
	if records != firstSamples+chosenSamples || len(s.judged) <= records {
		return
	}
	samples := s.Samples()
	chosen := variety.Order(samples[:min(len(samples), mostCompared)], firstSamples, chosenSamples)
	slices.Sort(chosen)
	for i, from := range chosen {
		to := firstSamples + i
		s.judged[to], s.judged[from] = s.judged[from], s.judged[to]
		for _, r := range s.related {
			r.partners[to], r.partners[from] = r.partners[from], r.partners[to]
		}
	}
}

// Samples returns a record for each sample, in the order of their use. All have the same ID, and none is encoded.
func (s *Source) Samples() (all []tap.Raw) {
	for _, t := range s.judged {
		all = append(all, s.keep(t.fill(rows.ID(0), 0)))
	}
	return all
}
