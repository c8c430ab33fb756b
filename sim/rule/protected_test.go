package rule_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/effort"
	"github.com/hopcheck/hopcheck/sim/postgres"
	"github.com/hopcheck/hopcheck/sim/redis"
	"github.com/hopcheck/hopcheck/sim/rule"
)

// ships inserts a row for each order, reads it, and updates it.
func ships() sim.Hop {
	return shop(func(j *job) {
		j.sql("begin")
		j.sql("insert into parcels values ($1, 'packed', 1) on conflict do nothing", j.ID)
		j.sql("select state from parcels where parcel = $1", j.ID)
		j.sql("update parcels set state = $2 where parcel = $1", j.ID, "sent to "+j.Customer)
		j.sql("commit")
	})
}

// spreads writes each order to one sink of each kind.
func spreads(sinks ...sim.Sink) sim.Hop {
	h := shop(func(j *job) {
		j.Send("labels", j.key, `{"id":%q}`, j.ID)
		j.Put("copies/"+j.ID, `{"id":"`+j.ID+`"}`)
		j.Request("POST", "/charges", `{"id":"`+j.ID+`"}`)
		j.redis("SET", "order:"+j.ID, `{"id":"`+j.ID+`"}`)
		j.add()
	})
	h.Services, h.Servers, h.Sinks = append(h.Services, redis.New()), payments(false).Servers, sinks
	return h
}

// withFake replaces the web service by one that says what it holds.
func withFake(h sim.Hop) sim.Hop {
	h.Servers, h.Fakes = nil, map[string]func() sim.Fake{"api:80": func() sim.Fake {
		charges := map[string]int{}
		return sim.Fake{
			Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { charges["all"]++ }),
			Holds:   func() sim.Tables { return sim.Tables{"charges": charges} },
		}
	}}
	return h
}

func claiming(h sim.Hop, c sim.Claim) sim.Hop {
	h.Claims = []sim.Claim{c}
	return h
}

func TestProtected(t *testing.T) {
	hasAll := func(lists ...string) (all []sim.Rule) {
		for _, list := range lists {
			all = append(all, postgres.Rule(list, "select v->>'id' from input except select "+list))
		}
		return all
	}
	file := func(name string) []sim.Rule { return postgres.RuleFiles("testdata/" + name + ".sql") }
	anything := []sim.Rule{rule.Func("anything", func(context.Context, *rule.Run) ([]string, error) { return nil, nil })}
	const id = "v->>'id' from "
	for name, c := range map[string]struct {
		hop                  sim.Hop
		rules                []sim.Rule
		unprotected, unknown string
	}{
		"claim-of-rows":   {ships(), nil, "", ""},
		"claim-of-values": {claiming(ships(), sim.SameState), nil, "", "INSERT parcels"}, // it does not count rows
		"claim-of-all":    {spreads(), nil, "", ""},
		"claim-of-none":   {claiming(spreads(), sim.AtMostOnce), nil, "INSERT balances, POST api:80/charges, Produce labels, SET order:*, put copies/*", ""},
		"rule-of-rows":    {ships(), hasAll("parcel from parcels"), "UPDATE parcels", ""},
		"rule-of-values":  {ships(), hasAll("parcel from parcels where state <> 'packed'"), "", ""},
		"rule-of-table":   {spreads(), file("sums"), "POST api:80/charges, Produce labels, SET order:*, put copies/*", ""},
		"rules-of-lists":  {spreads(), hasAll(id+"output", id+"objects", id+"requests", id+"redis"), "INSERT balances", ""},
		"ignored":         {spreads(sim.Sink{Name: "labels", Role: sim.Results}, sim.Sink{Name: "*", Role: sim.Ignored}), anything, "Produce labels", ""},
		"function":        {spreads(), anything, "INSERT balances, POST api:80/charges, Produce labels, put copies/*", "SET order:*"},
		"fake":            {withFake(payments(false)), hasAll(id + "input where exists (table fakes)"), "", ""},
		"fake-unread":     {withFake(payments(false)), anything, "POST api:80/charges", ""},
		"inbox":           {sums(false), file("sums"), "", "INSERT inbox"},
		"first-rows":      {stock(false), file("stock"), "", ""},
		"outbox":          {outbox(false), file("outbox"), "", "INSERT inbox"},
	} {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t, "claim-of-all", "rule-of-rows")
			report := campaign(t, world(t, c.hop, c.rules...), 1)
			b := report.Bounds
			if report.Failure != nil || strings.Join(b.NotProtected, ", ") != c.unprotected || strings.Join(b.ProtectionUnknown, ", ") != c.unknown {
				t.Errorf("want %q unprotected and %q unknown, got the failure %v and%s", c.unprotected, c.unknown, report.Failure, b.Lines())
			}
		})
	}
}
