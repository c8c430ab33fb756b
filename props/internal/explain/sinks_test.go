package explain

import (
	"testing"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
)

func TestContentsInWords(t *testing.T) {
	k := &sink{Known: true, Learnt: &baseline.Learnt{IDs: true, Least: 1, Most: 1}}
	for want, c := range map[string]Contents{
		"40 rows for 40 records: 1 row for each record":                            {Rows: 40, Records: 40},
		"120 rows for 40 records: a record has 1 row without faults":               {Rows: 120, Records: 40},
		"40 rows for 40 records, and 80 rows for no record: 1 row for each record": {Rows: 120, Records: 40, Others: 80},
		"empty: a record has 1 row without faults":                                 {},
	} {
		c.IDs = true
		if got := c.String() + ": " + rowsOf(k, c); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
