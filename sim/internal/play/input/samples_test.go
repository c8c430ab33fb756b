package input_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// second returns the second record that samples give, with its partners, or the error. File is the file's content.
func second(t *testing.T, all ...input.Samples) string {
	t.Chdir(t.TempDir())
	for i, s := range all {
		if s.File != "" {
			all[i].File = fmt.Sprint("file", i)
			if err := os.WriteFile(all[i].File, []byte(s.File), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	source, err := input.Load(all, input.Options{})
	if err == nil {
		err = source.Bind("orders", nil)
	}
	if err != nil {
		return err.Error()
	}
	id := rows.ID(1)
	made := engine.WithRelated(source.Record(id, 1))
	var lines []string
	for i, in := range append(made, source.Fixed()...) {
		found, _ := rows.Reader{Small: source.Small()}.Identify(tap.Raw{Key: in.Key, Value: in.Value, Headers: in.Headers})
		if (found == id) != (i < len(made)) {
			t.Errorf("%s has the ID %q", in.Value, found)
		}
		lines = append(lines, strings.TrimSuffix(fmt.Sprintf("%q %s %s", in.Key, in.Value, in.Headers), " []"))
	}
	return strings.NewReplacer(rows.UUID(id), "UUID", id, "ID", fmt.Sprint(rows.Int32(id)), "INT").Replace(strings.Join(lines, "; "))
}

const (
	someUUID = "3fa85f64-5717-4562-b3fc-2c963f66afa6"
	kcat     = `{"topic":"orders","partition":0,"offset":7,"tstype":"create","ts":1,"broker":1,`
)

func TestSamples(t *testing.T) {
	type s = input.Samples
	for name, c := range map[string]struct {
		from s
		want string
	}{
		"default":     {s{}, `"key-1" {"id":"ID"}`},
		"lines":       {s{File: "\ufeff{\"id\":\"a\"}\r\n\r\n{\"id\":\"b\", \"x\":1.50}\r\n\n"}, `"key-1" {"id":"ID", "x":1.50}`},
		"array":       {s{File: "[{\"id\":1},\n {\n \"id\": 2, \"count\": 2\n}]"}, `"key-1" {"id":INT,"count":2}`},
		"UTF-16":      {s{File: "\xff\xfe{\x00\"\x00i\x00d\x00\"\x00:\x001\x00}\x00"}, `"key-1" {"id":INT}`},
		"path":        {s{File: `{"id":"a","o":[{"no":9007199254740993}]}`, ID: "o.0.no"}, `"key-1" {"id":"a","o":[{"no":ID}]}`},
		"union":       {s{File: `{"id":{"string":"17"}}`}, `"key-1" {"id":{"string":"INT"}}`},
		"data frame":  {s{File: `{"id":17.0}`}, `"key-1" {"id":INT}`},
		"two fields":  {s{File: `{"a":"` + someUUID + `","b":"O-24-7"}`, ID: "a,b"}, `"key-1" {"a":"UUID","b":"O-24-ID"}`},
		"ObjectId":    {s{File: `{"id":"507f1f77bcf86cd799439011"}`}, `"key-1" {"id":"507f1f77bcf86aID"}`},
		"address":     {s{File: `{"id":"ann@example.com"}`}, `"key-1" {"id":"annID@example.com"}`},
		"copy":        {s{File: `{"id":10000,"orderId":10000,"cents":10000}`}, `"key-1" {"id":INT,"orderId":INT,"cents":10000}`},
		"key as ID":   {s{File: `{"id":"` + someUUID + `"}`, Key: "{id}"}, `"UUID" {"id":"UUID"}`},
		"key alone":   {s{Value: `on`, Key: "int:{int}"}, `"\x7fg\x18u" on`},
		"field key":   {s{Value: `{"no":{int},"user":"u{n}"}`, Key: "{.user}"}, `"u1" {"no":INT,"user":"u1"}`},
		"headers":     {s{Key: "null", Headers: []string{"type=a=b", "event={uuid}"}}, `"" {"id":"ID"} [{type a=b} {event UUID}]`},
		"header ID":   {s{File: `{"id":1}`, ID: "header:event"}, `"key-1" {"id":1} [{event ID}]`},
		"kcat":        {s{File: kcat + `"headers":["ce_id","A-1001","v","1"],"key":"A-1001","payload":"{\"id\":\"A-1001\",\"in\":\"Köln\"}"}` + "\n" + kcat + `"key":"a","payload":null}` + "\n% Reached end of topic orders [0] at offset 9\n"}, `"A-ID" {"id":"A-ID","in":"Köln"} [{ce_id A-ID} {v 1}]`},
		"kcat Avro":   {s{File: kcat + `"headers":{"v":["1"]},"key":{"id":7},"payload":{"id":7}}`}, `"{\"id\":INT}" {"id":INT} [{v 1}]`},
		"kcat number": {s{File: kcat + `"key":"\u0000\u0000\u0000` + "\xc8" + `","payload":"{\"id\":200}"}`}, `"\x7fg\x18u" {"id":INT}`},

		"kcat binary": {s{File: kcat + `"payload":"\u0000\u0001"}`}, "file0:1: the value is binary. Give it as JSON, as kcat -s value=avro prints it, and name its schema. Or " + input.AsBytes},
		"no field":    {s{File: "\n" + `{"no":1}`, ID: "order.no"}, `file0:2 has no text or number in a field order.no; it has ["no"]`},
		"no ID":       {s{File: `{"no":1}`}, `file0:1 has no field id and no {id}: say which field gets the ID; it has ["no"]`},
		"text":        {s{File: "{\"id\":1}\n\norder 1"}, "file0:3 is not JSON: invalid character 'o' looking for beginning of value"},
		"torn":        {s{File: "{\"id\":1}\n{\"id\":2\n{\"id\":3}"}, "file0:2 is not JSON: invalid character '{' after object key:value pair"},
		"empty":       {s{File: "\n"}, "file0 has no record with a value"},
		"hidden ID":   {s{Value: "1{id}"}, "the record 1{id}: its ID cannot be found again. No digit may stand beside it, and a schema must have its field"},
		"bad header":  {s{Headers: []string{"type"}}, `header "type": want name=value`},
		"long key":    {s{Key: "int:{id}"}, `the key "4700000000" is not a number of 32 bits; {int} is one`},
	} {
		if got := second(t, c.from); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestFurtherTopics(t *testing.T) {
	type s = input.Samples
	const order = `"b-ID" {"id":"b-ID"}; `
	for name, c := range map[string]struct {
		from s
		want string
	}{
		"copy":    {s{Topic: "p"}, order + `"b-ID" {"id":"b-ID"}`},
		"by ID":   {s{Topic: "p", File: `{"of":"b-2","x":2} {"of":"a-1","x":1}`, ID: "of"}, order + `"b-ID" {"of":"b-ID","x":2}`},
		"in turn": {s{Topic: "p", File: `{"id":"p1","of":"a-1"}`, ID: "of,id"}, order + `"b-ID" {"id":"pID","of":"b-ID"}`},
		"lookup":  {s{Topic: "p", File: `{"id":"ann"}`, Lookup: true}, `"key-1" {"id":"b-ID"}; "ann" {"id":"ann"}`},
		"twice":   {s{Topic: "orders"}, "topic orders has samples twice: put them into one file"},
	} {
		if got := second(t, s{Topic: "orders", File: `{"id":"a-1"} {"id":"b-2"}`}, c.from); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestEntities(t *testing.T) {
	type s = input.Samples
	const order, payment = `{"no":"A-1","id":"ev-7","state":"new"} `, `{"no":"A-1","id":"ev-8","state":"paid"} `
	for name, c := range map[string]struct {
		from []s
		want string
	}{
		"events":  {[]s{{File: order + payment, Entity: "no"}}, `"A-ID" {"no":"A-ID","id":"ev-ID-1","state":"new"}; "A-ID" {"no":"A-ID","id":"ev-ID-2","state":"paid"}`},
		"mixed":   {[]s{{File: `{"no":1,"a":1} {"no":2,"a":2} {"no":1,"a":3} {"no":2,"a":4}`, Entity: "no"}}, `"INT" {"no":INT,"a":2}; "INT" {"no":INT,"a":4}`},
		"own key": {[]s{{File: `{"no":"a","by":"ann"} {"no":"a"}`, Entity: "no", Key: "{.by}"}}, `"ann" {"no":"ID","by":"ann"}; "ann" {"no":"ID"}`},
		"unique in some": {
			[]s{{File: `{"no":"a"} {"no":"a","pay":"` + someUUID + `","n":5} {"no":"a","pay":"` + someUUID + `","n":6}`, Entity: "no", ID: "pay, n"}},
			`"ID" {"no":"ID"}; "ID" {"no":"ID","pay":"00000001-c0de-4a1d-8a1d-1dID","n":ID02}; "ID" {"no":"ID","pay":"00000001-c0de-4a1d-8a1d-1dID","n":ID03}`,
		},
		"two topics": {
			[]s{{Topic: "orders", File: `{"no":"A-1"}`, Entity: "no"}, {Topic: "p", File: `{"of":"A-1"}`, Entity: "of"}, {Topic: "orders", File: `{"no":"A-1","x":1}`, Entity: "no"}},
			`"A-ID" {"no":"A-ID"}; "A-ID" {"of":"A-ID"}; "A-ID" {"no":"A-ID","x":1}`,
		},

		"no field":   {[]s{{File: order + "\n" + `{"id":1}`, Entity: "no"}}, `file0:2 has no text or number in a field no, so it belongs to no entity; it has ["id"]`},
		"no unique":  {[]s{{File: `{"no":1} {"no":1}`, Entity: "no", ID: "event"}}, `file0:1 has no text or number in a field event, nor has a later sample; it has ["no"]`},
		"not shared": {[]s{{File: order + payment, Entity: "id"}}, "file0:1: no two samples have the same id, so no entity has several events. Give the events of one entity the same value there, or name that field as the ID"},
		"no samples": {[]s{{Entity: "no"}}, "an entity needs samples: give a file with its events, in their order"},
		"too many":   {[]s{{File: strings.Repeat(order+"\n", 21), Entity: "no"}}, "file0:21: an entity has at most 20 events. Leave some out, or name a field that fewer samples share"},
		"begins elsewhere": {
			[]s{{Topic: "orders", File: order, Entity: "no"}, {Topic: "p", File: `{"no":"B-2"} {"no":"A-1"}`, Entity: "no"}},
			"file1:1: the first event of B-2 is in topic p. Each entity must begin in the first topic, orders",
		},
		"only further": {
			[]s{{Topic: "orders", File: order, ID: "no"}, {Topic: "p", File: payment, Entity: "no"}},
			"the samples of the first topic do not say to which entity they belong: name that field for them too",
		},
	} {
		if got := second(t, c.from...); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}
