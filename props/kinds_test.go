package props_test

import (
	"testing"

	"github.com/hopcheck/hopcheck/props"
)

// TestKinds guards the names in saved tables and results, too.
func TestKinds(t *testing.T) {
	d := props.Delivery{Topic: "a/b", Group: "g"}
	for name, p := range map[string]props.Property{
		"lost": props.Lost(d), "duplicate": props.Duplicate(d), "reordered": props.Reordered(d), "stale": props.Stale(d),
		"stuck": props.Stuck(d), "totals": props.SameTotals(d), "values": props.SameValues(d), "resent": props.OncePerEvent(d),
		"partial": props.Partial(d), "aborted": props.AbortedInput(d),
	} {
		if broken := (props.Broken{Property: p.Name}); p.Name != name+"/a/b" || string(p.Kind()) != name || broken.Kind() != p.Kind() {
			t.Errorf("%s has the kind %q, and %q if it is broken; want %q", p.Name, p.Kind(), broken.Kind(), name)
		}
	}
	if kind := props.KindOf("lost"); kind != "" {
		t.Errorf("a name without a slash has the kind %q", kind)
	}
	for name, want := range map[string]props.SinkKind{"topic a b": props.TopicSink, "table t": props.TableSink, "topic": "", "topics x": "topics"} {
		if got := (props.Holding{Name: name}).Kind(); got != want {
			t.Errorf("sink %q has the kind %q, want %q", name, got, want)
		}
	}
}
