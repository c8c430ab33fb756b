package sim

import (
	"maps"
	"slices"
)

func including[T comparable](all []T, one T) []T {
	if slices.Contains(all, one) {
		return all
	}
	return append(slices.Clip(all), one)
}

// appendMissing returns a list with those of more that it lacks.
func appendMissing[T comparable](list, more []T) []T {
	for _, v := range more {
		if !slices.Contains(list, v) {
			list = append(slices.Clip(list), v)
		}
	}
	return list
}

// mergeMaps returns a new map with the entries of both. Those of the first win.
func mergeMaps(first, second map[string]string) map[string]string {
	all := maps.Clone(second)
	maps.Copy(all, first)
	return all
}

func add(to *map[string]int, counts map[string]int) {
	if *to == nil {
		*to = make(map[string]int)
	}
	for k, n := range counts {
		(*to)[k] += n
	}
}

func sum(counts map[string]int) (n int) {
	for _, c := range counts {
		n += c
	}
	return n
}
