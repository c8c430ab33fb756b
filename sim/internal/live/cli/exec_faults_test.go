package cli

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim/internal/servers/s3"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
)

// withHabits copies orders to a topic, or to objects. The first word is a file in which it notes what it meets. The
// other words change what it does.
func withHabits(servers string, words []string) error {
	has := func(habit string) bool { return slices.Contains(words, habit) }
	diary, err := os.OpenFile(words[0], os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	note := func(what string) { fmt.Fprintf(diary, "%s %s, ", what, os.Getenv("HOPCHECK_LIFE")) }
	if has("locks") {
		fd, err := syscall.Open(os.Getenv("HOPCHECK_DIR"), syscall.O_RDONLY, 0)
		if err = cmp.Or(err, syscall.Flock(fd, syscall.LOCK_EX|syscall.LOCK_NB)); err != nil {
			note("locked")
			return err
		}
	}
	note("start")
	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	continued, forget := signal.NotifyContext(context.Background(), syscall.SIGCONT)
	defer forget()
	defer context.AfterFunc(continued, func() { note("continued") })()
	if fixed := words[len(words)-1]; strings.HasPrefix(fixed, "localhost:") {
		servers = fixed
	}
	opts := []kgo.Opt{
		kgo.SeedBrokers(servers), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
		kgo.HeartbeatInterval(200 * time.Millisecond), kgo.MetadataMinAge(100 * time.Millisecond),
	}
	if has("latest") {
		opts = append(opts, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
	}
	if has("acks=1") {
		opts = append(opts, kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
	}
	client, err := kgo.NewClient(opts...)
	if err != nil {
		return err
	}
	defer client.Close()
	if has("listens") && !listen(filepath.Join(os.Getenv("HOPCHECK_DIR"), "address")) {
		note("port taken")
		for _, generation := client.GroupMetadata(); generation < 0; _, generation = client.GroupMetadata() {
			time.Sleep(10 * time.Millisecond)
		}
		time.Sleep(time.Second)
		client.Close()
		<-running.Done()
		return nil
	}
	ctx := context.Background()
	write := func(r *kgo.Record) error {
		if !has("objects") {
			return client.ProduceSync(ctx, &kgo.Record{Topic: "invoices", Value: r.Value}).FirstErr()
		}
		_, err := s3.Client(os.Getenv("AWS_ENDPOINT_URL")).Put(ctx, fmt.Sprintf("lake/%d/%d", r.Partition, r.Offset), r.Value)
		return err
	}
	for running.Err() == nil {
		for _, r := range client.PollRecords(running, 1).Records() {
			switch {
			case has("async"):
				go write(r)
			case has("tires") && os.Getenv("HOPCHECK_LIFE") > "2":
			case has("leaves") && os.Getenv("HOPCHECK_LIFE") > "2":
				client.Close()
				<-running.Done()
				return nil
			case has("ignores"):
				_ = write(r)
			case has("drops"):
				for try := 0; try < 3 && write(r) != nil; try++ {
					note("failed")
				}
			default:
				err = write(r)
			}
			if err == nil {
				err = client.CommitRecords(ctx, r)
			}
			if err != nil {
				note(err.Error())
				return err
			}
		}
	}
	time.Sleep(200 * time.Millisecond) // its start script has ended by then
	if err = client.Ping(ctx); err == nil {
		note("flushed")
	}
	return err
}

// listen listens at the address in a file. The first process of a run chooses it.
func listen(file string) bool {
	address, _ := os.ReadFile(file)
	l, err := net.Listen("tcp", cmp.Or(string(address), "127.0.0.1:0"))
	if err != nil {
		return false
	}
	go l.Accept()
	return os.WriteFile(file, []byte(l.Addr().String()), 0o600) == nil
}

// TestExecFaults runs a program behind a start script that passes no signal on.
func TestExecFaults(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	for name, c := range map[string]struct {
		habits, faults string
		status         int
		meets          string
	}{
		"down drops":     {"objects drops", "down P at call put 2 for 2s unavailable", exit.Broken, "failed 1, failed 1, failed 1"},
		"down exits":     {"objects", "down P at call put 2 for 5s throttled", 0, "503 Service Unavailable 2"},
		"down hangs":     {"", "down P at request Produce 2 for 1s hangs", 0, ""},
		"down slow":      {"", "down P at request OffsetCommit 2 for 1s slow", 0, ""},
		"acks=1":         {"acks=1", "leader P at request Produce 2", exit.Broken, ""},
		"acks=all":       {"", "leader P at request Produce 2", 0, ""},
		"deploy":         {"objects", "deploy P at reply OffsetCommit 10", 0, "start 2, flushed 1"},
		"deploy lock":    {"locks", "deploy P at request Produce 2", 0, "locked 2, flushed 1"},
		"deploy port":    {"listens", "deploy P at request Produce 2\ndelay P request Produce 3 by 15s", 0, "start 3"},
		"stop":           {"", "stop P at request Produce 2", 0, "flushed 1, start 2"},
		"pause":          {"", "pause P at request Produce 2 for 1s", 0, "continued 1"},
		"evict":          {"", "evict P at request OffsetCommit 2", 0, "UNKNOWN_MEMBER_ID"},
		"late async":     {"objects async", "delay P call put 2 by 2s\ncrash P before call put 2", exit.Broken, ""},
		"record exits":   {"", "error program record 7 request Produce 1 INVALID_RECORD", 0, "start 2"},
		"record ignores": {"ignores", "error program record 7 request Produce 1 INVALID_RECORD", exit.Broken, ""},
		"late waits":     {"", "delay P request Produce 2 by 1s\ncrash P before request Produce 2", 0, "start 2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			plan, diary := filepath.Join(t.TempDir(), "schedule"), filepath.Join(t.TempDir(), "diary")
			text := "world program\nseed 1\n" + strings.ReplaceAll(c.faults, " P ", " program/0 life 1 ") + "\n"
			if err := os.WriteFile(plan, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			command := append([]string{"sh", "-c", `"$@"; exit $?`, "sh"}, consumerThat(t, "habits "+diary+" "+c.habits)...)
			l, stderr, status := runExec(t, command, "--records", "10", "--replicas", "1", "--schedule", plan)
			if met, err := os.ReadFile(diary); status != c.status || !strings.Contains(string(met), c.meets) {
				t.Errorf("status %d, %+v, %s; the program met: %s %v", status, l, stderr, met, err)
			}
		})
	}
}
