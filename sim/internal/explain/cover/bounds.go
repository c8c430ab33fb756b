package cover

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Bounds say how far a campaign has gone. "Held" says nothing about what lies beyond. The zero value is ready to use.
type Bounds struct {
	// The longest times, in seconds, for which a server was down, a message was late, and the program stayed down.
	OutageS   float64 `json:"outage_s"`
	DelayS    float64 `json:"delay_s"`
	DowntimeS float64 `json:"downtime_s"`
	// Refusals is how many requests of one kind and one process got an error in a row, outside of outages.
	Refusals int `json:"refusals_in_a_row"`
	// Restarts is how many processes a fault has ended in a row: each but the first before its second commit.
	Restarts int `json:"restarts_in_a_row"`
	// Replicas is the highest number of replicas of one program.
	Replicas int `json:"replicas"`
	// Brokers is how many brokers a run had if one of them failed, else 0. Partitions is the highest number in one topic.
	Brokers    int `json:"brokers,omitempty"`
	Partitions int `json:"partitions,omitempty"`
	// Backlog is how many records a flood had, and QuietS for how many seconds no input came. Each is 0 if no run had that.
	Backlog int     `json:"backlog,omitempty"`
	QuietS  float64 `json:"quiet_s,omitempty"`
	// Flushes is zero for a program that writes and commits within seconds.
	Flushes Flushes `json:"flushes,omitzero"`
	// HealthRestarts says that a health check has restarted the program, so the verdict may not hold without one.
	HealthRestarts bool `json:"health_restarts,omitempty"`
	// HealthChecks have the times that each probe has used, such as "billing (period=10s, threshold=3, timeout=1s, grace=30s)".
	HealthChecks []string `json:"health_checks,omitempty"`
	// LeftOut are the accepted risks, and the faults that the test had no time for.
	LeftOut []string `json:"left_out,omitempty"`
	// NotTried are the faults and the kinds of input that the plan of the test has not had, although no risk was accepted for them.
	NotTried []Untried `json:"not_tried,omitempty"`
	// Expiries were not tried either: they are longer than DowntimeS. Only the longest ones are kept.
	Expiries []Expiry `json:"expiries_not_tried,omitempty"`
	// MostCopies is zero if no single fault has caused a duplicate.
	MostCopies Copies `json:"most_copies,omitzero"`
	// NotProtected are the kinds of write whose loss no claim or rule would notice, named as the rows of a [Table]. Each has a question.
	// ProtectionUnknown are those for which that could not be found out.
	NotProtected      []string `json:"not_protected,omitempty"`
	ProtectionUnknown []string `json:"protection_unknown,omitempty"`
	// NotCovered has a sentence for each part of the program or of the test about which the runs have shown nothing.
	NotCovered []string `json:"not_covered,omitempty"`
	// Differs has a sentence for each way in which the test is known to differ from production, such as the version of a client.
	Differs []string `json:"differs,omitempty"`
}

// Untried is a fault or a kind of input, by its name in --with or --without. Why is the setting that adds it, or else a reason.
type Untried struct {
	What string `json:"what"`
	Why  string `json:"why,omitempty"`
}

// NotTriedText lists NotTried and Expiries, such as "tombstones, hang (--with); flood (--records is set)".
func (b Bounds) NotTriedText() (text string) {
	all := slices.Clone(b.NotTried)
	for _, e := range b.Expiries {
		all = append(all, e.untried())
	}
	for i, one := range all {
		if text += one.What; i+1 < len(all) && all[i+1].Why == one.Why {
			text += ", "
		} else {
			text += strings.TrimSuffix(" ("+one.Why+")", " ()") + "; "
		}
	}
	return strings.TrimSuffix(text, "; ")
}

// serverAnswers are the modes of the fault down in which a server still does some of its work.
var serverAnswers = []string{
	schedule.Slow, schedule.PartialBulk, schedule.Poison, schedule.Leaderless, schedule.PartialTopic, schedule.Denied, schedule.Unauthorized,
}

// See widens the bounds by the faults that have struck in a run.
func (b *Bounds) See(h *model.History) {
	events, refused, replicas := h.Events(), make(map[schedule.Point]int), make(map[string][]string)
	var last schedule.Point // that was refused
	b.Restarts = max(b.Restarts, restartsInARow(events))
	for i := range events {
		e := &events[i]
		if e.Kind == model.Start {
			program := props.HopOf(e.Proc)
			replicas[program] = collection.Including(replicas[program], e.Proc)
			b.Replicas = max(b.Replicas, len(replicas[program]))
		}
		for _, p := range e.Parts {
			if e.Op == "Fetch" || e.Op == "Produce" {
				b.Partitions = max(b.Partitions, int(p.Partition)+1)
			}
		}
		if !e.Kind.Injected() {
			continue
		}
		b.HealthRestarts = b.HealthRestarts || e.IsHealthRestart()
		f, _ := schedule.ParseFault(e.Note) // other notes widen nothing
		switch a := f.Action; {
		case a.Do == schedule.Outage, a.Do == schedule.Down && !slices.Contains(serverAnswers, a.Code):
			b.OutageS = max(b.OutageS, lasted(events[i:], a.For))
		case a.Do == schedule.Broker:
			b.Brokers = schedule.ClusterSize
		case a.Do == schedule.Delay:
			b.DelayS = max(b.DelayS, lasted(events[i:], a.For))
		case a.Do == schedule.Downtime:
			b.DowntimeS = max(b.DowntimeS, lasted(events[i:], a.For))
		case a.Do == schedule.Answer:
			before := f.At
			if before.Nth--; before.Nth == 0 && before.Op == last.Op && strings.HasSuffix(before.Among, situation.Retry) {
				before = last // the refusal that has led to the first retry
			}
			refused[f.At], last = refused[before]+1, f.At
			b.Refusals = max(b.Refusals, refused[f.At])
		}
	}
}

