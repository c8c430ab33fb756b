package secret

import (
	"slices"
	"strings"
)

// Log is [Text] for the output of a program. Each line keeps its number, even after a credential of several lines.
func Log(text string) string {
	for _, e := range entries() {
		if breaks := strings.Count(e.Text, "\n"); breaks > 0 && e.afterName == nil {
			text = strings.ReplaceAll(text, e.Text, stars+strings.Repeat("\n", breaks))
		}
	}
	return Text(text)
}

// signs are in most lines that have one of the forms, beside fieldWords. They are much faster to find.
var signs = []string{
	"pass", "cookie", "bearer", "://", "@tcp(", "accesskey", "privatekey", "accountkey", "_key", ".key", "-key", "user.info",
	"eyj", "k_live_", "k_test_", "ghp_", "gho_", "ghs_", "github_pat_", "glpat-", "xox",
}

// Line hides what has the form of a credential in a line of a log. A program may have read it from a file, so that
// this process does not know it.
func Line(line string) string {
	lower := strings.ToLower(line)
	if !Field(lower) && !slices.ContainsFunc(signs, func(sign string) bool { return strings.Contains(lower, sign) }) {
		return line
	}
	return Command(line)[0]
}
