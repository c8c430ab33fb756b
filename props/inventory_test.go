package props

import "testing"

func TestHoldingInWords(t *testing.T) {
	for want, h := range map[string]Holding{
		"40 rows for 40 records (inferred: 1 row for each record)":                            {Rows: 40, Records: 40},
		"120 rows for 40 records (inferred: a record has 1 row without faults)":               {Rows: 120, Records: 40},
		"40 rows for 40 records, and 80 rows for no record (inferred: 1 row for each record)": {Rows: 120, Records: 40, Others: 80},
		"empty (inferred: a record has 1 row without faults)":                                 {},
	} {
		h.Name, h.IDs = "topic a", true
		h.Inferred = learnt{IDs: true, Least: 1, Most: 1}.inWords(Sink{}, h)
		if got := h.String(); got != "topic a: "+want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
