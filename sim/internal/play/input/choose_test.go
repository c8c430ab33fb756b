package input_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// TestRareSampleIsSent has one refund among 6,000 orders. Neither its place nor more records may keep it out of a run.
func TestRareSampleIsSent(t *testing.T) {
	for _, c := range []struct{ line, records int }{{4000, 50}, {5500, 50}, {5500, 200}} {
		var text []byte
		for line := range 6000 {
			kind := "order"
			if line == c.line {
				kind = "refund"
			}
			text = fmt.Appendf(text, `{"id":"%d","customer":%d,"type":%q}`+"\n", 100000+line, line%1000, kind)
		}
		file := filepath.Join(t.TempDir(), "orders.jsonl")
		if err := os.WriteFile(file, text, 0o600); err != nil {
			t.Fatal(err)
		}
		source, err := input.Load([]input.Samples{{File: file}}, input.Options{Topic: "orders", Records: c.records})
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(source.Samples()[:c.records], func(r tap.Raw) bool { return bytes.Contains(r.Value, []byte("refund")) }) {
			t.Errorf("a run with %d records lacks the refund of line %d", c.records, c.line)
		}
	}
}
