// Package script makes a shell script fail if any of its commands does. `set -e` is not enough for that: it goes on after the
// left side of && or of a pipe has failed, and the sh of Debian has no pipefail.
package script

import (
	"cmp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// preface has one line, so that the errors of the shell keep their line numbers. hopcheck_pipe gets the status of its left side
// through descriptor 8. Status 141 is SIGPIPE, as in `yes | installer`: the right side has read all that it needs.
const preface = `set -e; hopcheck_return() { return "$1"; }; hopcheck_pipe() { { hopcheck_status=$( ` +
	`{ (trap 'echo $? >&8' EXIT; (hopcheck_left "$@") 8>&- 9>&-) | hopcheck_right "$@" >&9 8>&- 9>&-; } 8>&1 ); } 9>&1; ` +
	`set -- $?; case $hopcheck_status in 0 | 141 | "") return "$1"; esac; return "$hopcheck_status"; }; `

// Strict returns a script for `sh -c` that ends at the first command that fails, with its status. A condition may fail, and so
// may a command before || or after `set +e`.
func Strict(text string) string {
	file, err := syntax.NewParser().Parse(strings.NewReader(text), "")
	if err != nil { // the shell reports the mistake
		return "set -e; " + text
	}
	if len(file.Stmts) == 0 {
		return text
	}
	if len(file.Stmts) == 1 {
		if _, simple := file.Stmts[0].Cmd.(*syntax.CallExpr); simple {
			return text
		}
	}
	r := rewriter{conditions: make(map[*syntax.Stmt]bool), inner: make(map[*syntax.Stmt]bool)}
	syntax.Walk(file, r.visit)
	// Of two edits at one offset, the inner statement opens last and closes first.
	slices.Reverse(r.closing)
	edits := append(r.closing, r.opening...)
	slices.SortStableFunc(edits, func(a, b edit) int { return cmp.Compare(a.at, b.at) })
	for _, e := range slices.Backward(edits) {
		text = text[:e.at] + e.text + text[e.at+e.replaces:]
	}
	return preface + text
}

// Advice returns a line for the end of the error of a script, or "" if it has only one command.
func Advice(text string) string {
	if Strict(text) == text {
		return ""
	}
	return "\nEach command of this script must succeed. After one that may fail, write `|| true`"
}

// edit puts a text in the place of some bytes.
type edit struct {
	at, replaces uint
	text         string
}

type rewriter struct {
	opening, closing []edit
	// conditions are the statements after if and while, and inner those beside an operator.
	conditions, inner map[*syntax.Stmt]bool
}

func (r *rewriter) visit(node syntax.Node) bool {
	var conditions []*syntax.Stmt
	switch n := node.(type) {
	case *syntax.Word: // $(...) is a value
		return false
	case *syntax.IfClause:
		conditions = n.Cond
	case *syntax.WhileClause:
		conditions = n.Cond
	case *syntax.Stmt:
		if r.conditions[n] || n.Negated || n.Background {
			return false
		}
		if both, ok := n.Cmd.(*syntax.BinaryCmd); ok {
			r.rewrite(n, both)
		}
	}
	for _, s := range conditions {
		r.conditions[s] = true
	}
	return true
}

// rewrite makes `set -e` see the failure of the left side of an operator. The sides of a pipe become functions, because
// the text of a here-document cannot follow after $(...).
func (r *rewriter) rewrite(s *syntax.Stmt, both *syntax.BinaryCmd) {
	r.inner[both.X], r.inner[both.Y] = true, true
	switch {
	case both.Op == syntax.Pipe:
		r.opening = append(r.opening, edit{s.Pos().Offset(), 0, " { hopcheck_left() { "},
			edit{both.OpPos.Offset(), 1, "; }; hopcheck_right() { "})
		r.closing = append(r.closing, edit{end(s), 0, `; }; hopcheck_pipe "$@"; }`})
	case both.Op == syntax.AndStmt && !r.inner[s]:
		if first := afterTests(both); first != both.Y {
			r.opening = append(r.opening, edit{first.Pos().Offset(), 0, " { "})
			r.closing = append(r.closing, edit{end(s), 0, " || hopcheck_return $?; }"})
		}
	}
}

// afterTests returns where the work of a list with && begins. `[ -f x ] && make` is a short form of if.
func afterTests(list *syntax.BinaryCmd) *syntax.Stmt {
	if isTest(list.X) {
		return list.Y
	}
	if left, ok := list.X.Cmd.(*syntax.BinaryCmd); ok && left.Op == syntax.AndStmt {
		return afterTests(left)
	}
	return list.X
}

// isTest reports whether a statement only asks a question.
func isTest(s *syntax.Stmt) bool {
	switch c := s.Cmd.(type) {
	case *syntax.TestClause:
		return true
	case *syntax.BinaryCmd:
		return s.Negated || isTest(c.X) && isTest(c.Y)
	case *syntax.CallExpr:
		return s.Negated || len(c.Args) > 1 && (slices.Contains([]string{"[", "test", "which", "type", "grep"}, c.Args[0].Lit()) ||
			c.Args[0].Lit() == "command" && c.Args[1].Lit() == "-v")
	}
	return s.Negated
}

// end returns the offset after the last word of a statement, which is before its semicolon and its here-documents.
func end(s *syntax.Stmt) (at uint) {
	if both, ok := s.Cmd.(*syntax.BinaryCmd); ok {
		return end(both.Y)
	} else if s.Cmd != nil {
		at = s.Cmd.End().Offset()
	}
	for _, redirect := range s.Redirs {
		at = max(at, redirect.Word.End().Offset())
	}
	return at
}
