package hop

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/decode"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/staging"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/util/release"
	"github.com/hopcheck/hopcheck/sim/redis"
	"github.com/hopcheck/hopcheck/sim/rule"
)

// copiesTo copies each order to the topic that a function names.
func copiesTo(topic func() string) func(context.Context) error {
	return func(ctx context.Context) error {
		client, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
		if err != nil {
			return err
		}
		defer client.Close()
		for err == nil && ctx.Err() == nil {
			for _, r := range client.PollRecords(ctx, 1).Records() {
				if err = client.ProduceSync(ctx, &kgo.Record{Topic: topic(), Key: r.Key, Value: r.Value}).FirstErr(); err == nil {
					err = client.CommitRecords(ctx, r)
				}
			}
		}
		return err
	}
}

// onStaging returns what `live run` learns of a plain hop after a change: its description, or an error.
func onStaging(t *testing.T, change func(*Hop)) string {
	h := Hop{Settings: Settings{Run: copiesTo(func() string { return "invoices" }), Records: 4}}
	change(&h)
	about, err := h.description(t, noOptions)
	if errors.As(err, new(Refusal)) {
		return "refused: " + err.Error()
	} else if err != nil {
		return "error: " + err.Error()
	}
	text, err := json.Marshal(about)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var noOptions staging.Description

const cannotTest = "refused: `live run` cannot test "

func idle(ctx context.Context) error { <-ctx.Done(); return nil }

// stated has a value for each field of a Hop, and how `live run` gets it or refuses it. After a space, a name has a variant.
var stated = map[string]struct {
	change func(*Hop)
	want   string
}{
	"Run": {func(h *Hop) { h.Run = copiesTo(func() string { return "bills" }) }, "topic bills"},
	"Generator": {func(h *Hop) {
		h.Generator = func(id string) *rapid.Generator[engine.Input] {
			return rapid.Just(engine.Input{Key: []byte("abc"), Value: []byte(id)})
		}
	}, `"Key":"YWJj"`},
	"Topic": {func(h *Hop) { h.Topic = "returns" }, "Hop.Topic"},
	"Group": {func(h *Hop) { h.Group = "shipping" }, "Hop.Group"},
	"Record": {func(h *Hop) {
		h.Record = func(id string, _ *rand.Rand) engine.Input {
			return engine.Input{Key: []byte("ada"), Value: []byte(id)}
		}
	}, `"Key":"YWRh"`},
	"Input":      {func(h *Hop) { h.Input = []input.Samples{{File: "missing.jsonl"}} }, "missing.jsonl"},
	"Records":    {func(h *Hop) { h.Records = 7 }, `"IDs":7`},
	"With":       {func(h *Hop) { h.With = []string{model.InputResent} }, `"Kind":"` + model.InputResent},
	"With hang":  {func(h *Hop) { h.With = []string{scenario.Hang} }, `"Requested":["hang"]`},
	"Relay":      {func(h *Hop) { h.Relay, h.Rest = idle, time.Second }, `"HasRelay":true`},
	"Rest":       {func(h *Hop) { h.Rest = 7 * time.Second }, `"Rest":7000000000`},
	"Health":     {func(h *Hop) { h.Health = ":8088" }, "never passed its health check"}, // the case "health-check" has a restart
	"Outage":     {func(h *Hop) { h.Outage = 7 * time.Second }, `"Outage":7000000000`},
	"Partitions": {func(h *Hop) { h.Partitions = 3 }, `"Partitions":3`},
	"Replicas":   {func(h *Hop) { h.Replicas = 1 }, `"Replicas":1`},
	"Config":     {func(h *Hop) { h.Config = map[string]string{"segment.ms": "5000"} }, `"segment.ms":"5000"`},
	"Changes":    {func(h *Hop) { h.Changes = []string{"adds-partition"} }, `"Changes":["adds-partition"]`},
	"Without":    {func(h *Hop) { h.Without = []string{"leader"} }, `"Without":["leader"]`},
	"Services":   {func(h *Hop) { h.Services = []serve.Service{redis.New()} }, `"Services":{"` + "Redis"},
	"Objects":    {func(h *Hop) { h.Objects = "../../../testdata/alike/objects" }, "settings/rates.json"},
	"Sinks":      {func(h *Hop) { h.Sinks = []props.Sink{{Name: "topic logs", Role: props.Ignored}} }, "topic logs"},
	"Filters":    {func(h *Hop) { h.Filters = true }, `"Filters":true`},
	"Claims":     {func(h *Hop) { h.Claims = []claims.Claim{claims.InOrder, claims.ExactlyOnce}; h.Records = 20 }, `"Claims":["in order","exactly once"]`},
	"Rules": {func(h *Hop) {
		h.Rules = []rule.Rule{rule.Func("anything goes", func(context.Context, *rule.Run) ([]string, error) { return nil, nil })}
	}, `"Rules":["anything goes"],"Blind":["anything goes"]`},

	"Date": {func(h *Hop) {
		h.Date = time.Date(2010, 1, 1, 0, 0, 0, 0, time.UTC)
		h.Run = copiesTo(func() string { return map[bool]string{true: "invoices", false: "expired"}[time.Now().Year() < 2020] })
	}, cannotTest + "Hop.Date"},
	"Changes expire": {func(h *Hop) { h.Changes = []string{"expires-offsets"} }, cannotTest + `"expires-offsets" in Hop.Changes`},
	"Request":        {func(h *Hop) { h.Request = "POST /orders" }, cannotTest + "Hop.Request"},
	"FirstRows":      {func(h *Hop) { h.FirstRows = "order.sql" }, cannotTest + "Hop.FirstRows"},
	"Pipeline":       {func(h *Hop) { h.Pipeline = []Program{{Name: "one", Run: idle}} }, cannotTest + "Hop.Pipeline"},
	"Servers":        {func(h *Hop) { h.Servers = map[string]http.Handler{"pay:80": http.NotFoundHandler()} }, cannotTest + "Hop.Servers"},
	"Fakes":          {func(h *Hop) { h.Fakes = map[string]func() Fake{"pay:80": nil} }, cannotTest + "Hop.Fakes"},
	"Formats":        {func(h *Hop) { h.Formats = make([]decode.Format, 1) }, cannotTest + "Hop.Formats"},
}

func TestStagingTakesOrRefusesEachField(t *testing.T) {
	for field := range reflect.TypeFor[Settings]().Fields() {
		if _, known := stated[field.Name]; field.IsExported() && !known && field.Name != "Strict" { // that has no effect
			t.Errorf("Hop.%s: describe it for `live run` in live_describe.go, or refuse it in live_refuse.go. Then add it here", field.Name)
		}
	}
	if effort.Pick(true, false) {
		return // the rest simulates once for each field
	}
	plain := onStaging(t, func(*Hop) {})
	for name, c := range stated {
		if got := onStaging(t, c.change); !strings.Contains(got, c.want) || strings.Contains(plain, c.want) {
			t.Errorf("Hop.%s: want %s, and only with that field. Got:\n%.1500s", name, c.want, got)
		}
	}
	if got := onStaging(t, func(h *Hop) { h.Date = time.Date(2010, 1, 1, 0, 0, 0, 0, time.UTC) }); !strings.HasPrefix(got, "{") {
		t.Errorf("a date that changes no result: %s", got)
	}
}

// TestOtherLiveIsRefused has a command that might leave out a part of the test in silence.
func TestOtherLiveIsRefused(t *testing.T) {
	t.Setenv(staging.ReleaseEnv, "0.1.0")
	path := filepath.Join(t.TempDir(), "about.json")
	Hop{}.Describe(t, path, noOptions)
	text, err := os.ReadFile(path)
	if want := "`live` is of Hopcheck 0.1.0, but the test has Hopcheck " + release.Number(); !strings.Contains(string(text), want) {
		t.Errorf("got %s, %v", text, err)
	}
}

// TestBaselineHasTheInputOfTheRun has records that differ at each call of Hop.Record.
func TestBaselineHasTheInputOfTheRun(t *testing.T) {
	calls := 0
	h := Hop{Settings: Settings{Run: copiesTo(func() string { return "invoices" }), Records: 4, Record: func(id string, _ *rand.Rand) engine.Input {
		calls++
		return engine.Input{Key: []byte("ada"), Value: fmt.Appendf(nil, `{"id":%q,"cents":%d}`, id, calls)}
	}}}
	about, err := h.description(t, noOptions)
	if err != nil {
		t.Fatal(err)
	}
	inputs, _ := json.Marshal(about.Traffic.Inputs) // it was made for JSON
	same, err := playInOrder(t, func() (scenario.World, error) { return h.World(t) }, staging.Request{Inputs: inputs, Order: []int{0, 1, 2, 3}})
	if err != nil {
		t.Fatal(err)
	}
	if same.Append(about.Delivery.Note(same)); !about.Delivery.Review(same).Compared {
		t.Error("a run with the described input cannot be compared with the baseline")
	}
}
