package cli

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
)

// withRelay puts each order into a file, from which a relay produces it. The relay begins late after a restart, as if it
// waited for a lease. It may also begin "late" the first time, or go on after an error: "carelessly".
func withRelay(client *kgo.Client, how string) error {
	ctx, path := context.Background(), filepath.Join(os.Getenv("HOPCHECK_DIR"), "outbox")
	outbox, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	go func() {
		if os.Getenv(hop.LifeEnv) != "1" {
			time.Sleep(8 * time.Second)
		} else if how == "late" {
			time.Sleep(3 * time.Second)
		}
		for sent := 0; ; time.Sleep(10 * time.Millisecond) {
			text, _ := os.ReadFile(path) // it was opened above
			order, _, whole := bytes.Cut(text[sent:], []byte("\n"))
			if whole && (client.ProduceSync(ctx, &kgo.Record{Topic: "invoices", Value: order}).FirstErr() == nil || how == "carelessly") {
				sent += len(order) + 1
			}
		}
	}()
	for err == nil {
		for _, r := range client.PollRecords(ctx, 1).Records() {
			if _, err = fmt.Fprintf(outbox, "%s\n", r.Value); err == nil {
				err = client.CommitRecords(ctx, r)
			}
		}
	}
	return err
}

// countTurns says in each invoice whether the orders so far have often changed their partition.
func countTurns(client *kgo.Client) (err error) {
	ctx, turns, last := context.Background(), 0, int32(-1)
	for err == nil {
		for _, r := range client.PollRecords(ctx, 1).Records() {
			if r.Partition != last {
				turns, last = turns+1, r.Partition
			}
			invoice := &kgo.Record{Topic: "invoices", Value: fmt.Appendf(nil, `{"order":%s,"cents":5,"mixed":%t}`, r.Value, turns > 3)}
			err = cmp.Or(client.ProduceSync(ctx, invoice).FirstErr(), client.CommitRecords(ctx, r))
		}
	}
	return err
}

// killedOnce returns the flags for one run of ten records with a kill.
func killedOnce(t *testing.T) []string {
	return []string{"--records", "10", "--schedule", savedAs(t, "schedule", "world program\nseed 1\ncrash program/0 life 1 before request OffsetCommit 2\n")}
}

// execApart runs `live exec` as a process, which has the real long wait. It returns its output and its status.
func execApart(t *testing.T, command []string, flags ...string) (string, int) {
	t.Helper()
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), consumerThat(t, "")[0], slices.Concat([]string{"exec", "--out", dir, "--allow", filepath.Dir(dir)}, flags, []string{"--"}, command)...)
	cmd.Env = append(os.Environ(), waitsLong+"=1")
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// TestExecLongWait has correct programs that write some seconds after their last commit.
func TestExecLongWait(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	for how, flags := range map[string][]string{
		"relays soon": {"--kills", "3", "--records", "10"},
		"relays late": append(killedOnce(t), "--sink", "cat $HOPCHECK_DIR/outbox"),
	} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			out, status := execApart(t, consumerThat(t, how), append(flags, "--json")...)
			if status != 0 || strings.Contains(out, "not count") {
				t.Errorf("status %d, %s", status, out)
			}
			wantAll(t, out, `"name":"topic invoices","role":"result","rows":10,"records":10`, `"verdict":"held"`)
		})
	}
}

// TestExecWaitsForEachProblem has a program that loses a refused write. After a kill it is only slow, which is no second problem.
func TestExecWaitsForEachProblem(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	saved := savedAs(t, "refused.schedule", "world program\nseed 1\nerror program/0 life 1 request Produce 2 INVALID_RECORD\n")
	out, status := execApart(t, consumerThat(t, "relays carelessly"), "--records=10", "--saved", filepath.Dir(saved),
		"--keep-going", "--kills=2")
	killLoses := regexp.MustCompile(`(?m)^  (OffsetCommit|Produce invoices) +LOST`).MatchString(out) // in the first column
	if status != exit.Broken || killLoses || !strings.Contains(out, "1 problem:") {
		t.Errorf("status %d, %s", status, out)
	}
}

// TestExecSameOrder has a correct program whose values differ only if the partitions take turns, as with steady input.
func TestExecSameOrder(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	plan := savedAs(t, "schedule", "world program\nseed 1\ninput steady\ncrash program/0 life 1 before request Produce 1\n")
	l, stderr, status := runExec(t, consumerThat(t, "turns"), "--records", "16", "--claim", "same-state", "--schedule", plan)
	if status != 0 {
		t.Errorf("status %d, %+v, %s", status, l, stderr)
	}
}
