package model

import "testing"

// TestOfferedKeepsTime has an event without a time, as a live run adds for what the brokers report.
func TestOfferedKeepsTime(t *testing.T) {
	v := NewView()
	v.Apply(&Event{Kind: Request, Op: "OffsetCommit", Group: "g", Outcome: NotDone, Parts: []Part{{Topic: "in", Offset: 5}}})
	v.Apply(&Event{Kind: Request, Op: "Fetch", At: offerRests})
	v.Apply(&Event{Kind: Reply, Op: "Fetch"})
	if got := v.Offered("g", "in", 0); got != 5 {
		t.Errorf("offered %d, want 5", got)
	}
}

func TestOfferedNeedsALaterFetch(t *testing.T) {
	v := NewView()
	v.Apply(&Event{Kind: Request, Op: "OffsetCommit", Group: "g", Outcome: NotDone, Parts: []Part{{Topic: "in", Offset: 5}}})
	v.Apply(&Event{Kind: Request, Op: "Fetch", At: offerRests / 2})
	v.Apply(&Event{Kind: Request, Op: "Heartbeat", At: offerRests})
	v.Apply(&Event{Kind: Request, Op: "Metadata", At: 30 * offerRests})
	if got := v.Offered("g", "in", 0); got != 0 {
		t.Errorf("a consumer that has stopped fetching offered %d, want 0", got)
	}
}

func TestOfferedOutlastsOtherPrograms(t *testing.T) {
	for _, c := range []struct {
		then Event
		want int64
	}{
		{Event{Kind: Exit, Proc: "billing/1"}, 0},
		{Event{Kind: Exit, Proc: "shipping/0"}, 5},
		{Event{Kind: Request, Proc: "shipping/0", Op: "JoinGroup", Group: "other"}, 5},
		{Event{Kind: Request, Proc: "shipping/0", Op: "JoinGroup", Group: "g"}, 0},
	} {
		v := NewView()
		v.Apply(&Event{Kind: Request, Proc: "billing/0", Op: "OffsetCommit", Group: "g", Outcome: NotDone, Parts: []Part{{Topic: "in", Offset: 5}}})
		c.then.At = offerRests
		v.Apply(&c.then)
		v.Apply(&Event{Kind: Request, Proc: "billing/0", Op: "Fetch", At: offerRests})
		if got := v.Offered("g", "in", 0); got != c.want {
			t.Errorf("after %v: offered %d, want %d", c.then, got, c.want)
		}
	}
}
