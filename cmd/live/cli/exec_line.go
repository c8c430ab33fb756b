package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	"github.com/hopcheck/hopcheck/cmd/simrun/screen"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// execLine is what exec --json prints.
type execLine struct {
	reportLine
	Topic  string   `json:"topic"`
	Group  string   `json:"group"`
	Sinks  []string `json:"sinks"`
	Faults int      `json:"faults"` // that struck while a record was being processed
	Kills  int      `json:"kills"`  // among these
	// Isolation is "network", "filter" or "none". Outside are the servers outside the test that the program has reached.
	Isolation string   `json:"isolation"`
	Outside   []string `json:"outside,omitempty"`
	// Holdings are the sinks after the run that broke a claim, or else without faults.
	Holdings []props.Holding `json:"holdings,omitempty"`
	Answers  []sim.Answer    `json:"answers,omitempty"`
	Unless   string          `json:"unless,omitempty"` // the flag that corrects an inference on which the verdict rests
}

func execLineOf(t *campaign.Program, r reportLine) execLine {
	l := execLine{reportLine: r, Topic: t.Found.Topic, Group: t.Found.Group, Holdings: t.Found.Holdings}
	l.Isolation, l.Outside = string(t.Start.Isolation), t.Start.Guard.Outside()
	for _, sink := range t.Found.Sinks { // scripts know the lines of --sink as objects
		l.Sinks = append(l.Sinks, strings.Replace(sink, campaign.PrintedSink, "objects", 1))
	}
	return l
}

func execTitle(t *campaign.Program) string {
	if d := t.Found.Delivery; d.Rest > 0 {
		return "live exec: " + cmp.Or(d.Request, d.Topic)
	}
	return fmt.Sprintf("live exec: %s (group %s)", t.Found.Topic, model.Printable(t.Found.Group))
}

// plainWords replaces terms of the simulation in a text with those of the command line.
func plainWords(t *campaign.Program, text string) string {
	if t.Hop.Replicas == 1 {
		text = strings.NewReplacer(". program/0", ". The program", "program/0", "the program").Replace(text)
	}
	return text
}

// brokenClaim returns which guarantee a program does not give if it breaks a property.
func brokenClaim(t *campaign.Program, property string) string {
	switch c := t.Found.Claims[property]; {
	case c == "":
		return "processes all records" // it is stuck
	case c == sim.AtMostOnce && !slices.Contains(t.Hop.Claims, c):
		return string(sim.ExactlyOnce)
	default:
		return string(c)
	}
}

// caught prints how a run breaks a claim.
func (p *program) caught(t *campaign.Program, out *campaign.Outcome, l execLine, again []string) error {
	between := " -- "
	if out.Runs > 0 {
		between = " " + scheduleFlag(out.Failed) + between
	}
	l.Again = shell(again...) + between + shell(t.Command...)
	l.published = shell(secret.Command(again...)...) + between + shell(secret.Command(t.Command...)...)
	l.Witness = plainWords(t, l.Witness)
	for i, name := range l.Broken {
		l.Broken[i] = brokenClaim(t, name)
	}
	l.Holdings = t.Found.Delivery.Account(out.Failed.History).Sinks
	text := l.failure(out.Failure) + holdingLines(l.Holdings)
	if c := out.Failure.Broken[0].Unless; c != nil {
		l.Unless = flagFor(*c)
		text += "  If " + c.If + ", add " + l.Unless
	}
	return p.report(execTitle(t), l, l.reportLine, func(colour screen.Palette) string { return colour.Bad(l.Broken[0]+": no") + text })
}

// holds prints that no run has broken a claim, and what is known of the other guarantees.
func (p *program) holds(t *campaign.Program, l execLine) error {
	if l.Verdict == held {
		l.Holdings, l.Answers = t.Tally.Holdings(), t.Tally.Answers()
		if err := t.Tally.Err(); err != nil {
			l.Verdict, l.Why = notTested, err.Error()
		}
	}
	for i, a := range l.Answers {
		l.Answers[i].More = plainWords(t, a.More)
	}
	return p.report(execTitle(t), l, l.reportLine, func(colour screen.Palette) string {
		var claimed, others string
		for _, a := range l.Answers {
			switch {
			case a.Claimed && a.Verdict == held:
				claimed += fmt.Sprintf("%s in %s; %s struck while a record was being processed (%.0f s)%s\n",
					colour.Good(string(a.Claim)+": held"), screen.Plural(l.Runs, "run"), screen.Plural(l.Faults, "fault"), l.WallS, a.More)
			case a.Verdict == "no":
				others += fmt.Sprintf("%s: no, and not claimed%s\n", a.Claim, a.More)
			case a.Verdict != held || a.Claim == sim.SameState: // a few runs say little about the other claims
				others += fmt.Sprintf("%s: %s%s\n", a.Claim, a.Verdict, a.More)
			}
		}
		return claimed + others + holdingLines(l.Holdings[len(t.Found.Holdings):])
	})
}
