package hop

import (
	"encoding/json"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/protect"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/staging"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// `live run ./pkg` tests the program of a Go test on real servers. It is another process, so it learns of the hop only through a
// [Description] in JSON. The test writes that (see live_describe.go), and `live` makes a world of it.

// Description is what check.CheckHop finds out about a program in runs without faults: see [DescribeEnv].
type Description struct {
	Name     string
	Topics   []engine.Topic
	Groups   []string
	Replicas int
	Claims   []claims.Claim
	Delivery props.Delivery
	Ordered  bool              // the effects of records have an order
	Schedule schedule.Schedule `json:",omitzero"` // an empty one cannot be read back
	Traffic  scenario.Traffic  // the input of Schedule
	Without  []string
	IDs      int // how many IDs the input of a run can have
	// Requested are the faults in [Hop].With.
	Requested []string `json:",omitempty"`
	// Outage is as in [Hop].
	Outage time.Duration `json:",omitempty"`
	// Health is as in [Hop].
	Health string `json:",omitempty"`
	// Timing is what the simulation has measured.
	Timing policy.Timing `json:",omitzero"`
	// Services are those of the hop as JSON, by their protocols.
	Services map[string]json.RawMessage
	// Holdings are as in hop.Found. Doubt is set if a run without faults lacks a record that the others have.
	Holdings []props.Holding
	Doubt    string
	// These two are as in the bounds of a campaign.Report.
	NotProtected, ProtectionUnknown []string `json:",omitempty"`
	// Questions are those that discovery has raised.
	Questions []props.Question `json:",omitempty"`
	// Staging has what only the real servers need.
	Staging staging.Description

	// If one of these is set, the fields above are not. Calls is how often the test calls CheckHop, if that is more
	// than once. NotTested is the text of an [verdict.ErrNotTested].
	Calls     int
	NotTested string
}

// World returns a world that can judge runs on real servers. It does not have the program, so it cannot run.
func (about Description) World() scenario.World {
	h := Hop{
		Settings:  Settings{Claims: about.Claims, Replicas: about.Replicas, Without: about.Without, Outage: about.Outage, Health: about.Health},
		requested: about.Requested, timing: about.Timing,
	}
	w := h.Draft(about.Name)
	w.Topics = about.Topics
	w.Groups = about.Groups
	w.ReadBy(rows.Reader{Count: about.IDs, Small: about.IDs > 0})
	w.Drained = drained(about.Groups, about.Delivery.Topics(), about.Delivery.Reads, about.Timing.MayWait())
	if isJudgedAtRest := about.Delivery.Rest > 0; isJudgedAtRest {
		w.Drained = func(*model.View) bool { return true }
		w.Rest = engine.Patience{Long: about.Delivery.Rest}.Full()
	}
	if len(about.Delivery.With) > 0 {
		w.Classify = input.Classify
	}
	behaviour := claims.Behaviour{Delivery: about.Delivery, Holdings: about.Holdings, HasOrder: about.Ordered, Doubt: about.Doubt, Timing: about.Timing}
	behaviour.Protection = protect.Findings{Unprotected: about.NotProtected, Unknown: about.ProtectionUnknown}
	behaviour.FirstQuestions = about.Questions
	if len(behaviour.Claims) == 0 && len(behaviour.Rules) == 0 {
		behaviour.Claims = claims.Names(about.Claims)
	}
	w.Properties, w.Measured = behaviour.Properties()
	w.Hop.Judge = claims.NewJudge(behaviour)
	w.Closing = func(h *model.History) []model.Event { return []model.Event{behaviour.Note(h)} }
	return w
}
