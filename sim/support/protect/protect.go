// Package protect finds out whether a test could fail: it takes each kind of write out of a run without faults, and asks
// the claims and the rules. The program has got the real responses, so no protocol has to make one up.
//
// This package is not for users of Hopcheck.
//
// protect.go decides. loss.go takes a kind of write out of a history, and rules.go out of what rules see. reads.go finds
// the writes whose loss could change what the program does next, which no finished run can show.
package protect

import (
	"context"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/rule/collect"
)

// Test is a program, and all that judges it. Call [Test.Blind] and then [Test.Find]. It is not safe for concurrent use.
type Test struct {
	// Runs are those without faults that Delivery and Holdings come from.
	Runs     []*model.History
	Delivery props.Delivery
	Holdings []props.Holding
	Procs    []string
	// Claimed are the properties that fail the test. Questions returns those that leave one of them open.
	Claimed   []props.Property
	Questions func(*model.History) []props.Question
	Rules     []rule.Rule
	// Play makes a run with input and without faults. If the run comes to rest, Play calls look after its processes have
	// ended. Only a test with rules needs it.
	Play func(withProgram bool, look func(End)) error

	untouched []rule.Table // without the program
}

// End is a run whose servers are still there.
type End struct {
	History *model.History
	Seen    *rule.Run
	// Undo takes the rows with some marks out of PostgreSQL, until redo is called. It may be nil.
	Undo func(ctx context.Context, url string, marks []string) (redo func() error, err error)
}

// Findings are kinds of write. Nothing would notice the loss of the Unprotected ones. For the Unknown ones, that could not be
// found out.
type Findings struct{ Unprotected, Unknown []string }

// Blind returns the rules that also hold if the program writes nothing.
func (t *Test) Blind(ctx context.Context) (names []string, err error) {
	if len(t.Rules) == 0 {
		return nil, nil
	}
	err = t.Play(false, func(end End) {
		for i := range end.Seen.Input { // as if a program had answered each request with 2xx
			end.Seen.Input[i].Accepted = true
		}
		names, t.untouched = collect.Blind(ctx, t.Rules, end.Seen), end.Seen.Stored
	})
	return names, err
}

// finding says what becomes of a loss. Of two findings, the higher one counts.
type finding int

const (
	unnoticed finding = iota - 1
	unknown
	noticed
)

// Find returns the kinds of write that are not shown to be protected. If the claims leave any and there are rules, it
// makes one run.
func (t *Test) Find(ctx context.Context) (writes Findings) {
	h, d := t.Runs[0], t.Delivery
	if h.RealTime() || d.NeedsInput() { // as the runs of the campaign are judged
		d.Reference = d.Learn(t.Runs...)
	}
	note := d.Note(h)
	whole := new(loss).from(h, note)
	holds, asked := len(props.Judge(whole, t.Claimed)) == 0, t.Questions(whole)
	var open []string
	found := make(map[string]finding)
	for _, l := range t.losses(h) {
		if holds && l.exact {
			found[l.row] = t.askClaims(l, l.from(h, note), asked)
		}
		if found[l.row] != noticed {
			open = append(open, l.row)
		}
	}
	if holds && len(open) > 0 && len(t.Rules) > 0 {
		var byRules map[string]finding
		_ = t.Play(true, func(end End) { byRules = t.askRules(ctx, end, open) }) // after an error, all are unknown
		for _, row := range open {
			found[row] = max(found[row], byRules[row])
		}
	}
	for _, row := range open {
		switch found[row] {
		case unnoticed:
			writes.Unprotected = append(writes.Unprotected, row)
		case unknown:
			writes.Unknown = append(writes.Unknown, row)
		}
	}
	return writes
}

// askClaims judges the history after a loss. asked are the questions without it.
func (t *Test) askClaims(l *loss, h *model.History, asked []props.Question) finding {
	if len(props.Judge(h, t.Claimed)) > 0 {
		return noticed
	}
	switch asks := len(props.WithQuestions(slices.Clone(asked), t.Questions(h)...)) > len(asked); {
	case asks && !l.ofFirstRows: // the verdict would not be "held"
		return noticed
	case asks, l.spreads:
		return unknown
	}
	return unnoticed
}

// hasResults reports whether a place is in a sink that the verdict does not call ignored or temporary.
func (t *Test) hasResults(place string) bool {
	sinks := slices.Clone(t.Delivery.Sinks)
	for _, h := range slices.Backward(t.Holdings) { // a path comes before its folder
		sinks = append(sinks, props.Sink{Name: h.Name, Role: h.Role})
	}
	i := slices.IndexFunc(sinks, func(s props.Sink) bool { return (s.Role != "" || s.Rows > 0) && s.Names(place) })
	return i < 0 || sinks[i].Role != props.Ignored && sinks[i].Role != props.Temporary
}
