package exec

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/postgres"
	"github.com/hopcheck/hopcheck/sim/postgres/journal"
	"github.com/hopcheck/hopcheck/sim/postgres/server"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/rule/collect"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/protect"
)

// ReadRules returns the rules of --rule and --rule-command. It starts no server.
func ReadRules(paths, commands []string) ([]sim.Rule, error) {
	all := postgres.RuleFiles(paths...)
	for _, text := range commands {
		name, line, _ := strings.Cut(text, "=")
		if strings.TrimSpace(line) == "" {
			return nil, exit.Wrong("--rule-command %q: want NAME=COMMAND, such as 'balances add up=python check.py'", text)
		}
		r := rule.Command(strings.TrimSpace(name), line)
		r.At = "--rule-command"
		all = append(all, r)
	}
	if err := collect.Check(all); err != nil {
		return nil, exit.Wrong("%w", err)
	}
	return all, nil
}

// ruling is what one run has for the user's rules.
type ruling struct {
	sent collect.Sent
	// requests has those to web services, and kept the data of the last audit. Both are nil if no rule is checked.
	requests, kept *collect.Collector
	err            error // of the last check

	withoutProgram bool // the run only looks for blind rules
	// look replaces the check of the rules after the processes have ended. It may be nil.
	look  func(protect.End)
	ended bool
}

func (a *attempt) checksRules(w sim.World) bool {
	return len(a.config.Hop.Rules) > 0 && w.Input != nil && !a.isBaselineRun()
}

// checkRules returns the result of each rule, if the run has come to rest.
func (a *attempt) checkRules(ctx context.Context, h *model.History) (results []model.Event) {
	if a.rules.kept == nil || !a.base.profile().CanCheckRules(h) {
		return nil
	}
	defer a.place.Block("the rules", "They are checked after each run. Faster rules shorten this")()
	seen, err := a.forRules(ctx, h)
	switch {
	case err != nil:
	case a.rules.look != nil && a.rules.ended:
		whole := new(model.History)
		for _, e := range h.Events() { // a copy, because h gets further events
			whole.Append(e)
		}
		a.rules.look(protect.End{History: whole, Seen: seen, Undo: journal.Undo})
	default:
		results, err = collect.Judge(ctx, a.config.Hop.Rules, seen)
	}
	a.rules.err = a.withStatus(ctx, err)
	return results
}

// withStatus gives an error of the rules its exit status.
func (a *attempt) withStatus(ctx context.Context, err error) error {
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return campaign.ErrInterrupted
	case !errors.As(err, new(*rule.Mistake)), errors.Is(err, server.ErrUnavailable):
		return exit.Failed(fmt.Errorf("checking the rules: %w", err))
	case len(a.Schedule.Faults) > 0:
		return exit.Wrong("%w\nin a run in which the test %s", err, campaign.Describe(a.Schedule))
	}
	return exit.Wrong("%w", err)
}

// forRules returns what rules see of the run.
func (a *attempt) forRules(ctx context.Context, h *model.History) (*rule.Run, error) {
	seen, err := a.rules.kept.Run(h, a.rules.sent, *a.World.Rows)
	if err != nil {
		return nil, err
	}
	web, err := a.rules.requests.Run(new(model.History), collect.Sent{}, *a.World.Rows)
	if err != nil {
		return nil, err
	}
	seen.Requests, seen.Fakes = web.Requests, slices.DeleteFunc(seen.Fakes, a.ofOtherRun)
	seen.Shell = func(ctx context.Context, line string, stdin []byte) (rule.Exit, error) {
		command, err := a.shell("the command of a rule", line, false, seen.Variables())
		if err != nil {
			return rule.Exit{}, err
		}
		defer command.Close()
		return command.Exit(ctx, stdin)
	}
	return seen, a.others.Show(ctx, seen, func(table string) bool {
		return slices.ContainsFunc(a.config.Hop.Rules, func(r rule.Rule) bool { return r.Reads == nil || r.Reads(table) })
	})
}

// findUnprotected finds the rules that cannot see a loss, completes the baseline, and finds the writes that nothing protects.
func (t *Program) findUnprotected(ctx context.Context) error {
	f := t.Found()
	test := protect.Test{
		Runs: f.Runs, Delivery: f.Delivery, Holdings: f.Holdings, Procs: f.World.Procs(), Claimed: f.World.Properties,
		Questions: sim.QuestionsIn, Rules: t.Hop.Rules,
	}
	test.Play = func(withProgram bool, look func(protect.End)) error {
		a := &attempt{spec: policy.RunSpec{Schedule: noFaults}, rules: ruling{withoutProgram: !withProgram, look: look}}
		err := t.play(ctx, a, f.World)
		a.Forget()
		return err
	}
	blind, err := test.Blind(ctx)
	if err != nil {
		return err
	}
	t.learn(func(b *discovered) { b.found.SetBlind(blind) })
	t.setBaseline(f.Runs)
	protection := test.Find(ctx)
	t.learn(func(b *discovered) { b.found.SetUnprotected(protection.Unprotected, protection.Unknown) })
	return nil
}

// removeProgram lets a run end as soon as its input is in the topics.
func (a *attempt) removeProgram() {
	a.World.Processes, a.World.Drained, a.World.Rest = nil, nil, engine.Patience{}
	a.Traffic.Asks, a.AwaitsFetch, a.Next = nil, false, nil
}
