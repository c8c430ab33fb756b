package props

import (
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// QuestionsFor returns the questions of a run that have one reason.
func (d Delivery) QuestionsFor(h *model.History, why excuse.Reason) []Question {
	run := d.run(h)
	all := append(excuse.Questions(run, excuse.Records(run)), excuse.UnwrittenDatabases(run)...)
	return questionsOf(run, list.Filter(all, func(q *excuse.Question) bool { return q.Reason == why }))
}
