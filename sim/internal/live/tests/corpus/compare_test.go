package corpus

import (
	"fmt"
	"strings"
	"testing"
)

func TestCompare(t *testing.T) {
	const setting = "Before Kafka 3.0, the default is acks=1. Set acks=all."
	cases, err := Parse("a", "a", `
		wrong: a
		correct: b
		breaks: at least once
		cause: weak acks
		client: Java
		holds: exactly once
		wrong says: lost
		never says: panic
		result: table.left = 0
		result: runs <= 4
		result: faults >= 0.5 * runs`)
	if err != nil {
		t.Fatal(err)
	}
	const json = `{"table":{"left":0},"runs":4,"faults":2}`
	right := map[Role]Outcome{
		Wrong:   {Status: 1, Broken: []string{"at least once"}, Cause: "weak acks", Client: "Java", Setting: setting, Output: "lost", JSON: json},
		Correct: {Held: []string{"at least once", "exactly once"}, JSON: json},
	}
	for _, c := range []struct {
		role   Role
		change func(*Outcome)
		want   string
	}{
		{Wrong, func(*Outcome) {}, "<nil>"},
		{Correct, func(*Outcome) {}, "<nil>"},
		{Wrong, func(o *Outcome) { o.Status = 0 }, "the status is 0, want 1"},
		{Correct, func(o *Outcome) { o.Status = 4 }, "the status is 4, want 0"},
		{Wrong, func(o *Outcome) { o.Missed = "no event" }, "the replay has shown nothing"},
		{Correct, func(o *Outcome) { o.Missed = "no event" }, "the replay has shown nothing"},
		{Wrong, func(o *Outcome) { o.Broken = []string{"in order"} }, `broken are ["in order"]`},
		{Correct, func(o *Outcome) { o.Held = o.Held[:1] }, `held are ["at least once"]`},
		{Correct, func(o *Outcome) { o.Held = nil }, "no claim has held"},
		{Wrong, func(o *Outcome) { o.Cause = "" }, `the cause is ""`},
		{Wrong, func(o *Outcome) { o.Client = "sarama" }, `the cure is for "sarama"`},
		{Wrong, func(o *Outcome) { o.Setting = "Set acks=1." }, "package cause has no such row"},
		{Wrong, func(o *Outcome) { o.Output = "" }, `does not say "lost"`},
		{Correct, func(o *Outcome) { o.Output = "panic: nil" }, `says "panic"`},
		{Correct, func(o *Outcome) { o.JSON = strings.Replace(json, "0", "3", 1) }, "table.left is 3, want = 0"},
		{Correct, func(o *Outcome) { o.JSON = strings.Replace(json, "4", "5", 1) }, "runs is 5, want <= 4"},
		{Correct, func(o *Outcome) { o.JSON = strings.Replace(json, "2", "1", 1) }, "faults is 1, want >= 2"},
		{Correct, func(o *Outcome) { o.JSON = "{}" }, "the result has no runs"},
	} {
		outcome := right[c.role]
		c.change(&outcome)
		if got := fmt.Sprint(cases[0].play(Replay, c.role).Compare(outcome)); !strings.Contains(got, c.want) {
			t.Errorf("%s, %+v: %s, want %s", c.role, outcome, got, c.want)
		}
	}
}
