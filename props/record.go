//go:build record

package props

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/recorded"
)

// lessons has the []recorded.Lesson that have led to each reference, by its JSON.
var lessons sync.Map

func lessonsOf(r *Reference) []recorded.Lesson {
	known, _ := lessons.Load(string(jsonOf(r)))
	all, _ := known.([]recorded.Lesson)
	return slices.Clip(all)
}

func recordLesson(d Delivery, tail *model.History, runs []*model.History, learnt *Reference) {
	before := lessonsOf(d.Reference)
	d.Reference = nil
	one := recorded.Lesson{Delivery: jsonOf(d), Tail: textOf(tail)}
	for _, h := range runs {
		one.Runs = append(one.Runs, textOf(h))
	}
	lessons.LoadOrStore(string(jsonOf(learnt)), append(before, one))
	one.General = true
	lessons.LoadOrStore(string(jsonOf(learnt.General())), append(before, one))
}

// recordRun writes a judged run with faults to the file that HOPCHECK_RECORD names. The last one stays.
func recordRun(h *model.History) {
	path := os.Getenv("HOPCHECK_RECORD")
	if path == "" || !slices.ContainsFunc(h.Events(), func(e model.Event) bool { return e.Kind.Injected() }) {
		return
	}
	if d, ok := DeliveryIn(h); ok {
		if err := (recorded.File{Lessons: lessonsOf(d.Reference), Run: textOf(h)}).Write(path + recorded.Ending); err != nil {
			panic(err)
		}
	}
}

func jsonOf(v any) []byte {
	text, _ := json.Marshal(v) // strings and numbers cannot fail
	return text
}

func textOf(h *model.History) string {
	var text strings.Builder
	if h != nil {
		_ = h.WriteJSONL(&text) // a builder takes all
	}
	return text.String()
}
