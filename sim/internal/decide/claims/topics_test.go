package claims

import (
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/protect"
)

func TestNoRuleAnswersForATopicWithoutInput(t *testing.T) {
	topic := TopicQuestion("refunds")
	b := Behaviour{StatesOnlyRules: true, FirstQuestions: []props.Question{{Asks: "Does the table matter?"}, topic}}
	b.Protect(protect.Findings{RulesSuffice: true})
	if len(b.FirstQuestions) != 1 || b.FirstQuestions[0].Asks != topic.Asks {
		t.Fatalf("open are %v, want only the question about the topic", b.FirstQuestions)
	}
	if text := QuestionLines(b.FirstQuestions, nil); strings.Contains(text, "rule") {
		t.Errorf("it offers a rule:%s", text)
	}
}
