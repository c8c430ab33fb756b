package cause

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file show programs that do all the work, but compute a wrong offset to commit.

// lag is a partition whose records are all written, although its group stays behind.
type lag struct {
	// commit is the highest one that the program has tried. It has succeeded.
	commit *trace.Step
	// waiting are the records from its offset on, without those of aborted transactions.
	waiting []*trace.Record
	// gap says that a consumer gets no record at that offset.
	gap bool
}

// lagOf returns nil if a partition has no commit, if a record in it is not written, or if an error may explain its lag.
func lagOf(r *trace.Run, topic string, partition int32) *lag {
	log, l := r.Audit.Log(topic, partition), &lag{gap: true}
	for _, s := range r.Steps.In(trace.Commit) {
		if s.Part.Topic == topic && s.Part.Partition == partition && (l.commit == nil || s.Part.Offset >= l.commit.Part.Offset) {
			l.commit = s
		}
	}
	if log == nil || l.commit == nil || !l.commit.Commits() {
		return nil
	}
	visible := make(map[int64]bool)
	for one := range log.Committed() {
		visible[one.Offset] = true
	}
	for _, one := range r.Records {
		if one.Topic != topic || one.Partition != partition || one.Offset < l.commit.Part.Offset {
			continue
		}
		written := slices.ContainsFunc(one.Steps, (*trace.Step).Effective)
		if written != visible[one.Offset] || slices.ContainsFunc(one.Steps, (*trace.Step).Failed) {
			return nil
		}
		if written {
			l.waiting = append(l.waiting, one)
		}
	}
	l.gap = !visible[l.commit.Part.Offset]
	return l
}

func oneBehind(c *failure) *evidence {
	l := lagOf(c.Run, c.Topic, c.Partition)
	if l == nil || len(l.waiting) != 1 || l.gap {
		return nil
	}
	// A right commit names a record that is still to be written, or the end of the partition.
	for _, run := range append([]*trace.Run{c.Run}, c.Calm...) {
		for _, commit := range run.Steps.In(trace.Commit) {
			if writeAt(run, commit) == nil {
				return nil
			}
		}
	}
	return shownBy(trace.Steps{l.commit, writeAt(c.Run, l.commit)}, "After the record at offset %d is written, the program commits offset %[1]d. "+
		"Nothing is lost, but the group keeps a lag of 1, and gets that record again after each restart.", l.commit.Part.Offset)
}

// writeAt returns the last write that was finished before a commit, for the record whose own offset it commits, or nil.
func writeAt(r *trace.Run, commit *trace.Step) *trace.Step {
	at := model.Position{Topic: commit.Part.Topic, Partition: commit.Part.Partition, Offset: commit.Part.Offset}
	i := slices.IndexFunc(r.Records, func(one *trace.Record) bool { return one.Position == at })
	if i < 0 {
		return nil
	}
	return r.Records[i].Steps.Where(func(s *trace.Step) bool {
		inSameTransaction := commit.Op == model.TxnOffsetCommit && len(r.Steps.In(trace.Seal).Where(commit.With).After(commit).Before(s)) == 0
		return s.Effective() && (s.Ended() < commit.Seq || inSameTransaction)
	}).Last()
}

func waitsAtGap(c *failure) *evidence {
	l := lagOf(c.Run, c.Topic, c.Partition)
	if l == nil || len(l.waiting) == 0 || !l.gap {
		return nil
	}
	// A program that has stopped all commits has a lag in other places too.
	for _, one := range c.Run.Records {
		if one.Topic == c.Topic && one.Done() == nil && slices.ContainsFunc(one.Steps, (*trace.Step).Effective) {
			if other := lagOf(c.Run, one.Topic, one.Partition); other == nil || !other.gap {
				return nil
			}
		}
	}
	// A program that commits after a number of records may only wait for more.
	own := c.Run.Steps.Where(l.commit.With)
	since := own.After(own.Where((*trace.Step).Commits).Last()).Where((*trace.Step).Effective)
	if !commitsAfter(own, len(since)) && !slices.ContainsFunc(l.waiting, func(one *trace.Record) bool { return passedOver(own, one) }) {
		return nil
	}
	next := l.waiting[0]
	return shownBy(trace.Steps{l.commit, next.Steps.Where((*trace.Step).Effective).Last()},
		"The commits stop at offset %d, where a consumer gets no record. The program writes the next record, at offset %d, and never commits it.",
		l.commit.Part.Offset, next.Offset)
}

// passedOver reports whether a process has committed after the last write of a record.
func passedOver(own trace.Steps, one *trace.Record) bool {
	return slices.ContainsFunc(own.After(one.Steps.Where((*trace.Step).Effective).Last()), (*trace.Step).Commits)
}

// commitsAfter reports whether a process has once committed after at most so many writes since its commit before.
func commitsAfter(own trace.Steps, most int) bool {
	writes := 0
	for _, s := range own {
		switch {
		case s.Effective():
			writes++
		case s.Commits() && writes > 0 && writes <= most:
			return true
		case s.Commits():
			writes = 0
		}
	}
	return false
}
