package sim

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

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

// Outage returns a value for [Hop].Outage below the bound. It leaves a margin, because other schedules have other timing.
func (b Bound) Outage() time.Duration { return max(seconds(0.8*b.SurvivesS), time.Second) }

func seconds(s float64) time.Duration { return time.Duration(math.Round(s)) * time.Second }

// longest returns the fault that lasts longest, or the zero value. A delay that only holds a request back until a kill does
// not count.
func longest(faults []schedule.Fault) (found schedule.Fault) {
	for _, f := range faults {
		kills := func(other schedule.Fault) bool { return other.At == f.At && other.Action.Do == schedule.Kill }
		late := f.Action.Do == schedule.Delay && slices.ContainsFunc(faults, kills)
		if !late && f.Action.Do != schedule.Stop && f.Action.For > found.Action.For {
			found = f
		}
	}
	return found
}

// searchBound gives a failure its bound, if it has one. An error leaves the failure as it is.
func (r *hunt) searchBound(f *Failure) {
	if f == nil || r.err != nil || r.Replay != nil || r.runner.waits() || !r.w.isHop() || !f.Repeats || len(f.Broken) == 0 {
		return
	}
	fault := longest(faultplan.Struck(f.Result.History))
	low, high := time.Second, fault.Action.For
	if high <= low {
		return
	}
	var survives bool
	if f.atAnyLength, survives = r.tryLength(f, fault, low); !survives {
		return
	}
	guesses := guessBound(f, fault)
	for misses := 0; high-low > max(high/10, time.Second) && misses < 2 && r.err == nil; {
		next := seconds(math.Sqrt(low.Seconds() * high.Seconds()))
		if i := slices.IndexFunc(guesses, func(d time.Duration) bool { return low < d && d < high }); i >= 0 {
			next = guesses[i]
		}
		next = max(next, low+time.Second)
		switch fails, survives := r.tryLength(f, fault, next); {
		case fails:
			high = next
		case survives:
			low = next
		default:
			misses++
		}
	}
	f.Bound = &Bound{fault.Verb, high.Seconds(), low.Seconds(), fmt.Sprintf("%s if %s %.6g s; it survives %.6g s",
		damage(f.Property), r.condition(f.Result.History, fault), high.Seconds(), low.Seconds())}
}

// tryLength plays the schedule of a failure with another time for one fault. The run shows nothing if that fault does not
// strike, or only other properties break. To survive, it needs all faults of the failure.
func (r *hunt) tryLength(f *Failure, fault schedule.Fault, d time.Duration) (fails, survives bool) {
	changed := func(faults ...schedule.Fault) (all []schedule.Fault) {
		for _, one := range faults {
			if faultplan.SameAtAnyReplica(one, fault) {
				one.Action.For = d
			}
			all = append(all, one)
		}
		return all
	}
	s := f.Schedule
	s.Faults, s.Digest = changed(s.Faults...), ""
	var res *Result
	if res, r.err = r.play(s); r.err != nil {
		return false, false
	}
	struck := faultplan.Struck(res.History)
	missed := func(want schedule.Fault) bool {
		return !slices.ContainsFunc(struck, func(got schedule.Fault) bool { return faultplan.SameAtAnyReplica(got, want) })
	}
	return slices.Contains(Verdict(res.Broken), f.Property) && !missed(changed(fault)[0]),
		len(res.Broken) == 0 && !r.w.doubtful(res.History) && !slices.ContainsFunc(changed(faultplan.Struck(f.Result.History)...), missed)
}

// guessBound returns times just after and before the first step of the witness while the fault lasted, such as the commit of a
// program that gives up.
func guessBound(f *Failure, fault schedule.Fault) []time.Duration {
	events, line := f.Result.History.Events(), fault.String()
	from := max(slices.IndexFunc(events, func(e model.Event) bool { return e.Note == line }), 0)
	for _, e := range events[from:] {
		if after := e.At - events[from].At; after > time.Second && after < fault.Action.For && e.Proc != engine.Feeder &&
			slices.Contains(f.Broken[0].Seqs, e.Seq) {
			return []time.Duration{seconds(1.02 * after.Seconds()), seconds(0.94 * after.Seconds())}
		}
	}
	return nil
}

// damage returns a word for what happens if a property breaks.
func damage(property string) string {
	if halts(property) {
		return "stuck"
	}
	return cmp.Or(map[props.Kind]string{props.KindLost: "lost", props.KindDuplicate: "duplicated"}[props.KindOf(property)], "broken")
}

// condition says what a fault does, up to its time: "Redis is down for".
func (r *hunt) condition(h *model.History, f schedule.Fault) string {
	program := "the program"
	if len(r.w.Processes) > 1 {
		program = props.HopOf(f.At.Proc)
	}
	switch a := f.Action; {
	case a.Do == schedule.Downtime:
		return program + " stays down for"
	case a.Do == schedule.Pause:
		return program + " is paused for"
	case a.Do == schedule.Outage:
		return "Kafka is down for"
	case a.Do == schedule.Delay:
		return r.serverAt(h, f.At) + " is slow by"
	case a.Do == schedule.Timeout:
		return r.serverAt(h, f.At) + " does not respond for"
	case a.Code == schedule.Slow:
		return r.serverAt(h, f.At) + " is slow for"
	}
	return r.serverAt(h, f.At) + " is down for"
}

// serverAt names the server of an event.
func (r *hunt) serverAt(h *model.History, at schedule.Point) string {
	if at.Kind == model.Request || at.Kind == model.Reply {
		return "Kafka"
	}
	at = struckAt(h, at)
	name := map[string]string{model.SQL: cmp.Or(r.runner.SQLServer, "the database"), model.Redis: "Redis", model.Mongo: "MongoDB"}[model.DatabaseOf(at.Op)]
	if i := slices.IndexFunc(h.Events(), func(e model.Event) bool { return schedule.PointOf(&e) == at }); i >= 0 {
		name = engine.ServerOf(&h.Events()[i], name)
	}
	if name == model.ObjectStore {
		return "the object store"
	}
	return model.Printable(cmp.Or(name, "the server"))
}
