package props

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// ExactlyOnce requires that each record of input below the committed offset of group has exactly one committed
// record in output, with the same ID, key and value. Records that are not below the committed offset have none,
// and neither have those that the application rejects: World.Classify returns a reason for them.
//
// "Committed" is what a consumer with read_committed gets. A record in output must say from which record it was
// made, for example in a header, and World.Identify must return that position. Records without it do not count.
//
// It concludes nothing about partitions and offsets that could not be read at the end, and about records that
// retention removed. If the offsets of the group expired or were reset, it reports output without committed input.
// On real servers this can also happen for a moment, while a commit is being completed.
func ExactlyOnce(input, output, group string) Property {
	return Property{
		Name: "exactly-once/" + output,
		Says: "Every accepted record of " + input + " below the offset of " + group +
			" has exactly one committed record in " + output + ", with the same content. " +
			"Rejected records, and those not below that offset, have none.",
		Topics: []string{input},
		Groups: []string{group},
		Check:  func(h *model.History) []Broken { return checkOnce(h, input, output, group) },
	}.withExamples("INPUT", input, "OUTPUT", output, "GROUP", group)
}

func checkOnce(h *model.History, input, output, group string) (f Findings) {
	audit := model.Audit(h)
	all, complete := derive(h, audit, input, output)
	for _, log := range audit.Topic(input) {
		commit := audit.Committed(group, input, log.Partition)
		if commit.Seq == 0 && audit.GroupUnread(group) {
			continue
		}
		for i, r := range log.Records {
			switch at := log.Position(r.Offset); {
			case r.Offset < log.Start || r.Offset >= commit.Offset:
			case r.Kind == model.Data && r.Class == "" && complete && len(all.of(at)) == 0:
				f.Add(fmt.Sprintf("%s (id %s) has no committed record in %s, and %s committed %d", at, r.ID, output, group, commit.Offset), log.Seq, commit.Seq)
			default:
				checkCopies(&log, &log.Records[i], all.of(at).sure(), &f)
			}
		}
		for _, d := range all {
			if d.sure && d.from.Partition == log.Partition && d.from.Offset >= max(commit.Offset, 0) {
				f.Add(fmt.Sprintf("%s (id %s) is in the output at %s, ahead of %s, which has %s", d.from, d.record.ID, d.place(), group, committed(commit)),
					d.log.Seq, commit.Seq)
			}
		}
	}
	return f
}

// checkCopies checks the output of a record below the committed offset.
func checkCopies(log *model.Log, r *model.Record, copies derivation, f *Findings) {
	at, accepted := log.Position(r.Offset), r.Kind == model.Data && r.Class == ""
	if !accepted && len(copies) > 0 {
		f.Add(fmt.Sprintf("%s became %s, and the input holds %s there", at, copies.places(), refused(r)), append(copies.seqs(), log.Seq)...)
	} else if len(copies) > 1 {
		f.Add(fmt.Sprintf("%s (id %s) has %d committed records: %s", at, r.ID, len(copies), copies.places()), append(copies.seqs(), log.Seq)...)
	}
	for _, d := range copies {
		if is := d.record; accepted && (is.ID != r.ID || is.Key != r.Key || is.Digest != r.Digest) {
			f.Add(fmt.Sprintf("%s (id %s) became %s with %s", at, r.ID, d.place(), difference(r, is)), log.Seq, d.log.Seq)
		}
	}
}

func committed(c model.GroupOffset) string {
	if c.Offset < 0 {
		return "no commit"
	}
	return fmt.Sprintf("committed %d", c.Offset)
}

func (d derivation) places() string { return strings.Join(list.Map(d, derived.place), ", ") }

func (d derivation) seqs() []int64 { return list.Map(d, func(x derived) int64 { return x.log.Seq }) }

// refused describes an input record that must not have output.
func refused(r *model.Record) string {
	if r.Kind == model.Data {
		return "a record that the contract rejects (" + r.Class + ")"
	}
	return standing(r)
}

func difference(was, is *model.Record) string {
	switch {
	case was.ID != is.ID:
		return "id " + is.ID
	case was.Key != is.Key:
		return fmt.Sprintf("key %q for %q", is.Key, was.Key)
	}
	return "other bytes"
}

// OrderPerPartition requires that output keeps the order of input. In each partition of output, the committed
// records that were made from one partition of input are in the same order, and none comes twice.
//
// World.Identify must return from which record each one was made, as for [ExactlyOnce]. Records without it are not
// judged. It concludes nothing about records that retention removed, and about the order between two partitions of
// output.
func OrderPerPartition(input, output string) Property {
	return Property{
		Name: "order-per-partition/" + output,
		Says: "The committed records of each partition of " + output + " that were made from one " +
			"partition of " + input + " are in the order of that partition, without duplicates.",
		Topics: []string{input, output},
		Check:  func(h *model.History) []Broken { return checkOrder(h, input, output) },
	}.withExamples("INPUT", input, "OUTPUT", output)
}

func checkOrder(h *model.History, input, output string) (f Findings) {
	for _, log := range model.Audit(h).Topic(output) {
		last := make(map[int32]*model.Record)
		for _, r := range list.Filter(slices.Collect(log.Committed()), func(r *model.Record) bool { return r.From.Topic == input }) {
			if before := last[r.From.Partition]; before != nil && r.From.Offset <= before.From.Offset {
				f.Add(fmt.Sprintf("%s comes from %s, after %s from %s", log.Position(r.Offset), r.From, log.Position(before.Offset), before.From), log.Seq)
			}
			last[r.From.Partition] = r
		}
	}
	return f
}

// derived is one record of an output topic that says which record of an input topic
// it was made from.
type derived struct {
	from   model.Position
	log    *model.Log
	record *model.Record
	sure   bool // committed, and still in the log
}

func (d derived) place() string { return d.log.Position(d.record.Offset).String() }

// derivation has the records of an output topic, sorted by origin.
type derivation []derived

// derive returns the records of output that were made from input, and whether these are all. Some are not sure:
// retention removed the record, so that only its Produce response shows it, or its transaction has not ended.
func derive(h *model.History, audit model.Audited, input, output string) (derivation, bool) {
	var all derivation
	for log, r := range recordsIn(audit, output) {
		if r.Kind == model.Data && r.From.Topic == input {
			all = append(all, derived{r.From, log, r, !log.IsOpen(r)})
		}
	}
	for a := range model.Appends(h, output) {
		log := audit.Log(output, a.Partition)
		if log != nil && a.Record.Offset < log.Start && a.Record.From.Topic == input {
			all = append(all, derived{from: a.Record.From, log: log, record: a.Record})
		}
	}
	slices.SortStableFunc(all, func(a, b derived) int { return comparePositions(a.from, b.from) })
	return all, len(audit.Topic(output)) > 0 && !audit.LogUnread(output)
}

// of returns the records that were made from the record at p.
func (d derivation) of(p model.Position) derivation {
	return equalRange(d, func(x derived) int { return comparePositions(x.from, p) })
}

// sure returns the records that are committed and still in the log.
func (d derivation) sure() derivation { return list.Filter(d, func(x derived) bool { return x.sure }) }

func comparePositions(a, b model.Position) int {
	return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition),
		cmp.Compare(a.Offset, b.Offset))
}

// equalRange returns the elements of a sorted list for which compare returns 0.
func equalRange[T any](sorted []T, compare func(T) int) []T {
	from := sort.Search(len(sorted), func(i int) bool { return compare(sorted[i]) >= 0 })
	return sorted[from:sort.Search(len(sorted), func(i int) bool { return compare(sorted[i]) > 0 })]
}
