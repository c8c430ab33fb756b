package tests_test

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
)

// pasted returns a hop with the statements of an answer or of some advice.
func pasted(h sim.Hop, statements ...props.Correction) sim.Hop {
	for _, c := range statements {
		switch {
		case c.Filters:
			h.Filters = true
		case c.Input != "":
			h.Input = append(slices.Clip(h.Input), sim.Samples{Topic: c.Input, Value: `{"id":"{id}"}`})
		case c.Without != "":
			h.Without = append(slices.Clip(h.Without), c.Without)
		case c.Claims != nil:
			h.Claims = nil
			for _, claim := range c.Claims {
				h.Claims = append(h.Claims, sim.Claim(claim))
			}
		default:
			h.Sinks = append(slices.Clip(h.Sinks), c.Sink)
		}
	}
	return h
}

func leavesTemporary(j *Job, p Parcel) {
	if j.Get("done/"+p.ID) == "" {
		j.Put("tmp/"+p.ID, p.ID)
		j.Put("done/"+p.ID, p.ID)
		j.Remove("tmp/" + p.ID)
	}
}

func weighsAgain(j *Job, p Parcel) {
	j.Memory[p.Depot] += p.Grams
	j.Put("done/"+p.ID, fmt.Sprintf(`{"id":%q,"total":%d}`, p.ID, j.Memory[p.Depot]))
}

// noticesTwo has room for two notices in each poll.
func noticesTwo(j *Job) {
	for i, p := range j.Parcels {
		if j.Put("done/"+p.ID, p.ID); i < 2 {
			j.Send("notices", p.Depot, "%s", p.ID)
		}
	}
}

func logging(j *Job, p Parcel) { j.Failed(func() { j.Request("POST", "/logs", "shipped "+p.ID) }) }

// TestQuestions has one run for each guess that could excuse it. The run breaks nothing, and asks. One answer then gives
// a verdict without a question, and the other one breaks a property.
func TestQuestions(t *testing.T) {
	const refused, unanswered, restart = "error # call http 2 unavailable", "lose # return http 1", "crash # after request OffsetCommit 2"
	for name, c := range map[string]struct {
		hop          sim.Hop
		faults, asks string
		yes, no      string // what each answer breaks
	}{
		"dead letter":            {sim.Hop{Run: EachParcel(orDeadLetter)}, refused, "Is topic parked a dead-letter topic?", "", "lost"},
		"result and dead letter": {sim.Hop{Claims: exactlyOnce, Run: EachParcel(orDeadLetter)}, unanswered, "Is topic parked a dead-letter topic?", "duplicate", ""},
		"fallback":               {sim.Hop{Run: EachParcel(orElse("/spare", "ALL"))}, refused, "Does POST api:80/spare hold results?", "", "lost"},
		"log line is lost":       {sim.Hop{Run: EachParcel(beside(logging))}, refused, "Does POST api:80/logs hold results?", "lost", ""},
		"log line is repeated":   {sim.Hop{Claims: exactlyOnce, Run: EachParcel(beside(logging))}, beforeCommit, "Does POST api:80/logs hold results?", "duplicate", ""},
		"memory":                 {sim.Hop{Run: EachParcel(beside(everyThird))}, restart, "Does POST api:80/samples hold results?", "lost", ""},
		"left":                   {sim.Hop{Run: EachParcel(leavesTemporary)}, "crash # after call put 2", "Must objects tmp/* be empty at the end?", "left", ""},
		"smaller value":          {sim.Hop{Run: EachParcel(weighsAgain)}, restart, "May total in objects done/* differ after a fault?", "", "values"},
		"lookup":                 {sim.Hop{Claims: exactlyOnce, Run: EachParcel(beside(quoting))}, beforeCommit, "May the rows of POST api:80/quote differ after a fault?", "", "values"},
		"dropped in a backlog":   {sim.Hop{Run: Polling(noticesTwo)}, beforeCommit, "Do the rows of each record in topic notices matter?", "lost", ""},
		"filter":                 {sim.Hop{Run: EachParcel(heavyOnly)}, "", "Does the program skip some records on purpose, or store no ID for them?", "", "lost"},
		"table by no field":      {sim.Hop{Fakes: byClass, Run: EachParcel(indexing)}, "", "Does table parcels keep only the latest row at each place?", "", "lost"},
		"sum and dead letter": {
			sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
				if j.Failed(func() { addUp(true)(j, p) }) {
					j.Send("parked", p.Depot, "%s", p.ID)
				}
			})}, "error # call put 2 unavailable", "Is topic parked a dead-letter topic?", "", "totals",
		},
		"parked at a server": {
			sim.Hop{Run: EachParcel(orElse("/parked", "ID"))}, refused, "Does POST api:80/parked hold dead letters?", "", "lost",
		},
		"result, and parked at a server": {
			sim.Hop{Claims: exactlyOnce, Run: EachParcel(orElse("/parked", "ID"))}, unanswered,
			"Does POST api:80/parked hold dead letters?", "duplicate", "",
		},
		"log line has the only ID": {
			sim.Hop{Run: EachParcel(func(j *Job, p Parcel) { addUp(true)(j, p); logging(j, p) })}, refused,
			"Does POST api:80/logs hold results?", "lost", "",
		},
		"one object for all": {
			sim.Hop{Record: fewWeights, Run: EachParcel(func(j *Job, p Parcel) { j.Put("all", p.ID) })}, "",
			"Does objects all keep only the latest row at each place?", "", "lost",
		},
	} {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t, "filter")
			_, _, res := runUnder(t, c.hop, c.faults)
			open := claims.QuestionsIn(reread(t, res.History))
			if len(res.Broken) > 0 || len(open) != 1 || open[0].Asks != c.asks || open[0].Blocks != (c.faults == "") {
				t.Fatalf("want only the question %q, got %v and %+v", c.asks, res.Broken, open)
			}
			if claims.Undecided(res.History) == "" {
				t.Error("the history passes although its question is open")
			}
			for want, answer := range map[string][]props.Correction{c.yes: open[0].Yes, c.no: open[0].No} {
				_, _, res := runUnder(t, pasted(c.hop, answer...), c.faults)
				if got := strings.TrimSuffix(strings.Join(campaign.Verdict(res.Broken), " "), "/orders"); got != want {
					t.Errorf("with %+v, %q is broken; want %q", answer, got, want)
				}
				if again := claims.QuestionsIn(res.History); want == "" && len(again) > 0 {
					t.Errorf("with %+v, it still asks %+v", answer, again)
				}
			}
		})
	}
}

