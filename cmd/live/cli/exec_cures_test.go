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

// TestExecCures plays each file testdata/cures/PROGRAM/CAUSE.schedule, without and with the cure of docs/reference/clients.md.
func TestExecCures(t *testing.T) {
	needsLibraries(t, "cures")
	const from = "testdata/cures/"
	java := func(jars, class string) []string {
		classes := t.TempDir()
		mustRun(t, "javac", "-proc:none", "-cp", os.Getenv(jars), "-d", classes, from+class+".java")
		return []string{"java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", os.Getenv(jars) + ":" + classes, class}
	}
	commands := map[string][]string{
		model.Librdkafka:  {"python", from + "with_librdkafka.py"},
		model.KafkaPython: {"python", from + "with_kafka_python.py"},
		model.KafkaJS:     {"node", from + "with_kafkajs.js"},
		model.JavaClient:  java("HOPCHECK_JAVA", "WithJava"),
		"Spring":          java("HOPCHECK_SPRING", "WithSpring"),
		model.Aiokafka:    {"python", from + "with_aiokafka.py"},
		"Quix Streams":    {os.Getenv("HOPCHECK_QUIX"), from + "with_quix.py"},
		"NestJS":          {"node", from + "with_nest.js"},
		model.Flink:       java("HOPCHECK_FLINK", "WithFlink"),
	}
	files, _ := filepath.Glob(from + "*/*" + schedule.Ending) // the pattern is valid
	if len(files) == 0 {
		t.Fatal("there are no schedules")
	}
	for _, file := range files {
		name := strings.TrimSuffix(strings.TrimPrefix(file, from), schedule.Ending)
		program, variant, _ := strings.Cut(strings.NewReplacer("-", " ").Replace(name), "/")
		program = strings.Replace(program, "kafka python", model.KafkaPython, 1)
		mistake, _, _ := strings.Cut(variant, ".") // a cause can have several rows
		t.Run(name+"/cured", func(t *testing.T) {
			t.Parallel()
			playCure(t, file, 0, commands[program], variant, "cured")
		})
		t.Run(name+"/wrong", func(t *testing.T) {
			t.Parallel()
			client := strings.Replace(program, "Spring", model.JavaClient, 1)
			s := playCure(t, file, exit.Broken, commands[program], variant, "wrong").Story
			cure := cureInManual(t, client, mistake, strings.Count(variant, "."))
			if commitsByItself := client == model.Aiokafka && mistake == "does not wait for the response"; commitsByItself {
				cure, _, _ = strings.Cut(cure, " If automatic commits are on")
			}
			if t.Log("\n" + s.Text(120)); s == nil || s.Cause == nil || s.Cause.Name != mistake || s.Cause.Client != client ||
				!strings.Contains(s.Cause.Setting, cure) {
				t.Errorf("want the cause %q, with the cure for %s", mistake, client)
			}
		})
	}
}

// playCure wants a status from one run, in which all faults strike.
func playCure(t *testing.T, file string, want int, command []string, args ...string) execLine {
	t.Helper()
	flags := []string{"--partitions=1", "--records=20", "--schedule", file}
	if strings.Contains(file, "changelog") {
		flags = append(flags, "--claim=exactly-once,same-state")
	} else if strings.Contains(file, "idempotent") {
		flags = append(flags, "--claim=exactly-once")
	}
	l, stderr, status := runExec(t, slices.Concat(command, args), flags...)
	missed := slices.ContainsFunc(l.Warnings, func(w string) bool { return strings.Contains(w, "did not strike") })
	if status != want || missed || want == 0 && l.Faults == 0 {
		result, _ := json.Marshal(l) // it was read from JSON
		t.Fatalf("status %d, want %d after all faults: %s\n%s", status, want, result, stderr)
	}
	return l
}

func cureInManual(t *testing.T, client, mistake string, nth int) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/reference/clients.md")
	rows := regexp.MustCompile(`\| `+client+` \| `+mistake+` \| (.+) \|`).FindAllSubmatch(page, -1)
	if len(rows) <= nth {
		t.Fatalf("docs/reference/clients.md has no row for %s and %q: %v", client, mistake, err)
	}
	return strings.ReplaceAll(string(rows[nth][1]), "`", "")
}

// TestExecCuresOfAnyClient has the causes that need the times of a run, or the steps of several processes.
func TestExecCuresOfAnyClient(t *testing.T) {
	needsLibraries(t, "cures")
	for mistake, c := range map[string]struct{ program, fault string }{
		"commits without any write":          {"consumer", "crash program/0 life 1 before request Produce 3"},
		"a poll that takes too long":         {"consumer", "delay program/0 life 1 request Produce 1 by 10ms"},
		"an event before its commit":         {"api", "crash program/0 life 1 before call sql-commit 2"},
		"no progress after an error":         {"api", "error relay/0 life 1 request Produce 1 INVALID_RECORD"},
		"passes a number that commits later": {"api", "delay program/0 life 1 call sql-commit 4 by 8s"}, // the first three requests come one by one
	} {
		for version, want := range map[string]int{"wrong": exit.Broken, "cured": 0} {
			t.Run(mistake+"/"+version, func(t *testing.T) {
				t.Parallel()
				command := func(part string) []string {
					return []string{"python", "testdata/cures/general.py", part, mistake, version}
				}
				plan := filepath.Join(t.TempDir(), "schedule")
				if err := os.WriteFile(plan, []byte("world program\nseed 1\n"+c.fault+"\n"), 0o600); err != nil {
					t.Fatal(err)
				}
				flags := []string{"--records=8", "--schedule", plan, "--partitions=1"}
				if c.program == "api" {
					flags = append(flags, "--postgres=testdata/cures/outbox.sql", "--request=POST /orders", "--relay='"+strings.Join(command("relay"), "' '")+"'")
				}
				l, stderr, status := runExec(t, command(c.program), flags...)
				if t.Log("\n" + l.Story.Text(118)); status != want || want != 0 && (l.Story == nil || l.Story.Cause == nil || l.Story.Cause.Name != mistake) {
					t.Errorf("status %d, want %d and this cause: %+v\n%s", status, want, l, stderr)
				}
			})
		}
	}
}
