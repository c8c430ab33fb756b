package cli

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/testdata/inbox"
)

// consumer is the first argument that makes the test binary a program of somebody else's, which knows nothing of
// tests.
const consumer = "consumer"

// consume reads orders, and writes each to a topic or to S3 by plain HTTP. how says in which order it does that
// and commits, and whether it does anything at all.
func consume(how string) error {
	servers := os.Getenv("KAFKA_BOOTSTRAP_SERVERS")
	switch how {
	case "ends":
		return fmt.Errorf("no configuration")
	case "mock":
		return serveAsMock()
	case "elsewhere":
		select {}
	case "only connects":
		return connectAndWait(servers)
	}
	if habits, ok := strings.CutPrefix(how, "habits "); ok {
		return withHabits(servers, strings.Fields(habits))
	}
	if words, ok := strings.CutPrefix(how, "stage "); ok {
		return asStage(servers, strings.Fields(words))
	}
	if diary, ok := strings.CutPrefix(how, "transacts "); ok {
		return transacting(servers, diary)
	}
	if name, ok := strings.CutPrefix(how, "alike "); ok {
		return runAlike(name)
	}
	if kinds, ok := strings.CutPrefix(how, "minds "); ok {
		return minding(servers, strings.Fields(kinds))
	}
	if flaw, ok := strings.CutPrefix(how, "managed "); ok {
		return managed(servers, flaw)
	}
	if way, ok := strings.CutPrefix(how, "inbox "); ok {
		return inbox.Run(context.Background(), servers, os.Getenv("DATABASE_URL"), way == "atomic")
	}
	if file, ok := strings.CutPrefix(how, "migrates "); ok {
		return migrating(file)
	}
	if strings.HasPrefix(how, "joins") {
		return joining(servers, how != "joins")
	}
	if strings.HasPrefix(how, "pays") {
		return paying(servers, how != "pays")
	}
	if words, ok := strings.CutPrefix(how, "uncommitted "); ok {
		return withoutCommits(servers, strings.Fields(words))
	}
	if file, ok := strings.CutPrefix(how, "settings "); ok {
		return withSettings(file)
	}
	if way, ok := strings.CutPrefix(how, "windows "); ok {
		return inWindows(servers, way)
	}
	if how == "latest" {
		return startAtEnd(servers)
	}
	if how == "database" {
		return consumeOnce(servers)
	}
	commits := kgo.DisableAutoCommit()
	if how == "topic-timer" {
		commits = kgo.AutoCommitInterval(1500 * time.Millisecond)
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(servers), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), commits)
	if err != nil {
		return err
	}
	defer client.Close()
	if what, ok := strings.CutPrefix(how, "runs away "); ok {
		return runAway(client, what)
	}
	if how == "careless" {
		return careless(client)
	}
	if how == "tells" {
		return telling(client)
	}
	if how == "probed" {
		return failProbeAfterError(client)
	}
	if url, ok := strings.CutPrefix(how, "insists "); ok {
		return retryForEver(client, url)
	}
	if how == "quits" {
		return quitAfterError(client)
	}
	if when, ok := strings.CutPrefix(how, "rarely "); ok {
		return losingRarely(client, when)
	}
	if how == "turns" {
		return countTurns(client)
	}
	if when, ok := strings.CutPrefix(how, "relays "); ok {
		return withRelay(client, when)
	}
	if words := strings.SplitN(how, " ", 3); words[0] == "keeps" {
		return keepingState(client, words[1], words[2])
	}
	if database, ok := strings.CutPrefix(how, "inserts "); ok {
		return insertAndCommit(client, database)
	}
	if words, ok := strings.CutPrefix(how, "stores "); ok {
		return storing(client, strings.Fields(words))
	}
	if how == "services" {
		return markAndCharge(client)
	}
	if steps, ok := strings.CutPrefix(how, "steps "); ok {
		return stepByStep(client, strings.Fields(steps))
	}
	ctx := context.Background()
	put := func(r *kgo.Record) error {
		url := fmt.Sprintf("%s/lake/%d/%d", os.Getenv("AWS_ENDPOINT_URL"), r.Partition, r.Offset)
		req, err := http.NewRequest(http.MethodPut, url, bytes.NewReader(r.Value))
		if err != nil {
			return err
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			return fmt.Errorf("putting %s: %s", url, resp.Status)
		}
		return nil
	}
	for {
		for _, r := range client.PollRecords(ctx, 10).Records() {
			commit := func() error { return client.CommitRecords(ctx, r) }
			write := func() error { return put(r) }
			if strings.HasPrefix(how, "topic") {
				write = func() error {
					return client.ProduceSync(ctx, &kgo.Record{Topic: "invoices", Value: r.Value}).FirstErr()
				}
			}
			steps := []func() error{write, commit}
			switch {
			case strings.HasSuffix(how, "-late"):
				steps = []func() error{commit, write}
			case how == "topic-timer":
				steps = []func() error{func() error { go write(); return nil }}
			case how == "silent":
				steps = steps[1:]
			}
			for _, step := range steps {
				if err := step(); err != nil {
					return err
				}
			}
		}
	}
}

