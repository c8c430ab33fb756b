package composed

import (
	"flag"
	"fmt"
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	_ "github.com/hopcheck/hopcheck/sim/decode/avro"
	_ "github.com/hopcheck/hopcheck/sim/decode/parquet"
)

var programsFlag = flag.Int("composed.programs", 60, "how many programs to compose")

// TestJudgeAgrees wants the judge to name the same lost and repeated records as the count.
func TestJudgeAgrees(t *testing.T) {
	var sum tally
	all := trials(t, *programsFlag)
	for _, tr := range all {
		sum.test(t, tr, programs(tr.number%2 == 0).Example(seed(tr.number, 0)))
		if sum.programs%25 == 0 || sum.programs == len(all) {
			fmt.Println(sum)
		}
	}
	if *onlyFlag == "" && (sum.share(sum.harmed) < 25 || sum.share(sum.unknown) >= 5) {
		t.Error("want at least 25% of the runs with a real loss or duplicate, and fewer than 5% unknown")
	}
}

// tally counts programs and runs. A run is unknown if one of its records is.
type tally struct{ programs, runs, harmed, lost, repeated, unknown, disagree int }

func (s tally) share(n int) float64 { return 100 * float64(n) / float64(max(s.runs, 1)) }

func (s tally) String() string {
	return fmt.Sprintf("%d runs of %d programs: %.1f%% with a real loss or duplicate (%.1f%% loss, %.1f%% duplicate), "+
		"%.1f%% unknown, %d disagree", s.runs, s.programs, s.share(s.harmed), s.share(s.lost), s.share(s.repeated),
		s.share(s.unknown), s.disagree)
}

// test plays the runs of a program. It prints only the first one that disagrees.
func (s *tally) test(t *testing.T, tr trial, p program) {
	s.programs++
	before := *s
	for r := range tr.play(t, p) {
		differences, unknown := s.compare(p, r)
		if len(differences) > 0 && s.disagree == before.disagree+1 {
			r.disagree(t, differences)
		}
		if unknown && s.unknown == before.unknown+1 {
			t.Logf("unknown: %s", r.about)
		}
	}
}

// compare counts a run, and returns where the judge differs from the truth. About a record that it calls unknown,
// the judge may say less than the truth, but not more.
func (s *tally) compare(p program, res played) (differences []string, unknown bool) {
	actual, differences := p.count(res.outcome), res.brokenParts()
	differs := func(format string, args ...any) { differences = append(differences, fmt.Sprintf(format, args...)) }
	judged := make(map[model.Position]props.Fate)
	if d, ok := props.DeliveryIn(res.History); ok {
		for _, f := range d.Account(res.History).Records {
			judged[f.Position] = f
		}
	}
	if len(judged) != len(actual.fates) || len(judged) == 0 {
		differs("the judge has %d records, the input %d", len(judged), len(actual.fates))
	}
	var lost, repeated bool
	for at, want := range actual.fates {
		got := judged[at]
		lost, repeated, unknown = lost || want.lost, repeated || want.repeated, unknown || got.Unknown
		accused := got.Lost && !want.lost || got.Repeated && !want.repeated
		missed := want.lost && !got.Lost || want.repeated && !got.Repeated
		if got.ID != want.id || accused || missed && !got.Unknown {
			differs("%s at %d@%d is %s, the judge says %s is %s%s", want.id, at.Partition, at.Offset,
				verdict(want.lost, want.repeated), got.ID, verdict(got.Lost, got.Repeated), want.found)
		}
	}
	if p.Sums && p.States && res.Drained && !actual.deadLetters {
		accused := slices.ContainsFunc(res.Broken, func(b props.Broken) bool { return b.Property == "totals/"+input })
		if accused != actual.wrongSums {
			differs("a balance is wrong: %v, the judge says %v", actual.wrongSums, accused)
		}
	}
	for counter, counts := range map[*int]bool{
		&s.runs: true, &s.harmed: lost || repeated, &s.lost: lost, &s.repeated: repeated, &s.unknown: unknown,
		&s.disagree: len(differences) > 0,
	} {
		if counts {
			*counter++
		}
	}
	slices.Sort(differences)
	return differences, unknown
}

func verdict(lost, repeated bool) string {
	switch {
	case lost && repeated:
		return "lost and repeated"
	case lost:
		return "lost"
	case repeated:
		return "repeated"
	}
	return "fine"
}

// TestRaceIsNoKeptState has a program whose replicas overwrite each other's objects, but not in its first run.
func TestRaceIsNoKeptState(t *testing.T) {
	p := program{Client: "kafka-go", Replicas: 2, Commits: byTimer, Batch: 5, OnError: goesOn, Sinks: []sink{
		{Name: "invoices", Store: "topic", Per: perOrder, Format: "Protobuf"},
		{Name: "ledger", Store: "objects by offset", Per: perBatch, Format: "Parquet", Extra: "random"},
		{Name: "shipments", Store: "objects by customer", Per: perOrder, Format: "Parquet", Extra: "random", Express: true},
	}}
	for i := range p.Sinks {
		p.Sinks[i].Purpose, p.Sinks[i].Entries = results, "one"
	}
	new(tally).test(t, trial{1, 1, 1}, p)
}
