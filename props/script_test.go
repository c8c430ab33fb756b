package props_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// scripted returns a program from lines such as "send invoices cents=5; row inbox $ID". The first one is for each record. In the run
// that is judged, a line such as "2: send dlq" replaces it for record 2. "*2:" does so in all runs, and "b2:" in one of the baseline.
func scripted(text string) func(turn) {
	return func(t turn) {
		lines := strings.Split(" "+text, " | ")
		line, record := lines[0], choose(t.repeats, t.n%8, t.n)
		for _, other := range lines[1:] {
			when, instead, _ := strings.Cut(other, ":")
			for _, n := range []string{fmt.Sprint(record), fmt.Sprintf("%d.%d", record, t.event)} {
				if when == n && t.judged || when == "*"+n || when == "b"+n && t.run == 1 {
					line = instead
				}
			}
		}
		line = strings.NewReplacer("$ID", t.id(), "$KEY", t.key, "$STEP", steps[t.event], "$LABEL", label(t.n), "$N", fmt.Sprint(t.before+1),
			"$WORD", strings.Repeat("x", t.n+1), "$PREV", fmt.Sprint(100+max(t.n-1, t.n-t.before)), "$RUN", fmt.Sprint(t.run)).Replace(line)
		for command := range strings.SplitSeq(line, ";") {
			if words := strings.Fields(command); len(words) > 0 {
				t.do(words[0], append(words[1:], "")[0], words[min(2, len(words)):])
			}
		}
	}
}

func (t turn) last() *model.Event { return &t.h.Events()[t.h.Len()-1] }

