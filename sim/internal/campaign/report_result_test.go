package campaign

import (
	"testing"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/support/report"
)

func TestDoubtIsNotShownAsHeld(t *testing.T) {
	for name, c := range map[string]struct {
		doubts []props.Broken
		answer claims.Answer
		want   report.Kind
	}{
		"a doubt":          {doubts: []props.Broken{{Property: "lost/orders"}}, want: report.Unknown},
		"an unknown claim": {answer: claims.Answer{Claimed: true, Verdict: claims.AnswerUnknown}, want: report.Unknown},
		"not claimed":      {answer: claims.Answer{Verdict: claims.AnswerUnknown}, want: report.Held},
	} {
		r := Report{Doubts: c.doubts, Conclusion: &Conclusion{Status: verdict.Held, Answers: []claims.Answer{c.answer}}}
		if got := r.Result(scenario.World{}, ShownColumns, nil).Kind; got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
