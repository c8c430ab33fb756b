//go:build !linux

package disk

// reads follows no file, because that needs Linux.
type reads struct{}

func followReads([]string) *reads { return nil }
func (*reads) take() []string     { return nil }
func (*reads) close()             {}

// ForeignTimes matters only to the jumping clock, which needs Linux.
func ForeignTimes(string) string { return "" }
