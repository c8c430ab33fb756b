package baseline

import (
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/props/internal/list"
)

// A program with several streams may write each to other sinks. This file keeps apart what a sink holds for the records of each topic.

// findTopics finds the topics whose records have rows in the sink, and the fewest rows of such a record.
func (l lesson) findTopics() {
	if l.first.Run.Streams == nil {
		return
	}
	fewest, writes := make(map[string]int), make(map[string]bool)
	for _, samples := range l.samples {
		for _, x := range list.Filter(samples, sample.alive) {
			rows := x.run.Sink(l.name).Count(x.rec)
			if known, has := fewest[x.rec.Topic]; !has || rows < known {
				fewest[x.rec.Topic] = rows
			}
			writes[x.rec.Topic] = writes[x.rec.Topic] || rows > 0
		}
	}
	l.Topics = maps.Collect(maps.All(l.Topics))
	for topic, rows := range fewest {
		switch known, has := l.Topics[topic]; {
		case has:
			l.Topics[topic] = min(known, rows)
		case writes[topic] && l.fresh:
			l.Topics[topic] = rows
		case writes[topic]: // with another input, none of its records had a row
			l.Topics[topic] = 0
		}
	}
}

// LeastOf is [Learnt].Least for the topic of a record.
func (k *Sink) LeastOf(rec *record) int { return max(k.Least, k.Topics[rec.Topic]) }

// Fewest is [Learnt].Least for the topics whose records have rows in the sink.
func (k *Sink) Fewest() int {
	if len(k.Topics) == 0 {
		return k.Least
	}
	return slices.Min(slices.Collect(maps.Values(k.Topics)))
}

// IsForOthers reports whether only the records of other topics have rows in the sink. What the user states of it is then about those.
func (k *Sink) IsForOthers(rec *record) bool {
	_, has := k.Topics[rec.Topic]
	return len(k.Topics) > 0 && !has
}

// StatedResultsOf returns those of Results that the user has named, and that are about a record.
func (run *Run) StatedResultsOf(rec *record) []*Sink {
	return list.Filter(run.Results, func(k *Sink) bool { return k.Stated.Results() && !k.IsForOthers(rec) })
}
