package sim

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// orElse posts a parcel, and if that fails a text about it to another path. In the text, ID and ALL stand for its data.
func orElse(path, text string) func(*job, parcel) {
	return func(j *job, p parcel) {
		if j.failed(func() { j.request("POST", "/ship", asJSON(p)) }) {
			j.request("POST", path, strings.NewReplacer("ID", p.ID, "ALL", asJSON(p)).Replace(text))
		}
	}
}

// beside stores a parcel exactly once, and then does more.
func beside(more func(*job, parcel)) func(*job, parcel) {
	return func(j *job, p parcel) { j.put("done/"+p.ID, asJSON(p)); more(j, p) }
}

func careless(do func(*job, parcel)) func(*job, parcel) {
	return func(j *job, p parcel) { j.failed(func() { do(j, p) }) }
}

func quoting(j *job, p parcel) { j.request("POST", "/quote", fmt.Sprintf(`{"grams":%d}`, p.Grams)) }

func everyThird(j *job, p parcel) {
	if j.memory[p.Depot]++; j.memory[p.Depot]%3 == 0 {
		j.request("POST", "/samples", p.ID)
	}
}

func firstOfDepot(j *job, p parcel) {
	if j.memory[p.Depot]++; j.memory[p.Depot] == 1 {
		j.send("events", p.Depot, "opened %s", p.ID)
	}
	j.send("events", p.Depot, "shipped %s", p.ID)
}

// chain names the parcel before in a field.
func chain(field string) func(*job, parcel) {
	return func(j *job, p parcel) {
		j.request("POST", "/chain", fmt.Sprintf(`{"id":%q,%q:%d}`, p.ID, field, j.memory[p.Depot]))
		var id int
		_, _ = fmt.Sscan(p.ID, &id)
		j.memory[p.Depot] = id
	}
}

// fewWeights makes parcels with the same weight in different depots.
func fewWeights(id string, rng *rand.Rand) Input {
	return Input{Key: newParcel(id, rng).Key, Value: []byte(asJSON(parcel{ID: id, Grams: 100 + rng.IntN(4)}))}
}

var byWeight = index(func(p parcel, _ *http.Request) string { return fmt.Sprint(p.Grams) })
var byClass = index(func(p parcel, _ *http.Request) string { return fmt.Sprint(p.Grams % 2) })

func balance(careful bool) func(*job, parcel) {
	return func(j *job, p parcel) {
		p.Grams -= 450
		addUp(careful)(j, p)
		grams, _, _ := strings.Cut(j.get("weights/"+p.Depot), ",")
		j.send("balances", p.Depot, "%s}", grams)
	}
}

// alternating takes turns between two paths.
func alternating(j *job, p parcel) {
	j.memory["turn"]++
	j.request("POST", []string{"/left", "/right"}[j.memory["turn"]%2], p.ID)
}

func withManifest(j *job) {
	j.failed(func() { j.put("lake/"+j.parcels[0].ID+"-data.json", asJSON(j.parcels)) })
	j.put("lake/"+j.parcels[0].ID+"-manifest.json", fmt.Sprintf(`{"first":%q,"rows":%d}`, j.parcels[0].ID, len(j.parcels)))
}

