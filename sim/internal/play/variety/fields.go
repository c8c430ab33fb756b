package variety

import (
	"bytes"
	"encoding/json/jsontext"
	"hash/maphash"
	"math"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/hopcheck/hopcheck/sim/tap"
)

// This file splits records into fields. A file may have millions of records, so no field keeps a text or a path.

// The kinds of value that have a size. The others are true, false and null.
const text, number jsontext.Kind = '"', '0'

// value is a text, a number, a bool or null.
type value struct {
	hash  uint64  // of a text
	size  float64 // a number, or the length of a text
	kind  jsontext.Kind
	isOdd bool // a number is negative, or a text is not ASCII
}

type field struct {
	column *column
	value
}

// column has the values that all records have at one path.
type column struct {
	values          map[value]bool
	count           int
	lowest, highest float64

	members       map[string]*column // of an object, by their names as written
	items, length *column            // of an array
}

// reader adds the fields of records to their columns.
type reader struct {
	columns                   []*column
	value, key, size, headers *column

	seed    maphash.Seed
	decoder jsontext.Decoder
	fields  []field // of the present record
	text    []byte
}

var lenient = []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}

func newReader() *reader {
	r := &reader{seed: maphash.MakeSeed()}
	r.value, r.key, r.size, r.headers = r.newColumn(), r.newColumn(), r.newColumn(), r.newColumn()
	return r
}

func (r *reader) newColumn() *column {
	c := &column{values: make(map[value]bool), members: make(map[string]*column), lowest: math.Inf(1), highest: math.Inf(-1)}
	r.columns = append(r.columns, c)
	return c
}

func (r *reader) member(of *column, name []byte) *column {
	c := of.members[string(name)]
	if c == nil {
		c = r.newColumn()
		of.members[string(name)] = c
	}
	return c
}

// record returns the fields of a record. A value that is not JSON is one text.
func (r *reader) record(raw tap.Raw) []field {
	r.fields = r.fields[:0]
	r.decoder.Reset(bytes.NewBuffer(raw.Value), lenient...)
	if err := r.next(r.value); err != nil || len(bytes.TrimSpace(raw.Value[r.decoder.InputOffset():])) > 0 {
		r.fields = r.fields[:0]
		r.addText(r.value, raw.Value)
	}
	r.addText(r.key, raw.Key)
	r.addNumber(r.size, float64(len(raw.Value)))
	for _, h := range raw.Headers {
		r.addText(r.member(r.headers, []byte(h.Key)), h.Value)
	}
	for _, f := range r.fields {
		f.column.add(f.value)
	}
	return slices.Clone(r.fields)
}

// next reads the next JSON value.
func (r *reader) next(c *column) error {
	switch r.decoder.PeekKind() {
	case '{':
		return r.nested(func() error {
			name, err := r.decoder.ReadValue()
			if err != nil {
				return err
			}
			return r.next(r.member(c, name))
		})
	case '[':
		if c.items == nil {
			c.items, c.length = r.newColumn(), r.newColumn()
		}
		length := 0.0
		err := r.nested(func() error {
			length++
			return r.next(c.items)
		})
		r.addNumber(c.length, length)
		return err
	}
	raw, err := r.decoder.ReadValue()
	switch kind := raw.Kind(); kind {
	case text:
		r.text, _ = jsontext.AppendUnquote(r.text[:0], raw) // it replaces invalid UTF-8
		r.addText(c, r.text)
	case number:
		n, _ := strconv.ParseFloat(string(raw), 64) // one that is too large is infinite
		r.addNumber(c, n)
	default:
		r.fields = append(r.fields, field{c, value{kind: kind}})
	}
	return err
}

// nested reads the brackets of an object or an array, and calls element for all that is between them.
func (r *reader) nested(element func() error) error {
	_, err := r.decoder.ReadToken()
	for err == nil {
		if kind := r.decoder.PeekKind(); kind == '}' || kind == ']' {
			_, err = r.decoder.ReadToken()
			break
		}
		err = element()
	}
	return err
}

func (r *reader) addText(c *column, s []byte) {
	isForeign := slices.ContainsFunc(s, func(b byte) bool { return b >= utf8.RuneSelf })
	r.fields = append(r.fields, field{c, value{kind: text, hash: maphash.Bytes(r.seed, s), size: float64(len(s)), isOdd: isForeign}})
}

func (r *reader) addNumber(c *column, n float64) {
	r.fields = append(r.fields, field{c, value{kind: number, size: n, isOdd: n < 0}})
}

func (c *column) add(v value) {
	c.values[v] = true
	c.count++
	if v.kind == number {
		c.lowest, c.highest = min(c.lowest, v.size), max(c.highest, v.size)
	}
}
