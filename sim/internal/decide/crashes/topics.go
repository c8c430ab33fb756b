package crashes

import (
	"cmp"
	"slices"
)

// Partners are records with one ID in several topics, such as an order and its payment. No ID shows for which of them a write is, so
// that is a guess, and an early commit is never sure. The same is true for the events of an entity that come from several topics.

// addFetched adds a record of a topic. If that is one for retries, the record stays in the stream that it has come from.
func (rs *records) addFetched(p *process, id, topic string) *record {
	d := &rs.Delivery
	earlier := slices.Clone(rs.byID[[2]string{p.program, id}])
	r := rs.add(p, id)
	if r.topic = topic; d.Streams != nil && d.Judges(topic) {
		r.stream = topic
	}
	for _, other := range earlier {
		r.stream = cmp.Or(r.stream, other.stream)
		if !slices.Contains(d.Joins, topic) && !slices.Contains(d.Joins, other.topic) {
			continue
		}
		r.guessed, other.guessed = true, true
		if !d.Entities {
			r.partners, other.partners = append(r.partners, other), append(other.partners, r)
		}
	}
	return r
}

// withoutPartnersElsewhere returns some records without the partners that another process holds, unless that leaves none.
func withoutPartnersElsewhere(all []*record, p *process) []*record {
	isElsewhere := func(r *record) bool { return r.partners != nil && r.holder != p }
	if !slices.ContainsFunc(all, isElsewhere) {
		return all
	}
	if own := slices.DeleteFunc(slices.Clone(all), isElsewhere); len(own) > 0 {
		return own
	}
	return all
}

// correctGuess takes a record that is about to be committed. If a partner without a commit is further in some sink, those writes were
// more likely for this one.
func (rs *records) correctGuess(r *record) {
	for _, other := range r.partners {
		for _, theirs := range other.sinks {
			if own := r.in(theirs.name); other.committed == "" && theirs.most > own.most {
				*own, *theirs = *theirs, *own
				own.open, theirs.open = theirs.open, own.open // each transaction closes its own
				r.needs, rs.changed = max(r.needs, other.needs), append(rs.changed, other)
			}
		}
	}
}
