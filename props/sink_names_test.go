package props_test

import (
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// TestOddSinkNames wants a name escaped once. A statement may have it as the program does, or as a report shows it.
func TestOddSinkNames(t *testing.T) {
	for odd, shown := range map[string]string{
		"a\x1b[31m\n::error::b": `a\x1b[31m\n::error::b`, "a\u202eb\xff": `a\u202eb\xff`, `größe\n`: `größe\n`,
	} {
		for database, kind := range map[string]string{model.SQL: "table ", model.Mongo: "collection "} {
			sink := model.TableIn(database, odd)
			if sink != kind+shown || model.Printable(sink) != sink {
				t.Errorf("%q is the sink %q, want %q", odd, sink, kind+shown)
			}
			for _, stated := range []string{odd, shown, kind + odd, kind + shown} {
				// The history of an earlier release has the name as it is.
				if s := (props.Sink{Name: stated}); !s.Names(sink) || !s.Names(kind+odd) || s.Names(strings.TrimSuffix(sink, shown)+"a") {
					t.Errorf("the statement %q does not name just %q", stated, sink)
				}
			}
		}
	}
}