// TestRowsRaiseNoQuestionOfFields has a row without an ID for each record, beside one with the ID.
func TestRowsRaiseNoQuestionOfFields(t *testing.T) {
	effort.WholeOnly(t)
	seat := func(j *Job, p Parcel) {
		j.Send("seats", p.Depot, `{"zone":"front","depot":%q,"grams":%d}`, p.Depot, p.Grams)
	}
	both := func(j *Job, p Parcel) { j.Label(p); seat(j, p) }
	for name, c := range map[string]struct {
		hop                  sim.Hop
		faults, broken, asks string
	}{
		"both are lost":     {sim.Hop{Run: commitFirst(both)}, "crash # before request Produce 3", "lost/orders", ""},
		"both are repeated": {sim.Hop{Run: EachParcel(both)}, beforeCommit, "", ""},
		"only it is lost": {
			sim.Hop{Run: EachParcel(func(j *Job, p Parcel) { j.Label(p); j.Failed(func() { seat(j, p) }) })},
			"error # request Produce 2 INVALID_RECORD", "", "Does each record need a row in topic seats?",
		},
	} {
		_, _, res := runUnder(t, c.hop, c.faults)
		var asks []string
		for _, q := range claims.QuestionsIn(res.History) {
			asks = append(asks, q.Asks)
		}
		if broken := strings.Join(campaign.Verdict(res.Broken), " "); broken != c.broken || strings.Join(asks, " ") != c.asks {
			t.Errorf("%s: %q is broken, and it asks %q; want %q and %q", name, broken, asks, c.broken, c.asks)
		}
	}
}

// TestQuestionsForRules has losses that no statement can decide.
func TestQuestionsForRules(t *testing.T) {
	effort.WholeOnly(t)
	// Half of the input has all depots.
	greets := func(wrong bool) func(*Job, Parcel) {
		return beside(func(j *Job, p Parcel) {
			if j.Get("depots/"+p.Depot) == "" {
				if wrong {
					j.Put("depots/"+p.Depot, "known")
				}
				j.Request("POST", "/greet", p.Depot)
				j.Put("depots/"+p.Depot, "known")
			}
		})
	}
	// The first parcel of each weight gets a truck. The wrong program forgets that it was this one.
	loads := func(wrong bool) func(*Job, Parcel) {
		return func(j *Job, p Parcel) {
			truck := fmt.Sprint("trucks/", p.Grams%12)
			if first := j.Get(truck); first == "" || first == p.ID && !wrong {
				j.Put(truck, p.ID)
				j.Send("loaded", p.Depot, "%s", p.ID)
			} else {
				j.Send("waiting", p.Depot, "%s", p.ID)
			}
		}
	}
	for asks, program := range map[string]func(wrong bool) func(*Job, Parcel){
		"May the rows of POST api:80/greet differ after a fault?": greets, "Is a row in topic waiting enough for any record?": loads,
	} {
		for _, wrong := range []bool{true, false} {
			end, _ := conclude(t, sim.Hop{Records: 24, Run: EachParcel(program(wrong))})
			if open := end.Questions; end.Status == verdict.Held == wrong || len(open) > 0 != wrong || wrong && open[0].Asks != asks {
				t.Errorf("want %q only for the wrong program. With wrong=%v, got %+v", asks, wrong, end)
			}
		}
	}
}

