package input

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/sim/tap"
)

// template is a sample. After [template.identified], it has marks where the ID belongs.
type template struct {
	where      string // "orders.jsonl:3"
	topic      string // from which kcat has read it
	key, value []byte
	headers    []tap.Header
	keyed      bool // the key is stated, even if it is nil
	keyBytes   int  // the key is a binary number of this size
	// besideTombstones says that its file has a record of its topic without a value.
	besideTombstones bool
	// was is the ID that the sample had, and form what it has now: "A-17" and "A-{id}".
	was, form string
	idAt      string // the first place of the ID

	// entity is the place that says to which entity it belongs, and unique are those whose values no other entity has.
	entity string
	unique []string
	later  []template // the events that follow it
}

// mark returns a mark of the ID that the template has, or "".
func (t template) mark() string {
	mark := cmp.Or(markIn(t.value), markIn(t.key))
	for _, h := range t.headers {
		mark = cmp.Or(mark, markIn(h.Value))
	}
	return mark
}

func (t template) small() bool {
	has := func(text []byte) bool { return bytes.Contains(text, []byte(intMark)) }
	return has(t.key) || has(t.value) || slices.ContainsFunc(t.later, template.small) ||
		slices.ContainsFunc(t.headers, func(h tap.Header) bool { return has(h.Value) })
}

// identified returns t with the ID in some places: see [Samples].ID. If form is not "", the first place gets that.
func (t template) identified(places, form string) (template, error) {
	if _, has := t.field("id"); places == "" && has && markIn(t.value) == "" {
		places = "id"
	}
	if places == "" {
		if t.form = t.mark(); t.form == "" && t.value != nil {
			return t, noID{t}
		}
		if marked := slices.DeleteFunc(leaves(t.value), func(s span) bool { return markIn(s.in(t.value)) == "" }); len(marked) == 1 {
			t.form = string(content(marked[0].in(t.value)))
		}
		return t, nil
	}
	t.headers = slices.Clone(t.headers)
	for place := range strings.SplitSeq(places, ",") {
		was, is, err := t.put(strings.TrimSpace(place), form)
		if err != nil {
			return t, err
		}
		t.was, t.form, t.idAt, form = cmp.Or(t.was, was), cmp.Or(t.form, is), cmp.Or(t.idAt, place), ""
	}
	return t, nil
}

// ErrNoID is the cause of an error if a sample has no place for the ID.
var ErrNoID = errors.New("no place for the ID")

type noID struct{ of template }

func (noID) Unwrap() error { return ErrNoID }

func (e noID) Error() string {
	if isBinary(e.of.value) {
		return fmt.Sprintf("%s has no %s: write these 4 bytes where the 10 digits of the ID belong, or give the ID to the key or a header", e.of.where, idMark)
	}
	return fmt.Sprintf("%s has no field id and no %s: say which field gets the ID%s", e.of.where, idMark, e.of.choices())
}

// put gives the ID to one place, and to the copies that the sample has of it.
func (t *template) put(place, form string) (was, is string, err error) {
	field, inValue := t.field(place)
	header, inHeader := strings.CutPrefix(place, "header:")
	var label *[]byte
	switch {
	case inValue:
		was = string(content(field.in(t.value)))
	case place == "key":
		label, t.keyed = &t.key, true
	case inHeader:
		i := slices.IndexFunc(t.headers, func(h tap.Header) bool { return h.Key == header })
		if i < 0 {
			i, t.headers = len(t.headers), append(t.headers, tap.Header{Key: header})
		}
		label = &t.headers[i].Value
	default:
		return "", "", fmt.Errorf("%s has no text or number in a field %s%s", t.where, place, t.choices())
	}
	if label != nil {
		was = cmp.Or(string(*label), t.form)
	}
	if is = cmp.Or(form, formOf(was)); label != nil {
		*label = []byte(is)
	}
	t.spread(field, was, is)
	return was, is, nil
}

// distinctLength is that of the shortest ID which is not elsewhere by chance, as 1 may be.
const distinctLength = 5

// spread replaces an ID in a field, and where the sample repeats it.
func (t *template) spread(field span, was, is string) {
	copies := func(name string) bool {
		return len(was) >= distinctLength && (formOf(was) != idMark && formOf(was) != intMark || strings.HasSuffix(strings.ToLower(name), "id"))
	}
	t.value = replaced(t.value, was, is, func(s span) bool { return s == field || copies(s.name) })
	t.key = replaced(t.key, was, is, func(s span) bool { return s.name == field.name || copies(s.name) })
	switch key := string(t.key); {
	case was != "" && key == was, key == idMark && t.form == "" && t.keyBytes == 0:
		t.key = []byte(is)
	case key == strconv.Quote(was):
		t.key = []byte(strconv.Quote(is))
	}
	for i, h := range t.headers {
		if string(h.Value) == was && copies(h.Key) || string(h.Value) == idMark && t.form == "" {
			t.headers[i].Value = []byte(is)
		}
	}
}

// replaced changes some fields of a JSON text that have one value. A number stays a number.
func replaced(text []byte, was, is string, such func(span) bool) []byte {
	for _, s := range slices.Backward(leaves(text)) {
		if string(content(s.in(text))) != was || !such(s) {
			continue
		}
		value := []byte(idMark)
		if text[s.start] == '"' {
			value, _ = json.Marshal(is) // a string cannot fail
		} else if is == intMark || is != idMark && formOf(was) == intMark {
			value = []byte(intMark)
		}
		text = slices.Concat(text[:s.start], value, text[s.end:])
	}
	return text
}

// field finds a field of the value, also inside a union of Avro's JSON.
func (t template) field(path string) (span, bool) {
	path = strings.ReplaceAll(strings.TrimPrefix(path, "json:"), `\`, "")
	for _, s := range leaves(t.value) {
		if rest, ok := strings.CutPrefix(s.path, path); ok && slices.Contains([]string{"", ".string", ".long", ".int"}, rest) {
			return s, true
		}
	}
	return span{}, false
}

// choices names the fields, for the end of an error.
func (t template) choices() string {
	const most = 12
	var paths []string
	for _, s := range leaves(t.value) {
		paths = append(paths, s.path)
	}
	if len(paths) == 0 {
		return ""
	}
	return fmt.Sprintf("; it has %q", paths[:min(len(paths), most)])
}

var fieldMark = regexp.MustCompile(`\{\.[^{}"]+\}`)

// fill returns the record with this ID and number.
func (t template) fill(id string, n int) (r tap.Raw, err error) {
	filled := func(text []byte) []byte {
		if !bytes.Contains(text, []byte("{")) {
			return text
		}
		return []byte(Fill(fieldMark.ReplaceAllStringFunc(string(text), func(mark string) string {
			s, ok := t.field(mark[2 : len(mark)-1])
			if !ok {
				err = fmt.Errorf("%s has no text or number for %s%s", t.where, mark, t.choices())
			}
			return string(content(s.in(t.value)))
		}), id, n))
	}
	r.Key, r.Value = filled(t.key), []byte(Fill(string(t.value), id, n))
	for _, h := range t.headers {
		r.Headers = append(r.Headers, tap.Header{Key: h.Key, Value: filled(h.Value)})
	}
	if t.keyBytes == 0 || err != nil {
		return r, err
	}
	number, err := strconv.ParseInt(string(r.Key), 10, 8*t.keyBytes)
	if err != nil {
		return r, fmt.Errorf("the key %q is not a number of %d bits; %s is one", r.Key, 8*t.keyBytes, intMark)
	}
	r.Key = binary.BigEndian.AppendUint64(nil, uint64(number))[8-t.keyBytes:]
	return r, nil
}
