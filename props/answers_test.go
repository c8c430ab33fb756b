package props_test

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
)

const yes, no = true, false

// pair is a wrong program and its correction, of which at least one raises a question. answer is the true one.
type pair struct {
	why    excuse.Reason
	answer bool
	d      props.Delivery
	handle func(turn)
}

var (
	usual    = props.Delivery{}
	noRepeat = props.Delivery{Claims: []string{"at most once"}}
	twoHops  = []props.Hop{{Name: "a", Reads: []string{"topic orders"}}, {Name: "b", Reads: []string{"topic orders"}}}
	sharing  = props.Delivery{Rest: time.Minute, Pipeline: &props.Pipeline{
		Hops: twoHops, Steps: []props.Step{{Hop: "a", Sink: "topic invoices"}, {Hop: "b", Sink: "topic invoices"}},
		Shared: []props.SharedGroup{{Group: "g", Topic: "orders", Hops: []string{"a", "b"}}},
	}}
	saga = props.Delivery{Rest: time.Minute, Pipeline: &props.Pipeline{
		Hops: twoHops[:1], Steps: []props.Step{{Hop: "a", Sink: "topic granted"}, {Hop: "a", Sink: "topic sold-out"}},
		Decisions: []props.Decision{{Branch: props.Branch{From: []string{"topic orders"}, To: []string{"topic granted", "topic sold-out"}}, Query: "select"}},
	}}
)

func choose[T any](first bool, a, b T) T { return map[bool]T{true: a, false: b}[first] }

func branches(t turn) { t.unless(t.wrong, choose(t.n%2 == 0 && !t.fault, "granted", "sold-out")) }

// label is a long text that differs for each record, as a history has it.
func label(n int) string { return fmt.Sprintf("#%.4x", sha256.Sum256([]byte{byte(n)})) }

// sendsOn sends on only a made-up value. After a fault, the wrong program does not send it, and the right one sends it twice.
func sendsOn(value func(int) string) func(turn) {
	return func(t turn) {
		t.upsert("parcels", "tracking="+value(t.n))
		t.unless(t.wrong, "labels", "-", "tracking="+value(t.n))
		t.unless(t.wrong || !t.fault, "labels", "-", "tracking="+value(t.n))
	}
}

// relay has an outbox whose rows wait, and are then sent. After an error with some code, they get one of two other states.
func relay(code, waits, sent, right, wrong string) func(turn) {
	return func(t turn) {
		t.upsert("bookings")
		t.upsert("outbox", strings.Fields(waits)...)
		if t.fault {
			t.refused(code)
			t.upsert("outbox", strings.Fields(choose(t.wrong, wrong, right))...)
		} else if t.produce("invoices"); sent == "deleted" {
			t.remove("outbox")
		} else {
			t.upsert("outbox", strings.Fields(strings.ReplaceAll(sent, "NOW", label(10*t.run+t.n)))...)
		}
	}
}

const final = "INVALID_RECORD"

