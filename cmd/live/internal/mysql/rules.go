package mysql

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/go-mysql-org/go-mysql/client"
	wire "github.com/go-mysql-org/go-mysql/mysql"
	"github.com/google/uuid"

	"github.com/hopcheck/hopcheck/sim/rule"
)

// forRules returns all tables and views, as of one moment.
func (s *server) forRules(context.Context) (all []rule.Table, err error) {
	err = s.with(func(conn *client.Conn) error {
		c, err := readCatalog(conn)
		if err := cmp.Or(err, run(conn, "start transaction with consistent snapshot")); err != nil {
			return err
		}
		for n, t := range c {
			result, err := conn.Execute("select * from " + n.String())
			if err != nil {
				return fmt.Errorf("reading %s: %w", n, err)
			}
			all = append(all, forRule(t.Name, result.Resultset))
		}
		return nil
	})
	slices.SortFunc(all, func(a, b rule.Table) int { return cmp.Compare(a.Name, b.Name) })
	return all, err
}

func forRule(name string, result *wire.Resultset) rule.Table {
	var columns []string
	for _, f := range result.Fields {
		columns = append(columns, fmt.Sprintf("%q %s", bytes.ToLower(f.Name), typeOf(f)))
	}
	t := rule.Table{Name: name, Columns: strings.Join(columns, ", "), Rows: []any{}}
	for _, values := range result.Values {
		row := make(map[string]any)
		for i, f := range result.Fields {
			row[strings.ToLower(string(f.Name))] = inRule(f, values[i].Value())
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// typeOf returns the type of a column in PostgreSQL, which runs the rules.
func typeOf(f *wire.Field) string {
	switch f.Type {
	case wire.MYSQL_TYPE_TINY, wire.MYSQL_TYPE_SHORT, wire.MYSQL_TYPE_INT24, wire.MYSQL_TYPE_LONG, wire.MYSQL_TYPE_LONGLONG,
		wire.MYSQL_TYPE_FLOAT, wire.MYSQL_TYPE_DOUBLE, wire.MYSQL_TYPE_NEWDECIMAL, wire.MYSQL_TYPE_YEAR, wire.MYSQL_TYPE_BIT:
		return "numeric"
	case wire.MYSQL_TYPE_DATE, wire.MYSQL_TYPE_DATETIME, wire.MYSQL_TYPE_TIMESTAMP:
		return "timestamp"
	case wire.MYSQL_TYPE_JSON:
		return "jsonb"
	}
	return "text"
}

func inRule(f *wire.Field, value any) any {
	data, isText := value.([]byte)
	switch kind := typeOf(f); {
	case !isText:
		return value
	case f.Type == wire.MYSQL_TYPE_BIT:
		return wire.BFixedLengthInt(data)
	case (kind == "numeric" || kind == "jsonb") && json.Valid(data):
		return json.RawMessage(data)
	case kind == "timestamp" && bytes.HasPrefix(data, []byte("0000")):
		return nil
	case kind == "text" && f.Charset == binaryCollation && f.Type != wire.MYSQL_TYPE_TIME:
		return ofBytes(data, int(f.ColumnLength) == len(uuid.Nil))
	}
	return string(data)
}
