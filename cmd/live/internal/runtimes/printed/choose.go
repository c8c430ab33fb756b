package printed

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// How many lines of a process a history keeps.
const (
	few           = 500 // so many are all kept
	before, after = 20, 80
	mostMoments   = 6    // of each kind
	mostShapes    = 1000 // before the first fault, and again after it
)

// Choose returns the lines of one process that a history keeps. If there are many, these are the lines around the
// moments that matter, the last ones, and the first one of each shape. So a run without faults still shows which
// lines are usual. The events must be in the order of their times.
func Choose(lines []Line, events iter.Seq[*model.Event]) (chosen []Line) {
	if len(lines) <= few {
		return lines
	}
	slices.SortStableFunc(lines, ByTime) // lives overlap in a deploy
	index := func(at time.Duration) int {
		i, _ := slices.BinarySearchFunc(lines, at+1, func(l Line, at time.Duration) int { return cmp.Compare(l.At, at) })
		return i
	}
	faults, others := moments(lines[0].Proc, events)
	keep := make([]bool, len(lines))
	for _, at := range slices.Concat(faults, others, []time.Duration{lines[len(lines)-1].At}) {
		middle := index(at)
		for i := max(middle-before, 0); i < min(middle+after, len(lines)); i++ {
			keep[i] = true
		}
	}
	seen, room, firstFault := make(map[uint64]bool), mostShapes, -1
	if len(faults) > 0 {
		firstFault = index(faults[0])
	}
	for i, l := range lines {
		if i == firstFault {
			room = mostShapes
		}
		if s := shape(l.Text); !seen[s] {
			seen[s], keep[i], room = true, keep[i] || room > 0, room-1
		}
		if keep[i] {
			chosen = append(chosen, l)
		}
	}
	return chosen
}

// moments returns the times of the first faults. others are those when a process exits, and when it gets its first
// records after a start or a fault.
func moments(proc string, events iter.Seq[*model.Event]) (faults, others []time.Duration) {
	fed := false
	for e := range events {
		switch {
		case e.Kind.Injected():
			faults, fed = append(faults, e.At), false
		case e.Proc != proc:
		case e.Kind == model.Exit:
			others, fed = append(others, e.At), false
		case !fed && e.Delivers():
			others, fed = append(others, e.At), true
		}
	}
	return faults[:min(len(faults), mostMoments)], others[:min(len(others), mostMoments)]
}

// shape returns a hash of the words of a line that have no digit. Times and IDs do not change it.
func shape(text string) (hash uint64) {
	const prime = 1099511628211
	var word uint64
	digit := false
	for i := range min(len(text), mostBytes) + 1 {
		c := byte(' ')
		if i < len(text) {
			c = text[i]
		}
		switch {
		case c >= '0' && c <= '9':
			digit = true
		case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c == '-', c >= 0x80:
			word = (word ^ uint64(c)) * prime
		default:
			if !digit && word != 0 {
				hash = (hash ^ word) * prime
			}
			word, digit = 0, false
		}
	}
	return hash
}
