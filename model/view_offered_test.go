package model

import "testing"

// TestOfferedKeepsTime has an event without a time, as a live run adds for what the brokers report.
func TestOfferedKeepsTime(t *testing.T) {
	v := NewView()
	v.Apply(&Event{Kind: Request, Op: "OffsetCommit", Group: "g", Outcome: NotDone, Parts: []Part{{Topic: "in", Offset: 5}}})
	v.Apply(&Event{Kind: Request, Op: "Heartbeat", At: offerRests})
	v.Apply(&Event{Kind: Reply, Op: "Fetch"})
	if got := v.Offered("g", "in", 0); got != 5 {
		t.Errorf("offered %d, want 5", got)
	}
}
