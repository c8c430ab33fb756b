// Package environ reads the environment of another process, which is a list of entries NAME=VALUE.
package environ

import (
	"slices"
	"strings"
)

// Lookup returns the value of a variable. Of several, the last one counts, as it does in package os/exec.
func Lookup(environment []string, name string) (value string, found bool) {
	for _, entry := range slices.Backward(environment) {
		if value, found := strings.CutPrefix(entry, name+"="); found {
			return value, true
		}
	}
	return "", false
}

// Prepend returns an entry for a variable with a value before its own one, if it has any.
func Prepend(environment []string, name, value, separator string) string {
	if own, _ := Lookup(environment, name); own != "" {
		value += separator + own
	}
	return name + "=" + value
}
