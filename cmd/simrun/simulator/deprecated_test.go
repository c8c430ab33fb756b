package main

import (
	"os"
	"strings"
	"testing"
)

// TestDeprecated checks what the flags do. TestReleased checks only statuses and the names of fields.
func TestDeprecated(t *testing.T) {
	graph := file(t, "states.aut", "")
	history := file(t, "h", "1 0s - heal\n")
	plan := file(t, "f.schedule", "world landing-one\nmutant commit-first\nseed 0\n"+
		"crash landing/0 life 1 before call put 1\ncrash landing/0 life 2 before call put 999\n")
	for _, test := range []struct{ call, file, want string }{
		{"check twophase-3 --small --json", "", `"states":288,`},
		{"check twophase-3 --actions", "", "actions of twophase:"},
		{"check twophase-3 --graph", graph, "wrote"},
		{"check twophase-3 --bound 5 --graph", graph, "simrun: --graph"},
		{"check twophase-3 --bound 5", "", "--bound has no effect"},
		{"check landing --small --bug commit-first --format mermaid", "", ": broken: "},
		{"report --format mermaid", history, "sequenceDiagram"},
		{"report --format pdf", history, "want html"},
		{"mutants commit-first --seeds 2", "", "caught with 2 of 2 seeds"},
		{"replay --times 3", plan, "3 replays: 0 had the recorded history, 3 broke"},
		{"replay --json", plan, `"promise":"commit-within-resolved/`},
		{"replay --json", plan, `"unfired":["crash landing/0 life 2 before call put 999"]`},
	} {
		args := strings.Fields(test.call)
		if test.file != "" {
			args = append(args, test.file)
		}
		if out, stderr, _ := runProgram(t, args...); !strings.Contains(out+stderr, test.want) {
			t.Errorf("%s does not say %q:\n%s%s", test.call, test.want, out, stderr)
		}
	}
	if text, err := os.ReadFile(graph); !strings.Contains(string(text), "288)") {
		t.Errorf("want a graph of 288 states, got %.40q, %v", text, err)
	}
}
