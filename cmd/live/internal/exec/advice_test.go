package exec

import (
	"strings"
	"testing"
	"time"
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

func TestRequestAdviceIsNotForPortsOfFrameworks(t *testing.T) {
	for _, c := range []struct {
		observed observedBehavior
		advises  bool
	}{
		{observedBehavior{OnJVM: true}, true},
		{observedBehavior{OnJVM: true, IsKafkaConnect: true}, false},
		{observedBehavior{OnJVM: true, IsSpark: true}, false},
	} {
		advisor := startupAdvisor{
			setup:       &runSetup{config: new(Config), startOptions: new(StartOptions)},
			progress:    &runProgress{observed: c.observed, activity: new(programActivity)},
			diagnostics: &startupDiagnostics{listeningPorts: map[uint16]bool{4040: true}, listeningSince: time.Now().Add(-time.Minute)},
		}
		if advice := advisor.httpInputAdvice(); strings.Contains(advice, "--request 'POST :4040/") != c.advises {
			t.Errorf("%+v: %q", c, advice)
		}
	}
}
