package rulequery

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/sim/rule"
)

// prefix gives each table of a run a second name, for programs that have a table with the first one.
const prefix = "hopcheck_"

var word = regexp.MustCompile(`\w+`)

// tablesOf returns the tables of a run that the query may read, under the names that it uses. They never hide a table
// of the program.
func (q Query) tablesOf(ctx context.Context, url string, run *rule.Run) (used []rule.Table, err error) {
	words := word.FindAllString(strings.ToLower(q.SQL), -1)
	for _, t := range slices.Concat(run.Stored, run.Tables()) {
		for _, name := range []string{t.Name, prefix + t.Name} {
			named := slices.Contains(words, name) || strings.Contains(q.SQL, `"`+name+`"`)
			if !named || slices.ContainsFunc(used, func(u rule.Table) bool { return u.Name == name }) {
				continue
			}
			own := idle.ask(ctx, url, "select 1 where to_regclass($1) is not null", [][]byte{[]byte(strconv.Quote(name))})
			if own.Err != nil {
				return nil, own.Err
			}
			if t.Name = name; len(own.Rows) == 0 {
				used = append(used, t)
			}
		}
	}
	return used, nil
}

// withTables returns a WITH clause for some tables, and its parameters.
func withTables(tables []rule.Table) (clause string, parameters [][]byte, err error) {
	for i, t := range tables {
		rows, err := json.Marshal(t.Rows)
		if err != nil {
			return "", nil, fmt.Errorf("table %s: %w", t.Name, err)
		}
		clause += fmt.Sprintf(", %q as materialized (select * from jsonb_to_recordset($%d::jsonb) as r(%s)) ", t.Name, i+1, t.Columns)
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
