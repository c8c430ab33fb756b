package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/internal/util/lazy"
	"github.com/hopcheck/hopcheck/sim/internal/util/manual"
)

const (
	narrowest = 60 // columns
	// mostRows is how many rows of the screen one step may take.
	mostRows = 4
)

// Text returns the story, its cause and its cure, in lines of at most so many columns. A nil story has none.
func (s *Story) Text(columns int) string {
	if s == nil {
		return ""
	}
	columns = max(columns, narrowest)
	var b strings.Builder
	b.WriteString(strings.Join(fit.Wrap("what happened to "+s.Subject+":", columns), "\n") + "\n")
	if s.writeColumns(&b, columns); s.Entity != nil {
		b.WriteString("its entity:\n")
	}
	for _, line := range s.Entity {
		b.WriteString("  " + strings.Join(fit.Wrap(line, columns-4), "\n    ") + "\n")
	}
	label := func(name, text string) {
		const indent = "       "
		fmt.Fprintf(&b, "%-*s%s\n", len(indent), name, strings.Join(fit.Wrap(text, columns-len(indent)), "\n"+indent))
	}
	if b.WriteString("\n"); s.Hop != "" {
		label("hop:", s.Hop+" is at fault: "+s.Blame+".")
	}
	if c := s.Cause; c != nil {
		label("cause:", c.Name+". "+c.Why+c.OrText())
	} else {
		label("cause:", "not known. "+cmp.Or(strings.Join(s.Differences, " "), "None of the usual mistakes fits this history for certain."))
	}
	if s.Line() != "" {
		label("line:", s.Line())
	}
	if c := s.Cause; c != nil {
		if label("cure:", c.Cure); c.Or != nil {
			label("", fmt.Sprintf("For %q: %s", c.Or.Name, c.Or.Cure))
		}
		if c.Setting != "" {
			label("", "With "+c.Client+": "+c.Setting)
		}
		label("see:", manual.Command(c.Page))
	}
	return b.String()
}

// OrText returns a sentence that names the second cause, after a blank, or "".
func (c *Cause) OrText() string {
	if c.Or == nil {
		return ""
	}
	return fmt.Sprintf(" The history also fits %q.", c.Or.Name)
}

// Line says where the program takes the decisive step, or why that is not known. After a call that has failed, it also names the
// commit. If that step has no line of the program, it names that of another step that shows the cause. It is "" if no line was looked for.
func (s *Story) Line() string {
	i := slices.IndexFunc(s.Lines, func(l Line) bool { return l.Seq == s.Decisive && l.Seq != 0 })
	if i < 0 || !s.Lines[i].hasOwnSource() {
		return s.lineInstead(i)
	}
	text := strings.ReplaceAll(s.Lines[i].Source, model.CalledFrom, ", called from ")
	for _, l := range s.Lines[i+1:] {
		if at, _, _ := strings.Cut(l.Source, model.CalledFrom); text != "" && l.Marked && at != "" && at != model.Background &&
			strings.HasPrefix(l.Here, "commit offset") {
			return text + ". The commit is at " + at
		}
	}
	return text
}

func (l Line) hasOwnSource() bool { return l.Source != "" && l.Source != model.Background }

// lineInstead is Line if the decisive step has none. decisive is its index, or -1.
func (s *Story) lineInstead(decisive int) string {
	inBackground := func(l Line) string {
		return fmt.Sprintf(". %q comes from %s of the client or framework.", l.step(), model.Background)
	}
	if decisive >= 0 {
		why := ""
		if s.Lines[decisive].Source == model.Background {
			why = inBackground(s.Lines[decisive])
		}
		if other := slices.IndexFunc(s.Lines, func(l Line) bool { return l.Marked && l.hasOwnSource() }); other >= 0 {
			return strings.ReplaceAll(s.Lines[other].Source, model.CalledFrom, ", called from ") + ", for " + s.Lines[other].step() + why
		}
		if other := slices.IndexFunc(s.Lines, func(l Line) bool { return l.Marked && l.Source == model.Background }); other >= 0 {
			why = cmp.Or(why, inBackground(s.Lines[other]))
		}
		if why != "" {
			return "none" + why
		}
	}
	if s.WhyNoLine == "" {
		return ""
	}
	return "none. " + s.WhyNoLine
}

// step returns the name of a step without its result.
func (l Line) step() string {
	if name := denied().FindStringSubmatch(l.Here); name != nil {
		return name[1]
	}
	step, _, _ := strings.Cut(l.Here, ": ")
	return step
}

func (s *Story) writeColumns(b *strings.Builder, columns int) {
	lines := slices.Clone(s.Lines)
	if s.Beside != "" {
		lines = slices.Insert(lines, 0, Line{Usual: s.Beside, Here: "in this run"})
	}
	var left, middle, right int
	for i := range lines {
		l := &lines[i]
		if l.Source, _, _ = strings.Cut(l.Source, model.CalledFrom); l.Source == model.Background {
			l.Source = "(background)"
		}
		if width(l.Source) > columns/4 {
			l.Source = l.Source[strings.LastIndex(l.Source, "/")+1:]
		}
		left, middle, right = max(left, width(l.Usual)), max(middle, width(l.Here)), max(right, width(l.Source))
	}
	const gaps = 8
	right = min(right, columns/3)
	left = min(left, max((columns-gaps-right)*2/5, columns-gaps-right-middle))
	middle = min(middle, columns-gaps-left-right)
	for _, l := range lines {
		mark := " "
		if l.Marked {
			mark = ">"
		}
		cells := [][]string{fit.Wrap(cutStep(l.Usual, 2*left), left), {mark}, fit.Wrap(cutStep(l.Here, mostRows*middle), middle), {fit.Cut(l.Source, right)}}
		for row := range max(len(cells[0]), len(cells[2])) {
			cell := func(i int) string {
				return strings.Join(cells[i][min(row, len(cells[i])):min(row+1, len(cells[i]))], "")
			}
			text := fmt.Sprintf("  %-*s  %1s %-*s  %s", left, cell(0), cell(1), middle, cell(2), cell(3))
			b.WriteString(strings.TrimRight(text, " ") + "\n")
		}
	}
}

// objectStep matches a step up to the end of the name of its object or URL.
var objectStep = lazy.MustCompile(`^(\S+/\d+: )?(\((probably )?no (further )?)?[\w-]+ \S+/\S+`)

// cutStep cuts the text of a step to some letters, but not in the name of an object: its end may be all that tells it from another.
func cutStep(text string, most int) string {
	if name := objectStep().FindString(text); name != "" {
		most = max(most, width(name+" ..."))
	}
	return fit.Cut(text, most)
}

func width(text string) int { return utf8.RuneCountInString(text) }
