package sim_test

import (
	"os"
	"reflect"
	"regexp"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
)

// go doc shows no fields for an alias, so comments list them.
func TestCommentsListTheFieldsOfAliases(t *testing.T) {
	for file, alias := range map[string]reflect.Type{"hop_samples.go": reflect.TypeFor[sim.Samples](), "hop.go": reflect.TypeFor[sim.Sink]()} {
		for field := range alias.Fields() {
			for file, pattern := range map[string]string{file: `//\t`, "doc.go": `\[` + alias.Name() + `\].* `} {
				text, err := os.ReadFile(file)
				if err != nil || !regexp.MustCompile(pattern+field.Name+`\b`).Match(text) {
					t.Errorf("%s does not list %s.%s: %v", file, alias.Name(), field.Name, err)
				}
			}
		}
	}
}
