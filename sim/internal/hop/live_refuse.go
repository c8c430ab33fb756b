package hop

import (
	"fmt"
	"os"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/staging"
)

// Refusal names something that a test states, and that `live run ./pkg` cannot do.
type Refusal struct{ What, Advice string }

// Error implements error.
func (r Refusal) Error() string {
	return fmt.Sprintf("`live run` cannot test %s: %s", r.What, r.Advice)
}

// refuseFields returns a refusal for the first field that cannot work on real servers.
func (h Hop) refuseFields() error {
	const upgrade = "install the command `live` of the release that the test has"
	earlierLive := os.Getenv(staging.Env) == ""
	for _, field := range []struct {
		refused bool
		Refusal
	}{
		{h.Pipeline != nil, Refusal{"Hop.Pipeline", "name the binaries under `programs:` in hopcheck.yaml, and run `live exec`"}},
		{h.Request != "", Refusal{"Hop.Request", "test the binary of the program by `live exec --request`"}},
		{h.FirstRows != "", Refusal{"Hop.FirstRows", "test the binary of the program by `live exec --first-rows`"}},
		{len(h.Servers) > 0, Refusal{"Hop.Servers", "test the binary of the program by `live exec --web`"}},
		{len(h.Fakes) > 0, Refusal{"Hop.Fakes", "test the binary of the program by `live exec --web` or `--sink`"}},
		{len(h.Formats) > 0, Refusal{"Hop.Formats", "test the binary of the program by `live exec`, with a `--sink` that prints the rows"}},
		{slices.Contains(h.Changes, schedule.ExpiresOffsets), Refusal{`"expires-offsets" in Hop.Changes`, "it takes a week on real brokers"}},
		{earlierLive && len(h.Rules) > 0, Refusal{"Hop.Rules", upgrade}},
		{earlierLive && h.Relay != nil, Refusal{"Hop.Relay", upgrade}},
		{os.Getenv(staging.FirstEnv) == "" && h.Objects != "", Refusal{"Hop.Objects", upgrade}},
	} {
		if field.refused {
			return field.Refusal
		}
	}
	return nil
}

// refuseSinks returns a refusal for a sink that no audit of real servers can read, or that is written only after later records.
func refuseSinks(b claims.Behaviour) error {
	if b.LaterRecords != nil {
		return Refusal{"windows of event time", "test the binary of the program by `live exec`"}
	}
	for _, sink := range b.SinksWithoutPaths() {
		served := slices.ContainsFunc(b.Holdings, func(h props.Holding) bool { return h.Sink == sink && h.Database })
		if kind, _ := props.SplitSink(sink); !served && sink != "objects" && kind != props.TopicSink {
			return Refusal{"writes to " + sink, "only a simulation sees them"}
		}
	}
	return nil
}

// refuseDate returns a refusal if a program has other results today than at Hop.Date. d has the baseline of that date.
func refuseDate(d props.Delivery, atDate, today *model.History) error {
	same := []props.Property{
		props.Lost(d), props.Duplicate(d), props.SameTotals(d), props.SameValues(d), props.Stuck(d),
	}
	then := written(d, atDate)
	now := written(d, today)
	if grown(then, now)+grown(now, then) == "" && len(props.Judge(today, same)) <= len(props.Judge(atDate, same)) {
		return nil
	}
	return Refusal{"Hop.Date", "real servers have the real clock, and the program has other results today than at that date. " +
		"Let Hop.Record make its times by time.Now()"}
}
