package trace

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// does reports whether the step is a fault that fits.
func (s *Step) does(fits func(schedule.Action) bool) bool {
	if s.Kind != model.Fault {
		return false
	}
	f, err := schedule.ParseFault(s.Note)
	return err == nil && fits(f.Action)
}

// Hangs reports whether the step is a fault after which a connection never answers.
func (s *Step) Hangs() bool {
	return s.does(func(a schedule.Action) bool { return a.Do == schedule.Hang })
}

// Delays reports whether the step is a fault that holds a request back.
func (s *Step) Delays() bool {
	return s.does(func(a schedule.Action) bool { return a.Do == schedule.Delay })
}

// DelaysCall reports whether the step is a fault that may hold back a call like the given one. The delay of "INSERT orders" does not hold
// back an "INSERT inbox".
func (s *Step) DelaysCall(like *Step) bool {
	f, err := schedule.ParseFault(s.Note)
	if err != nil || !s.Delays() || f.At.Kind != model.Call || f.At.Op != like.Op {
		return false
	}
	kind, _ := situation.Cut(f.At.Among)
	return kind == "" || slices.ContainsFunc(situation.Names(like.Event), func(name string) bool { return situation.Fits(kind, name) })
}

// GivesErrors reports whether the step is a fault by which a server refuses requests.
func (s *Step) GivesErrors() bool {
	return s.does(func(a schedule.Action) bool {
		return a.Do == schedule.Answer || a.Do == schedule.Reject || a.Do == schedule.Outage || a.TakesDown()
	})
}

// MayHide reports whether the step is a fault that can make a write fail inside of its client, so that it leaves no event.
func (s *Step) MayHide(write *Step) bool {
	f, _ := schedule.ParseFault(s.Note) // other notes match nothing
	if f.At.Op == model.OffsetCommit && f.Action.Code == schedule.Unavailable {
		return false // only the group's coordinator is away
	}
	if f.At.Op == "Fetch" && f.Action.Do == schedule.Down && f.Action.Code != schedule.Unauthorized {
		return false // only the topics that it reads fail
	}
	return s.Hangs() || s.does(func(a schedule.Action) bool {
		return a.Code == schedule.ClosedPort || write.Op == "Produce" && (a.TakesDown() || a.Do == schedule.Outage)
	})
}

// FaultsBeside returns the faults of the run that some steps neither have nor show in a result, and the number of all faults.
func (r *Run) FaultsBeside(steps Steps) (others Steps, all int) {
	strikes := schedule.Strikes(r.History)
	for _, strike := range strikes {
		is := func(s *Step) bool { return s.Seq == strike.Note.Seq }
		shows := func(s *Step) bool {
			hit := schedule.PointOf(s.Event) == strike.At || s.Response != nil && schedule.PointOf(s.Response) == strike.At
			return hit && strike.Note.Kind == model.Fault && (s.Failed() || s.Refusal() != "")
		}
		if !slices.ContainsFunc(steps, is) && !slices.ContainsFunc(steps, shows) {
			others = append(others, r.Steps.Where(is)...)
		}
	}
	return others, len(strikes)
}

// AddsPartition reports whether the step is a fault that gives the topics a new partition.
func (s *Step) AddsPartition() bool {
	return s.does(func(a schedule.Action) bool { return a.Code == schedule.AddsPartition })
}

// StrikesStart reports whether the step is a fault by which a server is away while its process starts.
func (s *Step) StrikesStart() bool {
	if s.Kind != model.Fault {
		return false
	}
	f, err := schedule.ParseFault(s.Note)
	return err == nil && f.At.AtStart()
}

// WasDelayedPast reports whether a process has sent the call before another one, and still waited for it, while a fault held it back.
func (s *Step) WasDelayedPast(other *Step) bool {
	return s.delay != nil && s.delay.Seq < other.Seq && !s.Failed()
}

// IsOvertakenBy reports whether the step is a call that was sent before another step, and that a fault has held back until after it.
func (s *Step) IsOvertakenBy(other *Step) bool {
	return s.delay != nil && s.delay.Seq < other.Seq && other.Seq < s.Seq
}

// ClosesPort reports whether the step is a fault by which a server refuses connections.
func (s *Step) ClosesPort() bool {
	return s.does(func(a schedule.Action) bool { return a.Code == schedule.ClosedPort })
}

// TakesPartitionsAway reports whether the step is a fault by which some partitions fail for a time, while others work.
func (s *Step) TakesPartitionsAway() bool {
	return s.does(func(a schedule.Action) bool {
		return a.Do == schedule.Broker || a.Code == schedule.Leaderless || a.Code == schedule.PartialTopic
	})
}

// RefusesAccess reports whether the step is a fault by which Kafka refuses a right or a login for a time.
func (s *Step) RefusesAccess() bool {
	return s.does(func(a schedule.Action) bool {
		return a.Do == schedule.Down && (a.Code == schedule.Denied || a.Code == schedule.Unauthorized)
	})
}
