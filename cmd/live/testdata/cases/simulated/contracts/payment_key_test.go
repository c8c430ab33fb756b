// Charges an order at a payment API that takes an idempotency key in the body, and stores the payment's ID.
// Wrong: makes a new key for each attempt, so a repeated order is charged twice.

package cases

import (
	"context"
	"encoding/json"
	"net/http"
	"testing"

	"github.com/google/uuid"
	"github.com/hopcheck/hopcheck/sim"
)

func paymentKey(wrong bool) sim.Hop {
	type order struct {
		ID    string
		Cents int
	}
	type charge struct {
		Key       string `json:"idempotency_key"`
		Reference string `json:"reference_id"`
		Amount    int    `json:"amount"`
	}
	type payment struct{ ID string }
	api := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var c charge // one key is one payment
		_ = json.NewDecoder(r.Body).Decode(&c)
		_, _ = w.Write(encode(payment{uuid.NewSHA1(uuid.NameSpaceOID, []byte(c.Key)).String()}))
	})
	return sim.Hop{Claims: exactlyOnce, Servers: map[string]http.Handler{"payments:80": api},
		Services: schema(`create table payments (order_id text primary key, payment_id text not null)`),
		Input:    []sim.Samples{{Value: `{"id":"{id}","cents":500}`}},
		Sinks:    []sim.Sink{{Name: "POST payments:80/v2/payments", Key: "idempotency_key"}},
		Run: each(func(ctx context.Context, a *app, o order) error {
			c := charge{"charge-" + o.ID, o.ID, o.Cents}
			if wrong {
				c.Key = uuid.NewString()
			}
			answer, err := call(ctx, "POST", "http://payments/v2/payments", encode(c))
			if err != nil {
				return err
			}
			var p payment
			if err := json.Unmarshal(answer, &p); err != nil {
				return err
			}
			_, err = a.db.Exec(ctx, "insert into payments values ($1, $2) on conflict do nothing", o.ID, p.ID)
			return err
		})}
}

func TestPaymentKeyWrong(t *testing.T) { sim.CheckHop(t, paymentKey(true)) }

func TestPaymentKeyRight(t *testing.T) { sim.CheckHop(t, paymentKey(false)) }
