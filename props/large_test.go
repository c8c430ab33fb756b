package props_test

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
)

var manyRecords = flag.Int("props.records", 4000, "records in each run of BenchmarkLargeRuns")

// BenchmarkLargeRuns judges each program of TestRules with many records, of which every eighth meets the fault. A rule that reads
// the whole run for each record makes its program many times slower than the others:
//
//	go test ./props -run '^$' -bench LargeRuns -benchtime 1x | sort -n -k 3
func BenchmarkLargeRuns(b *testing.B) {
	for i, r := range slices.Concat(rules, meetings) {
		for _, c := range r.cases {
			text, _, _ := strings.Cut(c, "=> ")
			if r.handle, r.records = scripted(text), *manyRecords; r.Claims == nil {
				r.Claims = []string{"exactly once"}
			}
			b.Run(fmt.Sprint(i, ":", strings.TrimSpace(text)), func(b *testing.B) {
				d, h := r.test(false)
				for b.Loop() {
					judged(d, h)
				}
			})
		}
	}
}
