package tests_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// A ledger has a handler for each of these topics.
var ledgerTopics = []string{"orders", "payments", "refunds"}

func book(j *Job, r *kgo.Record) { j.Send("ledger", string(r.Key), "%s", r.Value) }

// ledger books orders and payments, and leaves refunds to a handler.
func ledger(onRefund func(*Job, *kgo.Record)) sim.Hop {
	h := sim.Hop{Records: 4, Replicas: 1, Run: eachRecord(false, func(j *Job, r *kgo.Record) error {
		if r.Topic == "refunds" {
			onRefund(j, r)
		} else {
			book(j, r)
		}
		return nil
	}, "payments", "refunds")}
	for _, topic := range ledgerTopics {
		h.Input = append(h.Input, sim.Samples{Topic: topic, Value: `{"id":"` + topic + `-1"}`})
	}
	return h
}

func shortCampaign(t *testing.T, h sim.Hop, schedules int) *campaign.Report {
	t.Helper()
	w, err := simtest.HopWorld(t, h)
	if err != nil {
		t.Fatal(err)
	}
	report, err := campaign.Campaign{World: w, Seed: 1, Schedules: schedules}.Run(t)
	if err != nil {
		t.Fatal(err)
	}
	return report
}

// brokenUnder returns what a run with some faults breaks, and why.
func brokenUnder(t *testing.T, h sim.Hop, faults ...string) (witnesses string) {
	t.Helper()
	w, err := simtest.HopWorld(t, h)
	if err != nil {
		t.Fatal(err)
	}
	s := schedule.Schedule{World: w.Name, Seed: 1}
	for _, line := range faults {
		f, err := schedule.ParseFault(line)
		if err != nil {
			t.Fatal(err)
		}
		s.Faults = append(s.Faults, f)
	}
	res, err := simulate.Run(t, w, s)
	if err != nil || len(res.Unfired) > 0 {
		t.Fatalf("%v, or a fault did not strike", err)
	}
	for _, b := range res.Broken {
		witnesses += b.Property + ": " + b.Witness
	}
	return witnesses
}

const refundRefused = `error program/0 life 1 request Produce 1 among "Produce ledger for topic refunds" INVALID_RECORD`

func ignoresError(j *Job, r *kgo.Record) { j.Failed(func() { book(j, r) }) }

func TestLastHandlerIsTested(t *testing.T) {
	for name, onRefund := range map[string]func(*Job, *kgo.Record){
		"ignores an error": ignoresError,
		"commits first":    func(j *Job, r *kgo.Record) { j.Commit(); book(j, r) },
	} {
		t.Run(name, func(t *testing.T) {
			f := shortCampaign(t, ledger(onRefund), 30).Failure
			if f == nil || !strings.HasPrefix(f.Broken[0].Witness, "refunds/") || strings.Contains(f.Message(""), "join") {
				t.Errorf("want a lost refund, and no advice on joins: %v", f)
			}
		})
	}
}

func TestEachTopicHasItsPart(t *testing.T) {
	h := ledger(book)
	h.Claims = []sim.Claim{sim.AtLeastOnce, sim.InOrder} // all topics have the same keys, and only the order within one counts
	h.Records = 10
	report := shortCampaign(t, h, 20)
	if report.Conclusion.Status != verdict.Held {
		t.Fatalf("%+v, %v", report.Conclusion, report.Failure)
	}
	var lines, states []string
	for _, a := range report.Conclusion.Topics {
		if a.Records >= 20*h.Records && a.Lost == 0 && a.Repeated > 0 && slices.Equal(a.Sinks, []string{"topic ledger"}) {
			lines = append(lines, a.Topic)
		}
	}
	for _, s := range report.Table.Crashes.States {
		if s.Crash == "repeated" && !slices.Contains(states, s.Topic) {
			states = append(states, s.Topic)
		}
	}
	slices.Sort(states)
	if diff := cmp.Diff([][]string{ledgerTopics, ledgerTopics}, [][]string{lines, states}); diff != "" {
		t.Errorf("the topics of the verdict, and of the crash states (-want +got):\n%s\n%+v", diff, report.Conclusion.Topics)
	}
	has(t, report.Table.String(), "Produce ledger for topic refunds")
}

// TestStatementsStayWithTheirTopic has a sink that only refunds go to. What is stated of it does not accuse orders.
func TestStatementsStayWithTheirTopic(t *testing.T) {
	h := ledger(func(j *Job, r *kgo.Record) { j.Failed(func() { j.Send("credits", "all", "%s", r.Value) }) })
	h.Sinks = []sim.Sink{{Name: "topic credits", Rows: 1}}
	if got := brokenUnder(t, h); got != "" {
		t.Error(got)
	}
	has(t, brokenUnder(t, h, `error program/0 life 1 request Produce 1 among "Produce credits" INVALID_RECORD`), "has no effect in topic credits")
}

// TestSinkOfOneTopic wants a reference for any input, as a flood needs it, that knows which topic goes to which sink.
func TestSinkOfOneTopic(t *testing.T) {
	h := ledger(func(j *Job, r *kgo.Record) { book(j, r); j.Failed(func() { j.Send("credits", "all", "%s", r.Value) }) })
	f, err := simtest.Hop(h).Discover(t)
	if err != nil || !f.Uniform() {
		t.Fatalf("%v, or its records need a baseline for each input", err)
	}
	has(t, fmt.Sprint(f.Holdings), "1 row for each record of refunds")
	has(t, brokenUnder(t, h, `error program/0 life 1 request Produce 1 among "Produce credits" INVALID_RECORD`), "has no effect in topic credits")
}

