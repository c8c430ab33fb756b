package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// SameState is the claim that all values are those of runs without faults.
const SameState = "same state"

// Seen says what a run has shown that raises a question.
func Seen(run *baseline.Run, q *excuse.Question) string {
	switch k := q.Sink; {
	case q.Reason == excuse.Unread && k == nil:
		return "something could not be read at the end of the run"
	case q.Reason == excuse.Unread:
		return cmp.Or(k.Unread, k.Unreadable(false))
	case q.Reason == excuse.Unwritten:
		return "a run has committed no write to it, so nothing in it is judged"
	case q.Reason == excuse.Branch && q.Decision.Query == "":
		return Seen(run, q.Replaces) + ". A rule with the name " + q.Decision.Rule + " answers this"
	case q.Reason == excuse.Branch:
		return Seen(run, q.Replaces)
	case q.Reason == excuse.Leftover:
		return fmt.Sprintf("%s is left in %s, which is empty at the end of runs without faults", q.Row.Place, k)
	case q.Reason == excuse.Orphan:
		return fmt.Sprintf("%s has a row (%s) whose %s is nowhere as %s", k, q.Row.Place, linkOf(k).Field, linkOf(k).From[0])
	case q.Reason == excuse.Overtaken:
		return fmt.Sprintf("%s has %s. A later event has overwritten that field", q.Diff.Record.Event(q.Diff.Change.Missing.Event), has(run, q.Diff))
	case q.Shortfall != nil && q.Shortfall.Sink == k:
		return shortfall(q.Shortfall, "row")
	case q.Shortfall != nil:
		return shortfall(q.Shortfall, "dead letter") + ". The run also has a row in " + k.Name
	case q.Diff != nil:
		return fmt.Sprintf("%s has %s", q.Diff.Record, seenOfRecord(run, q))
	case q.Reason == excuse.Expired:
		return value(*q.Value) + deletions(k)
	case lacksRows(q):
		return seenFewer(q)
	case q.Reason == excuse.Diverted && run.Ref.Without == nil:
		return value(*q.Value) + ". The run also has a row in " + diff.Detours(run)[0].Sink + ", and the test cannot find out what that explains"
	case k != q.Value.Sink:
		return value(*q.Value) + ". The run also has a row in " + k.Name
	}
	return value(*q.Value)
}

func seenOfRecord(run *baseline.Run, q *excuse.Question) string {
	d, k := q.Diff, q.Sink
	if q.Reason == excuse.Shared {
		return fmt.Sprintf("gone to %s and not to %s, because both are in the group %s. If each needs all records, give each its own group",
			d.Share.Other, d.Share.Hop, d.Share.Group)
	}
	text, rows := has(run, d), Plural(d.Has, "row")
	switch q.Reason {
	case excuse.DeadLetters:
		if d.Extra == nil {
			return fmt.Sprintf("%s, and a row in %s", strings.Replace(text, "no effect anywhere", "no result", 1), k)
		}
	case excuse.Parked:
		return fmt.Sprintf("been refused by a server for good. Its row ends in a state that no row of %s has without faults", k.Whole)
	case excuse.Stopping:
		return fmt.Sprintf("%s in %s, and without faults sequences that end there differ in that", rows, k)
	case excuse.Memory:
		return fmt.Sprintf("%s in %s, and %d without faults. Its rows there depend on earlier records", rows, k, d.Usual.Must.Size)
	case excuse.Uneven:
		return fmt.Sprintf("%s in %s, where runs without faults disagree on the rows of a record", rows, k)
	case excuse.Decided:
		return fmt.Sprintf("written its row in %s again. The order of records decides %s, so the result cannot be compared", k, List(k.Decided))
	case excuse.Staging:
		return fmt.Sprintf("%s. It is left in %s, which the program removes in runs without faults", text, k.Held(d.Record)[0].Place)
	case excuse.Elsewhere:
		return fmt.Sprintf("%s. It has a result in another sink than without faults: %s", text, k)
	case excuse.Fallback:
		return fmt.Sprintf("%s. Its data went to %s instead", text, k)
	case excuse.Moved:
		return fmt.Sprintf("%s. The program has moved results to %s, which runs without faults do not write", text, k)
	case excuse.Filtered:
		return text + ", and runs without faults do not agree on whether it is filtered"
	case excuse.Skipped, excuse.Latest:
		return text + ", even without faults"
	case excuse.Expired:
		return text + deletions(k)
	}
	return text
}

func deletions(k *sink) string {
	ages := list.Map(list.Filter(k.Rows, (*row).Deleted), func(r *row) time.Duration { return k.Run.Event(r.Until).At - k.Run.Event(r.Seq).At })
	return fmt.Sprintf(". The run has deleted %s there, the youngest within %v", Plural(len(ages), "row"), slices.Min(ages).Truncate(time.Second)+time.Second)
}

// stating returns the same statement for each of some sinks.
func stating(s statement, sinks ...*sink) []Correction {
	return list.Map(sinks, func(k *sink) Correction { s.Name = k.Name; return Correction{Sink: s} })
}

var results, ignored = statement{Role: baseline.Results}, statement{Role: baseline.Ignored}

// holdsResults states that of a sink. One such statement would make it the only sink that counts, so it names the others too.
func holdsResults(k *sink) []Correction {
	others := list.Filter(k.Run.Results, func(other *sink) bool { return other != k && !other.MayBeLog && !other.Stated.Results() })
	return stating(results, append([]*sink{k}, others...)...)
}