// reread returns a history as it is read from its file.
func reread(t *testing.T, h *model.History) *model.History {
	t.Helper()
	var file bytes.Buffer
	if err := h.WriteJSONL(&file); err != nil {
		t.Fatal(err)
	}
	h, err := model.Read(&file)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func TestNoQuestion(t *testing.T) {
	for name, c := range map[string]struct {
		hop    sim.Hop
		faults string
	}{
		"a usual name for dead letters": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
			if j.Failed(func() { j.Request("POST", "/ship", p.ID) }) {
				j.Send("orders.dlq", p.Depot, "%s", p.ID)
			}
		})}, "error # call http 2 unavailable"},
		"a field that varies": {sim.Hop{Claims: exactlyOnce, Run: EachParcel(func(j *Job, p Parcel) {
			j.Put("done/"+p.ID, fmt.Sprintf(`{"id":%q,"at":%d}`, p.ID, time.Now().UnixNano()))
		})}, beforeCommit},
		"a larger sum under at least once": {sim.Hop{Run: EachParcel(beside(addUp(false)))}, beforeCommit},
		"a loss under at most once":        {sim.Hop{Claims: []sim.Claim{sim.AtMostOnce}, Run: EachParcel(orDeadLetter)}, "error # call http 2 unavailable"},
	} {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t, "a_usual_name_for_dead_letters")
			if _, _, res := runUnder(t, c.hop, c.faults); len(res.Broken) > 0 || claims.Undecided(res.History) != "" {
				t.Errorf("it breaks %v, and is undecided because %q", res.Broken, claims.Undecided(res.History))
			}
		})
	}
}

// conclude runs a short campaign.
func conclude(t *testing.T, h sim.Hop) (*campaign.Conclusion, int) {
	w, err := simtest.HopWorld(t, small(h))
	if err != nil {
		t.Fatal(err)
	}
	report, err := campaign.Campaign{World: w, Seed: 1, Schedules: 12}.Run(t)
	if err != nil {
		t.Fatal(err)
	}
	return report.Conclusion, report.Schedules
}

// TestQuestionEndsTheTest wants no pass, and an end at once if the question arises without faults.
func TestQuestionEndsTheTest(t *testing.T) {
	effort.WholeOnly(t)
	const asks = "Is topic parked a dead-letter topic?"
	end, _ := conclude(t, sim.Hop{Run: EachParcel(orDeadLetter)})
	if end.Status != verdict.NotTested || end.Answers[0].Verdict != "unknown" || !strings.HasSuffix(end.Reason, asks) {
		t.Errorf("the conclusion is %+v", end)
	}
	text := claims.QuestionLines(end.Questions, nil)
	for _, want := range []string{
		`if yes:  Sinks: []sim.Sink{{Name: "topic parked", Role: sim.DeadLetters}},`,
		`if no:   Sinks: []sim.Sink{{Name: "topic parked", Role: sim.Ignored}},`, claims.RulesPage,
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the question lacks %q:%s", want, text)
		}
	}
	if end, runs := conclude(t, sim.Hop{Run: EachParcel(heavyOnly)}); end.Status != verdict.NotTested || runs != 1 || len(end.Questions) != 1 {
		t.Errorf("after %d schedules, the conclusion about a filter is %+v", runs, end)
	}
}

// TestSumBesideDeadLetter ends as without faults. So it raises no question, and leaves no cell unknown.
func TestSumBesideDeadLetter(t *testing.T) {
	w, err := simtest.HopWorld(t, small(sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
		if j.Failed(func() { addUp(true)(j, p) }) {
			j.Send("orders.dlq", p.Depot, "a sum has failed")
			addUp(true)(j, p)
		}
	})}))
	if err != nil {
		t.Fatal(err)
	}
	r, err := campaign.Campaign{World: w, Seed: 1, Schedules: 16}.Run(t)
	if err != nil || r.Conclusion.Status != verdict.Held || strings.Contains(r.Table.String(), "unknown") {
		t.Errorf("%v, %+v", err, r)
	}
}

