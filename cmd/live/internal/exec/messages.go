package exec

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/netpolicy"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/trust"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/proc"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// instruction is a message of the planner to a worker. The first one has Setup. Then Play begins a run, and Stop interrupts it.
// Any other one answers a [report].
type instruction struct {
	Setup *setup `json:",omitzero"`
	Play  *job   `json:",omitzero"`
	Stop  bool   `json:",omitzero"`
	Notes *notes `json:",omitzero"`

	FirstID int    `json:",omitzero"`
	HasMore bool   `json:",omitzero"`
	Next    string `json:",omitzero"` // a schedule, or "" if there is none
}

// setup is what a worker cannot read from its command line.
type setup struct {
	Servers   []json.RawMessage
	Isolation sandbox.Level
	Trust     trust.Folder
	NoTLS     bool
	Withheld  []string
	Volumes   []string
	Created   string
	CrashLog  string

	// From these, it finds the same world as the planner.
	Findings []*model.History
	Blind    []string
	Later    *input.Later
}

// job is a run for a worker.
type job struct {
	Schedule  string
	Shortcuts policy.Shortcuts
	Quicker   map[string]programs.Quicker
	// Baseline is nil if that of the worker's last run is still the newest.
	Baseline *sentBaseline
}

// sentBaseline has the parts of a [discovered] from which the others follow.
type sentBaseline struct {
	Traits traits
	Runs   []*model.History
	First  *model.History
	Rounds bool
	Digest string
}

// digest is the same in two processes if they give a run the same input and judge it alike. A file may have changed in between.
func (b *discovered) digest(reference *props.Reference) string {
	d := b.found.Delivery
	d.Reference = reference
	text, _ := json.Marshal(d.Note(b.first)) // a history has it
	for i := range b.Records {
		r := b.found.World.Source().Record(rows.ID(i), i)
		text = fmt.Appendf(text, "%q %q", r.Key, r.Value)
	}
	return fmt.Sprintf("%x", sha256.Sum256(text))
}

// report is a message of a worker. Beside Notes, it has one field.
type report struct {
	Notes   *notes      `json:",omitzero"`
	Warning string      `json:",omitzero"`
	Wait    *waits.Wait `json:",omitzero"`
	Status  *jobStatus  `json:",omitzero"`
	Result  *result     `json:",omitzero"`
	Fatal   string      `json:",omitzero"` // why the worker ends

	// These get an answer.
	WantsIDs  int         `json:",omitzero"`
	WantsMore bool        `json:",omitzero"`
	Round     *endedRound `json:",omitzero"`
}

// jobStatus has what a run has told its [pool].
type jobStatus struct{ Ready, Stalls, Fails, Lacks bool }

// endedRound is one that has held. Next is the origin of the round after it.
type endedRound struct {
	History *model.History
	Next    time.Duration
}

// result has the fields of an [attempt] that are read after its end.
type result struct {
	Manifest     proc.Manifest
	Folder       proc.Folder
	History      *model.History
	Rest         engine.Patience
	Took, Jumped time.Duration
	Doing, Err   string

	Wait                   policy.WaitResult
	Stopped, Lost, Aborted bool
}

// notes are what the runs of one process have learned. They only grow, so the order in which they arrive does not matter.
type notes struct {
	Sets      [][]string
	Flags     []bool
	Confirmed *policy.Confirmed
	Guard     netpolicy.Known
	Secrets   []secret.Value
}

func (s *shared) noted() ([]*set, []*atomic.Bool) {
	return []*set{&s.busy, &s.stretched}, []*atomic.Bool{&s.unreset, &s.unconfirmed}
}

func (t *Program) notes() *notes {
	t.shared.stretchedNames()
	n := &notes{Confirmed: &t.shared.confirmed, Guard: t.Start.Guard.Known(), Secrets: secret.Values()}
	sets, flags := t.shared.noted()
	for _, s := range sets {
		n.Sets = append(n.Sets, s.sorted())
	}
	for _, f := range flags {
		n.Flags = append(n.Flags, f.Load())
	}
	return n
}

// addNotes takes those of another process. They may be nil.
func (t *Program) addNotes(n *notes) {
	if n == nil {
		return
	}
	secret.Add(n.Secrets...)
	t.shared.confirmed.Merge(n.Confirmed)
	t.Start.Guard.Add(n.Guard)
	sets, flags := t.shared.noted()
	for i, s := range sets {
		for _, text := range n.Sets[i] {
			s.add(text)
		}
	}
	for i, f := range flags {
		f.CompareAndSwap(false, n.Flags[i])
	}
}
