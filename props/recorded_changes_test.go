package props_test

import (
	"flag"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

var changesSeed = flag.Uint64("changes.seed", 1, "the seed of the changes that must keep a verdict")

// TestNamesAndTimesKeepVerdicts gives topics, tables and fields other names that no guess reads, and lets all runs begin later.
func TestNamesAndTimesKeepVerdicts(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(*changesSeed, 0))
	for i, label := range labels() {
		if shortForm && i%4 != 0 {
			continue
		}
		names, later := strings.Fields("plums zinks quilts kiwis mugs twigs"), time.Duration(rng.Int64N(int64(time.Hour)))
		rng.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
		c := change{
			text:  strings.NewReplacer("labels", names[0], "invoices", names[1], "weights", names[2], "billing", names[3], "payments", names[4], "units", names[5]).Replace,
			event: func(e *model.Event) { e.At += later },
		}
		if verdict, sentences := judged(c.learn(label[0])); verdict != label[1] {
			t.Errorf("%s with %v, %v later: %s, want %s%s", label[0], names, later, verdict, label[1], sentences)
		}
	}
}

// TestAmountsKeepVerdicts lets a stock count up or down from any number, also through 0.
func TestAmountsKeepVerdicts(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(*changesSeed, 0))
	for _, first := range []int{0, 3, 8, 12, rng.IntN(1e6), -rng.IntN(1e6)} {
		for _, sign := range []int{1, -1} {
			c := change{event: func(e *model.Event) {
				for _, r := range e.Rows {
					if units, err := strconv.Atoi(r.Fields["units"]); err == nil {
						r.Fields["units"] = strconv.Itoa(sign * (units - 1000 + first))
					}
				}
			}}
			for name, want := range map[string]string{"exec/stock-counts-down-wrong": "asks", "exec/stock-counts-down-right": "holds"} {
				if verdict, sentences := judged(c.learn(name)); verdict != want {
					t.Errorf("%s from %d, times %d: %s, want %s%s", name, first, sign, verdict, want, sentences)
				}
			}
		}
	}
}

// TestAnswersAboutDeletedRows applies both answers.
func TestAnswersAboutDeletedRows(t *testing.T) {
	for _, name := range []string{"exec/purge-hides-loss-wrong", "exec/outbox-cleanup-right"} {
		d, h := change{}.learn(name)
		asked := d.Review(h).Questions
		if len(asked) != 1 || !slices.Contains(asked[0].About, props.KindLost) {
			t.Fatalf("%s: %+v", name, asked)
		}
		for want, answer := range map[string][]props.Correction{"holds": asked[0].Yes, "lost": asked[0].No} {
			c := change{delivery: func(d *props.Delivery) {
				for _, statement := range answer {
					d.Sinks = append(d.Sinks, statement.Sink)
				}
			}}
			if verdict, sentences := judged(c.learn(name)); verdict != want {
				t.Errorf("%s with %+v: %s, want %s%s", name, answer, verdict, want, sentences)
			}
		}
	}
}

// TestExpiringRowsAreRequired has a record that never gets its row in a table whose rows may expire.
func TestExpiringRowsAreRequired(t *testing.T) {
	c := change{delivery: func(d *props.Delivery) { d.Sinks = []props.Sink{{Name: "table *", Expires: true}} }}
	if verdict, sentences := judged(c.learn("exec/join-dead-letter-wrong")); verdict != "lost" {
		t.Error(verdict, sentences)
	}
}

// TestDeedsOfTwoDeliveries judges the loss of a pipeline again, with all sinks ignored.
func TestDeedsOfTwoDeliveries(t *testing.T) {
	lossy := slices.DeleteFunc(labels(), func(l [2]string) bool { return !strings.HasPrefix(l[0], "pipelines/") || l[1] != "lost" })
	d, h := change{}.learn(lossy[0][0])
	before := d.Deeds(h)
	d.Sinks = []props.Sink{{Name: "*", Role: props.Ignored}}
	if after := d.Deeds(h); len(before) == 0 || len(after) > 0 {
		t.Errorf("%v, and then %v", before, after)
	}
}