// charging posts each parcel with an idempotency key in its body.
func charging(key func(Parcel) string) sim.Hop {
	return sim.Hop{Claims: exactlyOnce, Run: EachParcel(func(j *Job, p Parcel) {
		j.Request(http.MethodPost, "/charges", fmt.Sprintf(`{"parcel":%q,"payment":{"idempotency_key":%q}}`, p.ID, key(p)))
	})}
}

func TestStatedKey(t *testing.T) {
	effort.WholeOnly(t)
	byID := charging(func(p Parcel) string { return "a charge for the parcel " + p.ID })
	_, f, _ := runUnder(t, byID, beforeCommit)
	const offer = `Sinks: []sim.Sink{{Name: "POST api:80/charges", Key: "payment.idempotency_key"}},`
	if f == nil || !strings.Contains(f.Message(""), offer) || strings.Index(f.Message(""), claims.RulesPage) > strings.Index(f.Message(""), offer) {
		t.Fatalf("want a duplicate that offers a rule, and then %s: %v", offer, f)
	}
	key := *f.Broken[0].Unless
	for name, c := range map[string]struct {
		hop            sim.Hop
		faults, breaks string
	}{
		"same key":      {byID, beforeCommit, ""},
		"new key":       {charging(func(Parcel) string { return fmt.Sprint(time.Now().UnixNano()) }), beforeCommit, "duplicate/orders"},
		"key is shared": {charging(func(p Parcel) string { return "a charge for the depot " + p.Depot }), "", "lost/orders"},
	} {
		if _, _, res := runUnder(t, pasted(c.hop, key), c.faults); strings.Join(campaign.Verdict(res.Broken), " ") != c.breaks {
			t.Errorf("%s: it breaks %v, want %q", name, res.Broken, c.breaks)
		}
	}
	key.Sink.Key = props.AnyField
	if _, err := simtest.HopWorld(t, small(pasted(byID, key))); err == nil || !strings.Contains(err.Error(), `has a field or a header "FIELD"`) {
		t.Errorf("a key that no request has gives %v", err)
	}
}

func TestAdviceForAnOptionalSink(t *testing.T) {
	const refused = "error # call http 2 unavailable"
	const want = `Each lost record has all its effects in topic labels. Only POST api:80/audit lacks one.
If POST api:80/audit is optional, add this. The test then no longer covers that sink at all:
  Sinks: []sim.Sink{{Name: "POST api:80/audit", Role: sim.Ignored}},`
	hop := sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
		j.Failed(func() { j.Request("POST", "/audit", p.ID) })
		j.Label(p)
	})}
	_, _, res := runUnder(t, hop, refused)
	if len(res.Broken) != 1 || claims.Advice(res.Broken[0], nil) != want {
		t.Fatalf("want the advice\n%s\nfor %+v", want, res.Broken)
	}
	_, _, res = runUnder(t, pasted(hop, *res.Broken[0].Unless), refused)
	if len(res.Broken) > 0 {
		t.Errorf("with the statement, it breaks %v", res.Broken)
	}
}

// TestAdviceHidesNoBug pastes what each wrong program is advised. It must not hold then, unless the verdict says what it
// leaves out.
func TestAdviceHidesNoBug(t *testing.T) {
	effort.WholeOnly(t)
	offers := 0
	for name, c := range wrongPrograms {
		t.Run(name, func(t *testing.T) {
			_, f, _ := runUnder(t, c.hop, c.faults)
			advice := f.Broken[0].Unless
			if advice == nil {
				return
			}
			offers++
			if _, err := simtest.HopWorld(t, small(pasted(c.hop, *advice))); err != nil {
				return
			}
			if w, f, res := runUnder(t, pasted(c.hop, *advice), c.faults); f == nil {
				tally := tallyOf(w)
				if tally.Add(res.History); !strings.Contains(fmt.Sprint(tally.Answers()), "does not cover") {
					t.Errorf("with %+v, it holds: %v", advice, tally.Answers())
				}
			}
		})
	}
	if offers == 0 || offers > len(wrongPrograms)/4 {
		t.Errorf("%d of %d true failures offer a statement", offers, len(wrongPrograms))
	}
}

