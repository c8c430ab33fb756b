package cli

import (
	"cmp"
	"context"
	"flag"
	"maps"
	"os/exec"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/sim/testdata/alike"
)

var allAlike = flag.Bool("alike.all", false, "TestSameVerdicts tests all programs, with whole tables")

func runAlike(name string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	return alike.Programs[name].Run(ctx)
}

// TestSameVerdicts wants the right verdict on each program from both CheckHop and exec.
func TestSameVerdicts(t *testing.T) {
	t.Parallel()
	names, flags, schedules := []string{"ignores-error", "dead-letter"}, []string{"--kills", "7"}, "20"
	if *allAlike {
		names, flags, schedules = slices.Sorted(maps.Keys(alike.Programs)), nil, "0"
	}
	said, _ := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-v", "-timeout=0", "../../../sim/testdata/alike", // some fail
		"-run", "TestPrograms/^("+strings.Join(names, "|")+")$", "-hopcheck.schedules", schedules).CombinedOutput()
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			wantStatus, wantBroken, wantLog, wantEnd := 0, "", "at least once +held", "PASS"
			if alike.Programs[name].Loses {
				wantStatus, wantBroken, wantLog, wantEnd = exit.Broken, "at least once", "broken: lost/orders", "FAIL"
			}
			_, log, _ := strings.Cut(string(said), "TestPrograms/"+name+"\n")
			log, _, _ = strings.Cut(log, "=== RUN")
			if !regexp.MustCompile(wantLog).MatchString(log) || !strings.Contains(string(said), wantEnd+": TestPrograms/"+name+" ") {
				t.Errorf("CheckHop does not say %q:\n%s", wantLog, cmp.Or(log, string(said)))
			}
			l, stderr, status := runExec(t, consumerThat(t, "alike "+name), flags...)
			if status != wantStatus || strings.Join(l.Broken, ", ") != wantBroken {
				t.Errorf("exec: status %d, %+v, %s", status, l, stderr)
			}
			t.Logf("%s in %d runs, %.0f s %q\n%s", l.Verdict, l.Runs, l.WallS, l.Warnings, l.Table)
		})
	}
}
