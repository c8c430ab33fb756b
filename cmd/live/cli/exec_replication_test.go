package cli

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var debeziumRuns = flag.String("debezium.runs", "8", "under how many schedules Debezium must hold without a snapshot")

// logRelay is a relay of testdata/replication. Service is the argument of api.py.
type logRelay struct {
	name, service, command string
	flags                  []string
	says                   []string // parts of the report
}

const relayHolds, relayLoses = "at least once: held", "at least once: no"

// killedAtFirst kills the relay before its first Produce.
const killedAtFirst = "--schedule=../../../../../docs/findings/debezium/lost.schedule"

func testRelays(t *testing.T, relays []logRelay) {
	needsLibraries(t, "replication debezium")
	t.Chdir("testdata/replication")
	for _, r := range relays {
		t.Run(r.name, func(t *testing.T) {
			flags := slices.Concat([]string{"--postgres=schema.sql", "--request=POST /orders", "--start-timeout=3m", "--relay", r.command}, r.flags)
			dir := t.TempDir()
			out, status := execApart(t, []string{"python", "api.py", r.service}, append(flags, "--out", dir)...)
			if t.Log(out); (status == 0) != (r.says[0] == relayHolds) {
				t.Errorf("status %d", status)
			}
			for _, expected := range r.says {
				isRow := strings.Contains(expected, "relay: ") || strings.Contains(expected, "program: ")
				if isRow { // the screen has only some rows of the table
					wantAll(t, textOf(t, filepath.Join(dir, "details.log")), expected)
				} else {
					wantAll(t, out, expected)
				}
				out = strings.ReplaceAll(out, expected, "")
			}
			wantNone(t, out, "_hopcheck", "topic journal", "does not cover")
		})
	}
}

func TestExecReplication(t *testing.T) {
	const slot, few, brief = "--postgres=slot.sql", "--kills=8", "--rest=5s"
	testRelays(t, []logRelay{
		{"waits", "emits", "python relay.py waits", nil, []string{relayHolds, "program: EMIT", "relay: STREAM", "relay: CONFIRM"}},
		{"early", "deletes", "python relay.py early", []string{brief}, []string{relayLoses, "confirms first"}},
		{"skips", "keeps", "python relay.py skips", []string{brief, killedAtFirst}, []string{relayLoses, "resumes too late"}},
		{"remembers", "keeps", "python relay.py remembers", nil, []string{"a position from another run"}},
		{"no-slot", "keeps", "node relay.js waits", nil, []string{"did not begin to read the log", "does not exist"}},
		{"peek", "deletes", "python poll.py peek", []string{few}, []string{relayHolds, "relay: CONFIRM"}},
		{"get", "deletes", "python poll.py get", []string{brief, killedAtFirst}, []string{relayLoses, "confirms first"}},
		{"node-waits", "deletes", "node relay.js waits", []string{slot, few}, []string{relayHolds}},
		{"node-early", "keeps", "node relay.js early", []string{slot, brief}, []string{relayLoses, "confirms first"}},
	})
}

func TestExecDebezium(t *testing.T) {
	const worker = "java org.apache.kafka.connect.cli.ConnectStandalone worker.properties "
	usual, err := os.ReadFile("testdata/replication/outbox.properties")
	if err != nil {
		t.Fatal(err)
	}
	noSnapshot := savedAs(t, "outbox.properties", string(usual)+
		"snapshot.mode=configuration_based\nsnapshot.mode.configuration.based.start.stream=true\n")
	allTables, _, _ := strings.Cut(string(usual), "table.include.list")
	again := []string{killedAtFirst}                 // the second process takes a snapshot, while the journal has rows
	for _, field := range []string{"op", "source"} { // they tell a snapshot from the stream
		again = append(again, "--varying=topic *=payload."+field)
	}
	testRelays(t, []logRelay{
		{"kept", "keeps", worker + "outbox.properties", []string{"--kills=8"}, []string{relayHolds, "\n  relay: Produce outbox.event.order "}},
		{"all-tables", "keeps", worker + savedAs(t, "all.properties", allTables), again, []string{relayHolds, "does not cover payload.op in topic shop.public.orders"}},
		{"deleted", "deletes", worker + "outbox.properties", []string{killedAtFirst}, []string{relayLoses, "resumes too late"}},
		{"cured", "deletes", worker + noSnapshot, []string{killedAtFirst}, []string{relayHolds}},
		{"cured-table", "deletes", worker + noSnapshot, []string{"--kills", *debeziumRuns}, []string{relayHolds}},
	})
}
