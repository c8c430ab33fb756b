package cli

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/options"
)

// statementFlag is a flag that adds a statement about a sink each time it is given.
type statementFlag struct {
	to    *[]props.Sink
	form  string
	parse func(string) (props.Sink, error)
	given []string
}

func (f *statementFlag) String() string { return strings.Join(f.given, ",") }
func (f *statementFlag) Type() string   { return f.form }

func (f *statementFlag) Set(text string) error {
	s, err := f.parse(text)
	if err != nil || s.Name == "" {
		return fmt.Errorf("want %s, where SINK is such as 'topic invoices'", f.form)
	}
	if err := s.CheckName(); err != nil {
		return err
	}
	*f.to, f.given = append(*f.to, s), append(f.given, text)
	return nil
}

// roleFlags are the names of the flags that state a role.
var roleFlags = map[props.Role]string{props.Results: "results", props.DeadLetters: "dead-letters", props.Ignored: "ignore", props.Temporary: "temporary"}

// statementFlags adds the flags for [sim.Hop].Sinks and Filters.
func statementFlags(fl *pflag.FlagSet, hop *hop.Settings) {
	add := func(name, form, usage string, parse func(string) (props.Sink, error)) {
		fl.Var(&statementFlag{to: &hop.Sinks, form: form, parse: parse}, name, usage)
		_ = fl.SetAnnotation(name, options.Repeats, nil)
	}
	for role, usage := range map[props.Role]string{
		props.Results:     "sink of results, such as 'topic invoices': each record needs a row in one of these",
		props.DeadLetters: `sink with dead letters, or the state that marks a failed row: "table outbox where status = 'FAILED'"`,
		props.Ignored:     "sink that is not judged, such as 'topic logs'",
		props.Temporary:   "sink that must be empty at the end, such as 'table outbox'",
	} {
		add(roleFlags[role], "SINK", usage, func(name string) (props.Sink, error) { return props.Sink{Name: name, Role: role}, nil })
	}
	add("latest", "SINK", "sink that keeps only the latest row of each key", func(name string) (props.Sink, error) {
		return props.Sink{Name: name, Latest: true}, nil
	})
	add("expires", "SINK", "table or collection whose old rows may be deleted, such as an inbox", func(name string) (props.Sink, error) {
		return props.Sink{Name: name, Expires: true}, nil
	})
	add("rows", "SINK=N", "how many rows each record must have in a sink", func(text string) (props.Sink, error) {
		name, number := cutLast(text)
		n, err := strconv.Atoi(number)
		if n < 1 {
			err = errors.New("too few")
		}
		return props.Sink{Name: name, Rows: n}, err
	})
	add("varying", "SINK=FIELD", "field that may differ from a run without faults", func(text string) (props.Sink, error) {
		name, field := cutLast(text)
		return props.Sink{Name: name, Varying: []string{field}}, nil
	})
	add("idempotency-key", "SINK=FIELD", "field or header by which a web service drops a repeated request", func(text string) (props.Sink, error) {
		name, field := cutLast(text)
		return props.Sink{Name: name, Key: field}, nil
	})
	add("link", "SINK=FIELD", "field with an ID that a program has made up for the record. SINK=none turns linking off", func(text string) (props.Sink, error) {
		name, field := cutLast(text)
		return props.Sink{Name: name, Link: field}, nil
	})
	fl.BoolVar(&hop.Filters, "filters", false, "the program skips some records on purpose: those without an effect in runs "+
		"without faults")
}

// cutLast cuts at the last "=", because the name of a sink may have one. Without a value, the name is "".
func cutLast(text string) (name, value string) {
	if i := strings.LastIndex(text, "="); i >= 0 && i+1 < len(text) {
		return text[:i], text[i+1:]
	}
	return "", ""
}

// flagsFor returns statements as flags, quoted for a shell.
func flagsFor(all []props.Correction) string {
	var words []string
	for _, c := range all {
		switch s := c.Sink; {
		case c.Filters:
			words = append(words, "--filters")
		case c.Input != "":
			words = append(words, "--input", c.Input+"="+c.Input+".jsonl")
		case c.FirstRows != "":
			words = append(words, "--first-rows", c.FirstRows)
		case c.Objects != "":
			words = append(words, "--objects", c.Objects)
		case c.Without != "":
			words = append(words, "--without", c.Without)
		case c.Rule != "":
			words = append(words, "--rule", c.Rule+".sql")
		case c.Claims != nil:
			words = append(words, "--claim", strings.ReplaceAll(strings.Join(c.Claims, ","), " ", "-"))
		case s.Role != "":
			words = append(words, "--"+roleFlags[s.Role], s.Name)
		case s.Varying != nil:
			for _, field := range s.Varying {
				words = append(words, "--varying", s.Name+"="+field)
			}
		case s.Rows > 0:
			words = append(words, "--rows", fmt.Sprintf("%s=%d", s.Name, s.Rows))
		case s.Key != "":
			words = append(words, "--idempotency-key", s.Name+"="+s.Key)
		case s.Expires:
			words = append(words, "--expires", s.Name)
		case s.Link != "":
			words = append(words, "--link", s.Name+"="+s.Link)
		default:
			words = append(words, "--latest", s.Name)
		}
	}
	return shell(words...)
}
