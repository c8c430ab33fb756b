package props_test

import (
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

func TestFenceBehindAnAbort(t *testing.T) {
	for abort, want := range map[string]int{"done": 1, "not-done err=PRODUCER_FENCED": 1, "unknown": 0} {
		h, err := model.Read(strings.NewReader(`1 1s p/0 life 1 reply TxnOffsetCommit 1 not-done txn=a [in/0 err=PRODUCER_FENCED]
2 2s p/0 life 1 request EndTxn 1 txn=a note=abort
3 3s p/0 life 1 reply EndTxn 1 ` + abort + ` txn=a note=abort
4 4s p/0 life 1 request InitProducerID 2 txn=a
`))
		if err != nil {
			t.Fatal(err)
		}
		if got := props.FencedStops().Check(h); len(got) != want {
			t.Errorf("abort %s: %v", abort, got)
		}
	}
}
