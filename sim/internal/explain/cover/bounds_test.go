package cover

import (
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

func TestBounds(t *testing.T) {
	var sum Bounds
	for healed, faults := range map[time.Duration][]string{
		time.Hour: {"down p/0 life 1 at call put 1 for 3m unavailable", "down p/0 life 1 at call put 2 for 5m slow"},
		40 * time.Second: {
			"delay p/0 life 1 call put 9 by 70s",
			"error p/0 life 1 call put 1 denied", "error p/0 life 1 call put 2 denied", "error p/0 life 1 call put 4 denied",
		},
	} {
		h, part := new(model.History), Bounds{LeftOut: []string{"leader"}}
		h.Append(model.Event{Kind: model.Start, Proc: "p/0"})
		h.Append(model.Event{Kind: model.Start, Proc: "relay/0"})
		for _, line := range faults {
			h.Append(model.Event{Kind: model.Fault, Note: line})
		}
		h.Append(model.Event{Kind: model.Heal, At: healed})
		part.See(h)
		sum.Join(part)
	}
	const want = "\n  up to: a server down for 3m, a delay of 40s, no downtime, 2 refusals in a row, 1 replica\n  left out: leader"
	if got := sum.Lines(); got != want {
		t.Errorf("got%s\nwant%s", got, want)
	}
}

func TestBoundsJoinWrites(t *testing.T) {
	b := Bounds{ProtectionUnknown: []string{"INSERT inbox", "UPDATE parcels"}}
	b.Join(Bounds{NotProtected: []string{"UPDATE parcels"}, ProtectionUnknown: []string{"INSERT inbox"}})
	const want = "\n  may not notice a lost write: INSERT inbox"
	if b.Lines() != want {
		t.Errorf("got %s", b.Lines())
	}
}

func TestBoundsJoinWhatWasSeen(t *testing.T) {
	shards := []Bounds{
		{Expiries: []Expiry{{"keys lock", 30, "--outage 1m"}}, MostCopies: Copies{2, "topic a", "crash"}},
		{DowntimeS: 600},
		{Expiries: []Expiry{{"keys ride:*", 3600, "--outage 61m"}, {"keys seen:*", 7 * 86400, ""}}, MostCopies: Copies{32, "topic b", "down"}},
		{Expiries: []Expiry{{"keys cart:*", 1800, "--outage 31m"}}, MostCopies: Copies{3, "topic a", "pause"}},
	}
	for n, want := range map[int]string{2: "", 4: "\n  most copies: 32 of one record in topic b, by the fault: down\n  not tried: " +
		"a downtime until keys seen:* expire after 168h (too long); a downtime until keys ride:* expire after 1h (--outage 61m)"} {
		var forwards, backwards Bounds
		for i := range n {
			forwards.Join(shards[i])
			backwards.Join(shards[n-1-i])
		}
		if forwards.Lines() != want || backwards.Lines() != want {
			t.Errorf("%d shards:%s\nbackwards:%s", n, forwards.Lines(), backwards.Lines())
		}
	}
}
