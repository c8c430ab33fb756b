package props_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// TestSumsAfterDeadLetters has a program that counts 8 records. Some get a dead letter, and the count then ends with some value.
func TestSumsAfterDeadLetters(t *testing.T) {
	for _, c := range []struct {
		dead          []int
		ends          int
		verdict, says string
	}{
		{[]int{3}, 7, "holds", ""},
		{[]int{3}, 8, "holds", ""}, // its write has had an unknown outcome
		{[]int{3}, 5, "totals", "n is 5; without faults it is 7, even without the 1 record in topic dlq"},
		{[]int{3}, 9, "totals", "n is 9; without faults it is 8"},
		{[]int{3, 4}, 6, "holds", ""},
		{[]int{3, 4}, 7, "holds", ""},
		{[]int{3, 4}, 5, "asks", "n is 5; without faults it is 6"},
	} {
		m := made{handle: func(t turn) {
			count := choose(t.judged, min(t.before+1, c.ends), t.before+1)
			if t.judged && slices.Contains(c.dead, t.n) {
				t.produce("dlq")
			} else {
				t.upsertAt("sums", "1", "-", fmt.Sprint("n=", choose(t.judged && t.n == 7, c.ends, count)))
			}
		}}
		m.Claims = []string{"exactly once"}
		d, h := m.test(false)
		if diverted := d.Diverted(h); c.ends != 8 {
			if !slices.Equal(diverted, c.dead) {
				t.Errorf("%+v: the diverted records are %v", c, diverted)
			}
			m.Topic, m.Group = d.Topic, d.Group
			d.Reference = d.LearnWithout(m.history(turn{}, len(c.dead), 8))
		}
		if verdict, said := judged(d, h); verdict != c.verdict || !strings.Contains(said, c.says) {
			t.Errorf("%+v: %s%s", c, verdict, said)
		}
	}
}
