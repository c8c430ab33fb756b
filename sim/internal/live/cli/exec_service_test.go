package cli

import (
	"context"
	"crypto/tls"
	"encoding/xml"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/hopcheck/hopcheck/sim/internal/live/junit"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
)

// managed is a consumer with the settings of a managed cluster, and with a flaw.
func managed(servers, flaw string) error {
	ctx, password, group, secure := context.Background(), "s3cret", kgo.ConsumerGroup("billing"), new(tls.Config)
	switch flaw {
	case "password":
		password = "other"
	case "ca":
		secure.VerifyConnection = func(tls.ConnectionState) error { return errors.New("not our CA") }
	case "share":
		group = kgo.ShareGroup("billing")
	case "late", "strict", "none":
	default:
		servers = flaw
	}
	opts := []kgo.Opt{kgo.SeedBrokers(servers), group, kgo.ConsumeTopics("orders"), kgo.DialTLSConfig(secure),
		kgo.SASL(scram.Auth{User: "billing", Pass: password}.AsSha512Mechanism())}
	if flaw != "share" {
		opts = append(opts, kgo.DisableAutoCommit())
	}
	client, err := kgo.NewClient(opts...)
	for err == nil {
		records := client.PollRecords(ctx, 1).Records()
		switch {
		case len(records) == 0:
			time.Sleep(10 * time.Millisecond)
			continue
		case flaw == "strict":
			return errors.New("no field amount")
		case flaw == "late":
			_ = client.CommitRecords(ctx, records...)
		}
		if err = client.ProduceSync(ctx, &kgo.Record{Topic: "invoices", Value: records[0].Value}).FirstErr(); err == nil {
			err = client.CommitRecords(ctx, records...)
		}
	}
	return err
}

// runManaged tests that program by a file of options, with a saved schedule.
func runManaged(t *testing.T, flaw string, flags ...string) (printed string, status int, suite junit.Suite) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"early.schedule": "world program\nseed 1\ncrash program/0 life 1 before request Produce 2\n",
		"hopcheck.yaml": fmt.Sprintf("command: [%s]\nenv: {KAFKA_PASSWORD: s3cret}\nkills: 1\nrecords: 8\nkafka-port: 0\nout: %s\nsaved: %[2]s\n",
			strings.Join(consumerThat(t, "managed "+flaw), ", "), dir),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	out, stderr, status := runHere(t, append([]string{"exec", "--config", filepath.Join(dir, "hopcheck.yaml")}, flags...)...)
	var document struct {
		Suite junit.Suite `xml:"testsuite"`
	}
	text, err := os.ReadFile(filepath.Join(dir, "junit.xml"))
	if err = errors.Join(err, xml.Unmarshal(text, &document)); err != nil {
		t.Fatalf("%v\n%s%s", err, out, stderr)
	}
	return out + stderr, status, document.Suite
}

func TestExecFromFiles(t *testing.T) {
	t.Parallel()
	for flaw, want := range map[string]int{"late": exit.Broken, "none": 0} {
		t.Run(flaw, func(t *testing.T) {
			effort.WholeOnly(t, "late")
			t.Parallel()
			printed, status, suite := runManaged(t, flaw)
			if status != want || len(suite.Cases) != 2 {
				t.Fatalf("status %d, %+v\n%s", status, suite.Cases, printed)
			}
			for _, c := range suite.Cases { // the claim and the schedule
				if (c.Failure != nil) != (want != 0) || c.Error != nil || c.Skipped != nil {
					t.Errorf("%+v\n%s", c, printed)
				}
			}
			campaign := regexp.MustCompile(`(?m)^  Produce invoices +(ok|twice|LOST)`).MatchString(printed)
			if campaign != (want == 0) || regexp.MustCompile(`(?m)^replay: .*--records`).MatchString(printed) {
				t.Errorf("want a campaign only after the saved schedule has held, and no flag of the file in a replay:\n%s", printed)
			}
		})
	}
}

// TestExecGivesUp has programs that cannot get a verdict. None waits for its hour to start.
func TestExecGivesUp(t *testing.T) {
	t.Parallel()
	foreign, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = foreign.Close() })
	_, port, _ := net.SplitHostPort(foreign.Addr().String())
	cases := map[string][]string{
		"password": {"HOPCHECK_SCRAM_PASSWORD"},
		"ca":       {"uses TLS", "--ca-file"},
		"share":    {"not tested", "share group"},
		"strict":   {"times without progress", "no field amount", "Fetch orders", "--record"},
	}
	if _, err := os.Stat("/proc/thread-self/children"); err == nil {
		cases[foreign.Addr().String()] = []string{"warning: something else listens at port " + port, "not the broker of this test"}
	}
	for flaw, wanted := range cases {
		t.Run(wanted[len(wanted)-1], func(t *testing.T) {
			effort.WholeOnly(t, "HOPCHECK_SCRAM_PASSWORD")
			flags := []string{"--start-timeout", "1h", "--kafka-port", port}
			if flaw == foreign.Addr().String() { // with isolation, that address leads to the test
				flags = append(flags, "--isolation", "none")
			}
			printed, status, suite := runManaged(t, flaw, flags...)
			for _, want := range wanted {
				if status < exit.NotRun || !strings.Contains(printed, want) || suite.Cases[0].Error == nil {
					t.Errorf("status %d, %+v, want %q in:\n%s", status, suite.Cases, want, printed)
				}
			}
		})
	}
	t.Run("slow", func(t *testing.T) {
		_, stderr, status := runExec(t, []string{"sleep", "600"}, "--start-timeout", "200ms")
		if status != exit.NotRun || !strings.Contains(stderr, "within 200ms (--start-timeout)") {
			t.Errorf("status %d, %s", status, stderr)
		}
	})
}

// TestConfigOfDocs reads the file of the manual.
func TestConfigOfDocs(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/guides/programs.md")
	_, text, _ := strings.Cut(string(page), "```yaml\n")
	text, _, _ = strings.Cut(text, "```")
	path := filepath.Join(t.TempDir(), usualConfig)
	if err = errors.Join(err, os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
	t.Setenv("LOG_LEVEL", "")
	c := new(program).execCommand()
	_ = c.Flags().Set("kills", "1")
	args, err := readConfig(c, path, nil, new(pipeline))
	got := fmt.Sprintln(args, os.Getenv("LOG_LEVEL"), c.Flag("claim").Value, c.Flag("ignore").Value, c.Flag("for").Value, err)
	if want := "[python billing.py] debug at-least-once,in-order topic logs,topic metrics 0s <nil>\n"; got != want {
		t.Errorf("got %swant %s", got, want)
	}
}
