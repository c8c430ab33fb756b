package schema

import (
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/hopcheck/hopcheck/sim/support/sqltext"
)

var (
	// These comments of goose, sql-migrate, dbmate, node-pg-migrate and tern begin the two parts of a migration.
	up   = regexp.MustCompile(`(?i)^--\s*(\+goose +up|\+migrate +up|migrate:up|up migration)\b`)
	down = regexp.MustCompile(`(?i)^--+\s*(\+goose +down|\+migrate +down|migrate:down|down migration|create above / drop below)\b`)

	// ofServer fits the shape of statements that are left out. A newer pg_dump sets a timeout that older servers lack.
	ofServer = regexp.MustCompile(`^((create|alter|drop|comment on) (role|user|group|database|policy|subscription|tablespace|system)|` +
		`grant|revoke|alter default privileges|set (role|session authorization|transaction_timeout|default_tablespace)|` +
		`(reassign|drop) owned|alter [^,(]*(\(.*\))? owner to)\b`)
	owned     = regexp.MustCompile(`(?is)^(create\s+schema\s+(?:if\s+not\s+exists\s+)?\S+)\s+authorization\s+[^\s;]+`)
	harmless  = regexp.MustCompile(`^\\(restrict|unrestrict|c|connect|echo|timing|set ON_ERROR_STOP)\b`)
	fromStdin = regexp.MustCompile(`^copy .*\bfrom stdin\b`)
)

// Text returns the statements of one file with this name. Of a migration, it takes the part that goes up.
func Text(name, sql string) (all Schema, err error) {
	if sql, err = upwards(name, sql); err != nil {
		return nil, err
	}
	line, counted := 1, 0
	for s, ok := sqltext.Next(sql, 0); ok; s, ok = sqltext.Next(sql, s.To) {
		line, counted = line+strings.Count(sql[counted:s.From], "\n"), s.From
		one := Statement{File: name, Line: line, SQL: owned.ReplaceAllString(sql[s.From:s.To], "$1")}
		switch shape := s.Shape(); {
		case ofServer.MatchString(shape), harmless.MatchString(one.SQL):
			continue
		case shape == `\`:
			return nil, fmt.Errorf("%s:%d: %q is a command of psql, not SQL. Name each file that it would include",
				name, line, strings.Fields(one.SQL)[0])
		case fromStdin.MatchString(shape):
			end := strings.Index(sql[s.To:], "\n\\.\n")
			if end < 0 {
				return nil, fmt.Errorf(`%s:%d: the rows of this COPY have no end (a line \.): the file may be cut off`, name, line)
			}
			_, rows, _ := strings.Cut(sql[s.To:s.To+end+1], "\n")
			one.Rows, s.To = &rows, s.To+end+len("\n\\.\n")
		}
		all = append(all, one)
	}
	return all, nil
}

// upwards returns a file with plain line ends, and with empty lines for the part that undoes a migration.
func upwards(name, sql string) (string, error) {
	if strings.HasPrefix(sql, "PGDMP") {
		return "", fmt.Errorf("%s is an archive of pg_dump. Turn it into SQL: pg_restore --file schema.sql %[1]s", name)
	}
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(sql, "\ufeff")), "\n")
	undoes := false
	for i, line := range lines {
		if !utf8.ValidString(line) || strings.Contains(line, "\x00") {
			return "", fmt.Errorf("%s:%d: this is not text in UTF-8", name, i+1)
		}
		if undoes = down.MatchString(line) || undoes && !up.MatchString(line); undoes {
			lines[i] = ""
		}
	}
	return strings.Join(lines, "\n") + "\n", nil
}
