package props

import (
	"regexp"
	"slices"
	"strings"
	"time"
)

// A program may delete old rows, as those of an inbox. Runs without faults are too short to show that, and a run with a long
// fault is not. Such a row has expired, like a key in Redis or a record after its retention: it is not lost.

// leastAge is the age from which a row can expire.
const leastAge = 30 * time.Second

// keepExpired lets expired rows count as if they were still there.
func (l *ledger) keepExpired() {
	for _, r := range l.rows {
		if r.stored && r.Replaced && r.in.removed == r.until && len(r.in.rows) == 0 && l.expired(r) {
			r.Replaced, r.until = false, 0
		}
	}
}

// expired reports whether a removed row was old, was removed by comparing a time, and would have stayed without faults.
func (l *ledger) expired(r *row) bool {
	removal := l.event(r.until)
	if l.Reference == nil || removal.At-l.event(r.Seq).At < leastAge || !comparesTimes(removal.Key) {
		return false
	}
	known := l.learnt(r.Target)
	return known.Keeps && !known.Latest && l.role(r.Target) == Results && !l.statement(r.Target).results() &&
		!slices.ContainsFunc(r.of, func(s *source) bool { return l.later(s, deletes) })
}

// comparesTimes reports whether a statement of SQL has a range of times. One of offsets, as a program deletes it after a restart, can
// be a mistake that loses rows.
func comparesTimes(statement string) bool {
	_, condition, _ := strings.Cut(strings.ToLower(noRange.Replace(statement)), "where")
	return strings.ContainsAny(condition, "<>") && aboutTime.MatchString(condition)
}

var aboutTime = regexp.MustCompile(`now\(|interval|time|date|expir|until|(_at|edat|_on|ed|seen|\bat|\bts|_ts|\bday)\W*[<>]`)

// noRange removes the operators of SQL that only look like those of a range.
var noRange = strings.NewReplacer("<>", "", "->>", "", "->", "", "@>", "", "<@", "")
