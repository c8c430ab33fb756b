package cli

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/explain/report"
	"github.com/hopcheck/hopcheck/sim/internal/live/exec"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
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
	// Clock is "jumping", or "real" with a reason.
	Clock        string `json:"clock"`
	WhyRealClock string `json:"why_real_clock,omitempty"`
	// Holdings are the sinks after the run that broke a claim, or else without faults.
	Holdings []props.Holding `json:"holdings,omitempty"`
	Unless   string          `json:"unless,omitempty"` // the flag that corrects an inference on which the verdict rests
	// Unfinished says why the run that broke a claim has not processed all records.
	Unfinished []string `json:"unfinished,omitempty"`

	witnesses map[string]string // of each claim that is broken, here or in Problems
}

func execLineOf(t *exec.Program, out *runner.Outcome) execLine {
	l := execLine{reportLine: reportOf("exec", out, flagsFor, reportPage(t)), Topic: t.DiscoveredHop().Topic, Group: t.DiscoveredHop().Group}
	if l.Holdings = t.DiscoveredHop().Holdings; out.InHand != nil { // the campaign has begun
		l.Holdings, l.Kills, l.Faults = out.Conclusion.Holdings, out.InHand.Kills, out.InHand.Faults
	}
	l.Isolation, l.Outside = string(t.Start.Isolation), t.Start.Guard.Outside()
	if l.Clock, l.WhyRealClock = realClock, t.Start.WhyRealClock; clock.Jumps() {
		l.Clock, l.ClockS = jumpingClock, milli(l.WallS+t.TotalClockJumpTime().Seconds())
	}
	for _, sink := range t.DiscoveredHop().SinksWithoutPaths() { // scripts know the lines of --sink as objects
		l.Sinks = append(l.Sinks, strings.Replace(sink, exec.PrintedSink, "objects", 1))
	}
	return l
}

func execTitle(t *exec.Program) string {
	if t.DiscoveredHop().Topic == "" {
		return "live exec"
	}
	if d := t.DiscoveredHop().Delivery; d.Rest > 0 {
		return "live exec: " + cmp.Or(d.Request, strings.Join(d.Topics(), ", "))
	}
	return fmt.Sprintf("live exec: %s (group %s)", strings.Join(t.DiscoveredHop().Topics(), ", "), t.DiscoveredHop().GroupNames())
}

// sinkList names some sinks after the word "writes".
func sinkList(sinks []string) string {
	var names []string
	for _, sink := range sinks {
		if kind, _, _ := strings.Cut(sink, " "); kind == "keys" || kind == "channel" {
			sink = "Redis " + sink
		}
		names = append(names, sink)
	}
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}

// plainWords replaces terms of the simulation in a text with those of the command line.
func plainWords(t *exec.Program, text string) string {
	if t.Hop.Replicas == 1 {
		text = strings.NewReplacer(". program/0", ". The program", "program/0", "the program").Replace(text)
	}
	return text
}

// brokenClaim returns which guarantee a program does not give if it breaks a property.
func brokenClaim(t *exec.Program, property string) string {
	switch c := t.DiscoveredHop().ClaimOf(property); {
	case c == "":
		return "processes all records" // it is stuck
	case c == claims.AtMostOnce && !slices.Contains(t.Hop.Claims, c):
		return string(claims.ExactlyOnce)
	default:
		return string(c)
	}
}

// witnessesOf returns what shows that a claim is broken, for each such claim.
func witnessesOf(t *exec.Program, out *runner.Outcome) map[string]string {
	all := make(map[string]string)
	add := func(property, witness string) {
		claim := brokenClaim(t, property)
		all[claim] = cmp.Or(all[claim], plainWords(t, witness))
	}
	for _, b := range slices.Concat(out.Failure.Broken, out.Failure.Result.Broken) {
		add(b.Property, b.Witness)
	}
	for _, p := range out.Problems {
		for _, property := range p.Broken {
			add(property, p.Witnesses[property])
		}
	}
	return all
}

// caught prints how a run breaks a claim.
func (p *program) caught(t *exec.Program, out *runner.Outcome, l execLine, again []string) error {
	if out.Runs == 0 {
		l.schedule = ""
	}
	l.replay = replayer{before: p.pasteable(again)}
	if fileHidesSecret := p.commandIsInFile && !slices.Equal(secret.Command(t.Command...), t.Command); t.Members == nil && !fileHidesSecret {
		l.replay.after = " -- " + p.pasteable(t.Command)
	}
	l.Again = l.replay.of(l.schedule)
	l.Witness = plainWords(t, l.Witness)
	l.witnesses = witnessesOf(t, out)
	for i, name := range l.Broken {
		l.Broken[i] = brokenClaim(t, name)
	}
	for i, problem := range l.Problems {
		var claims []string
		for _, name := range problem.Broken {
			if claim := brokenClaim(t, name); !slices.Contains(claims, claim) {
				claims = append(claims, claim)
			}
		}
		l.Problems[i].Broken, l.Problems[i].Witness = claims, plainWords(t, problem.Witness)
	}
	l.Unfinished = exec.ExplainUncommittedRecords(t.DiscoveredHop(), out.Failure.Result.History)
	if c := out.Failure.Broken[0].Unless; c != nil {
		l.Unless = flagsFor([]props.Correction{*c})
	}
	return p.report(out, words{title: execTitle(t), verdict: l.Broken[0] + ": no", seen: l.Unfinished}, l, l.reportLine)
}

// reportExec prints the conclusion of a campaign. again is the command line without the program.
func (p *program) reportExec(t *exec.Program, out *runner.Outcome, again []string) error {
	l := execLineOf(t, out)
	if out.Failure != nil {
		return p.caught(t, out, l, again)
	}
	for i, a := range l.Answers {
		l.Answers[i].More = plainWords(t, a.More)
	}
	return p.report(out, words{title: execTitle(t), faults: l.Faults}, l, l.reportLine)
}

// reportPage returns the path of the page with the result.
func reportPage(t *exec.Program) string {
	return ownPath(filepath.Join(t.Out, "report.html"), report.Mark)
}