func TestFunctionBesideSamples(t *testing.T) {
	h := ledger(ignoresError)
	h.Topic, h.Input = "orders", h.Input[1:]
	h.Record = func(id string, _ *rand.Rand) sim.Input { return sim.Input{Value: []byte(id)} }
	has(t, brokenUnder(t, h, refundRefused), "lost/orders+payments+refunds: refunds/")
}

// TestGroupForEachTopic has a consumer of refunds in a group of its own.
func TestGroupForEachTopic(t *testing.T) {
	with := func(onRefund func(*Job, *kgo.Record)) sim.Hop {
		h := ledger(nil)
		others := eachRecord(false, func(j *Job, r *kgo.Record) error { book(j, r); return nil }, "payments")
		refunds := eachRecordOf(false, func(j *Job, r *kgo.Record) error { onRefund(j, r); return nil }, "refunding", "refunds")
		h.Run = func(ctx context.Context) error {
			ctx, stop := context.WithCancel(ctx)
			ended := make(chan error)
			go func() { ended <- others(ctx) }()
			go func() { ended <- refunds(ctx) }()
			first := <-ended
			stop()
			return errors.Join(first, <-ended)
		}
		return h
	}
	if got := brokenUnder(t, with(book), refundRefused); got != "" {
		t.Error(got)
	}
	has(t, brokenUnder(t, with(ignoresError), refundRefused), "refunds/")
	givesUp := func(j *Job, r *kgo.Record) {
		if j.Failed(func() { book(j, r) }) {
			<-j.Ctx.Done()
		}
	}
	has(t, brokenUnder(t, with(givesUp), refundRefused), "refunding had committed refunds/")
}

func TestTopicWithoutInputIsAQuestion(t *testing.T) {
	h := ledger(ignoresError)
	h.Input = h.Input[:2]
	end := shortCampaign(t, h, 12).Conclusion
	if end.Status != verdict.NotTested || len(end.Questions) != 1 || end.Answers[0].Verdict != claims.AnswerUnknown {
		t.Fatalf("%+v", end)
	}
	text := claims.QuestionLines(end.Questions, nil)
	has(t, text, `if yes:  Input: []sim.Samples{{Topic: "refunds", File: "refunds.jsonl"}},`)
	has(t, text, `if no:   Without: []string{"topic:refunds"},`)
	has(t, brokenUnder(t, pasted(h, end.Questions[0].Yes...), refundRefused), "refunds/")
	if end := shortCampaign(t, pasted(h, end.Questions[0].No...), 12).Conclusion; end.Status != verdict.Held {
		t.Errorf("with the risk accepted: %+v", end)
	}
}

// TestOwnTopicsNeedNoAnswer has topics that the program fills only after an error. One has no usual name.
func TestOwnTopicsNeedNoAnswer(t *testing.T) {
	h := sim.Hop{Topic: "orders", Records: 4, Replicas: 1, Run: eachRecord(false, func(j *Job, r *kgo.Record) error {
		if j.Failed(func() { book(j, r) }) {
			j.Send("second-chance", string(r.Key), "%s", r.Value)
		}
		return nil
	}, "second-chance", "orders-retry-5m", "billing-sums-changelog", "billing-by-user-repartition")}
	if end := shortCampaign(t, h, 16).Conclusion; end.Status != verdict.Held {
		t.Errorf("%+v", end)
	}
}

// TestJoinOfOtherIDs has samples that do not show the join. The program writes nothing for independent streams.
func TestJoinOfOtherIDs(t *testing.T) {
	f, err := simtest.Hop(sim.Hop{Run: shipping(true), Records: 4, Replicas: 1, Input: []sim.Samples{
		{Topic: "orders", Value: `{"id":"ORD-1"}`, Key: "{.id}"}, {Topic: "payments", Value: `{"order":"ORD-7"}`, ID: "order", Key: "{.order}"},
	}}).Discover(t)
	if err != nil || f.Streams != nil {
		t.Fatalf("%v, streams %v", err, f.Streams)
	}
	has(t, fmt.Sprint(f.InputNotes()), "payments got the IDs of orders")
}

// TestPartnersWithoutJoin has topics with the same IDs, on two replicas. The program handles each alone.
func TestPartnersWithoutJoin(t *testing.T) {
	h := ledger(book)
	h.Input = []sim.Samples{{Topic: "orders", Value: `{"id":"ORD-1"}`}, {Topic: "payments", Value: `{"of":"ORD-1"}`, ID: "of"}}
	h.Run = eachRecord(false, func(j *Job, r *kgo.Record) error { ignoresError(j, r); return nil }, "payments")
	h.Partitions, h.Replicas = 1, 2
	got := brokenUnder(t, h, "error program/0 life 1 request Produce 4 INVALID_RECORD")
	if has(t, got, "1 of 2 rows in topic ledger"); strings.Contains(got, "join") {
		t.Error(got)
	}
}
