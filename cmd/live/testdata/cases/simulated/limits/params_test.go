package cases

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/postgres"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Wrong: one INSERT for a poll of any size. The backlog after an outage passes 65,535 parameters, at each restart again.
func paramsHop(wrong bool) sim.Hop {
	cols := []string{"id", "customer", "sku", "country", "city", "currency", "channel", "status", "carrier", "plan"}
	run := func(ctx context.Context) error {
		db, err := connect(ctx, dsn)
		if err != nil {
			return err
		}
		defer db.Close(ctx)
		insert := func(rs []*kgo.Record) error {
			var rows []string
			var args []any
			for _, r := range rs {
				var o map[string]any
				json.Unmarshal(r.Value, &o) // without an id, the table refuses the row
				var marks []string
				for _, c := range cols {
					args = append(args, o[c])
					marks = append(marks, fmt.Sprint("$", len(args)))
				}
				rows = append(rows, "("+strings.Join(marks, ",")+")")
			}
			_, err := exec(ctx, db, "insert into orders ("+strings.Join(cols, ",")+") values "+strings.Join(rows, ",")+" on conflict do nothing", args...)
			return err
		}
		max := 1000
		if wrong {
			max = 0 // PollFetches
		}
		return batches(ctx, max, func(cl *kgo.Client, rs []*kgo.Record) error {
			if err := insert(rs); !badRow(err) {
				return err
			}
			for i, r := range rs {
				if err := settle(ctx, cl, r, insert(rs[i:i+1])); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return sim.Hop{Run: run,
		Input:    []sim.Samples{{Value: `{"id":"{id}","customer":"c{n}","sku":"a","country":"DE","city":"Ulm","currency":"EUR","channel":"web","status":"new","carrier":"dhl","plan":"pro"}`}},
		Services: []sim.Service{postgres.SQL("create table orders (id text primary key, " + strings.Join(cols[1:], " text, ") + " text)")}}
}

func TestParamsWrong(t *testing.T) { sim.CheckHop(t, paramsHop(true)) }
func TestParamsRight(t *testing.T) { sim.CheckHop(t, paramsHop(false)) }
