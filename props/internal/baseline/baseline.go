// Package baseline is stage 2 of the judge. It says what a run should have, from the user's statements and from what runs without
// faults agree on. [Learn] finds that agreement, in learn*.go. [Read] applies it to a run: it gives each row its sink and its record,
// and each [Sink] its role. [Sink.Bounds] has the rows that a record must and may have.
//
// Change it if a row has the wrong sink or record, a sink the wrong role, or a record the wrong bounds.
package baseline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

type (
	row    = observe.Row
	record = observe.Record
	fields = observe.Fields
)

// Program is what is known of a program. The fields are those of props.Delivery.
type Program struct {
	observe.Input
	Request                               string
	Compacted, Windows, Filters, PerEvent bool
	Rest                                  time.Duration
	MayWait                               int
	Claims, Rules, Ruled                  []string
	Statements                            []Statement
	Stages                                []map[string]StageRows
	Pipeline                              *Pipeline
	Ref                                   *Reference // not nil

	// Plain says that there was no run without faults. Always and Times stand for Ref then.
	Plain  bool
	Always []string
	Times  map[string]int
}

// Source names where the first program gets records: "topic orders" or "POST /orders".
func (p *Program) Source() string { return cmp.Or(p.Request, "topic "+p.Topic) }

// Run is a run whose rows have their sinks and their records.
type Run struct {
	*observe.Run
	*Program
	Sinks   []*Sink // of the run and of the baseline, by name
	Results []*Sink // those that hold results with IDs
	// AnonymousRows may be the dead letters and reports of unusual records, by sink: see anonymous.go.
	AnonymousRows map[string][]*row

	byName        map[string]*Sink
	controlTopics []string // see [model.IcebergControl]
}

// Read reads a history of a program.
func Read(p *Program, h *model.History) *Run {
	run := &Run{Program: p, Run: observe.Read(h, p.Input, p)}
	run.Rows = slices.DeleteFunc(run.Rows, func(r *row) bool { return p.Plain && r.Blank })
	run.controlTopics, _ = model.IcebergControl(h)
	run.dropUncommittedFiles()
	run.nameSinks()
	run.attribute()
	if !p.Plain && (p.Has(model.InputUnreadable) || p.Has(model.InputTombstones) || p.Has(model.InputUnstorable)) {
		run.separateAnonymous()
	}
	return run
}

// dropUncommittedFiles removes the data files of each table of the baseline whose log this run has never begun. Its history cannot
// tell them from plain objects.
func (run *Run) dropUncommittedFiles() {
	for name := range run.Ref.Sinks {
		folder := model.LakeFolder(name)
		if folder == "" || run.Saw(func(e *model.Event) bool { return e.Lake != nil && e.Lake.Table == name }) {
			continue
		}
		run.Rows = slices.DeleteFunc(run.Rows, func(r *row) bool {
			return r.Style == observe.Object && strings.HasPrefix(r.Place, folder+"/") && !DeadName.MatchString(r.Place)
		})
	}
}

// Exact reports whether the baseline is for the input of this run.
func (run *Run) Exact() bool { return run.Ref.Exact && len(run.Ref.Records) == len(run.Records) }

// Expected returns what a record has without faults, and nothing if the baseline is for another input.
func (run *Run) Expected(rec *record) Expected {
	if !run.Exact() {
		return Expected{}
	}
	return run.Ref.Records[rec.Rank]
}

// Rested reports whether the program is judged at rest, and its output has come to rest.
func (run *Run) Rested() bool { return run.Rest > 0 && run.Unfinished == nil }

// Due reports whether the program is done with a record. Without commits, all input is due when the output has come to rest.
func (run *Run) Due(rec *record) bool {
	return run.Rested() && !run.awaitsFullBatch(rec) || run.Rest <= 0 && run.Committed(rec) && list.All(rec.Events, run.Committed)
}

// awaitsFullBatch reports whether a record without rows may still be in the last batch of its partition.
func (run *Run) awaitsFullBatch(rec *record) bool {
	return len(rec.Rows) == 0 && run.isInLastBatch(rec)
}

// SomeRecordHasNoEffect reports whether one has none in any run without faults, although it cannot have waited for a full batch there.
// The run must be exact.
func (run *Run) SomeRecordHasNoEffect() bool {
	return list.Any(run.Records, func(rec *record) bool { return run.Ref.Records[rec.Rank].Rows == nil && !run.isInLastBatch(rec) })
}

func (run *Run) isInLastBatch(rec *record) bool {
	if run.MayWait == 0 || len(run.Records) <= 1 {
		return false
	}
	log := run.Audit.Log(rec.Topic, rec.Partition)
	return log != nil && log.End-rec.Offset < int64(run.MayWait)
}

// Committed reports whether the group's offset is above that of a record.
func (run *Run) Committed(rec *record) bool {
	return rec.Offset < run.Audit.Committed(run.GroupOf(rec.Topic), rec.Topic, rec.Partition).Offset
}

// Effects returns the rows that count for a record, in the sinks with a role.
func (run *Run) Effects(rec *record, role string) []*row {
	return list.Filter(rec.Rows, func(r *row) bool { return run.Of(r).Role == role && run.Of(r).Counts(r, rec) })
}

// HasResult reports whether a record has any result. If the user has named sinks of results, only these count.
func (run *Run) HasResult(rec *record) bool {
	valid := func(k *Sink) bool { return k.Stated.Results() || run.StatedResultsOf(rec) == nil }
	return list.Any(run.Effects(rec, Results), func(r *row) bool { return valid(run.Of(r)) }) ||
		list.Any(run.Results, func(k *Sink) bool { return valid(k) && k.obsolete(rec) && k.Count(rec) > 0 })
}