// lasted returns the seconds of a fault at the first event. The end of all faults may cut it short.
func lasted(events []model.Event, planned time.Duration) float64 {
	end := 0
	for end < len(events)-1 && events[end].Kind != model.Heal {
		end++
	}
	return min(planned, (events[end].At - events[0].At).Round(time.Second)).Seconds()
}

// Join widens the bounds by those of another part of the campaign.
func (b *Bounds) Join(o Bounds) {
	b.OutageS, b.DelayS, b.DowntimeS = max(b.OutageS, o.OutageS), max(b.DelayS, o.DelayS), max(b.DowntimeS, o.DowntimeS)
	b.Refusals, b.Replicas = max(b.Refusals, o.Refusals), max(b.Replicas, o.Replicas)
	b.Restarts, b.Brokers, b.Partitions = max(b.Restarts, o.Restarts), max(b.Brokers, o.Brokers), max(b.Partitions, o.Partitions)
	b.Backlog, b.QuietS = max(b.Backlog, o.Backlog), max(b.QuietS, o.QuietS)
	b.Expiries, b.MostCopies = beyond(b.DowntimeS, slices.Concat(b.Expiries, o.Expiries)), b.MostCopies.most(o.MostCopies)
	b.HealthRestarts, b.Flushes = b.HealthRestarts || o.HealthRestarts, cmp.Or(b.Flushes, o.Flushes)
	b.HealthChecks = sortedUnion(b.HealthChecks, o.HealthChecks)
	b.Leave(o.LeftOut...)
	for _, one := range o.NotTried {
		b.NotTried = collection.Including(b.NotTried, one)
	}
	b.NotCovered, b.Differs = sortedUnion(b.NotCovered, o.NotCovered), sortedUnion(b.Differs, o.Differs)
	b.NotProtected = sortedUnion(b.NotProtected, o.NotProtected)
	b.ProtectionUnknown = slices.DeleteFunc(sortedUnion(b.ProtectionUnknown, o.ProtectionUnknown), func(write string) bool {
		return slices.Contains(b.NotProtected, write)
	})
}

func sortedUnion(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// Leave adds to LeftOut.
func (b *Bounds) Leave(what ...string) {
	b.LeftOut = sortedUnion(b.LeftOut, what)
}

// Lines returns the bounds for people. Each line is indented, and comes after a newline. The zero value has none.
func (b Bounds) Lines() (text string) {
	if b.Replicas > 0 {
		text = "\n  up to: " + strings.Join([]string{
			timed("a server down for ", b.OutageS, "no outage"), timed("a delay of ", b.DelayS, "no delay"),
			timed("the program down for ", b.DowntimeS, "no downtime"),
			fit.Count(b.Refusals, "refusal") + " in a row", fit.Count(b.Replicas, "replica"),
		}, ", ")
	}
	if b.Partitions > 0 {
		text += ", " + fit.Count(b.Partitions, "partition")
	}
	if b.Brokers > 0 {
		text += fmt.Sprintf(", 1 of %d brokers down", b.Brokers)
	}
	if b.Restarts > 0 {
		text += ", " + fit.Count(b.Restarts, "restart") + " in a row"
	}
	if b.Backlog > 0 {
		text += ", a backlog of " + fit.Count(b.Backlog, "record")
	}
	if b.QuietS > 0 {
		text += timed(", no input for ", b.QuietS, "")
	}
	if b.Flushes.Says != "" {
		text += "\n  measured: it " + b.Flushes.Says
	}
	text += b.MostCopies.line()
	for _, check := range b.HealthChecks {
		text += "\n  health check: " + check
	}
	if b.HealthRestarts {
		text += "\n  assumes: production has this health check too, because it has restarted the program"
	}
	if len(b.LeftOut) > 0 {
		text += "\n  left out: " + strings.Join(b.LeftOut, ", ")
	}
	if len(b.NotTried)+len(b.Expiries) > 0 {
		text += "\n  not tried: " + b.NotTriedText()
	}
	if len(b.ProtectionUnknown) > 0 {
		text += "\n  may not notice a lost write: " + strings.Join(b.ProtectionUnknown, ", ")
	}
	for _, sentence := range b.NotCovered {
		text += "\n  not covered: " + sentence
	}
	for _, sentence := range b.Differs {
		text += "\n  unlike production: " + sentence
	}
	return text
}

func timed(what string, seconds float64, none string) string {
	switch minutes := int(seconds / 60); {
	case seconds == 0:
		return none
	case float64(60*minutes) == seconds:
		return fmt.Sprint(what, minutes, "m")
	}
	return fmt.Sprintf("%s%.6gs", what, seconds)
}
