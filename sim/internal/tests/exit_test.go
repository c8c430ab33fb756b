package tests_test

import (
	"context"
	"log"
	"os"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
)

// TestEndOfAProcess has lives end where a real program would end with them: by a panic of any
// goroutine, by os.Exit and by log.Fatal. The next life goes on.
func TestEndOfAProcess(t *testing.T) {
	res := under(t, alone(4, func(ctx context.Context, env sim.Env) error {
		switch env.Life {
		case 1:
			go func() {
				var none []int
				_ = none[len(none)]
			}()
		case 2:
			go os.Exit(7)
		case 3:
			log.Fatal("no configuration")
		}
		return wait(ctx, env)
	}))
	sound(t, res)
	var ends []string
	for _, e := range events(res.History, "one/0", model.Exit) {
		ends = append(ends, e.Err)
	}
	want := "panic: runtime error: index out of range [0] with length 0, exit status 7, exit status 1"
	if got := strings.Join(ends, ", "); got != want {
		t.Errorf("got %s", got)
	}
	printed := events(res.History, "one/0", model.Note)
	if len(printed) != 1 || !strings.HasSuffix(printed[0].Note, " no configuration") {
		t.Errorf("it printed %v", printed)
	}
	first := events(res.History, "one/0", model.Exit)[0]
	if !strings.HasPrefix(first.Note, "tests_test.TestEndOfAProcess.func") {
		t.Errorf("it was at %q", first.Note)
	}
}
