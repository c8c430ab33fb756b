package input

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/sim/decode"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// Samples say what the records of a topic look like. Every field may be left out.
//
// The samples of several topics are independent streams, and each is judged. But if two topics have samples with the same ID, their
// records are partners: both get the same IDs, as a join needs.
//
// Value, Key and Headers may have marks. {id} is the ID of the record, {uuid} the same ID as a UUID, and {int} the
// same as a number of 32 bits. {n} counts from 0 to 7, and begins again. In Key and Headers, {.order.id} is that field
// of the value.
type Samples struct {
	// Topic is needed if the program reads several.
	Topic string
	// File has JSON lines, a JSON array, or the output of kcat -J. Its records are used in turn. Value is one value
	// instead. Default: [DefaultValue], and for a further topic a copy of each record of the first.
	File, Value string
	// ID says where a sample gets the ID: a field such as "order.id", "key" or "header:NAME", several with commas.
	// A field keeps its type and form. Default: the marks, or the field "id".
	ID string
	// Key replaces that of a sample. "null" is no key, and "long:7" and "int:7" are numbers as Kafka's serializers
	// write them. Default: "key-{n}", and in a join the ID.
	Key string
	// Headers are "name=value". They replace those of a sample that have the same name.
	Headers []string
	// Lookup says that the program looks things up in this topic, so its records come first. Without an ID or a mark
	// of one, each sample is written once, as it is.
	Lookup bool
	// Entity is a field such as "order_id", written as for ID. Samples with the same value there are the events of one
	// entity: they get the same ID and key, and come in their order, also from several Samples. ID then names further
	// fields that must be unique, such as "event_id".
	Entity string
}

// DefaultValue is the value of a record if nothing is stated.
const DefaultValue = `{"id":"` + idMark + `"}`

// Keys is how many values the mark {n} has.
const Keys = 8

const idMark, uuidMark, intMark, countMark = "{id}", "{uuid}", "{int}", "{n}"

// Fill replaces the marks of [Samples] in a text, for the record with this ID and number.
func Fill(text, id string, n int) string {
	for _, mark := range [][2]string{
		{idMark, id}, {uuidMark, rows.UUID(id)}, {intMark, strconv.Itoa(int(rows.Int32(id)))}, {countMark, strconv.Itoa(n % Keys)},
	} {
		text = strings.ReplaceAll(text, mark[0], mark[1])
	}
	return text
}

// markIn returns a mark of the ID that the text has, or "".
func markIn(text []byte) string {
	for _, mark := range []string{idMark, uuidMark, intMark} {
		if strings.Contains(string(text), mark) {
			return mark
		}
	}
	return ""
}

// read is parse for samples that may all be sent.
func (s Samples) read() ([]template, error) {
	all, err := s.parse()
	return all, cmp.Or(err, admit(all))
}

// admit checks the budgets of samples, and hides their values in all results. That takes time, so call it only for those that the
// program may get.
func admit(all []template) error {
	var parts [][]byte
	for _, t := range all {
		if err := t.checkBudgets(); err != nil {
			return err
		}
		parts = append(parts, t.key, t.value)
		for _, h := range t.headers {
			parts = append(parts, h.Value)
		}
	}
	secret.LearnSamples(parts...)
	return nil
}

// parse returns the samples, with the stated key and headers. If no value is stated, the one sample has none.
func (s Samples) parse() (all []template, err error) {
	switch {
	case s.File != "" && s.Value != "":
		return nil, errors.New("a topic has both a file and a value: give one")
	case s.File != "":
		if all, err = readFile(s.File, s.Topic); err != nil {
			return nil, err
		}
	case s.Value != "":
		all = []template{{where: "the record " + s.Value, value: []byte(s.Value)}}
	default:
		all = []template{{where: "the record " + DefaultValue}}
	}
	var headers []tap.Header
	for _, text := range s.Headers {
		at := strings.Index(text, "=")
		if at < 1 {
			return nil, fmt.Errorf("header %q: want name=value", text)
		}
		headers = append(headers, tap.Header{Key: text[:at], Value: []byte(text[at+1:])})
	}
	for i := range all {
		t := &all[i]
		t.headers = append(slices.DeleteFunc(t.headers, func(own tap.Header) bool {
			return slices.ContainsFunc(headers, func(h tap.Header) bool { return h.Key == own.Key })
		}), headers...)
		if s.Key != "" {
			t.setKey(s.Key)
		}
	}
	return all, nil
}

// checkBudgets returns an error if the test could not read the sample back, because it unpacks to too much or is nested too deeply.
func (t template) checkBudgets() error {
	for _, data := range [][]byte{t.value, t.key} {
		err := decode.Decoder{}.Scan("", data, decode.Query{Raw: true}, func(any) error { return nil })
		if errors.Is(err, decode.ErrLimit) {
			return fmt.Errorf("%.200s cannot be read: %w", t.where, err)
		}
	}
	return nil
}

func (t *template) setKey(text string) {
	t.keyed, t.key, t.keyBytes = true, []byte(text), 0
	switch kind, number, found := strings.Cut(text, ":"); {
	case text == "null":
		t.key = nil
	case found && kind == "long":
		t.key, t.keyBytes = []byte(number), 8
	case found && kind == "int":
		t.key, t.keyBytes = []byte(number), 4
	}
}
