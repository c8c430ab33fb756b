package cli

import (
	"strings"

	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/sim"
	queries "github.com/hopcheck/hopcheck/sim/postgres"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/rule/collect"
)

// ruleFlags are the flags for [sim.Hop].Rules.
type ruleFlags struct{ paths, commands []string }

func (f *ruleFlags) declare(fl *pflag.FlagSet) {
	fl.StringArrayVar(&f.paths, "rule", nil, "`file` with an SQL query that must return no rows at the end of each run, or a "+
		"folder of such files. Can be repeated")
	fl.StringArrayVar(&f.commands, "rule-command", nil, "a rule as `NAME=COMMAND`: the shell command gets each run as JSON lines, "+
		"and has status 1 if the rule is broken. Can be repeated")
}

// apply gives the hop its rules.
func (f *ruleFlags) apply(hop *sim.Hop) error {
	hop.Rules = queries.RuleFiles(f.paths...)
	for _, text := range f.commands {
		name, line, _ := strings.Cut(text, "=")
		if strings.TrimSpace(line) == "" {
			return exit.Wrong("--rule-command %s: want NAME=COMMAND, such as 'balances add up=python check.py'", shell(text))
		}
		r := rule.Command(strings.TrimSpace(name), line)
		r.At = "--rule-command"
		hop.Rules = append(hop.Rules, r)
	}
	if err := collect.Check(hop.Rules); err != nil { // before any server starts
		return exit.Wrong("%w", err)
	}
	return nil
}

// statedClaims returns the claims and the names of the rules of a hop.
func statedClaims(hop sim.Hop) (all []sim.Claim) {
	for _, r := range hop.Rules {
		all = append(all, sim.Claim(r.Name))
	}
	return append(all, hop.Claims...)
}
