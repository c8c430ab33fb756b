package cases

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Wrong: it checks the status, but not the error of reading the body. A response that breaks off means "no subscribers".
func bodyHop(wrong bool) sim.Hop {
	run := func(ctx context.Context) error {
		return each(ctx, func(cl *kgo.Client, r *kgo.Record) error {
			req, _ := http.NewRequestWithContext(ctx, "GET", "http://directory/subscribers", nil)
			resp, err := web.Do(req)
			if err != nil {
				return err
			}
			defer resp.Body.Close()
			if resp.StatusCode != 200 {
				return fmt.Errorf("directory: %s", resp.Status)
			}
			var subscribers []string
			if err := json.NewDecoder(resp.Body).Decode(&subscribers); err != nil && !wrong {
				return err
			}
			for _, s := range subscribers {
				if err := send(ctx, cl, "notifications", []byte(s), r.Value); err != nil {
					return settle(ctx, cl, r, err)
				}
			}
			return nil
		})
	}
	return sim.Hop{Run: run, Servers: map[string]http.Handler{"directory:80": http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `["warehouse"]`)
	})}}
}

func TestBodyWrong(t *testing.T) { sim.CheckHop(t, bodyHop(true)) }
func TestBodyRight(t *testing.T) { sim.CheckHop(t, bodyHop(false)) }
