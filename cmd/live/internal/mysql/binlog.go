package mysql

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/go-mysql-org/go-mysql/client"
	wire "github.com/go-mysql-org/go-mysql/mysql"
	"github.com/go-mysql-org/go-mysql/replication"
	"github.com/google/uuid"

	"github.com/hopcheck/hopcheck/cmd/live/internal/mysql/proxy"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/support/tables"
)

// binlog begins the names of its files. copies is the database into which the test copies tables.
const binlog, copies = "binlog", "_hopcheck"

// write is one committed change of a row. If it has no row before and none after, it has emptied the table.
type write struct {
	name          name
	mark          string
	before, after map[string]any
}

// written returns the committed writes since the server's start, and the other rows of the written tables: see
// [model.RowVersion]. The program may still run.
//
// The binlog lacks the first rows of a table, and what ON DELETE CASCADE does. So the test copies each written table, and
// reads the copy from the binlog too. That gives all rows in one form.
func (s *server) written(reader *rows.Reader) ([]model.Event, error) {
	log := tables.NewLog(model.SQL, reader)
	err := s.with(func(conn *client.Conn) error {
		early, logErr := s.readBinlog()
		c, err := readCatalog(conn)
		if err := cmp.Or(logErr, err, c.readKeys(conn, early)); err != nil {
			return err
		}
		maps.DeleteFunc(c, func(_ name, t *table) bool { return t.sequence() || tables.Bookkeeping(t.Name) })
		copied, err := c.copyWritten(conn, early)
		if err != nil {
			return err
		}
		all, err := s.readBinlog()
		if err != nil {
			return err
		}
		for _, w := range all {
			if t := c[w.name]; slices.Contains(copied, w.name) {
				log.Apply(&t.Table, w.mark, t.text(w.before), t.text(w.after))
			}
		}
		for i, n := range copied {
			log.Become(&c[n].Table, "", c[n].lastRows(n, copyName(i), all[len(early):]))
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("reading the tables of MySQL: %w", err)
	}
	return log.Events, nil
}

func copyName(i int) name { return name{copies, fmt.Sprint("t", i)} }

// copyWritten copies each table that has a write, and returns their names. It waits for no lock of a row.
func (c catalog) copyWritten(conn *client.Conn, writes []write) (copied []name, err error) {
	statements := []string{"set session transaction isolation level read committed", "set sql_mode = ''", "create database " + copies}
	for _, w := range writes {
		if c[w.name] != nil && !slices.Contains(copied, w.name) {
			statements = append(statements, fmt.Sprintf("create table %s as select * from %s", copyName(len(copied)), w.name))
			copied = append(copied, w.name)
		}
	}
	return copied, cmp.Or(run(conn, statements...), run(conn, "drop database "+copies))
}

// lastRows returns the rows of a table's copy. It adds the writes that came while it was made, unless it has them.
func (t *table) lastRows(own, copied name, late []write) (all []string) {
	for _, w := range late {
		if w.name == copied {
			all = append(all, t.text(w.after))
		}
	}
	for _, w := range late {
		if w.name != own {
			continue
		}
		if i := slices.Index(all, t.text(w.before)); i >= 0 {
			all = slices.Delete(all, i, i+1)
		}
		if after := t.text(w.after); after != "" && !slices.Contains(all, after) {
			all = append(all, after)
		}
	}
	return all
}

// text returns a row as JSON, and "" for nil.
func (t *table) text(row map[string]any) string {
	if row == nil {
		return ""
	}
	maps.DeleteFunc(row, func(name string, _ any) bool { return t.column(name).name == "" })
	text, _ := json.Marshal(row) // valueOf returns only what JSON has
	return string(text)
}

var truncates = regexp.MustCompile("(?i)\\*/truncate(?:\\s+table)?\\s+(?:`?([^`.\\s]+)`?\\.)?`?([^`;\\s]+)")

// readBinlog returns the writes of all whole transactions, in the order of their commits.
func (s *server) readBinlog() (all []write, err error) {
	mark, whole := "", 0
	markIn := func(sql []byte) {
		if mark = ""; proxy.Mark.Match(sql) {
			mark = string(proxy.Mark.FindSubmatch(sql)[1])
		}
	}
	err = s.eachEvent(func(event replication.Event) {
		switch e := event.(type) {
		case *replication.RowsQueryEvent:
			markIn(e.Query)
		case *replication.MariadbAnnotateRowsEvent:
			markIn(e.Query)
		case *replication.RowsEvent:
			all = append(all, writesIn(e, mark)...)
		case *replication.QueryEvent:
			markIn(e.Query)
			if found := truncates.FindStringSubmatch(string(e.Query)); found != nil {
				all = append(all, write{name: name{cmp.Or(found[1], string(e.Schema)), found[2]}, mark: mark})
			}
			whole = len(all)
		case *replication.XIDEvent:
			whole = len(all)
		}
	})
	return all[:whole], err
}

// eachEvent leaves out an event that the server is just writing.
func (s *server) eachEvent(yield func(replication.Event)) error {
	const sizeAt = 9
	files, _ := filepath.Glob(filepath.Join(s.process.Path, binlog+".0*")) // the pattern is valid
	parser := replication.NewBinlogParser()
	if parser.SetTimestampStringLocation(time.UTC); s.mariaDB {
		parser.SetFlavor(wire.MariaDBFlavor)
	}
	for _, file := range files {
		rest, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		for rest = bytes.TrimPrefix(rest, replication.BinLogFileHeader); len(rest) >= replication.EventHeaderSize; {
			size := int(binary.LittleEndian.Uint32(rest[sizeAt:]))
			if size > len(rest) {
				break
			}
			e, err := parser.Parse(rest[:size])
			if err != nil {
				return err
			}
			yield(e.Event)
			rest = rest[size:]
		}
	}
	return nil
}

func writesIn(e *replication.RowsEvent, mark string) (all []write) {
	w := write{name: name{string(e.Table.Schema), string(e.Table.Table)}, mark: mark}
	for i, values := range e.Rows {
		row := make(map[string]any)
		for column, name := range e.Table.ColumnNameString() {
			row[name] = valueOf(e.Table, column, values[column])
		}
		switch kind := e.Type(); {
		case kind == replication.EnumRowsEventTypeUpdate && i%2 == 0:
			w.before = row
			continue
		case kind == replication.EnumRowsEventTypeDelete:
			w.before = row
		default:
			w.after = row
		}
		all = append(all, w)
	}
	return all
}

// valueOf returns a value as the JSON of PostgreSQL has it.
func valueOf(t *replication.TableMapEvent, column int, value any) any {
	if n, ok := value.(int64); ok && n > 0 && t.IsEnumColumn(column) {
		return t.EnumStrValueMap()[column][n-1]
	}
	if data, ok := value.([]byte); ok {
		value = string(data)
	}
	text, ok := value.(string)
	switch kind := t.ColumnType[column]; {
	case !ok:
		return value
	case (kind == wire.MYSQL_TYPE_NEWDECIMAL || kind == wire.MYSQL_TYPE_JSON) && json.Valid([]byte(text)):
		return json.RawMessage(text)
	case kind == wire.MYSQL_TYPE_DATETIME2 || kind == wire.MYSQL_TYPE_TIMESTAMP2:
		return strings.Replace(text, " ", "T", 1)
	case t.CollationMap()[column] == binaryCollation:
		return ofBytes([]byte(text), kind == wire.MYSQL_TYPE_STRING && int(t.ColumnMeta[column]&0xff) == len(uuid.Nil))
	}
	return text
}

const binaryCollation = 63

// ofBytes returns bytes as text. In the binlog, a UUID lacks the zeros at its end.
func ofBytes(data []byte, isUUID bool) string {
	if !isUUID {
		return fmt.Sprintf(`\x%x`, data)
	}
	var id uuid.UUID
	copy(id[:], data)
	return id.String()
}
