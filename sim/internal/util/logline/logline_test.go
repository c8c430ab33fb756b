package logline

import (
	"strconv"
	"strings"
	"testing"
)

const (
	javaTrace = "a.StartException: outer\n\tat a.B.c(B.java:1)\nCaused by: a.BeanException: middle\n\t... 3 more\n" +
		"Caused by: a.Empty: no topic\n\tat a.B.d(B.java:2)\n\tSuppressed: a.CloseException: x\n\t\tat a.B.e(B.java:3)\n" +
		"\tCaused by: a.IOException: y\n\t\t... 1 more\n"
	pythonTrace = "Traceback (most recent call last):\n  File \"a.py\", line 2, in f\n    NAME: str = g()\na.Empty: no topic\n\n" +
		"The above exception was the direct cause of the following exception:\n\n" +
		"Traceback (most recent call last):\n  File \"a.py\", line 4, in f\n    raise\nRuntimeError: outer\n"
)

func TestMessageHasInnermostCause(t *testing.T) {
	const cause = ". Caused by: a.Empty: no topic"
	java, python := strconv.Quote(javaTrace), strconv.Quote(pythonTrace)
	for _, c := range []struct{ layout, fields, want string }{
		{"Quarkus", `"exception":{"causedBy":{"exception":{"exceptionType":"a.Empty","message":"no\ntopic"}}}`, cause},
		{"logstash", `"stack_trace":` + java, cause},
		{"Logback", `"throwable":{"message":"outer","cause":{"className":"a.Empty","message":"no topic"}}`, ": outer" + cause},
		{"ECS", `"error.message":"outer","error.stack_trace":` + java, ": outer" + cause},
		{"nested ECS", `"error":{"message":"outer","stack_trace":` + java + `}`, ": outer" + cause},
		{"Log4j", `"thrown":{"cause":{"name":"a.NullException"}}`, ". Caused by: a.NullException"},
		{"Log4j template", `"exception":{"exception_message":"outer","stacktrace":` + java + `}`, cause},
		{"pino", `"err":{"message":"a: b","stack":"Error: a\n    at f (a.js:1)\ncaused by: Error: b"}`, ": a: b"},
		{"structlog", `"exception":` + python, cause},
		{"structlog list", `"exception":[{"exc_value":"outer"},{"exc_type":"a.Empty","exc_value":"no topic"}]`, cause},
		{"zap", `"error":"start: no topic","stacktrace":"main.main\n\t/a/main.go:3"`, ": start: no topic"},
		{"no exception", `"throwable":null,"error":[],"stack":[{"className":"a.B"}],"cause":"timer"`, ""},
	} {
		line := `{"log":{"level":"error"},"order":9007199254740993,"message":"failed",` + c.fields + `}`
		for _, form := range []string{line, WithoutStack(line)} {
			if got := Message(form); got != "ERROR failed"+c.want || !strings.Contains(form, "9007199254740993") {
				t.Errorf("%s: %q of %s", c.layout, got, form)
			}
		}
	}
}

func TestCauseInTrace(t *testing.T) {
	for _, c := range []struct{ trace, want string }{
		{pythonTrace + pythonTrace + "bye", "a.Empty: no topic"},
		{strings.ReplaceAll(pythonTrace, "  ", ""), "a.Empty: no topic"},
		{strings.ReplaceAll(javaTrace, "\n", "\r\n"), "a.Empty: no topic"},
		{javaTrace + "a.LaterException: x\n\tat a.B.c(B.java:1)", "a.LaterException: x"},
		{"a.IOException: x\n\tat a.B.c(B.java:1)\nWrapped by: a.StartException: y\n\tat a.B.c(B.java:2)", "a.IOException: x"},
		{"Caused by: a.Invalid: mistakes:\n\tno topic\n\tat a.B.c(B.java:1)", "a.Invalid: mistakes: no topic"},
		{"Error: a\n    at f (a.js:1) {\n  [cause]: TypeError: b\n      at g (a.js:2)\n}", "TypeError: b"},
		{"Unhandled exception. System.Exception: a\n ---> System.IOException: b\n   at A.B()", "System.IOException: b"},
		{"Error: none\nready", ""},
		{"Step 1\n ---> running", ""},
	} {
		if got := causeInTrace(c.trace); got != c.want {
			t.Errorf("%q, want %q of\n%s", got, c.want, c.trace)
		}
	}
}

func TestCutKeepsCause(t *testing.T) {
	long := strings.Repeat("é", 200)
	for _, text := range []string{long + ": no topic", long + causeSeparator + "no topic" + long} {
		if got := Cut(text, 60); len([]rune(got)) != 60 || !strings.Contains(got, "no topic") {
			t.Errorf("got %q", got)
		}
	}
}

func TestCutLeavesNoPartOfPassword(t *testing.T) {
	if got := Cut(strings.Repeat("x ", 50)+"password=hunter2hunter2", 20); strings.Contains(got, "hunter2") {
		t.Errorf("got %q", got)
	}
}

func TestWarningAboutOwnNetworkIsNoError(t *testing.T) {
	const netty = "WARN i.n.u.internal.MacAddressUtil : Failed to find a usable hardware address from the network interfaces"
	if IsError(Message(netty)) || !IsError(Message("WARN i.n.Other : Failed to find a usable broker")) {
		t.Error("want only the second warning to be an error")
	}
}
