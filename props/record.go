//go:build record

package props

import "github.com/hopcheck/hopcheck/model"

// Only a build with the tag "record" has these. Package sim sets them, to write the files in testdata/recorded.
var (
	// RecordLesson gets the arguments and the result of each call of [Delivery.LearnWithTail].
	RecordLesson = func(d Delivery, tail *model.History, runs []*model.History, learnt *Reference) {}
	// RecordRun gets each history that is judged.
	RecordRun = func(*model.History) {}
)

func recordLesson(d Delivery, tail *model.History, runs []*model.History, learnt *Reference) {
	RecordLesson(d, tail, runs, learnt)
}

func recordRun(h *model.History) { RecordRun(h) }
