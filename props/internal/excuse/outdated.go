package excuse

import (
	"slices"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
)

// Outdated returns the keys that end with an old record, because their last one is lost. All that excuses a loss excuses this too.
func Outdated(run *baseline.Run) (all []*diff.Outdated) {
	for _, v := range Records(run) {
		if !v.Lost {
			continue
		}
		if old := v.Outdates(v.Lacks); old != nil {
			all = append(all, old)
		}
	}
	return all
}

// askAboutOutdated lets the questions about the loss of a record leave [Stale] open too, if its key would end with an old record.
func (v *Verdict) askAboutOutdated() {
	for _, q := range v.Questions {
		if q.About[0] == Lost && v.Outdates(q.Diff) != nil {
			q.About = append(slices.Clip(q.About), Stale)
		}
	}
}
