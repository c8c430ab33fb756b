package props_test

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/support/recorded"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// TestSavedWithoutSamples takes the input of each recorded run for private samples. Its saved history must get the same verdict.
func TestSavedWithoutSamples(t *testing.T) {
	t.Parallel()
	files := must(filepath.Glob(filepath.Join(recordedDir, "*", "*"+recorded.Ending)))
	changed := 0
	for _, file := range files {
		name := strings.TrimSuffix(must(filepath.Rel(recordedDir, file)), recorded.Ending)
		d, h := change{}.learn(name)
		for _, e := range h.Events() {
			if e.Kind == model.Observe && len(e.Parts) > 0 && e.Parts[0].Topic == d.Topic {
				for _, row := range e.Rows {
					for _, value := range row.Fields {
						if !strings.HasPrefix(value, "#") {
							secret.LearnSamples(must(json.Marshal(value)))
						}
					}
				}
			}
		}
		var text bytes.Buffer
		must(0, h.WriteJSONL(&text))
		hidden := secret.Document(text.Bytes())
		if bytes.Equal(hidden, text.Bytes()) {
			continue
		}
		changed++
		saved := must(model.Read(bytes.NewReader(hidden)))
		again, _ := props.DeliveryIn(saved)
		want, said := judged(d, h)
		if got, says := judged(again, saved); got != want {
			t.Errorf("%s: %s%s\nwant %s%s", name, got, says, want, said)
		}
	}
	if changed == 0 {
		t.Error("no history has a value to hide")
	}
}
