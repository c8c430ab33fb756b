package sim

import (
	"testing"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/support/report"
)

func TestDoubtIsNotShownAsHeld(t *testing.T) {
	for name, c := range map[string]struct {
		doubts []props.Broken
		answer Answer
		want   report.Kind
	}{
		"a doubt":          {doubts: []props.Broken{{Property: "lost/orders"}}, want: report.Unknown},
		"an unknown claim": {answer: Answer{Claimed: true, Verdict: answerUnknown}, want: report.Unknown},
		"not claimed":      {answer: Answer{Verdict: answerUnknown}, want: report.Held},
	} {
		r := Report{Doubts: c.doubts, Conclusion: &Conclusion{Status: Held, Answers: []Answer{c.answer}}}
		if got := r.Result(World{}, shownColumns, nil).Kind; got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
