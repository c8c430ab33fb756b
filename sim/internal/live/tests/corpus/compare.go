package corpus

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/explain/cause"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
)

// Outcome is what a mode has said about a program.
type Outcome struct {
	Status       int
	Broken, Held []string // claims
	// Missed says why the faults of a replay have shown nothing, and is empty if all have struck.
	Missed string
	// Runs is how many `live exec` has made after those without faults.
	Runs int

	Cause, Client string
	Setting       string // the cure for that client

	Schedule string // the file that replays a failure
	JSON     string
	Output   string // all that a user can read
}

// Compare returns each difference between an outcome and what the case says.
func (p Play) Compare(o Outcome) error {
	var all []error
	differs := func(format string, args ...any) { all = append(all, fmt.Errorf(format, args...)) }
	if p.Depth == Replay && o.Missed != "" {
		differs("the replay has shown nothing: %s", o.Missed)
	}
	status, want, got, word := 0, p.Holds, o.Held, "held"
	if p.Role == Wrong {
		status, want, got, word = p.Status, p.Breaks, o.Broken, "broken"
	}
	if o.Status != status {
		differs("the status is %d, want %d", o.Status, status)
	}
	if p.Role == Correct && len(o.Held) == 0 {
		differs("no claim has held")
	}
	for _, claim := range want {
		if !slices.Contains(got, claim) {
			differs("%s are %q, want %q among them", word, got, claim)
		}
	}
	if status == exit.Broken {
		all = append(all, p.compareCause(o))
	}
	for _, text := range p.Says {
		if !strings.Contains(o.Output, text) {
			differs("the output does not say %q", text)
		}
	}
	for _, text := range p.NeverSays {
		if strings.Contains(o.Output, text) {
			differs("the output says %q", text)
		}
	}
	for _, text := range p.Results {
		c, _ := parseCondition(text) // Parse has checked it
		all = append(all, c.check(o.JSON))
	}
	return errors.Join(all...)
}

func (p Play) compareCause(o Outcome) error {
	switch {
	case p.Cause != "" && o.Cause != p.Cause:
		return fmt.Errorf("the cause is %q, want %q", o.Cause, p.Cause)
	case p.Client == "":
		return nil
	case o.Client != p.Client:
		return fmt.Errorf("the cure is for %q, want %q", o.Client, p.Client)
	}
	for _, setting := range cause.Settings(p.Client, p.Cause) {
		if strings.Contains(o.Setting, setting) {
			return nil
		}
	}
	return fmt.Errorf("the cure is %q, and package cause has no such row for %s and %q", o.Setting, p.Client, p.Cause)
}
