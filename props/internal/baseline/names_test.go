package baseline

import "testing"

func TestNamesAreWholeWords(t *testing.T) {
	for name, want := range map[string]bool{
		"table parked_orders": true, "table ordersParked": true, "table PARKING_LOT": true, "keys orders:failed": true,
		"table rejections": true, "table spark_jobs": false, "table parkas": false, "table sparked": false, "table unfailing": false,
	} {
		if got := FailuresName.MatchString(name); got != want {
			t.Errorf("%s keeps records for later: %v, want %v", name, got, want)
		}
	}
}
