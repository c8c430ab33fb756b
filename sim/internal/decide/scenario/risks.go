package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/bound"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/internal/util/spelling"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// A risk is the name of some faults or of a shape of input, such as "crash" or "flood". A user who lists it in Without accepts
// that risk, and the test leaves it out. A new risk goes into [Risks], and into hasRisk if it covers faults.

// Some of the [Risks].
const (
	FencingRisk      = "fencing"
	RejectionRisk    = "rejection"
	LeaderRisk       = "leader"
	BrokerRisk       = "broker"
	LateResponseRisk = "late-response"
)

// Risks returns what Without of a Hop or a [World] can name. sim.Risks explains each name. See also [IsRisk].
func Risks() []string {
	ofCluster := append(schedule.Shapes(), schedule.Leaderless, schedule.PartialTopic, schedule.Denied, schedule.Trickle)
	return append(append(schedule.VerbNames(), ofCluster...), RejectionRisk, schedule.Bursts, schedule.Backlog, schedule.Flood,
		schedule.ReadOnly, schedule.ClosedPort, schedule.PartialBulk, schedule.Partial, FencingRisk, schedule.Quiet, schedule.Gaps,
		schedule.Hangs, schedule.Throttled, schedule.Unauthorized, model.InputTombstones, faultplan.StartRisk, faultplan.EachRecordRisk, schedule.Lull,
		faultplan.MidnightRisk, schedule.PartialBatch, faultplan.RecoveryRisk, LateResponseRisk, schedule.NewGroup, schedule.Poison)
}

// IsRisk reports whether a name is one of [Risks], or begins with [cover.UntestedRisk], [claims.TopicRisk] or [claims.EmptyRisk].
func IsRisk(name string) bool {
	begins := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
	return slices.Contains(Risks(), name) || slices.ContainsFunc([]string{cover.UntestedRisk, cover.GapRisk, claims.TopicRisk, claims.EmptyRisk}, begins)
}

// CheckRisks returns an error if Without names an unknown risk, or leaves no fault.
func (w World) CheckRisks() error {
	for _, name := range w.Without {
		if !IsRisk(name) {
			return fmt.Errorf("world %q: Without: no risk is %q%s; there are %s", w.Name, name,
				spelling.DidYouMean(name, Risks()), strings.Join(Risks(), ", "))
		}
	}
	if len(w.Without) > 0 && len(w.FaultOptions(false).Verbs) == 0 {
		return fmt.Errorf("world %q: Without leaves no fault to draw", w.Name)
	}
	return nil
}

// FaultOptions returns which faults can be drawn for w. Crashes says whether the server in World.Outside can crash.
func (w World) FaultOptions(crashes bool) schedule.Options {
	o := schedule.Options{Verbs: w.Verbs, MaxFaults: w.MaxFaults, Changes: w.Changes}
	if len(w.Verbs) == 0 {
		o.Verbs = slices.DeleteFunc(schedule.DefaultVerbs(), func(name string) bool {
			return name == "database" && !crashes || name == "change" && len(w.Changes) == 0
		})
	}
	o.Verbs = slices.DeleteFunc(slices.Clone(o.Verbs), func(name string) bool { return slices.Contains(w.Without, name) })
	return o
}

// Accepts reports whether the user has accepted the risk of a schedule, so that it is not tested: it has a risk that Without
// names, or a fault that lasts longer than Hop.Outage.
func (w World) Accepts(s schedule.Schedule) bool {
	return slices.Contains(w.Without, s.Input) || slices.ContainsFunc(s.Faults, w.AcceptsFault) ||
		s.Midnight > 0 && slices.Contains(w.Without, faultplan.MidnightRisk) ||
		w.Hop.Outage > 0 && bound.LongestFault(s.Faults).Action.For > w.Hop.Outage
}

// AcceptsFault reports whether Without names a risk that covers a fault.
func (w World) AcceptsFault(f schedule.Fault) bool {
	return slices.ContainsFunc(w.Without, func(risk string) bool { return hasRisk(f, risk) })
}

// hasRisk reports whether one of the [Risks] covers a fault.
func hasRisk(f schedule.Fault, risk string) bool {
	if risk == f.Verb || risk == f.Action.Code {
		return true
	}
	switch risk {
	case "crash":
		return f.Verb == Downtime || f.Verb == Wipe
	case "error":
		return f.Action.Do == schedule.Reject
	case "outage": // a Kafka request that fails at the start stands for an outage of all brokers
		return f.At.AtStart() && f.At.Kind == model.Request || f.Action.Do == schedule.Broker
	case FencingRisk:
		return Fences(f)
	case RejectionRisk:
		return f.Rejects()
	case schedule.Partial:
		return f.Applied() > 0
	case faultplan.StartRisk:
		return f.At.AtStart()
	case faultplan.EachRecordRisk:
		return f.At.ForRecord
	case faultplan.RecoveryRisk:
		return StrikesSuccessor(f)
	case LateResponseRisk:
		return DelaysResponse(f)
	}
	return false
}

// StrikesSuccessor reports whether a fault strikes a process that has restarted or taken over. "start" covers those at its start.
func StrikesSuccessor(f schedule.Fault) bool {
	return f.At.Life > 1 && !f.At.AtStart() || strings.HasSuffix(f.At.Among, situation.Takeover)
}

// DelaysResponse reports whether a fault delays the response to a write or a commit that has succeeded.
func DelaysResponse(f schedule.Fault) bool {
	request, isResponse := map[model.Kind]model.Kind{model.Reply: model.Request, model.Return: model.Call}[f.At.Kind]
	return f.Action.Do == schedule.Delay && isResponse && schedule.Decides(request, f.At.Op)
}

// Fences reports whether a fault ends a transaction with a final error.
func Fences(f schedule.Fault) bool {
	return f.At.Op == "EndTxn" && slices.Contains(append(schedule.Finals(f.At), "INVALID_PRODUCER_EPOCH"), f.Action.Code)
}

// Hang is a fault for Hop.With: a connection to a database or a web service stays open, and never answers again. A
// program without a timeout is then stuck.
const Hang = "hang"

// Downtime is a fault: all replicas of a program are killed, and stay down for 10 minutes, or for Hop.Outage. A simulation
// has it unless Without names it. On the real clock, With must name it.
const Downtime = "downtime"

// Wipe is a fault of `live exec --with`: a process is killed, and starts again with empty folders of --state. A simulation
// has no files, and refuses it.
const Wipe = "wipe"

// Alphabet returns the events of a history at which random schedules of w can have a fault: requests, responses,
// calls and returns.
func (w World) Alphabet(h *model.History) schedule.Alphabet {
	w = w.WithDefaults()
	a := schedule.Observe(h)
	a.Points = slices.DeleteFunc(a.Points, func(s schedule.Seen) bool {
		p, _, err := w.Process(s.Proc)
		return err != nil || p.Last || p.Spared
	})
	return a
}
