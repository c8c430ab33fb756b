package cli

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/sim/internal/live/exec"
	"github.com/hopcheck/hopcheck/sim/internal/play/request"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
)

// producerFlags adds the flags for programs without group commits. [readRequest] must follow.
func producerFlags(fl *pflag.FlagSet, t *exec.Program) {
	fl.String("request", "", "send HTTP requests instead of records: 'POST /orders', 'POST :8080/orders', or "+
		"@FILE.http with headers and a body, or with a sequence of requests. The default body is that of --record or --input")
	fl.StringVar(&t.Relay, "relay", "", "shell command of a second program, such as the relay of an outbox")
	fl.DurationVar(&t.Hop.Rest, "rest", 0, "treat the program as finished after this time without a new write, and ignore its commits "+
		"(default for a program without commits: 5m, or 30s on the real clock)")
}

// readRequest gives t the template of --request, and its relay.
func readRequest(fl *pflag.FlagSet, t *exec.Program) error {
	if t.Relay != "" {
		t.Hop.Relay = func(context.Context) error { return nil } // it runs in a process of its own
	}
	if !fl.Changed("request") {
		return nil
	}
	text, from := fl.Lookup("request").Value.String(), "--request"
	if path, ok := strings.CutPrefix(text, "@"); ok {
		content, note, err := request.ReadFile(path)
		if err != nil {
			return exit.Wrong("--request: %w", err)
		}
		if note != "" {
			t.Start.AutoChoiceNotices = append(t.Start.AutoChoiceNotices, note)
		}
		text, from = content, path
	}
	template, err := request.Parse(text)
	secret.Learn(text, template.Text())
	t.Hop.Request, t.Port = text, template.Port
	switch {
	case err != nil:
		return exit.Wrong("%s: %w", from, err)
	case len(template.Later) > 0 && !template.UsesRecord() && (fl.Changed("record") || fl.Changed("input")):
		return exit.Wrong("%s: --record and --input have no use. Write {record} as the body of the request that takes them", from)
	case template.Body != "" && !template.UsesRecord() && (fl.Changed("record") || fl.Changed("input")):
		return exit.Wrong("%s has a body, so --record and --input have no use", from)
	case template.Port != "" && t.Hop.Replicas > 1:
		return exit.Wrong("--replicas: only one process can listen at port %s. Leave it out of --request, and let the program "+
			"listen at $PORT", template.Port)
	}
	return nil
}

// takes says what the input of a program is, after its name.
func takes(t *exec.Program) string {
	d := t.DiscoveredHop()
	topics := strings.Join(slices.Concat(d.Topics(), d.Joins), ", ")
	switch {
	case d.Request != "":
		return "takes " + d.Request
	case d.Rest > 0:
		return "reads " + topics
	default:
		return "reads " + topics + " as group " + d.GroupNames()
	}
}
