package shop_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/postgres"
	"github.com/hopcheck/hopcheck/sim/tap"
)

var costFlag = flag.Bool("shop.cost", false, "run TestCost")

func fake(ctx context.Context) error {
	return consume(ctx, false, each(func(o order) error {
		return sim.EnvOf(ctx).Call(ctx, tap.Call{
			Event: model.Event{Op: "upsert", Key: fmt.Sprint(o.ID)},
			Apply: func(context.Context, *model.Event) error { return nil },
		})
	}))
}

// TestCost runs 100 schedules of the upsert: with a fake, with a server, with a rule too, and with 50 more tables. Each prints what
// the process has used so far, so run one at a time.
func TestCost(t *testing.T) {
	if !*costFlag {
		t.Skip("needs -shop.cost")
	}
	var unused strings.Builder
	for i := range 50 {
		fmt.Fprintf(&unused, "create table other%d (id serial primary key, name text unique);", i)
	}
	ruled := hop(thenCommit(upsert), sim.AtLeastOnce)
	ruled.Rules = []sim.Rule{postgres.Rule("stored", "select (v->>'id')::bigint, (v->>'cents')::int from input except select id, cents from orders")}
	forEach(t, map[string]sim.Hop{
		"fake": {Run: fake, Record: record}, "server": hop(thenCommit(upsert)), "rule": ruled,
		"tables": hopOn(postgres.SQL(schema+unused.String()), thenCommit(upsert)),
	}, func(t *testing.T, h sim.Hop) {
		sim.CheckHop(t, h, sim.Schedules(100))
		ticks, kilobytes := used(fmt.Sprint(os.Getpid()))
		fmt.Printf("cost %s %.2f %d\n", path.Base(t.Name()), float64(ticks)/100, kilobytes/1024)
	})
}

// used returns the CPU time of a process and all below it, and the sum of their peak memory: see proc(5).
func used(pid string) (ticks, kilobytes int) {
	after := func(file, mark string) []string {
		text, _ := os.ReadFile(file) // it may have ended
		_, rest, _ := strings.Cut(string(text), mark)
		return append(strings.Fields(rest), make([]string, 15)...)
	}
	for _, field := range after("/proc/"+pid+"/stat", ") ")[11:15] {
		n, _ := strconv.Atoi(field)
		ticks += n
	}
	kilobytes, _ = strconv.Atoi(after("/proc/"+pid+"/status", "VmHWM:")[0])
	all, _ := filepath.Glob("/proc/[0-9]*")
	for _, folder := range all {
		if after(folder+"/stat", ") ")[1] == pid {
			t, k := used(path.Base(folder))
			ticks, kilobytes = ticks+t, kilobytes+k
		}
	}
	return ticks, kilobytes
}
