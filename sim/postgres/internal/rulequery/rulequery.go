// Package rulequery checks a rule that is an SQL query. The lists of a run are parameters of that query, so nothing is
// written to the database.
package rulequery

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/hopcheck/hopcheck/sim/postgres/schema"
	"github.com/hopcheck/hopcheck/sim/postgres/server"
	"github.com/hopcheck/hopcheck/sim/rule"
)

// Query is a statement that must return no rows.
type Query schema.Statement

// mostRows ends a query that joins everything with everything.
const mostRows = 100_000

// spareServer is for programs without a database. It ends with the process.
var spareServer = sync.OnceValues(func() (*server.Server, error) { return server.Start() })

// Check is [rule.Rule].Check.
func (q Query) Check(ctx context.Context, run *rule.Run) (bad []string, err error) {
	url := run.DatabaseURL
	if url == "" {
		s, err := spareServer()
		if err != nil {
			return nil, fmt.Errorf("a query needs PostgreSQL, and a Go function or a command does not: %w", err)
		}
		url = s.URL("postgres")
	}
	used := q.tablesOf(run)
	before, parameters, err := withTables(used)
	if err != nil {
		return nil, err
	}
	before += "select * from ("
	sql := fmt.Sprintf("%s%s\n) as bad_rows limit %d", before, strings.TrimRight(q.SQL, "; \t\n"), mostRows)
	result := idle.ask(ctx, url, sql, parameters)
	if refusal, ok := errors.AsType[*pgconn.PgError](result.Err); ok {
		return nil, q.mistake(refusal, len(before), run)
	}
	for _, row := range result.Rows {
		bad = append(bad, inWords(result.FieldDescriptions, row))
	}
	return bad, result.Err
}

var word = regexp.MustCompile(`\w+`)

// tablesOf returns the tables of a run that the query may read.
func (q Query) tablesOf(run *rule.Run) []rule.Table {
	words := word.FindAllString(strings.ToLower(q.SQL), -1)
	return slices.DeleteFunc(run.Tables(), func(t rule.Table) bool { return !slices.Contains(words, t.Name) })
}

// withTables returns a WITH clause for some tables, and its parameters.
func withTables(tables []rule.Table) (clause string, parameters [][]byte, err error) {
	for i, t := range tables {
		rows, err := json.Marshal(t.Rows)
		if err != nil {
			return "", nil, fmt.Errorf("table %s: %w", t.Name, err)
		}
		clause += fmt.Sprintf(", %s as materialized (select * from jsonb_to_recordset($%d::jsonb) as r(%s)) ", t.Name, i+1, t.Columns)
		parameters = append(parameters, escape.ReplaceAllFunc(rows, storable))
	}
	return strings.Replace(clause, ",", "with", 1), parameters, nil
}

// escape fits each escape of JSON. A pair of surrogates is one.
var escape = regexp.MustCompile(`(?i)\\ud[89ab]..\\ud[c-f]..|\\u....|\\.`)

// storable replaces the escapes that jsonb refuses: the character 0, and half of a pair of surrogates.
func storable(text []byte) []byte {
	if code := strings.ToLower(string(text)); code == `\u0000` || len(code) == len(`\ud800`) && code >= `\ud800` && code <= `\udfff` {
		return []byte(`\ufffd`)
	}
	return text
}

// inWords returns a row as "id=wallet-1 cents=692".
func inWords(columns []pgconn.FieldDescription, row [][]byte) string {
	values := make([]string, len(row))
	for i, value := range row {
		if values[i] = string(value); value == nil {
			values[i] = "null"
		}
		if name := columns[i].Name; name != "?column?" {
			values[i] = name + "=" + values[i]
		}
	}
	return strings.Join(values, " ")
}

// mistake returns the server's error with its line. So many characters of our own stand before the query.
func (q Query) mistake(refusal *pgconn.PgError, before int, run *rule.Run) error {
	const undefinedTable, undefinedColumn = "42P01", "42703"
	letters, text := []rune(q.SQL), refusal.Message
	line := q.Line + strings.Count(string(letters[:max(0, min(int(refusal.Position)-1-before, len(letters)))]), "\n")
	if refusal.Hint != "" {
		text += ". " + refusal.Hint
	}
	switch refusal.Code {
	case undefinedTable:
		text += "\nBeside the tables of the program, a rule has:" + listed(run.Tables())
	case undefinedColumn:
		text += listed(q.tablesOf(run))
	}
	return &rule.Mistake{At: fmt.Sprintf("%s:%d", q.File, line), Err: errors.New(text)}
}

func listed(tables []rule.Table) (lines string) {
	for _, t := range tables {
		lines += fmt.Sprintf("\n  %s (%s)", t.Name, t.Columns)
	}
	return lines
}
