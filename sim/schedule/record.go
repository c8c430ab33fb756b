package schedule

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
)

// MaxRecordLine is how many bytes the line of a [Record] may have.
const MaxRecordLine = 32 << 10

// Record replaces an input record that the seed would draw. A failure saves the values that it has shrunk in this way:
//
//	record 9 key `customer-0` value `{"id":"4700000009","cents":90001}`
type Record struct {
	// Number counts the records that a hop makes, from 0. It is the end of the record's ID.
	Number int
	// Key and Value are nil if the line leaves them out.
	Key, Value []byte
	Headers    []Header
	// Related has its partners in other topics as JSON, or is nil.
	Related []byte
}

// Header is a header of a [Record].
type Header struct {
	Key   string
	Value []byte
}

// String returns the line of a schedule.
func (r Record) String() string {
	return strings.TrimSpace(fmt.Sprintf("record %d %s", r.Number, r.Content()))
}

// Content returns the line without "record N".
func (r Record) Content() string {
	var words []string
	if r.Key != nil {
		words = append(words, "key", literal(r.Key))
	}
	if r.Value != nil {
		words = append(words, "value", literal(r.Value))
	}
	for _, h := range r.Headers {
		words = append(words, "header", literal([]byte(h.Key)), literal(h.Value))
	}
	if r.Related != nil {
		words = append(words, "related", literal(r.Related))
	}
	return strings.Join(words, " ")
}

// literal returns bytes as a string of Go, or "null". Backquotes keep JSON readable.
func literal(data []byte) string {
	text := string(data)
	invisible := func(r rune) bool { return !unicode.IsPrint(r) }
	switch {
	case data == nil:
		return "null"
	case strconv.CanBackquote(text) && !strings.ContainsFunc(text, invisible):
		return "`" + text + "`"
	}
	return strconv.Quote(text)
}

// record reads the rest of a line that begins with "record". Its number must be above those of the earlier ones.
func (w *reader) record(earlier []Record) (r Record) {
	const what = "the number of a record, from 0 and in ascending order"
	lowest := 0
	if len(earlier) > 0 {
		lowest = earlier[len(earlier)-1].Number + 1
	}
	number := w.word(what)
	r.Number, _ = strconv.Atoi(number) // a wrong one prints differently
	if w.err == nil && (strconv.Itoa(r.Number) != number || r.Number < lowest) {
		w.wrong(number, what, "")
	}
	if w.skips("key") {
		r.Key = w.literal()
	}
	if w.skips("value") {
		r.Value = w.literal()
	}
	for w.skips("header") {
		r.Headers = append(r.Headers, Header{Key: string(w.literal()), Value: w.literal()})
	}
	if w.skips("related") {
		r.Related = w.literal()
	}
	return r
}

// literal reads what the function literal writes.
func (w *reader) literal() []byte {
	const what = "a text in double quotes or backquotes, as in Go"
	word := w.word(what)
	if w.err != nil || word == "null" {
		return nil
	}
	text, err := strconv.Unquote(word)
	if err != nil || word[0] == '\'' {
		w.wrong(word, what, "")
	}
	return []byte(text)
}
