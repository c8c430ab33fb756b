package cases

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"net/http"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Wrong: when two hours of retries are used up, it logs and goes on.
func budgetHop(wrong bool) sim.Hop {
	run := func(ctx context.Context) error {
		return each(ctx, func(cl *kgo.Client, r *kgo.Record) error {
			end := time.Now().Add(2 * time.Hour)
			for wait := time.Second; time.Now().Before(end); wait = min(2*wait, 30*time.Second) {
				req, _ := http.NewRequestWithContext(ctx, "POST", "http://payments/charges", bytes.NewReader(r.Value))
				if resp, err := web.Do(req); err == nil {
					resp.Body.Close()
					switch s := resp.StatusCode; {
					case s/100 == 2:
						return nil
					case s == 400 || s == 413 || s == 422:
						return dead(ctx, cl, r)
					}
				}
				select {
				case <-ctx.Done():
					return ctx.Err()
				case <-time.After(wait):
				}
			}
			if wrong {
				log.Print("giving up on ", r.Offset)
				return nil
			}
			return fmt.Errorf("giving up on %d", r.Offset)
		})
	}
	return sim.Hop{Run: run, Servers: map[string]http.Handler{"payments:80": http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}}
}

func TestBudgetWrong(t *testing.T) { sim.CheckHop(t, budgetHop(true)) }
func TestBudgetRight(t *testing.T) { sim.CheckHop(t, budgetHop(false)) }