// TestLookalikes has programs that look alike: those that must pass, with what their verdict says, and those that must not.
func TestLookalikes(t *testing.T) {
	const refused, unanswered, restart = "error # call http 2 unavailable", "lose # return http 1", "crash # after request OffsetCommit 2"
	spare, latest := []Sink{{Name: "api:80/spare", Role: Results}}, []Sink{{Name: "parcels", Latest: true}}
	for name, c := range map[string]struct {
		hop                  Hop
		faults, breaks, says string
	}{
		"fallback":               {Hop{Run: eachParcel(orElse("/spare", "ALL"))}, refused, "", "its data went to POST api:80/spare"},
		"fallback with envelope": {Hop{Run: eachParcel(orElse("/later", `{"why":503,"parcel":ALL}`))}, refused, "", "at least once unknown"},
		"fallback is stated":     {Hop{Claims: exactlyOnce, Sinks: spare, Run: eachParcel(orElse("/spare", "ship ID"))}, refused, "", "exactly once held\n"},
		"fallback is never used": {Hop{Sinks: spare, Run: eachParcel(indexing)}, refused, "", "not tested"},
		"fallback lacks data":    {Hop{Run: eachParcel(orElse("/spare", `{"id":"ID","why":503}`))}, refused, "lost", "/ship"},
		"fallback and result":    {Hop{Claims: exactlyOnce, Run: eachParcel(orElse("/spare", "ALL"))}, unanswered, "duplicate", "a result both in"},
		"fallback from a batch to single rows": {Hop{Run: polling(func(j *job) {
			if j.failed(func() { j.request("POST", "/bulk", `{"items":`+asJSON(j.parcels)+"}") }) {
				for _, p := range j.parcels {
					j.request("PUT", "/items/"+p.ID, asJSON(p))
				}
			}
		})}, refused, "", "its data went to PUT api:80/items/*"},
		"fallback for one of two": {Hop{Sinks: spare, Run: eachParcel(func(j *job, p parcel) {
			orElse("/spare", "ALL")(j, p)
			j.failed(func() { j.request("POST", "/bill", asJSON(p)) })
		})}, "error # call http 1 unavailable\nerror # call http 3 unavailable", "lost", "/bill"},

		"lookup": {Hop{Claims: exactlyOnce, Run: eachParcel(beside(quoting))}, beforeCommit, "", "exactly once held; it does not cover POST api:80/quote"},
		"lookup is stated as result": {Hop{Claims: exactlyOnce, Sinks: []Sink{{Name: "api:80/quote", Role: Results}},
			Run: eachParcel(beside(quoting))}, beforeCommit, "totals", "the sum of grams"},
		"lookup under same state": {Hop{Claims: []Claim{SameState}, Run: eachParcel(beside(quoting))}, beforeCommit, "values", "the sum of grams"},
		"metric": {Hop{Claims: exactlyOnce, Run: eachParcel(beside(func(j *job, _ parcel) {
			j.memory["done"]++
			j.request("PUT", "/gauge", fmt.Sprint(j.memory["done"]))
		}))}, restart, "", "it does not cover PUT api:80/gauge"},
		"notice": {Hop{Claims: exactlyOnce, Run: eachParcel(beside(func(j *job, _ parcel) {
			if j.memory["done"]++; j.memory["done"]%4 == 0 {
				j.send("progress", "", "%d", j.memory["done"])
			}
		}))}, restart, "", "it does not cover topic progress"},
		"call without ID": {Hop{Claims: exactlyOnce, Run: eachParcel(beside(func(j *job, p parcel) {
			j.call(model.Event{Op: "increment", Key: p.Depot})
		}))}, beforeCommit, "", "exactly once held; it does not cover increment"},

		"every third":            {Hop{Run: eachParcel(beside(everyThird))}, restart, "", "not cover rows that depend on earlier records"},
		"every third is dropped": {Hop{Run: eachParcel(beside(careless(everyThird)))}, refused, "lost", "/samples"},
		"heavy one is dropped after a restart": {Hop{Run: commitFirst(beside(heavyOnly))},
			"crash # before request OffsetCommit 1\ncrash program/0 life 2 before request Produce 1", "lost", "topic heavy"},
		"first of a key":       {Hop{Claims: exactlyOnce, Run: eachParcel(firstOfDepot)}, restart, "", "exactly once held"},
		"first of a key twice": {Hop{Claims: exactlyOnce, Run: eachParcel(firstOfDepot)}, beforeCommit, "duplicate", "topic events"},

		"names the previous":         {Hop{Claims: exactlyOnce, Run: eachParcel(chain("previous"))}, restart, "", "exactly once held\n"},
		"names the previous first":   {Hop{Claims: exactlyOnce, Run: eachParcel(chain("after"))}, restart, "", "exactly once held\n"},
		"names one that it has lost": {Hop{Run: eachParcel(careless(chain("previous")))}, refused, "lost", "no effect in POST api:80/chain"},

		"table by a field":        {Hop{Record: fewWeights, Fakes: byWeight, Run: eachParcel(indexing)}, beforeCommit, "", "latest record for each grams"},
		"table by a field, drops": {Hop{Record: fewWeights, Fakes: byWeight, Run: eachParcel(careless(indexing))}, refused, "lost", "table parcels"},
		"table by no field":       {Hop{Fakes: byClass, Run: eachParcel(indexing)}, "", "lost", "table parcels"},
		"table is stated":         {Hop{Sinks: latest, Fakes: byClass, Run: eachParcel(indexing)}, beforeCommit, "", "not cover overwritten rows"},
		"table is stated, drops":  {Hop{Sinks: latest, Fakes: byClass, Run: eachParcel(careless(indexing))}, refused, "lost", "table parcels"},
		"object by a field": {Hop{Record: fewWeights, Run: eachParcel(func(j *job, p parcel) {
			j.put(fmt.Sprint("weights/", p.Grams), p.ID)
		})}, beforeCommit, "", "at least once held\n"},
		"one object for all": {Hop{Record: fewWeights, Run: eachParcel(func(j *job, p parcel) { j.put("all", p.ID) })}, "", "lost", "overwritten"},
		"PUT by no field": {Hop{Run: eachParcel(func(j *job, p parcel) {
			j.request("PUT", fmt.Sprint("/classes/", p.Grams%2), p.ID)
		})}, "", "", "not cover overwritten rows in PUT api:80/classes/*"},
		"PUT by offset": {Hop{Partitions: 5, Run: eachParcel(func(j *job, p parcel) {
			j.request("PUT", fmt.Sprint("/parcels/", p.at), p.ID)
		})}, "", "lost", "overwritten"},

		"balance is sent again": {Hop{Run: eachParcel(balance(true))}, beforeCommit, "", "running totals"},
		"balance is wrong":      {Hop{Sinks: []Sink{{Name: "weights", Role: Ignored}}, Run: eachParcel(balance(false))}, beforeCommit, "totals", "topic balances"},
		"amount is sent again": {Hop{Run: eachParcel(func(j *job, p parcel) {
			j.send("amounts", p.Depot, "%d", p.Grams-450)
		})}, beforeCommit, "totals", "topic amounts"},

		"one of two sinks":  {Hop{Claims: exactlyOnce, Run: eachParcel(alternating)}, restart, "", "once held"},
		"each of two sinks": {Hop{Claims: exactlyOnce, Partitions: 1, Run: eachParcel(alternating)}, beforeCommit, "duplicate", "a result both in"},

		"manifest":              {Hop{Run: polling(withManifest)}, beforeCommit, "", "at least once held\n"},
		"manifest without data": {Hop{Run: polling(withManifest)}, "error # call put 3 unavailable", "lost", "no effect in objects lake/*.json"},

		"writes long after its commit": {Hop{Run: commitFirst(func(j *job, p parcel) {
			time.Sleep(9 * time.Second)
			j.put("done/"+p.ID, "")
		})}, "", "", "at least once held\n"},
		"writes a backlog after its commit": {Hop{Run: commitFirst(func(j *job, p parcel) {
			time.Sleep(400 * time.Millisecond)
			j.put("done/"+p.ID, "")
		})}, "crash # before request OffsetCommit 1", "", "at least once held\n"},
	} {
		t.Run(name, func(t *testing.T) {
			w, f, res := runUnder(t, c.hop, c.faults)
			tally := w.referee.tally()
			tally.Add(res.History)
			text := fmt.Sprintln(tally.Err(), holdingLines(tally.Holdings()))
			for _, a := range tally.Answers() {
				text += fmt.Sprintf("%s %s%s\n", a.Claim, a.Verdict, a.More)
			}
			if f != nil {
				text = f.Message("")
			} else if (tally.Err() != nil) != (c.says == "not tested") {
				t.Errorf("the tally ends with %v", tally.Err())
			}
			if strings.TrimSuffix(strings.Join(Verdict(res.Broken), " "), "/orders") != c.breaks || !strings.Contains(text, c.says) {
				t.Errorf("want %q broken, with %q:\n%s", c.breaks, c.says, text)
			}
		})
	}
}
