// Package list has what package slices lacks. No function changes its argument.
package list

import (
	"cmp"
	"maps"
	"slices"
)

// Any reports whether some element fits.
func Any[T any](all []T, fits func(T) bool) bool { return slices.ContainsFunc(all, fits) }

// All reports whether every element fits.
func All[T any](all []T, fits func(T) bool) bool {
	return !Any(all, func(x T) bool { return !fits(x) })
}

// Find returns the first element that fits, or the zero value.
func Find[T any](all []T, fits func(T) bool) (found T) {
	if i := slices.IndexFunc(all, fits); i >= 0 {
		found = all[i]
	}
	return found
}

// Filter returns the elements that fit, or nil.
func Filter[T any](all []T, fits func(T) bool) (some []T) {
	for _, x := range all {
		if fits(x) {
			some = append(some, x)
		}
	}
	return some
}

// Map returns the result of f for each element, or nil.
func Map[T, U any](all []T, f func(T) U) (results []U) {
	for _, x := range all {
		results = append(results, f(x))
	}
	return results
}

// Without returns the elements that are not among others.
func Without[T comparable](all, others []T) []T {
	return Filter(all, func(x T) bool { return !slices.Contains(others, x) })
}

// Set returns the elements of some lists in their order, each once.
func Set[T cmp.Ordered](lists ...[]T) []T {
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all)
}

// Keys returns the keys of some maps in their order, each once.
func Keys[M ~map[string]V, V any](all ...M) (keys []string) {
	for _, m := range all {
		keys = slices.AppendSeq(slices.Grow(keys, len(m)), maps.Keys(m))
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// Last returns the last element.
func Last[T any](all []T) T { return all[len(all)-1] }
