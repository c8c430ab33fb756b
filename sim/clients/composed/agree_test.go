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

var programsFlag = flag.Int("composed.programs", 12, "how many programs to compose, and how many flows")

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
	if *onlyFlag == "" && (sum.share(sum.harmed) < 25 || sum.share(sum.unknown) >= 5 || sum.share(sum.asked) >= 25) {
		t.Error("want at least 25% of the runs with a real loss or duplicate, fewer than 5% unknown, and fewer than 25% with a question")
	}
}

// tally counts programs and runs. If the judge leaves something open, a run is asked if its program states nothing and gets a
// question. Otherwise it is unknown.
type tally struct{ programs, runs, harmed, lost, repeated, asked, unknown, disagree int }

func (s tally) share(n int) float64 { return 100 * float64(n) / float64(max(s.runs, 1)) }

func (s tally) String() string {
	return fmt.Sprintf("%d runs of %d programs: %.1f%% with a real loss or duplicate (%.1f%% loss, %.1f%% duplicate), "+
		"%.1f%% with a question, %.1f%% unknown, %d disagree", s.runs, s.programs, s.share(s.harmed), s.share(s.lost),
		s.share(s.repeated), s.share(s.asked), s.share(s.unknown), s.disagree)
}

// test plays the runs of a program. It prints only the first one that disagrees, and the first one that is unknown.
func (s *tally) test(t *testing.T, tr trial, p program) {
	s.programs++
	before := *s
	for r := range tr.play(t, p) {
		d, _ := props.DeliveryIn(r.History)
		c := comparison{truth: p.count(r.outcome), Review: d.Review(r.History), differences: r.brokenParts()}
		if c.records(); p.Sums {
			c.sums(p, r.Broken)
		}
		asked := !p.States && len(c.Questions) > 0
		unknown := !asked && c.open
		for counter, counts := range map[*int]bool{
			&s.runs: true, &s.harmed: c.lost || c.repeated, &s.lost: c.lost, &s.repeated: c.repeated, &s.asked: asked,
			&s.unknown: unknown, &s.disagree: len(c.differences) > 0,
		} {
			if counts {
				*counter++
			}
		}
		if len(c.differences) > 0 && s.disagree == before.disagree+1 {
			r.disagree(t, slices.Sorted(slices.Values(c.differences)))
		}
		if unknown && s.unknown == before.unknown+1 {
			t.Logf("unknown: %s", r.about)
		}
	}
}

// comparison finds where the judge differs from the truth in one run.
type comparison struct {
	truth
	props.Review
	differences    []string
	lost, repeated bool // some record really is
	open           bool // the judge has not decided something
}

func (c *comparison) differs(format string, args ...any) {
	c.differences = append(c.differences, fmt.Sprintf(format, args...))
}

func (c *comparison) asksAbout(kind props.Kind) bool {
	return slices.ContainsFunc(c.Questions, func(q props.Question) bool { return slices.Contains(q.About, kind) })
}

// records compares the fate of each record. The judge may say less than the truth only if the user gets to see its doubt.
func (c *comparison) records() {
	judged := make(map[model.Position]props.Fate)
	for _, f := range c.Records {
		judged[f.Position] = f
	}
	if len(judged) != len(c.fates) || len(judged) == 0 {
		c.differs("the judge has %d records, the input %d", len(judged), len(c.fates))
	}
	uncounted := slices.ContainsFunc(c.Sinks, func(h props.Holding) bool { return h.Role == props.Results && h.IDs && !h.Counted })
	for at, want := range c.fates {
		got := judged[at]
		c.lost, c.repeated, c.open = c.lost || want.lost, c.repeated || want.repeated, c.open || got.Unknown
		mayBeLost := got.Lost || got.Unknown && (got.Unread || c.asksAbout(props.KindLost))
		mayRepeat := got.Repeated || got.Unknown && (uncounted || c.asksAbout(props.KindDuplicate))
		accused := got.Lost && !want.lost || got.Repeated && !want.repeated
		if got.ID != want.id || accused || want.lost && !mayBeLost || want.repeated && !mayRepeat {
			c.differs("%s at %d@%d is %s, the judge says %s is %s%s", want.id, at.Partition, at.Offset,
				verdict(want.lost, want.repeated), got.ID, verdict(got.Lost, got.Repeated), want.found)
		}
	}
}

// sums compares the verdict on the balances. A program that states nothing claims only at least once, which allows a high one.
func (c *comparison) sums(p program, all []props.Broken) {
	wrong := c.lowSum || c.highSum && p.States
	accused := slices.ContainsFunc(all, func(b props.Broken) bool { return b.Kind() == props.KindTotals })
	switch {
	case accused == wrong:
	case wrong && !p.States && (len(all) > 0 || c.asksAbout(props.KindLost)):
	case wrong && !c.Compared: // the cell of such a run says "unknown"
		c.open = true
	default:
		c.differs("a balance is wrong: %v, the judge says %v", wrong, accused)
	}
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
