package registry_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"github.com/hopcheck/hopcheck/sim/registry"
)

func TestDecoder(t *testing.T) {
	server := srfake.New(srfake.WithAuth("Basic bWU6c2VzYW1l"))
	defer server.Close()
	refers := func(name, subject string) []sr.SchemaReference {
		return []sr.SchemaReference{{Name: name, Subject: subject, Version: 1}}
	}
	for i, s := range []sr.Schema{
		{Schema: `{"type":"enum","name":"State","symbols":["NEW","PAID"]}`},
		{Schema: `{"type":"record","name":"Order","fields":[{"name":"id","type":["null","long"]},{"name":"state","type":"State"}]}`,
			References: refers("State", "a")},
		{Type: sr.TypeProtobuf, Schema: `syntax = "proto3"; package shop; enum State { NEW = 0; PAID = 1; }`},
		{Type: sr.TypeProtobuf, References: refers("state.proto", "c"), Schema: `syntax = "proto3"; package shop;
			import "state.proto"; import "acme/money.proto"; import "google/protobuf/timestamp.proto";
			message Order { sint64 order_id = 1 [(rules).min = 1]; State state = 2; acme.Money sum = 3; }
			message Other { message Inner { map<string, int32> stock = 1; google.protobuf.Timestamp at = 2; optional bool b = 3; } }`},
		{Type: sr.TypeJSON, Schema: `{}`},
	} {
		if _, _, err := server.RegisterSchema(string(rune('a'+i)), s); err != nil {
			t.Fatal(err)
		}
	}
	second, _ := server.GetSchema("b", 1)
	guid := uuid.MustParse(second.GUID)
	for _, c := range []struct{ name, password, data, want string }{
		{"Avro", "sesame", "\x00\x00\x00\x00\x02\x02\x0e\x02", `{"id":7,"state":"PAID"}`},
		{"GUID", "sesame", "\x01" + string(guid[:]) + "\x00\x00", `{"id":null,"state":"NEW"}`},
		{"Protobuf", "sesame", "\x00\x00\x00\x00\x04\x00\x08\x0d", `{"order_id":-7,"state":"NEW","sum":""}`},
		{"nested message", "sesame", "\x00\x00\x00\x00\x04\x04\x02\x00\x0a\x05\x0a\x01x\x10\x03", `{"stock":{"x":3}}`},
		{"JSON", "sesame", "\x00\x00\x00\x00\x05" + `{"id":9007199254740993}`, `{"id":9007199254740993}`},
		{"cut off", "sesame", "\x00\x00\x00\x00\x02\x02", "does not fit schema 2"},
		{"too long", "sesame", "\x00\x00\x00\x00\x02\x00\x00\x00", "does not fit schema 2"},
		{"wrong index", "sesame", "\x00\x00\x00\x00\x04\x02\x08", "no message has the index [4]"},
		{"unknown", "sesame", "\x00\x00\x00\x00\x09", registry.ErrNoSchema.Error()},
		{"plain", "sesame", `{"id":7}`, registry.ErrNotFramed.Error()},
		{"refused", "barley", "\x00\x00\x00\x00\x05{}", registry.ErrRegistry.Error()},
	} {
		d, err := registry.NewDecoder(strings.Replace(server.URL(), "//", "//me:"+c.password+"@", 1)+"/", nil)
		if err != nil {
			t.Fatal(err)
		}
		value, err := d.Decode(t.Context(), []byte(c.data))
		got, unwritten := json.Marshal(value)
		if err = errors.Join(err, unwritten); err != nil {
			got = []byte(err.Error())
		}
		if !strings.Contains(string(got), c.want) || strings.Contains(string(got), c.password) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
