package hops

import (
	"os"
	"testing"
)

// shortForm says whether long tests try fewer cases. HOPCHECK_TESTS=whole makes them try all.
var shortForm = os.Getenv("HOPCHECK_TESTS") != "whole"

// wholeOnly skips a test in the short form.
func wholeOnly(t *testing.T) {
	t.Helper()
	if shortForm {
		t.Skip("it takes long: HOPCHECK_TESTS=whole runs it")
	}
}
