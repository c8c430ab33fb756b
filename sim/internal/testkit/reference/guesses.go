package reference

import "github.com/hopcheck/hopcheck/props"

func guesses(_ *source, p *page) {
	p.text("# Guesses of the judge\n\nHopcheck makes these guesses about [your program's output](../explanations/judge.md#the-baseline). " +
		"To override one, use [the statement](../guides/verdicts.md#statements) in its row. " +
		"A sink holds results unless a guess gives it another role.")
	assumed := [][]string{{"If", "Then", "Statement"}}
	asked := [][]string{{"If", "Then", "Statement"}}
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
