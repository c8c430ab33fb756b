package cases

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/postgres"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Wrong: the welcome mail is sent only if the INSERT made a row, so a crash between the two loses it.
func welcomeHop(wrong bool) sim.Hop {
	run := func(ctx context.Context) error {
		db, err := connect(ctx, dsn)
		if err != nil {
			return err
		}
		defer db.Close(ctx)
		return each(ctx, func(cl *kgo.Client, r *kgo.Record) error {
			var o struct{ ID, Customer string }
			if json.Unmarshal(r.Value, &o) != nil {
				return dead(ctx, cl, r)
			}
			tag, err := exec(ctx, db, "insert into customers values ($1, $2) on conflict do nothing", o.Customer, o.ID)
			if err != nil {
				return settle(ctx, cl, r, err)
			}
			isNew := tag.RowsAffected() == 1
			if !wrong && !isNew {
				c, cancel := context.WithTimeout(ctx, 30*time.Second)
				defer cancel()
				if err := db.QueryRow(c, "select first_order = $2 from customers where name = $1", o.Customer, o.ID).Scan(&isNew); err != nil {
					return err
				}
			}
			kinds := []string{"receipt"}
			if isNew {
				kinds = append(kinds, "welcome")
			}
			for _, k := range kinds {
				if err := send(ctx, cl, "mails", r.Key, fmt.Appendf(nil, `{"kind":%q,"order":%q,"to":%q}`, k, o.ID, o.Customer)); err != nil {
					return settle(ctx, cl, r, err)
				}
			}
			return nil
		})
	}
	return sim.Hop{Run: run, Input: []sim.Samples{{Value: `{"id":"{id}","customer":"c{n}"}`, Key: "{.customer}"}},
		Services: []sim.Service{postgres.SQL("create table customers (name text primary key, first_order text not null)")}}
}

func TestWelcomeWrong(t *testing.T) { sim.CheckHop(t, welcomeHop(true)) }
func TestWelcomeRight(t *testing.T) { sim.CheckHop(t, welcomeHop(false)) }
