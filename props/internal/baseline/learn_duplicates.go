package baseline

import (
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props/internal/list"
)

// withoutCopies returns the rows of a record without those that its further fetches may have caused: they are equal to another one.
func (x sample) withoutCopies(sink string) (distinct []fields) {
	rows := x.rows(sink)
	if !x.again() {
		return rows
	}
	for _, one := range rows {
		if !slices.ContainsFunc(distinct, func(other fields) bool { return maps.Equal(one, other) }) {
			distinct = append(distinct, one)
		}
	}
	if len(rows) > len(distinct)*len(x.rec.Fetches()) {
		return rows
	}
	return distinct
}

// mostWithoutCopies returns the most rows of any record that has no such copies.
func (l lesson) mostWithoutCopies() (most int) {
	for _, x := range slices.Concat(l.samples...) {
		if n := x.run.Sink(l.name).Count(x.rec); n > most && len(x.withoutCopies(l.name)) == n {
			most = n
		}
	}
	return most
}

// agreedWithoutDuplicates returns a sum or a count of rows without IDs that differs only in runs with duplicates, or else nil.
// If a rebalance makes 11 payments of 8 in one run without faults, the other runs still show that 5 are too few.
func (l lesson) agreedWithoutDuplicates(states []State, name string) measure {
	if l.IDs || strings.HasPrefix(name, LastOf) {
		return nil
	}
	rows := list.Map(l.all, func(k *Sink) int { return len(k.readable()) })
	fewest := slices.Min(rows)
	var once []State
	for i, run := range l.runs {
		redelivers := list.Any(run.Records, func(rec *record) bool { return sample{run, rec}.again() })
		if rows[i] == fewest {
			once = append(once, states[i])
		} else if !redelivers {
			return nil
		}
	}
	rowsAreOfRecords := 2*fewest > len(l.runs[0].Records) // and not of replicas, as logins are
	if len(once) < 2 || !rowsAreOfRecords {
		return nil
	}
	_, field, _ := strings.Cut(name, " ")
	values := func(s State) []string { return list.Keys(s[TimesOf+field]) }
	sameValues := list.All(states, func(s State) bool { return slices.Equal(values(s), values(once[0])) })
	if !sameValues || list.Any(once, func(s State) bool { return !maps.Equal(s[name], once[0][name]) }) {
		return nil
	}
	return once[0][name]
}