var pairs = []pair{
	{excuse.Log, yes, usual, func(t turn) { t.produce("invoices"); t.unless(t.wrong, "alerts") }},
	{excuse.Log, no, usual, func(t turn) { t.unless(t.wrong, "invoices"); t.unless(t.fault, "alerts") }},
	{excuse.DeadLetters, yes, usual, func(t turn) { t.unless(t.wrong, choose(t.fault, "later", "invoices")) }},
	{excuse.DeadLetters, no, usual, func(t turn) { t.unless(!t.fault, "notes"); t.unless(t.wrong, "invoices") }},
	{excuse.Parked, yes, usual, relay(final, "status=NEW", "status=SENT", "status=FAILED", "status=SENT")},
	{excuse.Parked, yes, usual, relay(final, "status=NEW", "deleted", "status=FAILED", "status=NEW")},
	{excuse.Parked, yes, usual, relay(final, "due=NOW", "deleted", "", "due=NOW")},
	{excuse.Parked, yes, usual, relay(final, "code=0", "code=1", "code=9", "code=1")},
	{excuse.Parked, yes, usual, relay(final, "dead=false", "dead=false sent=NOW", "dead=true", "dead=false")},
	{excuse.Parked, yes, usual, relay(final, "tries=0", "tries=0 sent=NOW", "tries=1 gave_up=noon", "tries=1 sent=noon")},
	{excuse.Parked, no, usual, func(t turn) {
		if t.upsert("outbox", "slow=false"); t.fault {
			t.refused(final)
			t.upsert("outbox", "slow=false", "note=again")
		}
		t.unless(t.wrong, "invoices")
	}},
	{excuse.Memory, yes, usual, func(t turn) { t.produce("invoices"); t.unless(t.before%3 != 2 || t.wrong, "samples") }},
	{excuse.Memory, no, usual, func(t turn) { t.unless(t.wrong, "invoices"); t.unless(t.before%3 != 2 || t.fault, "samples") }},
	{excuse.Uneven, yes, usual, func(t turn) { t.produce("invoices"); t.unless(t.run == 1 && t.n > 0 || t.wrong, "mails") }},
	{excuse.Uneven, no, usual, func(t turn) { t.unless(t.wrong, "invoices"); t.unless(t.run == 1 && t.n > 0 || t.fault, "mails") }},
	{excuse.Markers, yes, usual, func(t turn) {
		if t.produce("invoices"); !t.wrong {
			t.h.Append(model.Event{Kind: model.Observe, Op: model.RowVersion, Key: model.Redis, Note: model.CheckedKey, Sink: "keys paid:*", Place: t.id(),
				Rows: []model.SinkRow{{ID: t.id(), Fields: map[string]string{"value": "1"}}}})
		}
	}},
	{excuse.Overtaken, yes, props.Delivery{Entities: true, Joins: []string{"payments"}}, func(t turn) {
		if !t.fault || t.event != choose(t.wrong, 2, 1) {
			t.upsert("orders", "status="+steps[t.event])
		}
	}},
	{excuse.Staging, yes, usual, func(t turn) {
		if t.upsert("outbox"); !t.wrong {
			t.produce("invoices")
			t.remove("outbox")
		}
	}},
	{excuse.Leftover, no, usual, func(t turn) {
		t.upsert("drafts")
		if t.unless(t.wrong, "invoices"); !t.fault {
			t.remove("drafts")
		}
	}},
	{excuse.Elsewhere, yes, usual, branches},
	{excuse.Branch, yes, saga, branches},
	{excuse.Fallback, yes, usual, func(t turn) {
		if !t.wrong {
			t.upsert(choose(t.fault, "spare", "invoices"))
		}
	}},
	{excuse.Fallback, no, usual, func(t turn) {
		if t.unless(t.wrong, "invoices"); t.fault {
			t.upsert("tried")
		}
	}},
	{excuse.Moved, yes, usual, func(t turn) {
		if t.put("small/" + t.id()); t.fault {
			t.do("get", "small/"+t.id(), nil)
			if !t.wrong {
				t.put("joined/all")
			}
			t.do("remove", "small/"+t.id(), nil)
		}
	}},
	{excuse.Filtered, no, props.Delivery{Filters: true}, func(t turn) { t.unless(t.n%2 == 1 || t.n == 2 && t.run == 1 || t.wrong, "invoices") }},
	{excuse.Skipped, yes, usual, func(t turn) { t.unless(t.n%2 == 1 || t.wrong, "invoices") }},
	{excuse.Latest, yes, usual, func(t turn) {
		if !t.wrong {
			t.put("newest")
		}
	}},
	{excuse.Expired, yes, usual, func(t turn) {
		t.unless(t.wrong, "invoices")
		if t.upsert("inbox"); t.fault {
			t.remove("inbox")
		}
	}},
	{excuse.Expired, no, usual, func(t turn) {
		if t.upsert("invoices"); t.wrong {
			t.remove("invoices")
		}
	}},
	{excuse.Decided, yes, noRepeat, func(t turn) {
		if t.upsert("seats", fmt.Sprint("free=", (t.n+t.run)%2)); t.fault {
			t.upsertAt("seats", choose(t.wrong, "new", t.id()), "free=0")
		}
	}},
	{excuse.Shared, yes, sharing, func(t turn) { t.unless(t.wrong, "invoices") }},
	{excuse.Orphan, yes, noRepeat, func(t turn) {
		t.upsert("parcels", "tracking="+label(t.n))
		t.produce("labels", "-", "tracking="+label(t.n))
		if t.unless(!t.fault, "labels", "-", "tracking="+label(99)); t.wrong {
			t.upsertAt("parcels", "new", "tracking="+label(99))
		}
	}},
	{excuse.Differs, yes, usual, func(t turn) { t.unless(t.wrong, "invoices", choose(t.fault, "by=b", "by=a")) }},
	{excuse.Differs, no, usual, func(t turn) { t.produce("invoices", choose(t.wrong, "cents=0", "cents=25")) }},
	{excuse.Unlinked, yes, usual, sendsOn(func(n int) string { return fmt.Sprint(5000 + n) })},
	{excuse.Fixed, yes, usual, func(t turn) {
		if t.unless(t.wrong, "invoices"); t.before == 0 || t.fault {
			t.upsertAt("settings", "1", "-", choose(t.fault, "leader=b", "leader=a"))
		}
	}},
	{excuse.Diverted, yes, usual, func(t turn) { // the dead letter does not say whose it is
		if t.unless(!t.fault, "dlq", "-", "error=timeout"); !t.wrong {
			t.produce("invoices")
		}
		t.unless(t.fault, "payments", "-", "cents=5")
	}},
	{excuse.Unwritten, yes, usual, func(t turn) {
		t.h.Append(model.Event{Kind: model.Observe, Op: model.Table, Key: model.SQL})
		t.unless(t.wrong, "invoices")
	}},
}

