package schedule_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

func faultsForRecords(t *testing.T, lines ...string) (s schedule.Schedule) {
	t.Helper()
	for _, line := range lines {
		f, err := schedule.ParseFault(line)
		if err != nil || f.String() != line {
			t.Fatalf("%s came back as %v, %v", line, f, err)
		}
		s.Faults = append(s.Faults, f)
	}
	return s
}

func TestFaultFollowsItsRecord(t *testing.T) {
	plan := schedule.NewPlan(faultsForRecords(t, "error p record 0 call sql-commit 1 denied").Faults)
	plan.RecordNumber = func(id string) int { n, _ := strconv.Atoi(id); return n }
	commitsAfter := func(proc string, life int, id string) int {
		plan.See(&model.Event{Proc: proc, Life: life, Kind: model.Reply, Op: "Fetch", Parts: []model.Part{{Records: []model.Record{{ID: id}}}}})
		return len(plan.Meet(model.Event{Proc: proc, Life: life, Kind: model.Call, Op: "sql-commit", Nth: 7}))
	}
	got := [...]int{commitsAfter("p/1", 3, "5"), commitsAfter("other/0", 1, "0"), commitsAfter("p/1", 3, "0"), commitsAfter("p/0", 4, "0")}
	if got != [...]int{0, 0, 1, 0} {
		t.Errorf("faults for another record, in another program, for the record, and for it again: %v", got)
	}
}

func TestPostpones(t *testing.T) {
	s := faultsForRecords(t, "error p record 9 call put 1 denied", "error p record 5 call put 1 denied")
	for record, seconds := range map[int]time.Duration{4: 0, 5: 2, 6: 4, 8: 4, 9: 24, 10: 26} {
		if got := s.Postpones(record); got != seconds*time.Second {
			t.Errorf("record %d is %v late", record, got)
		}
	}
}

func TestFaultsThatCouldNeverStrike(t *testing.T) {
	for line, want := range map[string]string{
		"error p/0 record 1 call put 1 denied":                                       "without the number of a replica",
		"error p record 1 return put 1 denied":                                       "a request or a call",
		"error p record -1 call put 1 denied":                                        "the number of a record",
		`error p record 1 call put 1 among "put (retry)" denied`:                     "leave out (retry)",
		`down p/0 life 1 at request Metadata 1 among "Metadata (start)" for 1s slow`: "refuses and hangs",
		"revoke p/0 life 1 at request Heartbeat 1":                                   "REBALANCE_IN_PROGRESS",
	} {
		if _, err := schedule.ParseFault(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", line, err)
		}
	}
}
