package model

import (
	"fmt"
	"testing"
)

func TestIcebergControl(t *testing.T) {
	for transactionalID, want := range map[string]string{
		"coordinator-txn-4605-0": "[files] [cg-control-92b3 connect-orders-coord]",
		"billing-0":              "[] []", // another program, whose groups have such names by chance
	} {
		var h History
		h.Append(Event{Kind: Request, Op: "InitProducerID", TxnID: transactionalID})
		for group, topic := range map[string]string{"connect-orders": "orders", "connect-orders-coord": "files", "cg-control-92b3": "files"} {
			h.Append(Event{Kind: Request, Op: "OffsetFetch", Group: group, Parts: []Part{{Topic: topic}}})
		}
		if got := fmt.Sprint(IcebergControl(&h)); got != want {
			t.Errorf("with %s: want %s, got %s", transactionalID, want, got)
		}
	}
}
