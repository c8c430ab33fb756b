//go:build !linux

package program

// adoptOrphans needs Linux. Elsewhere, descendants are killed when the program has ended.
func adoptOrphans() {}
