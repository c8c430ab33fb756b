package reference

import "github.com/hopcheck/hopcheck/props"

func guesses(_ *source, p *page) {
	p.text("# Guesses about your output\n\nHopcheck learns the right output from runs without faults, called [the " +
		"baseline](../explanations/judge.md#the-baseline). For that, it makes guesses about each sink: a topic, table or other place where your " +
		"program writes. You can [correct a wrong guess](../guides/verdicts.md#statements) with a flag or a Go field. The tables below name that field.")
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
	p.text("## Guesses with a question\nThese guesses are less safe. If a run would pass only because of one, the test [prints a " +
		"question](../guides/verdicts.md#questions), and does not pass until you answer.")
	p.table(asked)
}
