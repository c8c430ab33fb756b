package franzgo

import (
	"context"
	"net/http"
	"os"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/docs/findings"
	"github.com/hopcheck/hopcheck/sim"
)

// TestStatic has a static member restart between the two rounds of a cooperative rebalance.
func TestStatic(t *testing.T) {
	findings.Reproduces(t, static(t), "stuck/orders")
}

// TestStaticEager has rebalances of one round.
func TestStaticEager(t *testing.T) {
	findings.Holds(t, static(t, kgo.Balancers(kgo.StickyBalancer())))
}

// static names each member after its host, as in a StatefulSet.
func static(t *testing.T, more ...kgo.Opt) sim.World {
	return findings.World(t, sim.Hop{
		Run: func(ctx context.Context) error {
			host, err := os.Hostname()
			if err != nil {
				return err
			}
			return consume(ctx, append([]kgo.Opt{kgo.InstanceID(host)}, more...))
		},
		Servers: map[string]http.Handler{
			"payments:80": http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}),
		},
	})
}
