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
			known = slices.Concat(storeErrors, partialErrors, kafkaErrors, webErrors)
		}
		for name, w := range v.words {
			if newest = max(newest, w.since); !slices.Contains(known, name) {
				t.Errorf("no line of %s can have the word %s", v.Name, name)
			}
		}
	}
	newest = max(newest, Schedule{Records: []Record{{}}}.version(), Schedule{Batch: 1}.version())
	if newest = max(newest, Schedule{Faults: []Fault{{At: Point{Among: "Produce a (after its commit)"}}}}.version()); newest != Version {
		t.Errorf("the newest verb, word or label has version %d, but Version is %d", newest, Version)
	}
}

func TestVersionOfAFault(t *testing.T) {
	for line, want := range map[string]int{
		"error p life 1 call http 1 denied":                1,
		"error p life 1 call http 1 invalid":               2,
		"down p life 1 at call http 1 for 2s slow":         2,
		"down p life 1 at call http 1 for 2s closed-port":  3,
		"down p life 1 at call http 1 for 2s partial-bulk": 3,
		"error p life 1 call sql-insert 1 read-only":       3,
		"wipe p life 1 after request Produce 1":            5,
		"hang p life 1 at call http 1":                     3,
		"error p life 1 call sql-insert 1 partial-3":       4,
	} {
		if got := (Schedule{Faults: []Fault{MustFault(line)}}).version(); got != want {
			t.Errorf("%s: version %d, want %d", line, got, want)
		}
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
