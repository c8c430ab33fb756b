package reference

import "github.com/hopcheck/hopcheck/props"

func guesses(_ *source, p *page) {
	p.text("# Guesses of the judge\n\nHopcheck makes these guesses from [the baseline](../explanations/judge.md#the-baseline), its runs without faults. " +
		"The last column names the Go field that overrides a guess. Most fields also have [a flag](../guides/verdicts.md#statements). " +
		"`Role` says whether a sink has results (the default), has dead letters, or is ignored.")
	assumed := [][]string{{"If", "Then", "Override"}}
	asked := [][]string{{"If", "Then", "Override"}}
	for _, g := range props.Guesses() {
		if row := []string{g.If, g.Then, g.Override}; g.Asks {
			asked = append(asked, row)
		} else {
			assumed = append(assumed, row)
		}
	}
	p.text("## Guesses without a question")
	p.table(assumed)
	p.text("## Guesses with a question\nIf a run is correct only under one of these guesses, the test [asks you](../guides/verdicts.md#questions).")
	p.table(asked)
}
