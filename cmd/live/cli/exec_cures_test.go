package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// TestExecCures plays each file testdata/cures/PROGRAM/CAUSE.schedule, without and with the cure of docs/clients.md.
func TestExecCures(t *testing.T) {
	clients, spring := os.Getenv("HOPCHECK_EXEC"), os.Getenv("HOPCHECK_DATABASES")
	if clients == "" || spring == "" {
		t.Skip("`.ci/more cures` runs this")
	}
	const from = "testdata/cures/"
	java := func(installed, class string) []string {
		classes := t.TempDir()
		mustRun(t, "javac", "-proc:none", "-cp", installed+"/jars/*", "-d", classes, from+class+".java")
		return []string{"java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", installed + "/jars/*:" + classes, class}
	}
	commands := map[string][]string{
		model.Librdkafka:  {clients + "/python/bin/python", from + "with_librdkafka.py"},
		model.KafkaPython: {clients + "/python/bin/python", from + "with_kafka_python.py"},
		model.KafkaJS:     {"env", "NODE_PATH=" + clients + "/node_modules", "node", from + "with_kafkajs.js"},
		model.JavaClient:  java(clients, "WithJava"),
		"Spring":          java(spring, "WithSpring"),
	}
	files, _ := filepath.Glob(from + "*/*" + schedule.Ending) // the pattern is valid
	if len(files) == 0 {
		t.Fatal("there are no schedules")
	}
	for _, file := range files {
		name := strings.TrimSuffix(strings.TrimPrefix(file, from), schedule.Ending)
		program, mistake := filepath.Dir(name), strings.ReplaceAll(filepath.Base(name), "-", " ")
		t.Run(name+"/cured", func(t *testing.T) {
			t.Parallel()
			playCure(t, file, 0, commands[program], mistake, "cured")
		})
		t.Run(name+"/wrong", func(t *testing.T) {
			t.Parallel()
			client := strings.Replace(program, "Spring", model.JavaClient, 1)
			s := playCure(t, file, exit.Broken, commands[program], mistake, "wrong").Story
			if s == nil || s.Cause == nil || s.Cause.Name != mistake || s.Cause.Client != client ||
				!strings.Contains(s.Cause.Setting, cureInManual(t, client, mistake)) {
				t.Errorf("want the cause %q, with the cure for %s:\n%s", mistake, client, s.Text(120))
			}
		})
	}
}

// playCure wants a status from one run, in which all faults strike.
func playCure(t *testing.T, file string, want int, command []string, args ...string) execLine {
	t.Helper()
	l, stderr, status := runExec(t, slices.Concat(command, args), "--partitions=1", "--records=20", "--schedule", file)
	missed := slices.ContainsFunc(l.Warnings, func(w string) bool { return strings.Contains(w, "did not strike") })
	if status != want || missed || want == 0 && l.Faults == 0 {
		result, _ := json.Marshal(l) // it was read from JSON
		t.Fatalf("status %d, want %d after all faults: %s\n%s", status, want, result, stderr)
	}
	return l
}

func cureInManual(t *testing.T, client, mistake string) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/clients.md")
	row := regexp.MustCompile(`\| ` + client + ` \| ` + mistake + ` \| (.+) \|`).FindSubmatch(page)
	if row == nil {
		t.Fatalf("docs/clients.md has no row for %s and %q: %v", client, mistake, err)
	}
	return strings.ReplaceAll(string(row[1]), "`", "")
}
