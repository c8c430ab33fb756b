package composed

import (
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// verbs has the kinds of fault, each as often as it is to be drawn.
var verbs = strings.Fields("crash crash crash error error error error lose lose lose stop delay pause evict outage")

// decisive are the calls by which the work of a job takes effect. They are few among its calls, so they get more faults.
var decisive = []string{"Produce", "sql-commit", "redis-exec"}

// faults draws up to three faults at the writes and commits of a run without faults.
func (p program) faults(calm *model.History) *rapid.Generator[[]schedule.Fault] {
	var points []schedule.Point
	for _, e := range calm.Events() {
		aimed := e.Kind == model.Call || e.Kind == model.Return || e.Op == "Produce" || e.Op == "OffsetCommit"
		if aimed && e.Kind.Boundary() && strings.HasPrefix(e.Proc, "program") {
			weight := 1
			if p.Job != "" && slices.Contains(decisive, e.Op) {
				weight = 4
			}
			points = append(points, slices.Repeat([]schedule.Point{schedule.PointOf(&e)}, weight)...)
		}
	}
	return rapid.Custom(func(t *rapid.T) (all []schedule.Fault) {
		chosen := make([]int, pick(t, 1, 2, 2, 3))
		for i := range chosen {
			chosen[i] = uniform(t, len(points))
		}
		slices.Sort(chosen)
		ended := make(map[string]int) // by process
		for _, i := range slices.Compact(chosen) {
			at := points[i]
			if ended[at.Proc] > 0 { // a restarted process has little left to do
				at.Life, at.Nth = at.Life+ended[at.Proc], pick(t, 1, 2, 3)
			}
			if slices.ContainsFunc(all, func(f schedule.Fault) bool { return f.At == at }) {
				continue
			}
			f := faultAt(t, at)
			if all = append(all, f); f.Action.Do == schedule.Kill || f.Action.Do == schedule.Stop {
				ended[at.Proc]++
			}
		}
		return all
	})
}

func faultAt(t *rapid.T, at schedule.Point) schedule.Fault {
	known := schedule.Verbs()
	for {
		name := pick(t, verbs...)
		verb := known[slices.IndexFunc(known, func(v schedule.Verb) bool { return v.Name == name })]
		if possible := verb.All(at, schedule.Options{}); len(possible) > 0 {
			return pick(t, possible...)
		}
	}
}
