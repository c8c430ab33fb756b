package draw

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// showAccount colours the records of a hop by the judge's account, and returns how many are lost. Only histories
// without one are coloured by the rules of [fold].
func showAccount(all []*Strip, d props.Delivery, a props.Account) (lost int) {
	fates, extra := make(map[model.Position]props.Fate), make(map[string]bool)
	for _, f := range a.Records {
		if fates[f.Position] = f; f.Lost {
			lost++
		}
		for _, e := range f.Extra {
			extra[e.Place] = true
		}
	}
	for _, s := range all {
		for _, c := range s.Cells {
			at := model.Position{Topic: s.Topic, Partition: s.Partition, Offset: c.Offset}
			c.forgive()
			if f, judged := fates[at]; judged && (s.Group == d.GroupOf(s.Topic) || s.Group == "") {
				c.show(f)
			} else if extra[at.String()] {
				c.from(c.Runs[0].At, Duplicate)
			}
		}
	}
	return lost
}

func (c *Cell) show(f props.Fate) {
	since := func(effects []props.Effect) int {
		first := slices.MinFunc(effects, func(a, b props.Effect) int { return int(a.Since - b.Since) })
		return int(first.Since) - 1
	}
	passed := c.Runs[0].At
	if i := slices.IndexFunc(c.strip.Commits, func(r Run[int64]) bool { return r.Is > c.Offset }); i >= 0 {
		passed = max(passed, c.strip.Commits[i].At)
	}
	switch {
	case f.Lost:
		c.from(max(passed, int(f.Overwritten)-1), Lost)
		return
	case f.Filtered:
		c.from(passed, Removed)
	case f.DeadLetter:
		c.from(since(f.Effects), DeadLetter)
	case len(f.Effects) > 0 && f.Doubt == "":
		c.from(since(f.Effects), Kept)
	}
	if f.Repeated {
		c.from(since(f.Extra), Duplicate)
	}
}

// lostRecords begins the headline of a loss. A witness names only the records that one commit passed.
func lostRecords(n int) string {
	if n == 1 {
		return "1 record is lost: "
	}
	return fmt.Sprintf("%d records are lost: ", n)
}
