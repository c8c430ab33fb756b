package supervise

import (
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/proc"
	"github.com/hopcheck/hopcheck/cmd/live/internal/runtimes/printed"
	"github.com/hopcheck/hopcheck/model"
)

// withOutput adds to the events of a run what its processes have printed. A line comes before an event of the same time.
func withOutput(f proc.Folder, events []merged) (all []merged) {
	each := func(yield func(*model.Event) bool) {
		for i := 0; i < len(events) && yield(&events[i].e); i++ {
		}
	}
	lines := make(map[string][]printed.Line)
	for e := range each {
		if e.Kind == model.Start {
			lines[e.Proc] = append(lines[e.Proc], printed.Read(f.Log(e.Proc, e.Life), e.Proc, e.Life)...)
		}
	}
	var chosen []printed.Line
	for _, name := range slices.Sorted(maps.Keys(lines)) {
		chosen = append(chosen, printed.Choose(lines[name], each)...)
	}
	if len(chosen) == 0 {
		return events
	}
	slices.SortStableFunc(chosen, printed.ByTime)
	all = make([]merged, 0, len(events)+len(chosen))
	for _, line := range chosen {
		for len(events) > 0 && events[0].e.At < line.At {
			all, events = append(all, events[0]), events[1:]
		}
		all = append(all, merged{e: line.Event()})
	}
	return append(all, events...)
}