// TestEachQuestionHasATrueAnswer applies it. Then the wrong program fails, and its correction holds without a further question.
func TestEachQuestionHasATrueAnswer(t *testing.T) {
	for why := excuse.Stopping + 1; why < excuse.Reasons; why++ {
		if !slices.ContainsFunc(pairs, func(p pair) bool { return p.why == why }) {
			t.Errorf("reason %d of package excuse has no pair", why)
		}
	}
	for i, p := range pairs {
		m, asked := made{Delivery: p.d, handle: p.handle}, []props.Question(nil)
		for _, wrong := range []bool{false, true} {
			d, h := m.test(wrong)
			asked = append(asked, d.QuestionsFor(h, p.why)...)
			if verdict, said := judged(d, h); wrong && verdict == "holds" || !wrong && verdict != "holds" && verdict != "asks" {
				t.Errorf("pair %d without an answer, wrong: %t: %s%s", i, wrong, verdict, said)
			}
		}
		if asked == nil {
			t.Errorf("pair %d does not raise its question", i)
			continue
		}
		answer := choose(p.answer, asked[0].Yes, asked[0].No)
		if answer == nil { // printed as "say it in a rule"
			answer = []props.Correction{{Rule: "own"}}
		}
		for _, wrong := range []bool{false, true} {
			d, h := m.test(wrong, answer...)
			runRules(d, h)
			if verdict, said := judged(d, h); verdict == "asks" || (verdict == "holds") == wrong || d.QuestionsFor(h, excuse.Unwritten) != nil {
				t.Errorf("pair %d: %s After %+v, wrong: %t: %s%s", i, asked[0].Asks, answer, wrong, verdict, said)
			}
		}
	}
}

// runRules stands for a database. Each rule requires an effect of the records 0, 2, 4 and 6.
func runRules(d props.Delivery, h *model.History) {
	effects := d.Effects(h)
	bad := slices.DeleteFunc([]string{"100", "102", "104", "106"}, func(id string) bool { return effects[id] != nil })
	for _, name := range d.Rules {
		h.Append(must(model.Read(strings.NewReader(fmt.Sprintf("1 0s - observe rule key=%s (bad %d)\n", name, len(bad))))).Events()[0])
	}
}

