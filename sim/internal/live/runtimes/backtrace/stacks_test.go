package backtrace

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
)

func TestSourceOf(t *testing.T) {
	const (
		poll      = "org.apache.kafka.clients.consumer.KafkaConsumer.poll "
		container = "org.springframework.kafka.listener.Container."
		get       = "java.util.concurrent.CompletableFuture.get "
	)
	for _, c := range []struct{ op, threads, want string }{
		{"sql-commit", "psycopg.connection.wait a:1 contextlib.exit a:2 a:3 a:4; time.sleep b:1", "a:1 < a:2 < a:3"},
		{"sql-commit", "psycopg.connection.wait a:1; psycopg.connection.wait a:1", "a:1"},
		{"sql-commit", "psycopg.connection.wait a:1; psycopg.connection.wait a:2", ""},
		{"sql-commit", "psycopg.connection.wait a:1; psycopg.connection.wait", ""},
		{"sql-commit", "? a:1", ""},
		{model.HTTP, "net/http.(*persistConn).roundTrip net/http.(*Transport).RoundTrip elastic.Perform a:1", "a:1"},
		{"get", "http.client.getresponse s3transfer.tasks._execute_main; s3transfer.futures.result a:1", "a:1"},
		{"Produce", "cimpl.Producer.flush a:1; cimpl.Consumer.poll a:2", "a:1"},
		{"Produce", "cimpl.Consumer.poll a:2", model.Background},
		{model.HTTP, poll + "A:1", model.Background},
		{model.HTTP, get + "A:2; " + poll + "A:1", ""},
		{"Produce", "cimpl.Producer.poll a:1", ""},
		{"Produce", "threading.wait a:1; cimpl.Consumer.poll a:2", ""},
		{"Produce", poll + container + "run", model.Background},
		{"Produce", get + "A:1 " + container + "run; " + poll, "A:1"},
		{"Produce", get + "A:1; " + poll, ""},
		{"OffsetCommit", "cimpl.Consumer.commit a:1; librdkafka", "a:1"},
		{"OffsetCommit", "cimpl.Producer.flush a:1; librdkafka", model.Background},
		{"OffsetCommit", "? a:1; librdkafka", ""},
		{"OffsetCommit", poll + "A:1", ""},
		{"OffsetCommit", "org.apache.kafka.clients.consumer.KafkaConsumer.commitSync " + container + "processCommits", model.Background},
		{"OffsetCommit", "org.apache.kafka.clients.consumer.KafkaConsumer.commitSync other.Main.run", ""},
	} {
		var threads []thread
		for text := range strings.SplitSeq(c.threads, ";") {
			var one thread
			for _, word := range strings.Fields(text) {
				one = append(one, map[bool]frame{true: {Line: word}, false: {Library: word}}[strings.Contains(word, ":")])
			}
			threads = append(threads, one)
		}
		if got := sourceOf(c.op, threads); got != c.want {
			t.Errorf("%s with %s: %q, want %q", c.op, c.threads, got, c.want)
		}
	}
}

func TestRequestInAnotherOrder(t *testing.T) {
	insertsInto := func(tables ...string) *model.History {
		h := new(model.History)
		for i, table := range tables {
			h.Append(model.Event{Proc: "p/0", Life: 1, Kind: model.Call, Op: "sql-insert", Nth: i + 1, Sink: "table " + table})
		}
		return h
	}
	wanted, replay := RequestAt(insertsInto("orders", "lines", "orders"), 3), insertsInto("orders", "lines", "lines", "orders", "lines", "orders")
	for seq := int64(1); seq <= int64(replay.Len()); seq++ {
		if same := *RequestAt(replay, seq) == *wanted; same != (seq == 4) {
			t.Errorf("event %d: %t", seq, same)
		}
	}
	if got := RequestAt(replay, 0); got != nil {
		t.Errorf("without a decisive request: %v", got)
	}
}

func TestRetriedProduceIsFoundAtItsFirstTry(t *testing.T) {
	h := new(model.History)
	for _, id := range []string{"a", "b", "b", "b"} {
		parts := []model.Part{{Topic: "out", Records: []model.Record{{ID: id}}}}
		h.Append(model.Event{Proc: "p/0", Life: 1, Kind: model.Request, Op: "Produce", Outcome: model.NotDone, Parts: parts})
	}
	if got := RequestAt(h, 4).Nth; got != 2 {
		t.Errorf("the replay looks at Produce %d, want 2", got)
	}
}

func TestUsersFramesInJava(t *testing.T) {
	var jar bytes.Buffer
	w, dir := zip.NewWriter(&jar), t.TempDir()
	manifest, _ := w.Create("META-INF/MANIFEST.MF")
	fmt.Fprint(manifest, "Main-Class: org.springframework.boot.Launcher\r\nStart-Class: com.sh\r\n op.app.Main\r\n")
	if w.Close() != nil || os.WriteFile(filepath.Join(dir, "app.jar"), jar.Bytes(), 0o600) != nil {
		t.Fatal("no jar")
	}
	const dump = `"main" #1
	at java.lang.Object.wait(java.base@17/Object.java:338)
	at org.apache.kafka.Client.send(Client.java:5)
	at com.zaxxer.hikari.Proxy.commit(Proxy.java:7)
	at com.shop.db.Store.save(Store.kt:12)
	at com.shop.db.Store$$SpringCGLIB$$0.save(<generated>)
	at billing.Bill.run(Bill.java:3)
	at Plain.main(Plain.java:9)`
	committing := strings.Replace(dump, "com.shop.db.Store.", "org.Commit.", 1)
	if got := parseDump(committing, userCode{main: "com.shop.Main"})[0].lines(); got != "Store.save()" {
		t.Errorf("after a method with a transaction: %q", got)
	}
	for args, want := range map[string]string{
		"-Xmx1g -jar app.jar x": "Store.kt:12", "-cp a:b billing.Bill -jar": "Bill.java:3", "Plain": "Plain.java:9",
		"-p mods -m shop/com.shop.Main": "Store.kt:12", "src/Bill.java": "Bill.java:3",
		"org.apache.kafka.Connect": "", "-jar missing.jar": "",
	} {
		if got := parseDump(dump, findUserCode(strings.Fields(args), nil, dir))[0].lines(); got != want {
			t.Errorf("java %s: %q, want %q", args, got, want)
		}
	}
}
