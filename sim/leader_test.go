package sim

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/model"
)

func TestLeader(t *testing.T) {
	for name, c := range map[string]struct {
		acks         kgo.Acks
		broken, says string
	}{
		"acks=0":   {kgo.NoAck(), "lost/orders", "fault: leader"},
		"acks=1":   {kgo.LeaderAck(), "lost/orders", "acknowledged, but lost with the leader"},
		"acks=all": {kgo.AllISRAcks(), "", "NOT_LEADER"},
	} {
		t.Run(name, func(t *testing.T) {
			under := striking(t, Hop{Run: eachParcel(labelling, kgo.RequiredAcks(c.acks), kgo.DisableIdempotentWrite())})
			events := under("leader P at request Produce 2", c.broken)
			if !slices.ContainsFunc(events, func(e model.Event) bool { return strings.Contains(e.Sentence(), c.says) }) {
				t.Errorf("no event says %q", c.says)
			}
		})
	}
}
