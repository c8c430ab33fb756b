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
	for _, alias := range []reflect.Type{reflect.TypeFor[sim.Samples](), reflect.TypeFor[sim.Sink]()} {
		for field := range alias.Fields() {
			for file, pattern := range map[string]string{"aliases.go": `//\t`, "doc.go": `\[` + alias.Name() + `\].* `} {
				text, err := os.ReadFile(file)
				if err != nil || !regexp.MustCompile(pattern+field.Name+`\b`).Match(text) {
					t.Errorf("%s does not list %s.%s: %v", file, alias.Name(), field.Name, err)
				}
			}
		}
	}
}
