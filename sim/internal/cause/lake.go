package cause

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// The causes and cures of this file are for objects, and for the tables of a data lake.

func deletesCommitted(c *trace.Case) *Finding {
	last := c.BrokenFile().Last()
	if last == nil || last.Meaning().Does != model.Removes {
		return nil
	}
	commit := c.Run.Steps.Where(last.With).Where((*trace.Step).CommitsTable).Before(last).Where((*trace.Step).Applied).Last()
	if commit != nil && commit.Failed() {
		return found(trace.Steps{last, commit}, "Version %d is stored, but the program gets an error for it, and deletes its %s.",
			commit.Lake.Version, last.Lake.File)
	}
	f := found(trace.Steps{last}, "The program deletes a %s that the last version of the table needs.", last.Lake.File)
	f.Cure = "Delete only files that are in no version, and that are older than the longest write or pause of any writer, such as a day."
	return f
}

func reusesFileName(c *trace.Case) *Finding {
	writes := c.BrokenFile()
	first, last := writes.First(), writes.Last()
	if first == last || last.Meaning().Does != model.Replaces || first.Digest == last.Digest {
		return nil
	}
	return found(trace.Steps{last, first}, "The program puts a new %s under the name of one that is committed.", last.Lake.File)
}

func overwritesCommit(c *trace.Case) *Finding {
	own := c.Steps.Where((*trace.Step).CommitsTable).Where((*trace.Step).Applied).Last()
	if !c.Is(props.KindLost) || own == nil || own.Lake.Entry != "" {
		return nil
	}
	other := c.Run.Steps.After(own).Where(func(s *trace.Step) bool {
		return s.Op == "put" && s.Key == own.Key && s.Digest != own.Digest && s.Applied()
	}).First()
	if other == nil {
		return nil
	}
	return found(trace.Steps{other, own}, "Version %d had the record. Then %s puts that entry of the log again, with other files.",
		own.Lake.Version, other.Proc)
}

func overwritesRows(c *trace.Case) *Finding {
	removal := c.Run.Steps.Where(func(s *trace.Step) bool { return s.CommitsTable() && c.Names(s) && s.RemovesRowOf(c.Record) }).Last()
	if !c.Is(props.KindLost) || removal == nil || len(c.Steps.Like(removal).After(removal)) > 0 {
		return nil
	}
	return found(trace.Steps{removal}, "The record was stored. Version %d removes its row.", removal.Lake.Version)
}

func newCheckpoint(c *trace.Case) *Finding {
	isOf := func(s *trace.Step, kind string) bool { return s.Lake != nil && strings.HasPrefix(s.Lake.Table, kind) }
	begins := c.Run.Steps.Where(func(s *trace.Step) bool {
		return isOf(s, "Spark checkpoint") && s.Meaning().Does == model.Replaces && path.Base(s.Key) == "metadata" && s.Applied()
	})
	again := begins.Last()
	if again == nil || !c.Is(props.KindLost) && !c.Is(props.KindDuplicate) {
		return nil
	}
	// A process with several queries may begin one late. Then it still reads the checkpoints of the others.
	old := begins.First()
	resumes := func(s *trace.Step) bool { return s.With(again) && isOf(s, old.Lake.Table) }
	if old.Proc != again.Proc || slices.ContainsFunc(c.Run.Steps, resumes) {
		return nil
	}
	return found(trace.Steps{again}, "After its restart, Spark does not know how far it has read, and numbers its batches from 0 again. "+
		"Its file sink skips a batch whose number it has.")
}

// coordinatorStartsAtEnd is for Iceberg's sink for Kafka Connect: see [model.IcebergControl].
func coordinatorStartsAtEnd(c *trace.Case) *Finding {
	topics, groups := model.IcebergControl(c.Run.History)
	put := c.Steps.Where((*trace.Step).PutsDataFile).Where((*trace.Step).Applied).Last()
	if !c.Is(props.KindLost) || topics == nil || put == nil {
		return nil
	}
	pastStart := func(p model.Part) bool { return slices.Contains(topics, p.Topic) && p.Offset > 0 }
	for _, e := range c.Run.History.Events() {
		restarted := e.Proc == put.Proc && e.Life > put.Life
		switch {
		case e.Op == "OffsetCommit" && slices.Contains(groups, e.Group):
			return nil
		case restarted && e.Kind == model.Reply && e.Op == "ListOffsets" && slices.ContainsFunc(e.Parts, pastStart):
			f := found(trace.Steps{put}, "The topic %s has the name of this data file, but the coordinator has no committed offset there yet. "+
				"After its restart, it begins at the end, and never commits the file.", topics[0])
			f.Cure = "Set iceberg.kafka.auto.offset.reset=earliest for the connector."
			return f
		}
	}
	return nil
}

// inNoVersion returns a sentence for a loss whose data file is stored, or "".
func (l *loss) inNoVersion() string {
	stored := func(s *trace.Step) bool { return s.PutsDataFile() && s.Applied() && s.Lake.Table == l.write.Lake.Table }
	if !l.write.CommitsTable() || !slices.ContainsFunc(l.Steps, stored) {
		return ""
	}
	return " The data file is stored, but no version of the table has it."
}

// againstSecondCommit returns the cure for a record that two commits add to a table.
func againstSecondCommit(again *trace.Step) string {
	if again.Lake.Offsets {
		return "The commits of the table store offsets, but these do not stop a repeat. Read them from the version on which the commit " +
			"builds, also when you try again, and skip the records up to them. Or merge by the ID of the record."
	}
	return "Keep the offsets in the table's commit (Delta: a transaction ID for each partition; Iceberg: a property of the snapshot), " +
		"and skip the records up to them before each try. Or merge by the ID of the record instead of appending."
}

// againstSecondObject returns the cure for a record that is in two objects, or twice in one.
func againstSecondObject(first, again *trace.Step) string {
	switch {
	case first.Key == again.Key:
		return "Keep the last offset of each partition in the object or in its metadata, and skip the records up to it."
	case sparkFile.MatchString(again.Key):
		return "Spark repeats a batch after a failure. Use its file sink instead of foreachBatch, or overwrite a folder that is named by " +
			"the ID of the batch."
	}
	return "Name an object only by topic, partition and first offset. A repeated batch can have another length, so put it with " +
		"If-None-Match: *. If the object exists, go on after its last record. Commit only offsets at which an object ends."
}

// sparkFile fits the name that Spark gives a data file: the number of its task, a UUID, and a counter.
var sparkFile = regexp.MustCompile(`/part-\d{5}-[-0-9a-f]{36}[-.]c\d{3}`)