func TestNothingLeftToJudge(t *testing.T) {
	for name, s := range map[string]sim.Sink{
		"ignored": {Name: "weights", Role: sim.Ignored}, "varying": {Name: "weights", Varying: []string{"Grams", "Next"}},
	} {
		_, err := simtest.HopWorld(t, small(sim.Hop{Sinks: []sim.Sink{s}, Run: EachParcel(addUp(false))}))
		if err == nil || !strings.HasPrefix(err.Error(), "not tested: nothing is left to judge without") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestVaryingObject(t *testing.T) {
	effort.WholeOnly(t)
	for field, holds := range map[string]bool{"meta": true, "meta.nth": true, "met": false} {
		_, f, _ := runUnder(t, sim.Hop{
			Claims: []sim.Claim{sim.SameState}, Sinks: []sim.Sink{{Name: "*", Varying: []string{field}}},
			Run: EachParcel(func(j *Job, p Parcel) {
				j.Memory[p.Depot]++
				j.Send("labels", p.Depot, `{"id":%q,"grams":%d,"meta":{"nth":%d}}`, p.ID, p.Grams, j.Memory[p.Depot])
			}),
		}, afterCommit)
		if (f == nil) != holds {
			t.Errorf("with %q, holds: %v", field, f == nil)
		}
	}
}

// TestRunningTotals wants the values to decide what a running total is, whatever the name of its field.
func TestRunningTotals(t *testing.T) {
	for _, field := range []string{"watch_time", "conversions", "lifetime_value", "clicks"} {
		t.Run(field, func(t *testing.T) {
			effort.WholeOnly(t, "watch_time")
			total := sim.Hop{Sinks: []sim.Sink{{Name: "weights", Role: sim.Ignored}}, Run: EachParcel(func(j *Job, p Parcel) {
				addUp(true)(j, p)
				grams, _, _ := strings.Cut(strings.TrimPrefix(j.Get("weights/"+p.Depot), `{"Grams":`), ",")
				j.Send("totals", p.Depot, `{%q:%s}`, field, grams)
			})}
			if _, _, res := runUnder(t, total, beforeCommit); len(res.Broken) > 0 {
				t.Errorf("a total that is sent again breaks %v", res.Broken)
			}
			offset := sim.Hop{Run: EachParcel(func(j *Job, p Parcel) { j.Send("amounts", p.Depot, `{"grams":%d,%q:%d}`, p.Grams, field, p.At) })}
			if _, _, res := runUnder(t, offset, beforeCommit); !slices.Equal(campaign.Verdict(res.Broken), []string{"totals/orders"}) {
				t.Errorf("an amount beside its offset is sent again, and breaks %v", res.Broken)
			}
		})
	}
}

// TestEmptyIsCompared has a time that varies, and that a wrong program leaves out after a crash.
func TestEmptyIsCompared(t *testing.T) {
	shipping := func(careful bool) sim.Hop {
		return sim.Hop{Claims: []sim.Claim{sim.SameState}, Run: EachParcel(func(j *Job, p Parcel) {
			if known := j.Get("done/"+p.ID) != ""; !known || careful {
				j.Put("done/"+p.ID, fmt.Sprintf(`{"id":%q,"shipped":null}`, p.ID))
				j.Put("done/"+p.ID, fmt.Sprintf(`{"id":%q,"shipped":%d}`, p.ID, time.Now().UnixNano()))
			}
		})}
	}
	if _, f, _ := runUnder(t, shipping(false), "crash # after call put 1"); f == nil || !strings.Contains(f.Message(""), "shipped is empty; without faults it is set") {
		t.Errorf("the wrong program gives %v", f)
	}
	if _, _, res := runUnder(t, shipping(true), "crash # after call put 1"); len(res.Broken) > 0 {
		t.Errorf("the right program breaks %v", res.Broken)
	}
}

// TestLongWait has programs that repeat a refused write in the background, after their commit.
func TestLongWait(t *testing.T) {
	retrying := func(after time.Duration) sim.Hop {
		return sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
			if j.Failed(func() { j.Request("POST", "/ship", p.ID) }) {
				later := *j
				time.AfterFunc(after, func() { later.Failed(func() { later.Request("POST", "/ship", p.ID) }) })
			}
		})}
	}
	for after, lost := range map[time.Duration]bool{3 * time.Minute: false, time.Hour: true} {
		if _, _, res := runUnder(t, retrying(after), "error # call http 2 unavailable"); (len(res.Broken) > 0) != lost {
			t.Errorf("a program that tries again after %v breaks %v", after, res.Broken)
		}
	}
}