// do carries out a command. Most end with the fields of a row.
func (t turn) do(verb, name string, rest []string) {
	call := model.Event{Proc: "a/0", Life: 1, Kind: model.Return, Op: name, Rows: t.rows(rest)}
	own := []model.Part{{Topic: model.HTTPRequests, Records: []model.Record{{ID: t.id()}}}}
	switch verb {
	case "as": // another record: "as 2 send invoices"
		t.n = must(strconv.Atoi(name))
		t.do(rest[0], rest[1], rest[2:])
	case "by": // another process or key: "by b/0 send mails", "key k send totals"
		t.do(rest[0], rest[1], rest[2:])
		t.last().Proc = name
	case "key":
		t.key = name
		t.do(rest[0], rest[1], rest[2:])
	case "status": // of the last request. "fault" says that the test has made it
		t.last().Kind, t.last().Outcome = model.Call, choose(len(rest) > 0, model.NotDone, "")
		t.h.Append(model.Event{Kind: model.Return, Op: model.HTTP, Key: t.last().Key, Of: t.last().Seq, Note: name})
		t.last().Rows = choose(t.last().LeadsToResult(), call.Rows, nil)
	case "class": // of the input record. It must come first
		t.last().Parts[0].Records[0].Class = name
	case "input": // a further field of the input record
		field, value, _ := strings.Cut(name, "=")
		rows := t.logs["orders"].Rows
		rows[len(rows)-1].Fields[field] = value
	case "unfetched":
		t.last().Parts = nil
	case "redis":
		t.upsertAt(name, rest[0], rest[1:]...)
		delete(t.last().Rows[0].Fields, "id")
		t.last().Key, t.last().Sink, t.last().Note = model.Redis, "keys "+name+":*", choose(name == "set", model.SetMember, model.CheckedKey)
	case "mongo": // the last row is a document
		t.last().Key, t.last().Sink = model.Mongo, "collection "+name
	case "called": // the last row has a known statement
		t.last().LSN = fmt.Sprint(t.h.Len())
		t.do("sql", name, nil)
		t.last().LSN = fmt.Sprint(t.h.Len() - 2)
	case "fake": // a server that shows its table at the end. The name is the key of the row, which "gone" removes
		t.do("POST", "rows", nil)
		rows := slices.DeleteFunc(t.objects[""].Rows, func(r model.SinkRow) bool { return r.Key == name })
		call.Rows[0].Key = name
		t.objects[""] = model.Event{Kind: model.Observe, Op: model.Table, Key: ":80", Sink: "table f", Rows: choose(slices.Contains(rest, "gone"), rows, append(rows, call.Rows...))}
	case "sealed":
		t.objects[name] = model.Event{Kind: model.Observe, Op: "object", Key: name, Rows: []model.SinkRow{{ID: call.Rows[0].ID, Err: "encrypted"}}}
	case "get":
		t.h.Append(model.Event{Proc: "a/0", Life: 1, Kind: model.Return, Op: "get", Key: name})
	case "remove":
		t.h.Append(model.Event{Proc: "a/0", Life: 1, Kind: model.Return, Op: "delete", Key: name})
		delete(t.objects, name)
	case "send":
		t.produce(name, rest...)
	case "names": // one row has several IDs
		t.h.Append(model.Event{Proc: "a/0", Life: 1, Kind: model.Return, Op: name, Rows: []model.SinkRow{{ID: strings.Join(rest, "+")}}})
	case "again": // the record is delivered again
		t.fetch([]model.Part{{Topic: "orders", Records: []model.Record{{Offset: int64(t.before), ID: t.id()}}}})
	case "aborted":
		parts := t.produce(name)
		t.logs[name].Parts[0].Records[parts[0].Offset].Kind = model.Aborted
		t.fetch(parts)
	case "trim": // retention removes all that a topic has
		p := &t.logs[name].Parts[0]
		p.Offset, p.Records = p.End, nil
	case "commit": // up to the end of the input. The name is the error
		t.do("event", "a/0 life 1 request OffsetCommit 1 group=g [orders/0 @8]", nil)
		t.do("event", "a/0 life 1 reply OffsetCommit 1 not-done group=g [orders/0 @8 err="+name+"]", nil)
		t.last().Of = t.last().Seq - 1
	case "join":
		t.do("event", name+" life 1 reply SyncGroup 1 done group=g", nil)
		t.do("poll", name, nil)
	case "poll":
		t.do("event", name+" life 1 request Fetch 9", nil)
	case "at": // the time of the last event
		t.last().At = must(time.ParseDuration(name))
	case "lag":
		t.lags[name]++
	case "refused":
		t.refused(name)
	case "row":
		t.upsertAt(name, rest[0], rest[1:]...)
	case "delete":
		t.h.Append(model.Event{Kind: model.Observe, Op: model.RowVersion, Key: model.SQL, Sink: "table " + name, Place: "row " + rest[0], Does: model.Removes})
	case "sql": // a statement that changes nothing
		call.Op, call.Sink = model.SQL+"update", "table "+name
		t.h.Append(model.Event{Kind: model.Observe, Op: model.Table, Key: model.SQL})
		t.h.Append(call)
	case "put":
		t.put(name, rest...)
	case "garbled":
		t.objects[name] = model.Event{Kind: model.Observe, Op: "object", Key: name, Rows: []model.SinkRow{{Opaque: true}}}
	case "call":
		if name != "insert" {
			call.Rows = nil
		}
		t.h.Append(call)
	case "GET", "POST", "PUT", "PATCH", "DELETE", "once", "bulk":
		call.Op, call.Key, call.Note = model.HTTP, choose(verb < "a", verb, "POST")+" api:80/"+name, "200 OK"
		if call.Place = choose(verb == "once", strings.Join(rest, ""), ""); verb == "bulk" {
			call.Rows = t.rows([]string{model.BulkAction + "=" + rest[0], model.BulkVersion + "=" + rest[2]})
			call.Rows[0].Key = strings.Trim(rest[1], "-")
		}
		t.h.Append(call)
	case "ask": // the name is such as 1/2 in a sequence
		t.h.Append(model.Event{Proc: "a/0", Life: 1, Kind: model.Note, Op: "ask", Key: name, Note: "POST /" + name, Parts: own})
	case "ok":
		t.h.Append(model.Event{Proc: "a/0", Life: 1, Kind: model.Note, Op: "answer", Key: name, Note: "200 OK", Outcome: model.Done, Parts: own})
		t.last().Rows = choose(len(rest) > 0, call.Rows, nil)
	case "event": // in the text form, without its number and time
		t.h.Append(must(model.Read(strings.NewReader("1 0s " + name + " " + strings.Join(rest, " ") + "\n"))).Events()[0])
	default:
		panic(verb)
	}
}
