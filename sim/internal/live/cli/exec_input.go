package cli

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/sim/internal/live/exec"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
)

// inputFlags say what the records of `live exec` look like.
type inputFlags struct {
	record                             string
	files, lookups, ids, keys, headers []string
	entities                           []string
	schemas                            schemaFlags
}

func (f *inputFlags) add(fl *pflag.FlagSet) {
	fl.StringVar(&f.record, "record", input.DefaultValue, "value of each record, with {id}, {uuid} or {int} in the place of its ID")
	fl.StringArrayVar(&f.files, "input", nil, "`[TOPIC=]FILE` with sample records, instead of --record: JSON lines, an array, or the "+
		"output of kcat -J. A .bin file is one value of any format. Repeat it for each topic")
	fl.StringArrayVar(&f.lookups, "lookup", nil, "`TOPIC=FILE` with records that the program looks up. They are sent first, unchanged")
	fl.StringArrayVar(&f.ids, "id", nil, "`[TOPIC=]FIELD` of the samples into which the test writes its ID: a path such as order.id, the word key, "+
		"or header:NAME. Several with commas (default id)")
	fl.StringArrayVar(&f.entities, "entity", nil, "`[TOPIC=]FIELD` that all events of one entity share, such as the order_id of one order. "+
		"These events get the same ID and key, and come in their order")
	fl.StringArrayVar(&f.keys, "key", nil, "`[TOPIC=]KEY` of each record: null, or a text with {id}, {n} (0 to 7 in turn) or {.field} (from the value). "+
		"long:{id} is binary (default: that of the sample, or key-{n})")
	fl.StringArrayVar(&f.headers, "header", nil, "`[TOPIC=]NAME=VALUE` of a header of each record, with placeholders as in --key")
	f.schemas.add(fl)
}

// setOn gives the flags to a program.
func (f *inputFlags) setOn(t *exec.Program) (err error) {
	if t.Hop.Input, err = f.samples(t.Hop.Topic); err != nil {
		return err
	}
	return f.schemas.setOn(t)
}

var topicName = regexp.MustCompile(`^[\w.-]+$`)

// topicAndFile splits [TOPIC=]FILE. A path such as day=1/orders.json stays whole if it exists.
func topicAndFile(text string) (topic, file string) {
	topic, file, found := strings.Cut(text, "=")
	if _, err := os.Stat(text); err == nil || !found || !topicName.MatchString(topic) {
		return "", text
	}
	return topic, file
}

// samples returns the input of a hop. from is the topic that is judged, or "".
func (f *inputFlags) samples(from string) ([]input.Samples, error) {
	var all []input.Samples
	for i, text := range slices.Concat(f.files, f.lookups) {
		s := input.Samples{Lookup: i >= len(f.files)}
		if s.Topic, s.File = topicAndFile(text); s.File != "" || s.Topic != "" {
			s.Topic = cmp.Or(s.Topic, from)
			all = append(all, s)
		}
	}
	stated := f.record != input.DefaultValue
	judged := func(s input.Samples) bool { return !s.Lookup && (s.Topic == from || from == "" && !stated) }
	switch has := slices.ContainsFunc(all, judged); {
	case has && stated:
		return nil, exit.Wrong("--record and --input are both for the same topic: give one")
	case !has:
		all = slices.Insert(all, 0, input.Samples{Topic: from, Value: f.record})
	}
	apply(all, f.ids, func(s *input.Samples, text string) { s.ID = text })
	apply(all, f.entities, func(s *input.Samples, text string) { s.Entity = text })
	apply(all, f.keys, func(s *input.Samples, text string) { s.Key = text })
	apply(all, f.headers, func(s *input.Samples, text string) { s.Headers = append(s.Headers, text) })
	return all, nil
}

// apply gives each value of a flag to the topic that it begins with, or else to all that are no lookup.
func apply(all []input.Samples, values []string, set func(*input.Samples, string)) {
	var own []func() // these win
	for _, text := range values {
		topic, rest, found := strings.Cut(text, "=")
		named := found && slices.ContainsFunc(all, func(s input.Samples) bool { return s.Topic == topic })
		for i, s := range all {
			if named && s.Topic == topic {
				own = append(own, func() { set(&all[i], rest) })
			} else if !named && !s.Lookup && s.File+s.Value != "" {
				set(&all[i], text)
			}
		}
	}
	for _, set := range own {
		set()
	}
}
