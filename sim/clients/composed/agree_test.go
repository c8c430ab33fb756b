package composed

import (
	"flag"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	_ "github.com/hopcheck/hopcheck/sim/decode/avro"
	_ "github.com/hopcheck/hopcheck/sim/decode/parquet"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

var (
	programsFlag = flag.Int("composed.programs", 60, "how many programs to compose")
	runsFlag     = flag.Int("composed.runs", 8, "how many runs each program gets; the first has no faults")
	seedFlag     = flag.Uint64("composed.seed", 1, "decides the programs and their faults")
	shardFlag    = flag.String("composed.shard", "1/1", "`I/N`: test only part I of N of the programs")
	onlyFlag     = flag.String("composed.only", "", "`PROGRAM/RUN`: repeat one run")
	historyFlag  = flag.String("composed.history", "", "with -composed.only: write its history to this `file`")
)

// TestJudgeAgrees wants the judge to name the same lost and repeated records as the count.
func TestJudgeAgrees(t *testing.T) {
	var sum tally
	if *onlyFlag != "" {
		number, run := pair(t, "only", *onlyFlag)
		sum.test(t, number, run, run)
		return
	}
	shard, shards := pair(t, "shard", *shardFlag)
	switch {
	case shard > min(shards, *programsFlag) || *runsFlag < 2:
		t.Fatalf("shard %s of %d programs with %d runs each has no run with faults", *shardFlag, *programsFlag, *runsFlag)
	case *historyFlag != "":
		t.Fatal("-composed.history needs -composed.only")
	}
	last := shard * *programsFlag / shards
	for number := (shard-1)**programsFlag/shards + 1; number <= last; number++ {
		sum.test(t, number, 1, *runsFlag)
		if sum.programs%25 == 0 || number == last {
			fmt.Println(sum)
		}
	}
	if sum.runs == 0 || sum.share(sum.harmed) < 25 || sum.share(sum.unknown) >= 5 {
		t.Error("want at least 25% of the runs with a real loss or duplicate, and fewer than 5% unknown")
	}
}

func pair(t *testing.T, name, text string) (a, b int) {
	if _, err := fmt.Sscanf(text+"\n", "%d/%d\n", &a, &b); err != nil || a < 1 || b < 1 {
		t.Fatalf("-composed.%s is %q; want two numbers from 1, such as 1/2", name, text)
	}
	return a, b
}

// seed returns the seed of a run of a program, or with run 0 that of the program.
func seed(number, run int) int {
	return int(crc32.ChecksumIEEE(fmt.Append(nil, *seedFlag, number, run)))
}

// tally counts programs and runs. A run is unknown if one of its records is.
type tally struct{ programs, runs, harmed, lost, repeated, unknown, disagree int }

func (s tally) share(n int) float64 { return 100 * float64(n) / float64(max(s.runs, 1)) }

func (s tally) String() string {
	return fmt.Sprintf("%d runs of %d programs: %.1f%% with a real loss or duplicate (%.1f%% loss, %.1f%% duplicate), "+
		"%.1f%% unknown, %d disagree", s.runs, s.programs, s.share(s.harmed), s.share(s.lost), s.share(s.repeated),
		s.share(s.unknown), s.disagree)
}

// test plays the runs from first to last of a program. It prints only the first one that disagrees.
func (s *tally) test(t *testing.T, number, first, last int) {
	s.programs++
	p, l := programs(number%2 == 0).Example(seed(number, 0)), newLedger()
	plan := schedule.Schedule{World: t.Name(), Seed: uint64(1 + number%3)}
	about := func(run int) string {
		return fmt.Sprintf("program %v\n%vrepeat: -composed.seed %d -composed.only %d/%d", p, plan, *seedFlag, number, run)
	}
	w, err := p.hop(l).World(t)
	var calm *sim.Result
	if err == nil {
		calm, err = sim.Run(t, w, plan)
	}
	if err != nil {
		t.Errorf("no verdict: %v\n%s", err, about(1))
		return
	}
	before := *s
	for run, res := first, calm; run <= last; run++ {
		if run > 1 {
			plan.Faults = faults(calm.History).Example(seed(number, run))
			if res, err = sim.Run(t, w, plan); err != nil {
				t.Errorf("no verdict: %v\n%s", err, about(run))
				return
			}
		}
		if *historyFlag != "" {
			if err := schedule.WriteFile(*historyFlag, res.History.WriteJSONL); err != nil {
				t.Error(err)
			}
		}
		differences, unknown := s.compare(p, l.count(p, res.History), res)
		if len(differences) > 0 && s.disagree == before.disagree+1 {
			for _, b := range slices.Concat(res.Broken, props.Judge(res.History, w.Measured)) {
				if strings.HasPrefix(b.Property, "lost/") || strings.HasPrefix(b.Property, "duplicate/") {
					differences = append(differences, "  judge: "+b.Witness)
				}
			}
			t.Errorf("the judge and the count disagree:\n%s\n%s", strings.Join(differences, "\n"), about(run))
		}
		if unknown && s.unknown == before.unknown+1 {
			t.Logf("unknown: %s", about(run))
		}
	}
}

// compare counts a run, and returns where the judge differs from the truth. About a record that it calls unknown,
// the judge may say less than the truth, but not more.
func (s *tally) compare(p program, actual truth, res *sim.Result) (differences []string, unknown bool) {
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
	for _, e := range res.History.Events() {
		if e.Kind == model.Exit && strings.HasPrefix(e.Note, "composed.") {
			differs("a part of the program is broken: %s at %s", e.Err, e.Note)
		}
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
		broken := slices.ContainsFunc(res.Broken, func(b props.Broken) bool { return b.Property == "totals/"+input })
		if broken != actual.wrongSums {
			differs("a balance is wrong: %v, the judge says %v", actual.wrongSums, broken)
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
func TestRaceIsNoKeptState(t *testing.T) { new(tally).test(t, 475, 1, 1) }
