package registry

import (
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/tap"
)

func TestSchemaFiles(t *testing.T) {
	const order = `{"type":"record","name":"Order","fields":[{"name":"id","type":"string"},{"name":"at","type":"string","default":"a://b/*c*/"}]}`
	all := ""
	for name := range builtIn {
		p, _ := builtInPart(name + ".proto")
		if c, err := compileProtobuf([]part{p}); err != nil || c.guessed != nil {
			t.Errorf("%s: %v, unknown types %v", name, err, c.guessed)
		}
		all += fmt.Sprintf("import %q;", p.name)
	}
	for _, c := range []struct{ file, text, sample, want string }{
		{"a.avsc", "// A \"licence\n/* of\nours */" + order, `{"id":"1"}`, "map[at:a://b/*c*/ id:1]"},
		{"a.json", "[" + order + "]", `{"id":"1"}`, "map[at:a://b/*c*/ id:1]"},
		{"a.json", fmt.Sprintf(`{"id":7,"schema":%q}`, order), "", "jq -r .schema"},
		{"a.json", `{"$schema":"http://a/b","properties":{"schema":{}}}`, `{"id":"1"}`, "map[id:1]"},
		{"a.proto", `syntax = "proto3";` + all + "message A { google.type.Money sum = 1; google.type.DayOfWeek day = 2; }",
			`{"sum":{"currencyCode":"EUR","units":3},"day":7}`, "map[day:SUNDAY sum:map[currency_code:EUR nanos:0 units:3]]"},
		{"a.proto", `syntax = "proto3"; package shop; message Made { Item Item = 1; Size Size = 2; map<string, Item> Parts = 3; }
			message Item { string ID = 1; } enum Size { S = 0; L = 1; }`,
			`{"Item":{"ID":"a"},"Size":"L","Parts":{"b":{"ID":"c"}}}`, "map[Item:map[ID:a] Parts:map[b:map[ID:c]] Size:L]"},
	} {
		path := filepath.Join(t.TempDir(), c.file)
		if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		r, record := New(Schema{File: path}), tap.Raw{Topic: "orders", Value: []byte(c.sample)}
		err := r.Judges("orders")
		if err == nil {
			record, err = r.Encode(record)
		}
		if _, value := r.Decode(record); !strings.Contains(fmt.Sprint(value, err), c.want) {
			t.Errorf("%s: got %v, %v; want %s", c.text, value, err, c.want)
		}
	}
}

func TestRegisteringGivesGUID(t *testing.T) {
	h, w := New().Handler(), httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("POST", "/subjects/a%2Fb/versions", strings.NewReader(`{"schema":"\"string\""}`)))
	var got struct {
		ID   int
		GUID string
	}
	if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || got.ID != 1 {
		t.Fatalf("%s, %v", w.Body, err)
	}
	w = httptest.NewRecorder()
	if h.ServeHTTP(w, httptest.NewRequest("GET", "/schemas/guids/"+got.GUID, nil)); !strings.Contains(w.Body.String(), "string") {
		t.Errorf("the GUID %q gives %s", got.GUID, w.Body)
	}
}
