package decode_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/decode"
)

type obj = map[string]any

var decoder decode.Decoder

func num(v any) json.Number { return json.Number(fmt.Sprint(v)) }

func wantRows(t *testing.T, label, name string, data []byte, want []any) {
	t.Helper()
	if got, err := decoder.Rows(name, data); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%q: error %v, rows %.200s, want %.200s", label, err, fmt.Sprintf("%#v", got), fmt.Sprintf("%#v", want))
	}
}

func TestRows(t *testing.T) {
	one, two := obj{"id": num(1)}, obj{"id": num(2)}
	for _, c := range []struct {
		name, data string
		want       []any
	}{
		{"a.gz", "", nil},
		{"", "[]", nil},
		{"", `{"id":1}{"id":2}`, []any{one, two}},
		{"", "\ufeff[\r\n {\"id\": 1},\r\n {\"id\": 2}\r\n]", []any{one, two}},
		{"", "[INFO] up\n{\"id\":1\n{\"id\":2}", []any{decode.Line("[INFO] up"), decode.Line(`{"id":1`), two}},
		{"", "[4.700000001e9,1.50,-0.0,12e-3,9007199254740993.0,1e999]",
			[]any{num(4700000001), num(1.5), num(0), num(0.012), num(9007199254740993), num("1e999")}},
		{"", "4700000001\n\"a\"\nnull", []any{num(4700000001), "a", nil}},
		{"a.csv", "id\n1\nid\n2\n", []any{one, two}},
		{"a.csv", "id,note\n  \n,\n", nil},
		{"a.csv", "id\r1\r2", []any{one, two}},
		{"a.csv", "\xff\xfei\x00d\x00\n\x001\x00", []any{one}},
		{"a.csv", "id,size\n1,5\" disk\n", []any{obj{"id": num(1), "size": `5" disk`}}},
		{"", "id;note\r\n007;\"a;\nb\"\r\n", []any{obj{"id": "007", "note": "a;\nb"}}},
		{"a.csv", "alice,none\nbob,5\n", []any{decode.Line("alice,none"), decode.Line("bob,5")}},
		{"", "\x08\x01\x08\x02\x11\x00\x00\x00\x00\x00\x00\xf8\x3f\x1a\x02\x08\x01",
			[]any{decode.Message{"1": []any{num(1), num(2)}, "2": num(1.5), "3": decode.Bytes{8, 1}}}},
		{"", "*\n47000000010\x01", []any{decode.Message{"5": "4700000001", "6": num(1)}}},
		{"", "*\n47000000010A", []any{decode.Message{"5": "4700000001", "6": num(65)}}},
		{"", "\x00\x01\x02", []any{decode.Bytes{0, 1, 2}}},
	} {
		wantRows(t, c.data, c.name, []byte(c.data), c.want)
	}
}

func TestPlainTextStaysText(t *testing.T) {
	for _, text := range []string{
		"hi", "Customer", "x^2 + y^2 = z^2 is the equation of a cone", "PAR1 is a gene", "ORCHID", "BZh9 K\xf6ln",
		"H4sIAAAA", "Order4700000001", "ORD-4700000001", "deadbeefdeadbeef", "12e34", "K\xf6ln", "\x1b[31mred",
		"550e8400-e29b-41d4-a716-446655440000", "{placeholder}", "[1] first", "id,name", "CMPBloadidx1",
		"    12345678 123456789 12345 1234567", " |a table with two columns|4711  |",
		"id,4700000001\nid,4700000002", "bad user_id, retrying\nok, done", "id,name\nno comma",
	} {
		var want []any
		for line := range strings.SplitSeq(text, "\n") {
			want = append(want, decode.Line(line))
		}
		wantRows(t, text, "", []byte(text), want)
		if rows, err := decoder.Inner([]byte(text)); rows != nil || err != nil {
			t.Errorf("Inner(%q) = %v, %v", text, rows, err)
		}
	}
}

func TestInner(t *testing.T) {
	for field, want := range map[string][]any{
		"":                 nil,
		"4700000001":       nil,
		"\x00\x01":         nil,
		"[]":               {},
		` {"id":1}`:        {obj{"id": num(1)}},
		"NDcwMDAwMDAwMQ==": {num(4700000001)},
		"CIGekcER":         {decode.Message{"1": num(4700000001)}},
		"\n\n4700000001":   {decode.Message{"1": "4700000001"}},
	} {
		if got, err := decoder.Inner([]byte(field)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %#v, %v", field, got, err)
		}
	}
	word := []byte("order-4700000001")
	if n := testing.AllocsPerRun(10, func() { decoder.Inner(word) }); n > 0 {
		t.Errorf("%v allocations for a plain word", n)
	}
}

func TestErrors(t *testing.T) {
	for _, c := range []struct{ name, data, want string }{
		{"a.jsonl", "{}\n{\"id\":1\n{}", "line 2: JSON that is cut off"},
		{"a.csv", "id,n\n1,2\n3", "line 3"},
		{"a.csv", "id,n\n1,\"2\n3,4\n", "line 2"},
		{"a.csv", "id,n\n0,5\" disk\n1,\"2\n3,4\n", "line 2"},
		{"a.br", "\x1b\x00\x80", "ends in .br"},
		{"", "ORC\x00\x01", "ORC is not supported"},
	} {
		if _, err := decoder.Rows(c.name, []byte(c.data)); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%q: got %v, want %q", c.data, err, c.want)
		}
	}
}

func TestLayerOfTheUser(t *testing.T) {
	d := decode.Decoder{Formats: []decode.Format{{
		Name: "loud", Is: func(name string, _ []byte) bool { return strings.HasSuffix(name, ".loud") },
	}}}
	data := layers["gzip"]([]byte("ID\n1"))
	if _, err := d.Rows("a.csv.loud.gz", data); err == nil {
		t.Error("a format without a function is accepted")
	}
	d.Formats[0].Unpack = func(data []byte) ([]byte, error) { return bytes.ToLower(data), nil }
	if got, err := d.Rows("a.csv.loud.gz", data); !reflect.DeepEqual(got, []any{obj{"id": num(1)}}) {
		t.Errorf("%v, %v", got, err)
	}
}

func FuzzRows(f *testing.F) {
	for _, kind := range kinds {
		data, _ := batch(kind, 2, 3)
		f.Add("a."+kind, data)
		for _, layer := range layers {
			f.Add("", layer(data))
		}
	}
	for _, name := range files {
		f.Add(name, file(f, name))
	}
	f.Fuzz(func(t *testing.T, name string, data []byte) {
		d, before := decode.Decoder{MaxSize: 1 << 20}, bytes.Clone(data)
		rows, _ := d.Rows(name, data)
		inner, _ := d.Inner(data)
		d.Scan(name, data, decode.Query{Fields: []string{"id"}, Raw: true}, func(any) error { return nil })
		if _, err := json.Marshal([]any{rows, inner, decode.Packed(data)}); err != nil {
			t.Errorf("a value is not valid: %v", err)
		}
		if again, _ := d.Rows(name, data); !bytes.Equal(data, before) || !reflect.DeepEqual(rows, again) {
			t.Error("the input changed, or a second call gives other rows")
		}
	})
}
