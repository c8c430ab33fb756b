package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// mostLines is how long a story may be, so that it fits one screen with its cause.
const mostLines = 20

// lines puts the two columns side by side, and adds the log and the end. It marks the first difference: in a pipeline, that of
// the hop at fault, unless that is "".
func (t teller) lines(hopAtFault string) []Line {
	steps := t.steps()
	usual, here := t.column(t.byProgram(t.Usual.Steps), t.Usual), t.column(t.byProgram(steps), t.Record)
	var all []Line
	differed := len(usual) == 0
	passed := 0 // entries of here
	for _, pair := range t.align(usual, here) {
		line, differs := t.line(pair[0], pair[1])
		if pair[1] != nil {
			passed++
		} else if step := pair[0].Step; step != nil {
			if line.Here = t.denial(step, here[:passed], here[passed:]); line.Here != "" {
				line.Marked, line.Source, differs = slices.Contains(t.shows, step), t.source(step), true
			}
		}
		if differs && hopAtFault != "" {
			differs = props.HopOf(cmp.Or(pair[1], pair[0]).Proc) == hopAtFault
		}
		line.Marked, differed = line.Marked || differs && !differed, differed || differs
		all = append(all, line)
	}
	for _, log := range t.log(steps) {
		at := 0
		for i, line := range all {
			if line.Seq != 0 && line.Seq < log.Seq {
				at = i + 1
			}
		}
		all = slices.Insert(all, at, log)
	}
	keep := append(t.firstWithID(steps), firstFault(steps))
	if last := t.removals.Last(); last != nil {
		keep = append(keep, last.Seq)
	}
	all = shorten(append(all, t.ending()...), keep, mostLines)
	for i := range all {
		line := &all[i]
		line.Usual, line.Here, line.Source = t.short(line.Usual), t.short(line.Here), shown(line.Source)
	}
	return all
}

// align pairs as many entries of the same shape as it can, each as early as it can. The others are paired with nil.
func (t teller) align(usual, here []entry) (pairs [][2]*entry) {
	worth := func(i, j int) int {
		switch a, b := usual[i].Step, here[j].Step; {
		case a == nil || b == nil || a.Shape != b.Shape || !b.Concerns(t.Record):
			return 0
		case a.Role == trace.Write: // the commit is what has moved
			return 3
		}
		return 2
	}
	best := make([][]int, len(usual)+1) // of the rest from i and j
	for i := range slices.Backward(best) {
		best[i] = make([]int, len(here)+1)
		for j := len(here) - 1; j >= 0 && i < len(usual); j-- {
			best[i][j] = max(best[i+1][j], best[i][j+1], best[i+1][j+1]+worth(i, j))
		}
	}
	for i, j := 0, 0; i < len(usual) || j < len(here); {
		switch {
		case i < len(usual) && j < len(here) && worth(i, j) > 0 && best[i][j] == best[i+1][j+1]+worth(i, j):
			pairs, i, j = append(pairs, [2]*entry{&usual[i], &here[j]}), i+1, j+1
		case j < len(here) && best[i][j] == best[i][j+1]:
			pairs, j = append(pairs, [2]*entry{nil, &here[j]}), j+1
		default:
			pairs, i = append(pairs, [2]*entry{&usual[i], nil}), i+1
		}
	}
	return pairs
}

// line joins two entries, of which one may be nil, and reports whether they differ.
func (t teller) line(usual, here *entry) (line Line, differs bool) {
	if usual != nil {
		line.Usual = usual.String()
	}
	switch {
	case here != nil && here.Step == nil:
		line.Here = here.String()
		if here.times == 1 {
			line.Seq = here.echo
		}
	case here != nil:
		line.Here, line.Marked, line.Seq, line.Source = here.String(), here.marked, here.Seq, t.source(here.Step)
		own := here.Role == trace.Upset && slices.ContainsFunc(t.Steps, here.With) || here.Concerns(t.Record)
		differs = own && (usual == nil || usual.Result() != here.Result() || usual.times != here.times)
		if usual != nil && usual.times > 1 && usual.Effective() && usual.Named && len(t.Steps.Like(here.Step)) == 1 {
			line.Here += " (only once)"
		}
	}
	return line, differs
}

// source returns the lines of code of a step. It leaves out those of a helper through which other steps go too.
func (t teller) source(s *trace.Step) string {
	own, helpers := strings.Split(s.Source, model.CalledFrom), 0
	for _, other := range slices.Concat(t.Steps, t.Usual.Steps) {
		lines, shared := strings.Split(other.Source, model.CalledFrom), 0
		for shared < min(len(own), len(lines)) && own[shared] == lines[shared] {
			shared++
		}
		if other.Shape != s.Shape && shared < len(own) {
			helpers = max(helpers, shared)
		}
	}
	return strings.Join(own[helpers:], model.CalledFrom)
}