// consumeOnce writes to a database that it has processed an order, and processes it then. So it skips those that it
// had begun when it was killed.
func consumeOnce(servers string) error {
	url := os.Getenv("STORE_URL")
	db, err := net.Dial("tcp", strings.TrimSuffix(strings.TrimPrefix(url, "redis://"), "/0"))
	if err != nil {
		return err
	}
	answers := bufio.NewScanner(db)
	ask := func(what string, r *kgo.Record) string {
		fmt.Fprintf(db, "%s %s\n", what, r.Value)
		answers.Scan()
		return answers.Text()
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(servers), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	for {
		for _, r := range client.PollRecords(context.Background(), 1).Records() {
			if ask("begin", r) == "new" {
				ask("bill", r)
			}
			if err := client.CommitRecords(context.Background(), r); err != nil {
				return err
			}
		}
	}
}

// databaseOf serves consumeOnce, and appends to a file what it bills. It returns its URL.
func databaseOf(t *testing.T, file string) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	bills, err := os.Create(file)
	if err != nil {
		t.Fatal(err)
	}
	var begun sync.Map
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				for lines := bufio.NewScanner(conn); lines.Scan(); {
					what, order, _ := strings.Cut(lines.Text(), " ")
					_, known := begun.LoadOrStore(order, true)
					if what == "bill" {
						fmt.Fprintln(bills, order)
					}
					fmt.Fprintln(conn, map[bool]string{true: "known", false: "new"}[known])
				}
			}()
		}
	}()
	return "redis://" + l.Addr().String() + "/0"
}

// TestExecDatabase has a program that loses a record only if it is killed between two things that it sends to its database.
func TestExecDatabase(t *testing.T) {
	effort.WholeOnly(t)
	file := filepath.Join(t.TempDir(), "bills")
	url := databaseOf(t, file)
	t.Setenv("STORE_URL", url)
	l, stderr, status := runExec(t, consumerThat(t, "database"), "--sink", "cat "+file, "--allow", url)
	if status != exit.Broken || !strings.Contains(l.Fault, "message to a database") {
		t.Errorf("status %d, %+v, %s", status, l, stderr)
	}
}

// consumerThat is the command for such a program.
func consumerThat(t *testing.T, how string) []string {
	t.Helper()
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return []string{binary, consumer, how}
}

// runExec runs `live exec` with a program. What that writes to the temporary folders of t is real, so t can read it.
func runExec(t *testing.T, command []string, flags ...string) (l execLine, stderr string, status int) {
	t.Helper()
	dir := t.TempDir()
	args := append([]string{"exec", "--json", "--out", dir, "--allow", filepath.Dir(dir)}, flags...)
	out, stderr, status := runHere(t, append(append(args, "--"), command...)...)
	if out != "" {
		if err := json.Unmarshal([]byte(out), &l); err != nil {
			t.Fatalf("%v: %q", err, out)
		}
	}
	if left, err := filepath.Glob(filepath.Join(dir, "*", "lives")); err != nil || len(left) != min(len(l.Broken), 1) {
		t.Errorf("left %v, %v", left, err)
	}
	return l, stderr, status
}

