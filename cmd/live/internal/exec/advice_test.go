package exec

import (
	"strings"
	"testing"
)

func TestRecordAdvice(t *testing.T) {
	for _, c := range []struct {
		log, given string
		delivered  bool
		want       string
	}{
		{"KeyError: 'amount'", "", true, "--record --input --schema"},
		{"KeyError: 'amount'", "input", true, "--schema"},
		{"KeyError: 'amount'", "record schema", true, ""},
		{"KeyError: 'API_KEY'", "", false, ""},
		{"PermissionError: /var/log/app", "", true, ""},
	} {
		config := Config{Given: func(flag string) bool { return strings.Contains(c.given, flag) }}
		advisor := startupAdvisor{
			setup: &runSetup{config: &config}, progress: &runProgress{processes: processStates{gotInput: c.delivered}},
			diagnostics: &startupDiagnostics{exitsSinceProgress: minExitsForCrashLoop}, stateDirs: new(programStateDirs),
		}
		advice := advisor.inputFormatAdvice([]string{c.log})
		var flags []string
		for word := range strings.FieldsSeq(advice) {
			if strings.HasPrefix(word, "--") {
				flags = append(flags, word)
			}
		}
		if strings.Join(flags, " ") != c.want {
			t.Errorf("%+v: %s", c, advice)
		}
	}
}
