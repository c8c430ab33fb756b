package environ

import "testing"

func TestPrepend(t *testing.T) {
	for want, environment := range map[string][]string{
		"PATH=ours":      {"PATHS=other", "PATH=first", "PATH="},
		"PATH=ours:last": {"PATH=first", "PATH=last"},
	} {
		if got := Prepend(environment, "PATH", "ours", ":"); got != want {
			t.Errorf("%q: got %s, want %s", environment, got, want)
		}
	}
}