// Ask returns a question in words, and the statements that answer it.
func Ask(run *baseline.Run, q *excuse.Question) (asks string, yes, no []Correction) {
	switch k, say := q.Sink, fmt.Sprintf; q.Reason {
	case excuse.Log, excuse.Memory, excuse.Markers:
		return say("Does %s hold results?", k), holdsResults(k), stating(ignored, k)
	case excuse.Fallback, excuse.Moved: // it does not replace the other sinks
		return say("Does %s hold results?", k), stating(results, k), stating(ignored, k)
	case excuse.Elsewhere:
		return say("Is a row in %s enough for any record?", k), holdsResults(k), nil
	case excuse.Overtaken:
		return say("Does only the last state of an entity count in %s?", k), stating(statement{Latest: true}, k), nil
	case excuse.Staging, excuse.Leftover:
		return say("Must %s be empty at the end?", k), stating(statement{Role: baseline.Temporary}, k), stating(ignored, k)
	case excuse.Filtered:
		return "Which records may the program skip?", nil, nil
	case excuse.Diverted:
		return say("What must %s hold after a dead letter or a fallback?", k), nil, nil
	case excuse.Skipped:
		return "Does the program skip some records on purpose, or store no ID for them?", []Correction{{Filters: true}}, stating(results, run.Results...)
	case excuse.Latest:
		return say("Does %s keep only the latest row at each place?", k), stating(statement{Latest: true}, k), stating(results, run.Results...)
	case excuse.Expired:
		return say("May the program delete rows of %s that soon?", k), stating(statement{Expires: true}, k), holdsResults(k)
	case excuse.Decided:
		return say("May a repeated record decide %s in %s again?", List(k.Decided), k), stating(statement{Varying: k.Decided}, k), nil
	case excuse.Orphan:
		return say("May %s have rows that belong to no record?", k), stating(statement{Varying: []string{linkOf(k).Field}}, k), nil
	case excuse.Unwritten:
		name := map[string]string{"table *": "database", "keys *": "Redis", "collection *": "MongoDB"}[k.Name]
		return say("Does the program only read its %s?", name), stating(ignored, k), stating(results, k)
	case excuse.Uneven:
		if k.Complete && k.Most == 1 {
			yes = stating(statement{Rows: 1}, k)
		}
		return say("Do the rows of each record in %s matter?", k), yes, stating(ignored, k)
	case excuse.DeadLetters:
		return askDeadLetters(k)
	case excuse.Parked:
		if no = holdsResults(run.Sink(k.Whole)); run.Sink(k.Whole).Role != baseline.Results {
			no = stating(statement{Role: run.Sink(k.Whole).Role}, run.Sink(k.Whole))
		}
		return say("Are the rows of %s dead letters?", k), stating(statement{Role: baseline.DeadLetters}, k), no
	case excuse.Unlinked:
		asks = say("Is %s the same thing as %s?", k.Unlinked.FieldIn, k.Unlinked.From[0])
		return asks, stating(statement{Link: k.Unlinked.Field}, k), stating(statement{Link: baseline.NoLink}, k)
	case excuse.Shared:
		return askShared(q.Diff.Share)
	case excuse.Branch:
		return askBranch(run, q.Decision)
	}
	return askDiffers(q)
}

func askDeadLetters(k *sink) (asks string, yes, no []Correction) {
	if asks = "Does " + k.Name + " hold dead letters?"; k.Is("topic") {
		asks = "Is " + k.Name + " a dead-letter topic?"
	}
	if no = stating(ignored, k); k.Role == baseline.Results {
		no = stating(results, k.Run.Results...)
	}
	return asks, stating(statement{Role: baseline.DeadLetters}, k), no
}

func askDiffers(q *excuse.Question) (asks string, yes, no []Correction) {
	k, field := q.Sink, q.Value.Field
	sameState := []Correction{{Claims: append(claimsWithout(k.Run, SameState), SameState)}}
	if lacksRows(q) {
		return askFewer(q), sameState, stating(ignored, k)
	}
	if q.Reason == excuse.Differs {
		no = sameState
	}
	if field == "" || q.Value.OfRows || !observe.Inner(field) || k.Aside {
		return fmt.Sprintf("May the rows of %s differ after a fault?", k), stating(ignored, k), no
	}
	return fmt.Sprintf("May %s in %s differ after a fault?", field, k), stating(statement{Varying: []string{field}}, k), no
}

func claimsWithout(run *baseline.Run, prefix string) []string {
	return list.Filter(run.Claims, func(claim string) bool { return !strings.HasPrefix(claim, prefix) })
}

func askShared(s *diff.Share) (asks string, yes, no []Correction) {
	for _, k := range s.Common {
		if rows := max(k.Most, 1); k.IDs && k.Stated.Rows == 0 {
			yes, no = append(yes, stating(statement{Rows: rows}, k)...), append(no, stating(statement{Rows: rows * len(s.Hops)}, k)...)
		} else if !k.Stated.Results() {
			yes = append(yes, stating(results, k)...)
		}
	}
	return fmt.Sprintf("Is it enough that one of %s gets each record of %s?", List(s.Hops), s.Topic), yes, no
}

func askBranch(run *baseline.Run, d baseline.Decision) (asks string, yes, no []Correction) {
	asks = fmt.Sprintf("Does each record of %s end in exactly one of %s, whichever it is", strings.Join(d.Branches[0].From, " or "), List(d.Branches[0].To))
	for _, b := range d.Branches[1:] {
		asks += fmt.Sprintf(", and each of %s in %s", strings.Join(b.From, " or "), b.To[0])
	}
	if d.Query != "" {
		yes = []Correction{{Rule: d.Rule, Query: d.Query}}
	}
	if claims := claimsWithout(run, SameState+" "); claims != nil && yes != nil { // so that the rule replaces no check
		yes = append(yes, Correction{Claims: claims})
	}
	return asks + "?", yes, nil
}
