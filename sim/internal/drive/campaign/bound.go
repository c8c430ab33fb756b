package campaign

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/bound"
	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file finds how long a fault must last to cause a failure. It plays the failure's schedule again with other durations of its
// longest fault, which package bound chooses.

// Bound says for how long a fault must last to cause a failure. Runs of the failure's schedule have shown both ends. They are
// at most a tenth or a second apart, unless a run between them has shown nothing.
type Bound struct {
	Fault string `json:"fault"` // its verb
	// The property breaks if the fault lasts for FailsS seconds. With SurvivesS, all properties hold.
	FailsS    float64 `json:"fails_s"`
	SurvivesS float64 `json:"survives_s"`
	// Says is such as "lost if PostgreSQL is down for 64 s; it survives 58 s".
	Says string `json:"says"`
}

// Outage returns a value for Hop.Outage below the bound. It leaves a margin, because other schedules have other timing.
func (b Bound) Outage() time.Duration {
	const safeShare = 0.8
	return max(bound.RoundToSeconds(safeShare*b.SurvivesS), time.Second)
}

// searchMinFailingDuration returns the bound of a failure, or nil. With an error, the ends of the bound may be further apart.
func searchMinFailingDuration(p *schedulePlayer, f *Failure) (_ *Bound, failsAtAnyDuration bool, _ error) {
	isReproducible := f.Repeats && len(f.Broken) > 0
	if !isReproducible || p.runner.onRealClock() || !p.world.IsHop() {
		return nil, false, nil
	}
	h := f.Result.History
	fault := bound.LongestFault(faultplan.Struck(h))
	if fault.Action.For == 0 {
		return nil, false, nil
	}
	try := func(d time.Duration) (bound.Outcome, error) { return tryFaultDuration(p, f, fault, d) }
	found, err := bound.SearchMinFailingDuration(fault.Action.For, bound.GuessMinFailingDurations(h, f.Broken[0].Seqs, fault), try)
	if found.LongestSurvived == 0 {
		return nil, found.FailsAtAnyDuration, err
	}
	b := &Bound{Fault: fault.Verb, FailsS: found.ShortestFailing.Seconds(), SurvivesS: found.LongestSurvived.Seconds()}
	program := "the program"
	if len(p.world.Processes) > 1 {
		program = props.HopOf(fault.At.Proc)
	}
	condition := describeLastingFault(fault.Action, program, serverNameAt(h, fault.At, p.runner.SQLServer))
	b.Says = fmt.Sprintf("%s if %s %.6g s; it survives %.6g s", failureAdjective(f.Property), condition, b.FailsS, b.SurvivesS)
	return b, false, err
}

// tryFaultDuration plays the schedule of a failure with another time for one fault. The run shows nothing if that fault does not
// strike, or only other properties break. To survive, it needs all faults of the failure.
func tryFaultDuration(p *schedulePlayer, f *Failure, fault schedule.Fault, d time.Duration) (bound.Outcome, error) {
	withDuration := func(faults ...schedule.Fault) (all []schedule.Fault) {
		for _, each := range faults {
			if faultplan.SameAtAnyReplica(each, fault) {
				each.Action.For = d
			}
			all = append(all, each)
		}
		return all
	}
	s := f.Schedule
	s.Faults = withDuration(s.Faults...)
	s.Digest = ""
	res, err := p.play(s)
	if err != nil {
		return bound.Inconclusive, err
	}
	struck := faultplan.Struck(res.History)
	missed := func(want schedule.Fault) bool {
		return !slices.ContainsFunc(struck, func(got schedule.Fault) bool { return faultplan.SameAtAnyReplica(got, want) })
	}
	allStruck := !slices.ContainsFunc(withDuration(faultplan.Struck(f.Result.History)...), missed)
	changedFaultStruck := !missed(withDuration(fault)[0])
	switch {
	case breaksProperty(res, f.Property) && changedFaultStruck:
		return bound.Fails, nil
	case len(res.Broken) == 0 && !p.world.LeavesDoubt(res.History) && allStruck:
		return bound.Survives, nil
	}
	return bound.Inconclusive, nil
}

// failureAdjective returns a word for what happens if a property breaks.
func failureAdjective(property string) string {
	if isLivenessProperty(property) {
		return "stuck"
	}
	words := map[props.Kind]string{props.KindLost: "lost", props.KindDuplicate: "duplicated", props.KindNeedless: "duplicated"}
	return cmp.Or(words[props.KindOf(property)], "broken")
}

// describeLastingFault says what a fault does, up to its time: "Redis is down for".
func describeLastingFault(a schedule.Action, program, server string) string {
	switch {
	case a.Do == schedule.Downtime:
		return program + " stays down for"
	case a.Do == schedule.Pause:
		return program + " is paused for"
	case a.Do == schedule.Outage:
		return "Kafka is down for"
	case a.Do == schedule.Broker:
		return "a broker is down for"
	case a.Code == schedule.Leaderless, a.Code == schedule.PartialTopic:
		return "some partitions are down for"
	case a.Do == schedule.Delay:
		return server + " is slow by"
	case a.Do == schedule.Timeout:
		return server + " does not respond for"
	case a.Code == schedule.Slow:
		return server + " is slow for"
	}
	return server + " is down for"
}

// serverNameAt names the server of an event.
func serverNameAt(h *model.History, at schedule.Point, sqlServer string) string {
	if at.Kind == model.Request || at.Kind == model.Reply {
		return "Kafka"
	}
	at = struckAt(h, at)
	databases := map[string]string{model.SQL: cmp.Or(sqlServer, "the database"), model.Redis: "Redis", model.Mongo: "MongoDB"}
	name := databases[model.DatabaseOf(at.Op)]
	if i := slices.IndexFunc(h.Events(), func(e model.Event) bool { return schedule.PointOf(&e) == at }); i >= 0 {
		name = engine.ServerOf(&h.Events()[i], name)
	}
	if name == model.ObjectStore {
		return "the object store"
	}
	return model.Printable(cmp.Or(name, "the server"))
}
