// Package variety orders records by how much they differ from the others. A program has its rare branches for rare values, and a
// test has no time for all records.
package variety

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/hopcheck/hopcheck/sim/tap"
)

// Order returns the indexes of up to n records. Each one has the rarest traits that those before it lack: a field, a type, one of few
// values, a size, or the highest or lowest number. So among 50 orders in EUR, the only one in JPY is first.
//
// The first records, as many as known, are left out, and their traits are not new.
func Order(records []tap.Raw, known, n int) (order []int) {
	traits := traitsOf(records)
	having := make(map[string]int) // how many records have a trait that is still new
	for _, trait := range slices.Concat(traits...) {
		having[trait]++
	}
	taken := make([]bool, len(records))
	take := func(i int) {
		taken[i] = true
		for _, trait := range traits[i] {
			delete(having, trait)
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

func rarity(traits []string, having map[string]int) (sum float64) {
	for _, trait := range traits {
		if n := having[trait]; n > 0 {
			sum += 1 / float64(n)
		}
	}
	return sum
}

// field is a text, a number, a bool or nil, with its path.
type field struct {
	path  string
	value any
}

// column has the values that all records have at one path.
type column struct {
	values          map[any]bool
	count           int
	lowest, highest float64
}

func traitsOf(records []tap.Raw) [][]string {
	fields, columns := make([][]field, len(records)), make(map[string]*column)
	for i, r := range records {
		fields[i] = fieldsOf(r)
		for _, f := range fields[i] {
			if columns[f.path] == nil {
				columns[f.path] = &column{values: make(map[any]bool), lowest: math.Inf(1), highest: math.Inf(-1)}
			}
			columns[f.path].add(f.value)
		}
	}
	traits := make([][]string, len(records))
	for i := range records {
		for _, f := range fields[i] {
			for _, trait := range columns[f.path].describe(f.value) {
				traits[i] = append(traits[i], f.path+" "+trait)
			}
		}
		traits[i] = append(traits[i], missing(fields[i], columns, len(records))...)
		slices.Sort(traits[i])
		traits[i] = slices.Compact(traits[i])
	}
	return traits
}

// missing returns a trait for each field that most records have, and this one lacks.
func missing(fields []field, columns map[string]*column, records int) (traits []string) {
	for path, c := range columns {
		if c.count > records/2 && !slices.ContainsFunc(fields, func(f field) bool { return f.path == path }) {
			traits = append(traits, path+" missing")
		}
	}
	return traits
}

func (c *column) add(value any) {
	c.values[value] = true
	c.count++
	if n, ok := value.(float64); ok {
		c.lowest, c.highest = min(c.lowest, n), max(c.highest, n)
	}
}

func (c *column) describe(value any) (traits []string) {
	if fewValues := len(c.values) <= c.count/2; fewValues { // a status, and no name or amount
		traits = append(traits, fmt.Sprint("is ", value))
	}
	switch v := value.(type) {
	case string:
		foreign := strings.ContainsFunc(v, func(r rune) bool { return r > unicode.MaxASCII })
		return append(traits, fmt.Sprint("text ", magnitude(float64(len(v))), foreign))
	case float64:
		if v == c.lowest || v == c.highest {
			traits = append(traits, fmt.Sprint("extreme ", v))
		}
		return append(traits, fmt.Sprint("number ", magnitude(v), v < 0))
	}
	return append(traits, fmt.Sprint(value))
}

// magnitude is 2 for the numbers from 100 to 999.
func magnitude(n float64) float64 { return math.Floor(math.Log10(math.Abs(n))) }

func fieldsOf(r tap.Raw) []field {
	var value any
	if json.Unmarshal(r.Value, &value) != nil {
		value = string(r.Value)
	}
	all := append(flatten("value", value), field{"key", string(r.Key)}, field{"bytes", float64(len(r.Value))})
	for _, h := range r.Headers {
		all = append(all, field{"header " + h.Key, string(h.Value)})
	}
	return all
}

func flatten(path string, value any) (all []field) {
	switch v := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			all = append(all, flatten(path+"."+name, v[name])...)
		}
		return all
	case []any:
		for _, item := range v {
			all = append(all, flatten(path+"[]", item)...)
		}
		return append(all, field{path + " items", float64(len(v))})
	}
	return []field{{path, value}}
}
