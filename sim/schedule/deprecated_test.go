package schedule

import "testing"

func TestDeprecatedCode(t *testing.T) {
	for name, want := range map[string]int16{"UNKNOWN_SERVER_ERROR": -1, javaName: 6, "PRODUCER_FENCED": 90, "NO": 0} {
		if got, ok := Code(name); got != want || ok != (want != 0) {
			t.Errorf("Code(%q) = %d, %v; want %d", name, got, ok, want)
		}
	}
}
