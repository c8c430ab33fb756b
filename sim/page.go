package sim

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/draw"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/story"
)

// pages is where Check keeps the history of a failure and its picture. Git ignores them.
const pages = "testdata/failures"

// Page returns the picture of a history, with the verdicts of w. Its headline is about the named property, or if
// that is "" about the one that was broken first. If w has no name, there are no verdicts.
func (w World) Page(h *model.History, property string) draw.Page {
	p := draw.Page{History: h, World: w.Name, Judged: w.Name != ""}
	if p.Judged {
		p.Broken, p.Properties = w.Judge(h), w.AllProperties()
	}
	headline := 0 // ways in which the property of the headline is broken
	if len(p.Broken) > 0 {
		property = cmp.Or(property, leading(h, p.Broken))
		rank := func(b props.Broken) int {
			if b.Property == property {
				return 0
			}
			return 1
		}
		slices.SortStableFunc(p.Broken, func(a, b props.Broken) int { return rank(a) - rank(b) })
		for headline < len(p.Broken) && rank(p.Broken[headline]) == 0 {
			headline++
		}
		p.Told = story.Tell(h, p.Broken[0])
	}
	p.Story = excerpt(h.Events(), witnesses(p.Broken[:headline]))
	return p
}

func makePages() error {
	return cmp.Or(os.MkdirAll(pages, 0o777), os.WriteFile(filepath.Join(pages, ".gitignore"), []byte("*\n"), 0o666))
}

// savePage writes the history of a run and its picture, and returns the path of the picture.
func savePage(w World, f *Failure) (string, error) {
	s, h := f.Schedule, f.Result.History
	if err := makePages(); err != nil {
		return "", err
	}
	base := filepath.Join(pages, fmt.Sprintf("%s-%d", s.World, s.Seed))
	page := w.Page(h, f.Property)
	page.Schedule, page.Table = s.String(), f.Table
	page.Told = cmp.Or(f.Story, page.Told) // only the campaign has runs without faults to compare with
	if err := schedule.WriteFile(base+schedule.HistoryEnding, h.WriteJSONL); err != nil {
		return "", err
	}
	return base + ".html", schedule.WriteFile(base+".html", page.WriteHTML)
}
