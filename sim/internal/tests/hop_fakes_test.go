package tests_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
)

// newIndex returns a search index that keeps one document for each path.
func newIndex() sim.Fake {
	var mu sync.Mutex
	documents := map[string]string{}
	return sim.Fake{
		Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			mu.Lock()
			defer mu.Unlock()
			documents[r.URL.Path] = string(body)
		}),
		Holds: func() sim.Tables { return sim.Tables{"documents": documents} },
	}
}

// TestIndex is the example of docs/guides/web.md. The program repeats requests, and the index absorbs them.
func TestIndex(t *testing.T) {
	sim.CheckHop(t, sim.Hop{
		Run: indexOrders, Claims: []sim.Claim{sim.ExactlyOnce}, Records: 10,
		Fakes: map[string]func() sim.Fake{"search:9200": newIndex},
	}, sim.Schedules(20))
}

func indexOrders(ctx context.Context) error {
	client, err := kgo.NewClient(kgo.ConsumerGroup("indexing"), kgo.ConsumeTopics("orders"))
	if err != nil {
		return err
	}
	defer client.Close()
	for ctx.Err() == nil {
		for _, r := range client.PollFetches(ctx).Records() {
			url := fmt.Sprintf("http://search:9200/%d-%d", r.Partition, r.Offset)
			resp, err := http.Post(url, "application/json", bytes.NewReader(r.Value))
			if err != nil {
				return err
			}
			if _ = resp.Body.Close(); resp.StatusCode != http.StatusOK {
				return errors.New(resp.Status)
			}
		}
	}
	return nil
}
