package props

import (
	"cmp"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strings"
)

// trend says where more input moves a number, and so where a repeated record moves it. A stock of 1000 is 980 after half of the
// input and 960 after all. Then 959 is a duplicate, and 961 a loss.
type trend string

const (
	fromZero trend = "" // also if it is not known
	falls    trend = "falls"
	rises    trend = "rises"
	bothWays trend = "both ways" // any other value may be a loss
)

// beyond reports whether both are numbers, and the first has gone further. No value is 0, if the number begins there.
func (t trend) beyond(is, should string) bool {
	a, b := number(cmp.Or(is, "0")), number(cmp.Or(should, "0"))
	switch {
	case a == nil || b == nil:
		return false
	case t == fromZero:
		return a.Sign()*b.Sign() >= 0 && new(big.Rat).Abs(a).Cmp(new(big.Rat).Abs(b)) > 0
	}
	return is != "" && should != "" && (t == falls && a.Cmp(b) < 0 || t == rises && a.Cmp(b) > 0)
}

// trendsOf returns the trends of the last values and sums in a state, from that after a part of the input. It leaves out fromZero.
func trendsOf(part, whole state) (all map[string]trend) {
	for name, cells := range whole {
		fitting := []trend{fromZero, falls, rises}
		for cell, value := range cells {
			if before := part[name][cell]; before != value && number(before) != nil && number(value) != nil {
				fitting = slices.DeleteFunc(fitting, func(t trend) bool { return !t.beyond(value, before) })
			}
		}
		if t := append(fitting, bothWays)[0]; t != fromZero && (strings.HasPrefix(name, lastOf) || strings.HasPrefix(name, sumOf)) {
			if all == nil {
				all = make(map[string]trend)
			}
			all[name] = t
		}
	}
	return all
}

var timeText = regexp.MustCompile(`^\d[-\d:.+/ TZ]*$`)

// keyedByTime reports whether the program gives the rows of a table keys that depend on the clock, such as the present minute. Such
// a key has a number or a date that is not the same in all runs without faults.
func (l *ledger) keyedByTime(sink string) bool {
	return l.inDatabase(sink) && !l.Windows && !l.learnt(sink).IDs && !slices.ContainsFunc(l.bySink[sink], func(r *row) bool {
		return !slices.ContainsFunc(slices.Collect(maps.Keys(r.Fields)), func(name string) bool {
			return slices.Contains(l.learnt(sink).LeftOut, name) && timeText.MatchString(r.Fields[name]) && strings.Contains(r.cell, r.Fields[name])
		})
	})
}
