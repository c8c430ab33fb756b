package schedule

import (
	"slices"
	"strings"
	"testing"
)

// TestRows finds the mistakes in a row of verbs that the compiler does not.
func TestRows(t *testing.T) {
	newest, taken := 1, map[Do]string{Pass: "no fault"}
	for _, v := range verbs {
		if other, ok := taken[v.Do]; ok {
			t.Errorf("%s has the Do of %s", v.Name, other)
		}
		taken[v.Do], newest = v.Name, max(newest, v.since)
		known := strings.FieldsFunc(v.Usage, func(r rune) bool { return r == ' ' || r == '|' })
		if slices.Contains(known, "CODE") {
			known = slices.Concat(callErrors(), kafkaErrors)
		}
		for name, w := range v.words {
			if newest = max(newest, w.since); !slices.Contains(known, name) {
				t.Errorf("no line of %s can have the word %s", v.Name, name)
			}
		}
	}
	if newest > Version {
		t.Errorf("the newest verb or word has version %d, but Version is %d", newest, Version)
	}
}

func TestNamesOfDo(t *testing.T) {
	const want = "pass kill stop pause delay lose answer outage database evict change down leader deploy hang"
	var names []string
	for d := Pass; d <= Hang; d++ {
		names = append(names, d.String())
	}
	if got := strings.Join(names, " "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