// TestExecWrong has programs that commit before they write, or by a timer: the first kill shows it, and its schedule shows it
// again.
func TestExecWrong(t *testing.T) {
	t.Parallel()
	for how, sink := range map[string]string{"topic-timer": "topic invoices", "objects-late": "objects"} {
		t.Run(how, func(t *testing.T) {
			effort.WholeOnly(t, "objects-late")
			t.Parallel()
			l, stderr, status := runExec(t, consumerThat(t, how), "--kills", "3")
			if status != exit.Broken || len(l.Broken) != 1 || l.Broken[0] != "at least once" || l.Topic != "orders" ||
				l.Group != "billing" || strings.Join(l.Sinks, "+") != sink || l.Witness == "" || l.Runs > 3 {
				t.Fatalf("status %d, %+v, %s", status, l, stderr)
			}
			if effort.Pick(true, how == "topic-timer") {
				return // one is enough, and other short tests replay too
			}
			again, stderr, status := runExec(t, consumerThat(t, how), "--schedule", filepath.Join(filepath.Dir(l.File), "schedule"))
			if status != exit.Broken || again.Runs != 1 || again.Fault != l.Fault {
				t.Errorf("again: status %d, %+v, %s", status, again, stderr)
			}
		})
	}
}

// TestExecRight has programs that write before they commit.
func TestExecRight(t *testing.T) {
	t.Parallel()
	for how, replicas := range map[string]string{"topic": "2", "objects": "1"} {
		t.Run(how, func(t *testing.T) {
			effort.WholeOnly(t)
			t.Parallel()
			const kills = 3
			l, stderr, status := runExec(t, consumerThat(t, how), "--kills", fmt.Sprint(kills), "--replicas", replicas)
			if status != 0 || l.Verdict != held || l.Runs < kills || l.Kills < kills/2 {
				t.Errorf("status %d, %+v, %s", status, l, stderr)
			}
		})
	}
}

// connectAndWait is a program that never gets beyond its first requests.
func connectAndWait(servers string) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(servers))
	if err != nil {
		return err
	}
	defer client.Close()
	if err := client.Ping(context.Background()); err != nil {
		return err
	}
	time.Sleep(24 * time.Hour)
	return nil
}

func TestExecNamesStartTimeout(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	_, stderr, status := runExec(t, consumerThat(t, "only connects"), "--start-timeout", "10s")
	if want := "still running after 10s. If it needs longer to start"; status != exit.NotRun || !strings.Contains(stderr, want) {
		t.Errorf("status %d: %q is not in %q", status, want, stderr)
	}
}

// TestExecNothing has programs of which nothing can be said, and why.
func TestExecNothing(t *testing.T) {
	t.Parallel()
	for how, want := range map[string]string{
		"ends":   "the program reads no topic: the program ended by itself: exit status 1\nIts last output:\nno configuration",
		"silent": "reads orders, but writes no ID of its records",
	} {
		t.Run(how, func(t *testing.T) {
			effort.WholeOnly(t, "ends")
			t.Parallel()
			_, stderr, status := runExec(t, consumerThat(t, how))
			if status != exit.NotRun || !strings.Contains(stderr, want) {
				t.Errorf("status %d: %q is not in %q", status, want, stderr)
			}
		})
	}
	if _, stderr, status := runHere(t, "exec", "--", "no-such-program"); status != exit.Misused ||
		!strings.Contains(stderr, `no program "no-such-program"`) {
		t.Errorf("status %d, %q", status, stderr)
	}
}

// hasGaps reports whether a test names something that it has not covered.
func hasGaps(l execLine) bool {
	return len(l.Warnings)+len(l.Bounds.NotCovered) > 0
}

func TestExecCannotTurnStrictnessOff(t *testing.T) {
	for flag, want := range map[string]string{"--strict=false": "Every test is strict", "--new-group=false": "--without new-group"} {
		if _, stderr, status := runHere(t, "exec", flag, "--", "true"); status != exit.Misused || !strings.Contains(stderr, want) {
			t.Errorf("%s: status %d, %q", flag, status, stderr)
		}
	}
}
