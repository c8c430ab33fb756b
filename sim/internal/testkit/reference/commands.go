package reference

import (
	"go/ast"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// listed is a line in the list of commands of a help text.
var listed = regexp.MustCompile(`(?m)^  ([a-z]+)  +([A-Z].*)$`)

func commands(s *source, p *page) {
	p.text("# Commands\n\nEach command prints its flags and examples with `--help`, as in `live audit --help`. " +
		"See also [the exit statuses](../guides/ci.md#exit-status).")

	p.text("## live\n`live` tests real processes, and audits real data. [The flags of `live exec`](options.md) have their own page.")
	p.table(commandsIn(s.run(filepath.Join(s.bin, "live"), "--help")))

	p.text("## simrun\nFor your own Go program, you need `init` and `test`. Most other commands work on " +
		"[the five example programs](../explanations/hops.md).")
	p.table(commandsIn(s.run(filepath.Join(s.bin, "simulator"), "help")))

	goTestFlags(s, p)
	auditReasons(s, p)
}

// commandsIn returns a table of the commands that a help text lists.
func commandsIn(help string) [][]string {
	rows := [][]string{{"Command", "Purpose"}}
	for _, m := range listed.FindAllStringSubmatch(help, -1) {
		if m[1] != "help" && m[1] != "version" {
			rows = append(rows, []string{code(m[1]), m[2]})
		}
	}
	return rows
}

func goTestFlags(s *source, p *page) {
	check := s.in("sim/internal/drive/check")
	p.text("## go test\n`go doc github.com/hopcheck/hopcheck/sim Hop` describes the fields of a Go test. " +
		"Write these flags after the package, as in `go test . -hopcheck.seed 2`:")
	rows := [][]string{{"Flag", "Meaning"}}
	for _, call := range nodes[*ast.CallExpr](check) {
		name := slices.IndexFunc(call.Args, func(e ast.Expr) bool { return strings.HasPrefix(types.ExprString(e), `"hopcheck.`) })
		if name >= 0 && strings.HasPrefix(types.ExprString(call.Fun), "flag.") {
			rows = append(rows, []string{code("-" + check.text(call.Args[name])), check.text(call.Args[len(call.Args)-1])})
		}
	}
	p.table(rows)
}

// auditWords stand for what an audit fills into its reasons.
var auditWords = strings.NewReplacer("{to}", "the output", "{from}", "the input", "{id}", "ID", "{branch}", "a branch of a table",
	"; {hint}", "", ": {effect}", "", ": {record}", "")

func auditReasons(s *source, p *page) {
	cli := s.in("sim/internal/live/cli")
	var harmless []string
	rows := [][]string{{"Reason", "The records"}}
	for _, reason := range elements(cli.declared("reasons")) {
		fields := elements(reason)
		name := cli.text(fields[2])
		if types.ExprString(fields[1]) == "true" {
			harmless = append(harmless, name)
		}
		rows = append(rows, []string{code(name), auditWords.Replace(cli.text(fields[3]))})
	}
	p.text("## Reasons of an audit\nSometimes `live audit` cannot say whether a record is lost. With `--json`, the field `reasons` counts "+
		"such records. The audit can pass with %s. All other reasons leave it undecided.", code(harmless...))
	p.table(rows)
}
