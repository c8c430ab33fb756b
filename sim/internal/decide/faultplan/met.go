package faultplan

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// metWrites knows which kinds of write have met a kill and a refusal. It reads only histories. So it also notices a write that the
// plan has overlooked, such as one that comes after faults have ended.
type metWrites struct {
	usual           []string // the kinds with records in runs without faults
	killed, refused []string
	copied          []string // the sinks that have had a record twice
}

// see takes the run of a trial.
func (m *metWrites) see(t *Trial, in *run) {
	isBaseline := len(t.Schedule.Faults) == 0 && !t.final()
	struck := make(map[schedule.Point][]schedule.Do)
	for _, strike := range in.strikes {
		struck[strike.At] = append(struck[strike.At], strike.Fault.Action.Do)
	}
	for _, s := range in.every {
		if s.class != writes {
			continue
		}
		if hasRecords := s.situation.ID != "" || s.CommitsTable(); isBaseline && hasRecords && s.stake >= withInput && s.path == "" {
			m.usual = collection.Including(m.usual, s.kind)
		}
		if strings.HasSuffix(s.kind, otherNames) { // a fault at one of them says nothing about the rest
			m.usual = collection.Including(m.usual, s.kind)
			continue
		}
		for _, action := range struck[schedule.PointOf(s.Event)] {
			for _, kind := range s.kindsByTopic() {
				switch action {
				case schedule.Kill, schedule.Downtime:
					m.killed = collection.Including(m.killed, kind)
				case schedule.Answer, schedule.Down:
					m.refused = collection.Including(m.refused, kind)
				}
			}
		}
	}
}

// kindsByTopic returns the kind of a step, and the same kind for each further topic in its batch.
func (s *step) kindsByTopic() []string {
	all := []string{s.kind}
	if name, topic := situation.CutTopic(s.kind); topic != "" {
		for _, other := range s.situation.Topics[1:] {
			all = append(all, name+situation.ForTopic+other)
		}
	}
	return all
}

func (m *metWrites) seeCopies(records []props.Fate) {
	for _, f := range records {
		for _, extra := range f.Extra {
			m.copied = collection.Including(m.copied, extra.Target)
		}
	}
}

// summary returns the writes for the table of a plan with some verbs.
func (m *metWrites) summary(verbs []string) (all []cover.Write) {
	meeting := func(kind string, met []string, verb string) cover.Meeting {
		switch {
		case slices.Contains(met, kind):
			return cover.Met
		case slices.Contains(verbs, verb):
			return cover.NotMet
		}
		return cover.LeftOut
	}
	for _, kind := range m.usual {
		all = append(all, cover.Write{Name: kind, Kill: meeting(kind, m.killed, "crash"), Refusal: meeting(kind, m.refused, "error")})
	}
	return all
}
