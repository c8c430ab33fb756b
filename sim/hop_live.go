package sim

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/support/protect"
)

// FoundHop is what [Hop.Find] finds out about a program.
//
// For Hopcheck's commands.
type FoundHop struct {
	// World has the claims of the hop in Properties, and the other guarantees in Measured.
	World        World
	Topic, Group string
	// Delivery finds the effects of records. Sinks are where they are: "topic invoices", "objects".
	Delivery props.Delivery
	Sinks    []string
	// Claims says which guarantee a property checks, by the name of the property: "lost/orders".
	Claims map[string]claims.Claim
	// Holdings are what the sinks hold without faults. Runs are the histories that Delivery has its reference from:
	// [props.Delivery.Learn] of them gives the one for their input.
	Holdings []props.Holding
	Runs     []*model.History
	// Notes say which topics got no input, or input that was not stated. FlagNotes say it as [WithFlags] does.
	Notes, FlagNotes []string

	ordered bool
}

// Find runs a program without faults, first without records and then with them, to find out what it reads and
// writes. run runs a world and returns its history. The error says why the program cannot be tested.
//
// For Hopcheck's commands.
func (h Hop) Find(name string, run func(World) (*model.History, error)) (f FoundHop, err error) {
	return h.FindPaced(name, func(w World, _ Pace) (*model.History, error) { return run(w) })
}

// FindPaced is [Hop.Find] for a caller that has its own timing: run also gets the pace of the world's input. For a
// pace other than the usual one, it may return no history.
//
// For Hopcheck's commands.
func (h Hop) FindPaced(name string, run func(World, Pace) (*model.History, error)) (f FoundHop, err error) {
	w, b, err := h.findTimed(name, run)
	f = FoundHop{w, b.Topic, b.Group, b.Delivery, b.SinksWithoutPaths(), make(map[string]claims.Claim), b.Holdings, b.Baseline, nil, nil, b.HasOrder}
	for _, note := range b.InputNotes() {
		f.Notes, f.FlagNotes = append(f.Notes, note.InGo), append(f.FlagNotes, note.InExec)
	}
	for _, g := range b.Guarantees() {
		f.Claims[g.Name] = g.Claim
	}
	return f, err
}

// Tally returns an empty tally for runs of the program.
func (f FoundHop) Tally() *Tally {
	return &Tally{claims.Behaviour{Delivery: f.Delivery, Holdings: f.Holdings, HasOrder: f.ordered, Baseline: f.Runs}.NewTally()}
}

// Draft returns a world with the program, but without topics, input and properties.
//
// For Hopcheck's commands.
func (h Hop) Draft(name string) World {
	h = h.withDefaults()
	h.Records, h.flood, h.With = 0, 0, nil // the input may have any IDs
	return h.world(name).Synced()
}

// SetBlind notes the rules that also hold if the program writes nothing. A caller of [Hop.Find] finds them itself.
func (f *FoundHop) SetBlind(rules []string) {
	f.Delivery.Blind, f.World.hop.referee.Blind = rules, rules
}

// SetUnprotected notes kinds of write for the bounds of a report. A caller of [Hop.Find] finds them itself.
func (f *FoundHop) SetUnprotected(unprotected, unknown []string) {
	f.World.hop.referee.Protection = protect.Findings{Unprotected: unprotected, Unknown: unknown}
}

// ReferenceInput returns the part of some input from which a reference learns. Under [OncePerEvent] it has each
// event once: a program that repeats an effect does so without faults too.
//
// For Hopcheck's commands.
func (h Hop) ReferenceInput(all []Input) (kept []Input) {
	return baselineInput(all, slices.Contains(h.Claims, claims.OncePerEvent))
}
