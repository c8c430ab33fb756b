package mysql

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/postgres/schema"

	"github.com/go-mysql-org/go-mysql/client"

	"github.com/hopcheck/hopcheck/sim/support/sqltext"
)

// home is the database with the schema. It gets the first name that the schema or a client uses, so that `shop`.`orders`
// works. After that, it stands for each database that does not exist.
type home struct {
	schema schema.Schema
	name   string
	named  bool
}

func quoted(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// create runs the schema in a new database. The binlog does not get its rows.
func (h *home) create(conn *client.Conn) error {
	if err := run(conn, "set sql_log_bin = 0", "set names utf8mb4", "create database "+quoted(h.name), "use "+quoted(h.name)); err != nil {
		return err
	}
	for _, s := range h.schema {
		err := run(conn, s.SQL)
		if found := unknownDatabase.FindStringSubmatch(fmt.Sprint(err)); found != nil { // in Docker, MYSQL_DATABASE has created it
			err = run(conn, "create database "+quoted(found[1]), "use "+quoted(found[1]), s.SQL)
		}
		if err != nil {
			return fmt.Errorf("%s:%d: %w", s.File, s.Line, err)
		}
	}
	if conn.IsInTransaction() {
		return fmt.Errorf("%s: the schema ends within a transaction: COMMIT is missing", h.schema[len(h.schema)-1].File)
	}
	used, err := query(conn, "select table_schema from information_schema.tables where "+ofProgram+" order by table_schema = database() desc limit 1")
	if err != nil || len(used) == 0 || used[0][0] == h.name {
		return err
	}
	unused := h.name
	h.name, h.named = used[0][0], true
	return dropIfEmpty(conn, unused)
}

var unknownDatabase = regexp.MustCompile(`^ERROR 1049 .*Unknown database '(.+)'$`)

func dropIfEmpty(conn *client.Conn, database string) error {
	if found, err := query(conn, "show tables from "+quoted(database)); err != nil || len(found) > 0 {
		return err
	}
	return run(conn, "drop database "+quoted(database))
}

// database is a [servers.Names].
func (s *server) database(name string) (ours string, err error) {
	err = s.with(func(conn *client.Conn) error {
		h := &s.home
		exists := name != "" && conn.UseDB(name) == nil
		switch ours = name; {
		case exists && (name == h.name || h.named || len(h.schema) == 0 || slices.Contains(sqltext.SystemDatabases, name)):
			h.named = h.named || name == h.name
			return nil
		case name == "" && !h.named:
			return nil
		case h.named:
			ours = h.name
			return nil
		case exists: // by CREATE DATABASE IF NOT EXISTS
			if err := dropIfEmpty(conn, name); err != nil || conn.UseDB(name) == nil {
				return err
			}
		}
		unused := h.name
		h.name, h.named = name, true
		return cmp.Or(run(conn, "set sql_log_bin = 0", "drop database "+quoted(unused)), h.create(conn))
	})
	return ours, err
}
