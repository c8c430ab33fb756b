package explain

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// A program may go on without one of its sinks by design, as without an audit row. No run shows that it is meant, so the record
// is lost. The failure says what the record does have, and offers to ignore the other sink. The witness must not name the
// complete sinks, because the search for a cause takes each sink there for one that lacks something.

// completeSinks returns those in which a lost record has all its effects, and which show that its work was done.
// An HTTP request gets none: the usual cause there is a dual write, which needs a cure.
func completeSinks(v *verdict) []*sink {
	lacksOnlySome := v.Withheld == nil && !v.Lacks.Nothing && !v.Lacks.NoLetter
	if !lacksOnlySome || v.Run.Request != "" || v.Run.Parked(v.Record) != "" {
		return nil
	}
	return list.Filter(list.Without(v.Run.Results, v.Lacks.Sinks), func(k *sink) bool {
		complete := k.Counted() && k.Held(v.Record) != nil && v.Doubt() == nil
		return complete && !isBookkeeping(k) && haveSameWriters(k, v.Lacks.Sinks[0])
	})
}

// haveSameWriters is false if different programs of a pipeline write two sinks. One says nothing about the work of the other.
func haveSameWriters(a, b *sink) bool {
	p := a.Run.Pipeline
	return p == nil || slices.Equal(p.Writers(a.Name), p.Writers(b.Name))
}

// isBookkeeping reports whether the rows of a sink may only say that a record was seen, or that its work is still to do.
func isBookkeeping(k *sink) bool {
	if isQueue(k) || baseline.ReportName.MatchString(k.Name) || baseline.AuditName.MatchString(k.Name) {
		return true
	}
	if k.Keeping(observe.Topic, observe.Appended) { // a program cannot look a marker up there
		return false
	}
	onlyID := k.InDatabase() && len(list.Without(observe.Data(k.Rows[0].Fields), k.Varying)) <= 1
	return onlyID || baseline.MarkerName.MatchString(k.Name) || baseline.PositionName.MatchString(k.Name)
}

// isQueue reports whether a sink is an outbox, or a topic that the program reads again.
func isQueue(k *sink) bool {
	readAgain := k.Run.Pipeline == nil && list.Any(k.Run.Reads, func(topic string) bool { return k.Name == "topic "+topic })
	return readAgain || baseline.OutboxName.MatchString(k.Name)
}

// unlessOptional offers to ignore a sink, if that accepts each lost record of a run and leaves a result of each record to judge.
func unlessOptional(records []*verdict) *Correction {
	lost := list.Filter(records, func(v *verdict) bool { return v.Lost })
	if lost == nil || list.Any(lost, func(v *verdict) bool { return completeSinks(v) == nil }) {
		return nil
	}
	k := lost[0].Lacks.Sinks[0]
	lacksAnother := func(v *verdict) bool { return !slices.Equal(v.Lacks.Sinks, []*sink{k}) }
	hasNoOther := func(v *verdict) bool {
		finished := v.Run.Due(v.Record) && len(v.Dead) == 0
		return finished && v.Results != nil && list.All(v.Results, func(r *row) bool { return r.Sink == k.Name })
	}
	if !mayBeOptional(k) || list.Any(lost, lacksAnother) || list.Any(records, hasNoOther) {
		return nil
	}
	if list.Any(k.Run.Sinks, func(other *sink) bool { return other != k && lacksValues(other) }) {
		return nil
	}
	complete := list.Set(list.Map(slices.Concat(list.Map(lost, completeSinks)...), (*sink).String))
	return &Correction{
		Seen: fmt.Sprintf("Each lost record has all its effects in %s. Only %s lacks one", List(complete), k),
		If:   k.Name + " is optional", Uncovers: "that sink at all", Sink: statement{Name: k.Name, Role: baseline.Ignored},
	}
}

// lacksValues reports whether a sink has a value that no duplicate explains, such as a smaller sum or an unfinished status.
func lacksValues(k *sink) bool {
	wholeInput := excuse.Compares(k.Run)
	return k.Role == baseline.Results && list.Any(diff.Values(k), func(v diff.Value) bool {
		final := wholeInput || v.Record != nil && k.Run.Due(v.Record)
		return final && !v.Repeats
	})
}

// mayBeOptional reports whether nothing shows that a sink is needed, and a statement can name it alone.
func mayBeOptional(k *sink) bool {
	unstated := k.Role == baseline.Results && !k.Stated.Results() && !k.Run.Plain
	hasOutbox := list.Any(k.Run.Sinks, func(other *sink) bool { return baseline.OutboxName.MatchString(other.Name) })
	relayed := hasOutbox && !k.Stored
	linksOthers := list.Any(k.Run.Ref.Links, func(link baseline.Link) bool {
		return list.All(link.From, func(from baseline.FieldIn) bool { return from.Sink == k.Name })
	})
	needed := relayed || linksOthers || isQueue(k) || k.LeadsOn()
	namesOthers := list.Any(k.Run.Sinks, func(other *sink) bool { return other != k && baseline.Names(k.Name, other.Name) })
	return unstated && !needed && !namesOthers
}