func TestStatesOfRows(t *testing.T) {
	long := fmt.Sprintf("status=#%.4x", sha256.Sum256([]byte("gave up for ever and ever")))
	for _, c := range []struct{ code, ends, where, verdict, says string }{
		{final, "status=FAILED", "", "asks", "Are the rows of table outbox where status = 'FAILED' dead letters?"},
		{final, "status=FAILED http=400", "", "asks", "Are the rows of table outbox where status = 'FAILED' dead letters?"},
		{final, "status=SENT error=x", "", "lost", ""},
		{final, "status=NEW", "", "lost", ""},
		{final, "status=NEW", "status != 'SENT' and status <> 'FAILED'", "lost", ""},
		{final, "status=FAILED", "status = 'FAILED'", "holds", "table outbox where status = 'FAILED': 1 row for 1 record, dead letters"},
		{final, "status=FAILED", `"status" IN ('DEAD', 'FAILED') AND sent IS NULL`, "holds", ""},
		{final, "status=FAILED", "status=DEAD", "lost", ""},
		{final, long, "status = 'gave up for ever and ever'", "holds", ""},
		{final, "status=NEW tries=10", "tries >= 10", "holds", ""},
		{final, "status=NEW tries=10", "tries > 10", "lost", ""},
		{final, "status=NEW tries=9", "tries >= 10", "lost", ""},
		{"REQUEST_TIMED_OUT", "status=FAILED", "", "lost", "a row in table outbox where status = 'FAILED', although no server has refused it"},
		{"REQUEST_TIMED_OUT", "status=FAILED", "status = 'FAILED'", "lost", "no result, and a row in table outbox where status = 'FAILED', although"},
	} {
		m := made{handle: relay(c.code, "status=NEW", "status=SENT http=200", c.ends, "")}
		if c.where != "" {
			m.Claims, m.Sinks = []string{"exactly once"}, []props.Sink{{Name: "outbox where " + c.where, Role: props.DeadLetters}}
		}
		d, h := m.test(false)
		if verdict, said := judged(d, h); verdict != c.verdict || !strings.Contains(said, c.says) {
			t.Errorf("%+v: %s%s", c, verdict, said)
		}
	}
}

func TestLinksByValue(t *testing.T) {
	for name, c := range map[string]struct {
		value func(int) string
		wrong string
	}{
		"long text":  {label, "lost"},
		"short text": {func(n int) string { return "T" + label(n)[1:] }, "lost"},
		"counter":    {func(n int) string { return fmt.Sprint("LABEL-000", n) }, "asks"},
		"time":       {func(n int) string { return model.DigestOfDigits + label(n)[1:] }, "asks"},
	} {
		for wrong, want := range map[bool]string{true: c.wrong, false: "holds"} {
			if verdict, said := judged(made{handle: sendsOn(c.value)}.test(wrong)); verdict != want {
				t.Errorf("%s: %s, want %s%s", name, verdict, want, said)
			}
		}
	}
}

func TestNamesOfStatements(t *testing.T) {
	for name, valid := range map[string]bool{
		"topic orders.dlq": true, "*": true, "objects lake/day=*/*.json": true, "POST pay:80/charges": true, "table Order Items": true,
		"outbox where status = 'FAILED'": true, "table outbox WHERE code in (8, 9) and sent_at is null": true,
		"topic a,b": false, "table a, table b": false, " outbox": false, "http://pay/charges": false, "table outbox.status=FAILED": false,
		"status = 'FAILED'": false, "outbox where": false, "outbox where status like 'F%'": false, "outbox where a = 1 or b = 2": false,
	} {
		if err := (props.Sink{Name: name, Role: props.DeadLetters}).CheckName(); (err == nil) != valid {
			t.Errorf("%q: %v", name, err)
		}
	}
	if (props.Sink{Name: "outbox where a = 1", Role: props.Ignored}).CheckName() == nil {
		t.Error("only dead letters can be a state")
	}
}