// ending says what the row holds at the end, or where a stuck program waits.
func (t teller) ending() (all []Line) {
	if len(t.Steps.In(trace.Delivery)) == 0 && len(t.Usual.Steps) == 0 {
		all = append(all, Line{Here: "(never delivered)", Marked: true})
	}
	if end := t.Run.Unfinished; t.Stuck() && end != nil && end.Source != "" {
		all = append(all, Line{Here: "at the end, the program waits at " + end.Source, Seq: end.Seq})
	}
	holds := func(run *trace.Run) string {
		switch fields := run.Holds(t.Row); {
		case fields == nil:
			return "at the end: it does not exist"
		case t.compared() && t.values(fields) != "":
			return "at the end: " + t.values(fields)
		}
		return "at the end: it exists"
	}
	switch {
	case t.Row == "":
	case !t.Same:
		all = append(all, Line{Here: holds(t.Run)})
	case holds(t.UsualRun) != holds(t.Run):
		all = append(all, Line{Usual: holds(t.UsualRun), Here: holds(t.Run)})
	}
	return all
}

// firstWithID returns the Seq of the first request of each kind that has the record's ID.
func (t teller) firstWithID(steps trace.Steps) (all []int64) {
	requests := steps.Where(func(s *trace.Step) bool { return s.Works() && s.Has(t.Record) })
	for _, s := range requests {
		if requests.Like(s).First() == s {
			all = append(all, s.Seq)
		}
	}
	return all
}

// firstFault returns the Seq of the first fault among some steps, or else of the first error. It is -1 if there is none.
func firstFault(steps trace.Steps) int64 {
	if s := cmp.Or(steps.Where(func(s *trace.Step) bool { return s.Kind.Injected() }).First(), steps.Where((*trace.Step).Failed).First()); s != nil {
		return s.Seq
	}
	return -1
}

// shorten leaves out the lines that are farthest from the marked ones, until the story fits. The log stays, and the lines
// with some Seqs.
func shorten(all []Line, keep []int64, most int) []Line {
	distance := make([]int, len(all))
	for i := range all {
		distance[i] = min(i, len(all)-1-i)
		for j, other := range all {
			if other.Marked || i == j && (other.Log || slices.Contains(keep, other.Seq)) {
				distance[i] = min(distance[i], max(i-j, j-i))
			}
		}
	}
	short := all
	for limit := mostLines; len(short) > most && limit >= 0; limit-- {
		short = nil
		for i := 0; i < len(all); i++ {
			far := 0
			for i+far < len(all) && distance[i+far] > limit {
				far++
			}
			if far < 2 {
				short = append(short, all[i])
				continue
			}
			short, i = append(short, leftOut(all[i:i+far])), i+far-1
		}
	}
	return short
}

// leftOut returns the line that stands for some others. These may stand for several steps too.
func leftOut(lines []Line) Line {
	const format = "... %d steps"
	steps := 0
	for _, l := range lines {
		n := 1
		_, _ = fmt.Sscanf(l.Here, format, &n) // any other line is one step
		steps += n
	}
	return Line{Here: fmt.Sprintf(format, steps)}
}

// LongestName is how many letters of a name a [Story.Brief] keeps.
const LongestName = 36

// Brief returns a copy of the story with about so many lines, and with short names. The marked ones and the log stay, unless the number is 0:
// then only the first three marked lines do. Those of its entity stay only if no cause replaces them. The story may be nil.
func (s *Story) Brief(lines int) *Story {
	if s == nil {
		return nil
	}
	brief := *s
	if s.Cause != nil || len(s.Entity) > lines {
		brief.Entity = nil
	}
	if brief.Lines = shorten(s.Lines, nil, lines); lines == 0 {
		const most = 3
		marked := 0
		brief.Lines = slices.DeleteFunc(slices.Clone(s.Lines), func(l Line) bool {
			if l.Marked {
				marked++
			}
			return (!l.Marked || marked > most && l.Source == "") && (l.Seq == 0 || l.Seq != s.Decisive)
		})
	}
	brief.Lines = slices.Clone(brief.Lines)
	var texts []*string
	for i := range brief.Lines {
		texts = append(texts, &brief.Lines[i].Usual, &brief.Lines[i].Here)
	}
	if s.Cause != nil {
		brief.Cause = new(*s.Cause)
		texts = append(texts, &brief.Cause.Why)
	}
	shortenNames(texts)
	return &brief
}

// shortenNames shortens the names of all texts at once, so that different ones stay different.
func shortenNames(texts []*string) {
	var all []string
	for _, text := range texts {
		all = append(all, strings.ReplaceAll(*text, "\n", " "))
	}
	all = strings.Split(fit.Names(strings.Join(all, "\n"), LongestName), "\n")
	for i, text := range texts {
		*text = all[i]
	}
}
