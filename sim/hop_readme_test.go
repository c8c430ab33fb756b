package sim

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// README.md begins with this program. It shows the beginning and the end of what CheckHop says of it, and
// docs/failures.md shows all.

// Bill writes an invoice for each order.
func Bill(ctx context.Context) error {
	client, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"),
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))
	if err != nil {
		return err
	}
	defer client.Close()
	for ctx.Err() == nil {
		client.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			client.Produce(ctx, &kgo.Record{Topic: "invoices", Value: r.Value}, nil)
		})
	}
	return nil
}

func TestBill(t *testing.T) {
	pages := make(map[string]string)
	for _, path := range []string{"../README.md", "../docs/failures.md"} {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		pages[path] = string(text)
	}
	h := Hop{Run: Bill, Strict: true}
	w, err := h.World(t)
	if err != nil {
		t.Fatal(err)
	}
	r, err := Campaign{World: w, Seed: 1}.Run(t)
	if err != nil {
		t.Fatal(err)
	}
	if r.Failure == nil {
		t.Fatal("a program that loses records held")
	}
	history := r.Failure.Result.History
	if w, ok := HopIn(history); !ok || !slices.Contains(Verdict(w.Judge(history)), "lost/orders") {
		t.Error("its history does not say by itself what is lost")
	}
	got := strings.Replace(failureText(w, r.Failure, "go test -run '^TestBill$' . -hopcheck.replay "+
		"testdata/schedules/TestBill-1.schedule"), versions(), "VERSIONS", 1)
	summary, end, _ := strings.Cut(got, "\nwhat happened")
	said, _, _ := strings.Cut(summary, "\nschedule ")
	for path, want := range map[string]string{"../README.md": said + "\n" + end, "../docs/failures.md": summary + end} {
		for line := range strings.Lines(want) {
			// Versions change, and so does the digest of what they do.
			if strings.Contains(line, "VERSIONS") || strings.Contains(line, "digest") {
				continue
			}
			if !strings.Contains(pages[path], strings.TrimRight(line, " \n")) {
				t.Fatalf("%s does not show %q. The text is now:\n%s", path, line, got)
			}
		}
	}
}
