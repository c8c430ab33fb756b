// Package variety orders records by how much they differ from the others. A program has its rare branches for rare values, and a
// test has no time for all records.
package variety

import (
	"math"
	"slices"

	"github.com/hopcheck/hopcheck/sim/tap"
)

// Order returns the indexes of up to n records. Each one has the rarest traits that those before it lack: a field, a type, one of few
// values, a size, or the highest or lowest number. So among 50 orders in EUR, the only one in JPY is first.
//
// The first records, as many as known, are left out, and their traits are not new.
func Order(records []tap.Raw, known, n int) (order []int) {
	traits, having := traitsOf(records) // having counts only the traits that are still new
	taken := make([]bool, len(records))
	take := func(i int) {
		taken[i] = true
		for _, trait := range traits[i] {
			having[trait] = 0
		}
	}
	for i := range known {
		take(i)
	}
	for range min(n, len(records)-known) {
		best, highest := 0, -1.0
		for i := range records {
			if score := rarity(traits[i], having); !taken[i] && score > highest {
				best, highest = i, score
			}
		}
		take(best)
		order = append(order, best)
	}
	return order
}

func rarity(traits []int32, having []int) (sum float64) {
	for _, trait := range traits {
		if n := having[trait]; n > 0 {
			sum += 1 / float64(n)
		}
	}
	return sum
}

// trait is what a record may have in common with others, at one column.
type trait struct {
	column *column
	name   traitName
	value  value
}

type traitName uint8

const (
	hasValue traitName = iota
	hasType            // with its magnitude
	isExtreme
	isMissing
)

// traitsOf returns the numbers of each record's traits, and how many records have each trait.
func traitsOf(records []tap.Raw) (traits [][]int32, having []int) {
	read := newReader()
	fields := make([][]field, len(records))
	for i, r := range records {
		fields[i] = read.record(r)
	}
	usual := slices.DeleteFunc(read.columns, func(c *column) bool { return c.count <= len(records)/2 })
	numbers := make(map[trait]int32)
	traits = make([][]int32, len(records))
	var found []trait
	for i, own := range fields {
		found = appendTraits(found[:0], own, usual)
		traits[i] = make([]int32, len(found))
		for k, t := range found {
			n, isKnown := numbers[t]
			if !isKnown {
				n = int32(len(having))
				numbers[t], having = n, append(having, 0)
			}
			traits[i][k] = n
		}
		slices.Sort(traits[i])
		traits[i] = slices.Compact(traits[i])
		for _, n := range traits[i] {
			having[n]++
		}
	}
	return traits, having
}

// appendTraits adds those of a record. To lack one of the usual columns, which most records have, is a trait too.
func appendTraits(all []trait, fields []field, usual []*column) []trait {
	for _, f := range fields {
		c := f.column
		if hasFewValues := len(c.values) <= c.count/2; hasFewValues { // a status, and no name or amount
			all = append(all, trait{c, hasValue, f.value})
		}
		if f.kind == number && (f.size == c.lowest || f.size == c.highest) {
			all = append(all, trait{c, isExtreme, f.value})
		}
		all = append(all, trait{c, hasType, value{kind: f.kind, size: magnitude(f.size), isOdd: f.isOdd}})
	}
	for _, c := range usual {
		if !slices.ContainsFunc(fields, func(f field) bool { return f.column == c }) {
			all = append(all, trait{column: c, name: isMissing})
		}
	}
	return all
}

// magnitude is 2 for the numbers from 100 to 999.
func magnitude(n float64) float64 { return math.Floor(math.Log10(math.Abs(n))) }
