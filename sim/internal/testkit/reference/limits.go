package reference

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/util/budget"
)

func limits(s *source, p *page) {
	p.text("# Lists of limits\n\n[The main limits](../explanations/limits.md) are on another page.")
	budgets(p)
	protocols(s, p)
	refusals(s, p)
	kafkaAPIs(s, p)
}

func budgets(p *page) {
	p.text("## Budgets\nA budget is a fixed limit that keeps a test from using up the machine. If a run exceeds one, the test ends with exit " +
		"status 3. If one of your sample records does, the status is 2.")
	rows := [][]string{{"Budget for", "It counts", "Size", "Added to the size"}}
	for _, b := range budget.All() {
		var more []string
		add := func(amount int64, per string) {
			if amount > 0 {
				more = append(more, b.Unit.Text(amount)+" for each "+per)
			}
		}
		add(b.PerInputRecord, "input record")
		add(b.PerInputByte, "byte of input")
		add(b.PerSecond, "second of the program's clock")
		rows = append(rows, []string{b.Name, b.Counts, b.Unit.Text(b.Size), strings.Join(more, ", ")})
	}
	p.table(rows)
	p.text("A test also stops if `--out`, the temporary folder or the folder of a database has less than %s of free space.",
		budget.Bytes.Text(budget.LeastFree))
}

func protocols(s *source, p *page) {
	serve := s.in("sim/internal/servers/serve")
	var names, schemes []string
	for _, protocol := range elements(serve.declared("protocols")) {
		names = append(names, serve.text(field(protocol, "Name")))
		schemes = append(schemes, serve.texts(field(protocol, "Schemes"))...)
	}
	p.text("## Servers that a test recognizes\nIf your program [calls a server](../explanations/reach.md) that the test does not have, "+
		"Hopcheck tells you which option to add. It recognizes these protocols: %s.", strings.Join(names, ", "))
	p.text("To inject faults into a database of your own, Hopcheck must find its URL in the program's variables or arguments. It recognizes "+
		"these schemes: %s.", code(schemes...))
}

func refusals(s *source, p *page) {
	hop := s.in(hopDir)
	var features []string
	for _, refusal := range nodes[*ast.CompositeLit](hop) {
		if refusal.Type == nil || types.ExprString(refusal.Type) != "Refusal" || len(refusal.Elts) != 2 {
			continue
		}
		_, fixed := refusal.Elts[0].(*ast.BasicLit)
		_, shared := refusal.Elts[1].(*ast.Ident) // the advice for an older command
		if fixed && !shared {
			features = append(features, hop.text(refusal.Elts[0]))
		}
	}
	p.text("## What `live run` refuses\n`live run` refuses a Go test that relies on one of these features, and says what to do instead: "+
		"Env.Call for writes, %s.", strings.Join(features, ", "))
}

func kafkaAPIs(s *source, p *page) {
	var apis []string
	for _, api := range elements(s.in("sim/internal/live/run/program").declared("apis")) {
		apis = append(apis, strings.TrimPrefix(types.ExprString(api), "kmsg."))
	}
	slices.Sort(apis)
	p.text("## Kafka APIs of `live exec`\nBesides the SASL login, only these APIs work: %s.", strings.Join(apis, ", "))
}
