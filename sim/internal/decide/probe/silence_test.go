package probe

import (
	"testing"

	"github.com/hopcheck/hopcheck/props/proptest"
)

func TestSilenceCoversTheLookForLaterWork(t *testing.T) {
	const before = `1 1s world/0 life 1 request Produce 1 [orders/0 {id=a}]
2 2s p/0 life 1 request Produce 1 [invoices/0 {id=a}]
`
	const after = "\n4 3901s world/0 life 1 request Produce 2 [orders/0 {id=b}]\n"
	for between, want := range map[string]bool{
		"3 30s p/0 life 1 request OffsetCommit 1 group=g [orders/0 @1]": true,
		"3 600s p/0 life 1 call select 1":                               true,
		"3 50s p/0 life 1 request Produce 2 [archive/0 {id=a}]":         false,
		"3 600s p/0 life 1 call sql-insert 1":                           false,
		"3 600s p/0 life 1 call list 1":                                 false,
		"3 600s world/0 life 1 request Produce 2 [orders/0 {id=c}]":     false,
	} {
		silence := Silence(proptest.History(t, before+between+after))
		if got := (&Probe{Lasts: LongestPeriod}).IsCoveredBy(silence); got != want {
			t.Errorf("%s: a silence of %v is enough: %v", between, silence, got)
		}
	}
}
