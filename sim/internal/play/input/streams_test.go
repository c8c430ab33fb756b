package input_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
)

func load(t *testing.T, o input.Options, all ...input.Samples) *input.Source {
	t.Helper()
	source, err := input.Load(all, o)
	if err == nil {
		err = source.Bind(source.Topic, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	return source
}

// TestStreams has the topics of each stream, joined by +.
func TestStreams(t *testing.T) {
	with := func(topic, field, id string) input.Samples {
		return input.Samples{Topic: topic, Value: fmt.Sprintf(`{%q:%s}`, field, id), ID: field}
	}
	lookup := with("c", "of", `"B-1"`)
	lookup.Lookup = true
	type all = []input.Samples
	for name, c := range map[string]struct {
		from   all
		joined bool
		want   string
	}{
		"other IDs":            {from: all{with("a", "id", `"A-1"`), with("b", "id", `"B-1"`), with("c", "id", `"C-1"`)}, want: "a b c"},
		"the same ID":          {from: all{with("a", "id", `"ORD-1"`), with("b", "id", `"ORD-1"`)}, want: "a+b"},
		"marks":                {from: all{with("a", "id", `"{id}"`), with("b", "of", `"{id}"`)}, want: "a b"},
		"both count from 1":    {from: all{with("a", "id", "1"), with("b", "id", "1")}, want: "a b"},
		"one refers to 1":      {from: all{with("a", "id", "1"), with("b", "order", "1")}, want: "a+b"},
		"partner of the last":  {from: all{with("a", "id", `"A-1"`), with("b", "id", `"B-1"`), with("c", "of", `"B-1"`)}, want: "a b+c"},
		"lookup of the last":   {from: all{with("a", "id", `"A-1"`), with("b", "id", `"B-1"`), lookup}, want: "a b+c"},
		"no value":             {from: all{with("a", "id", `"A-1"`), with("b", "id", `"B-1"`), {Topic: "c"}}, want: "a+c b"},
		"the program joins it": {from: all{with("a", "id", `"A-1"`), with("b", "id", `"B-1"`)}, joined: true, want: "a+b"},
	} {
		source := load(t, input.Options{Joined: c.joined}, c.from...)
		var streams []string
		for n := range source.Turns() {
			var topics []string
			for _, in := range engine.WithRelated(source.Record(rows.ID(n), n)) {
				topics = append(topics, in.Topic)
			}
			streams = append(streams, strings.Join(topics, "+"))
		}
		if got := strings.Join(streams, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// TestStreamsAreEquals wants the same keys, partitions and unusual records in each topic.
func TestStreamsAreEquals(t *testing.T) {
	for _, key := range []string{"", "null"} {
		const value = `{"id":"{id}","note":"n"}`
		source := load(t, input.Options{}, input.Samples{Topic: "a", Value: value, Key: key}, input.Samples{Topic: "b", Value: value, Key: key})
		plan := input.Plan{
			Turns: 2, Records: 32, With: input.Kinds(), Reader: rows.Reader{},
			Record: func(n int) engine.Input { return source.Record(rows.ID(n), n) },
		}
		if err := plan.Check(); err != nil {
			t.Fatal(err)
		}
		got := make(map[string]string)
		for _, in := range plan.Draw() {
			got[in.Topic] += fmt.Sprintf("%s/%d/%s ", in.Key, in.Lane, in.Kind)
		}
		if got["a"] != got["b"] || strings.Count(got["b"], model.InputAborted) != 3 {
			t.Errorf("key %q:\na has %s\nb has %s", key, got["a"], got["b"])
		}
		for _, kind := range input.Kinds() {
			if !strings.Contains(got["b"], kind) {
				t.Errorf("key %q: b has no record of the kind %s", key, kind)
			}
		}
	}
}
