package compare

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/hopcheck/hopcheck/sim/decode"
	_ "github.com/hopcheck/hopcheck/sim/decode/avro" // registers the format
	_ "github.com/hopcheck/hopcheck/sim/decode/parquet"
)

// row is the text of a JSON value, or the fields of another format. JSON stays text, because it is many times
// faster to find one field than to parse all.
type row struct {
	json   []byte
	fields map[string]any
}

// eachRow calls each with the rows in data. They may lack other fields than the named ones.
func eachRow(d decode.Decoder, name string, data []byte, fields []string, each func(row) error) error {
	err := d.Scan(name, data, decode.Query{Fields: fields, Raw: true}, func(value any) (err error) {
		switch v := value.(type) {
		case map[string]any:
			return each(row{fields: v})
		case json.RawMessage:
			if v[0] != '[' {
				return each(row{json: v})
			}
			gjson.ParseBytes(v).ForEach(func(_, one gjson.Result) bool {
				err = each(row{json: []byte(one.Raw)})
				return err == nil
			})
			return err
		}
		return errNoRows
	})
	if errors.Is(err, errNoRows) || errors.Is(err, decode.ErrText) {
		return fmt.Errorf("%w: want Parquet, Avro, JSON, or CSV whose first line names each column once (%s)",
			err, strings.Join(fields, ", "))
	}
	return err
}

var errNoRows = errors.New("data without named fields")

// fieldOf returns a field of the value of a record.
func fieldOf(value []byte, path string) (string, bool) {
	if len(value) > 0 && !plainJSON(value) {
		text, ok, rows := "", false, 0
		err := eachRow(decode.Decoder{}, "", value, []string{path}, func(r row) error {
			text, ok = r.field(path)
			rows++
			return nil
		})
		if err == nil && ok && rows == 1 {
			return text, true
		}
	}
	return row{json: value}.field(path) // also finds JSON behind a prefix
}

// plainJSON reports whether a value begins as JSON does, or with the zero byte of a schema registry.
func plainJSON(value []byte) bool {
	// A block of snappy begins with its size, which may be the code of a bracket. Then its content follows one or two
	// bytes later.
	start := string(value[:min(len(value), 5)])
	return value[0] == 0 || strings.HasPrefix(start, `{"`) ||
		(value[0] == '{' || value[0] == '[') && strings.Index(start, `{"`) < 2
}

// hole reports whether the row only says that there is no record at its offset.
func (r row) hole() bool { return r.fields == nil && gjson.GetBytes(r.json, "hole").Bool() }

// field returns the text of a field such as "order.id". A null is "".
func (r row) field(path string) (string, bool) {
	if r.fields == nil {
		found := gjson.GetBytes(r.json, path)
		return found.String(), found.Exists()
	}
	value, ok := r.fields[path]
	if !ok {
		outer, rest, _ := strings.Cut(path, ".")
		value, ok = r.fields[outer]
		if inner, isMap := value.(map[string]any); isMap {
			return row{fields: inner}.field(rest)
		}
		return "", ok && value == nil
	}
	switch v := value.(type) {
	case string:
		return v, true
	case json.Number:
		return string(v), true
	case decode.Bytes:
		return string(v), true
	case bool:
		return strconv.FormatBool(v), true
	}
	return "", value == nil
}

// integer returns a field that must be a whole number, and whether the row has it.
func (r row) integer(path string) (n int64, ok bool, err error) {
	text, ok := r.field(path)
	if !ok {
		return 0, false, nil
	}
	if n, err = strconv.ParseInt(text, 10, 64); err != nil {
		err = fmt.Errorf("the field %s is %.40q, not a whole number", path, text)
	}
	return n, true, err
}
