package cause

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file are for objects, and for the tables of a data lake.

func deletesNeededFile(c *failure) *evidence {
	last := c.BrokenFile().Last()
	if last == nil || last.Meaning().Does != model.Removes {
		return nil
	}
	return shownBy(trace.Steps{last}, "The program deletes a %s that the last version of the table needs.", last.Lake.File)
}

func deletesFileAfterError(c *failure) *evidence {
	if deletesNeededFile(c) == nil {
		return nil
	}
	last := c.BrokenFile().Last()
	commit := c.Run.Steps.Where(last.With).Where((*trace.Step).CommitsTable).Before(last).Where((*trace.Step).Applied).Last()
	if commit == nil || !commit.Failed() {
		return nil
	}
	return shownBy(trace.Steps{last, commit}, "Version %d is stored, but the program gets an error for it, and deletes its %s.",
		commit.Lake.Version, last.Lake.File)
}

func reusesFileName(c *failure) *evidence {
	writes := c.BrokenFile()
	first, last := writes.First(), writes.Last()
	if first == last || last.Meaning().Does != model.Replaces || first.Digest == last.Digest {
		return nil
	}
	return shownBy(trace.Steps{last, first}, "The program puts a new %s under the name of one that is committed.", last.Lake.File)
}

func overwritesCommit(c *failure) *evidence {
	own := c.Steps.Where((*trace.Step).CommitsTable).Where((*trace.Step).Applied).Last()
	if own == nil || own.Lake.Entry != "" {
		return nil
	}
	other := c.Run.Steps.After(own).Where(func(s *trace.Step) bool {
		return s.Op == "put" && s.Key == own.Key && s.Digest != own.Digest && s.Applied()
	}).First()
	if other == nil {
		return nil
	}
	return shownBy(trace.Steps{other, own}, "Version %d had the record. Then %s puts that entry of the log again, with other files.",
		own.Lake.Version, other.Proc)
}

func overwritesRows(c *failure) *evidence {
	removal := c.Run.Steps.Where(func(s *trace.Step) bool { return s.CommitsTable() && c.Names(s) && s.RemovesRowOf(c.Record) }).Last()
	if removal == nil || len(c.Steps.Like(removal).After(removal)) > 0 {
		return nil
	}
	return shownBy(trace.Steps{removal}, "The record was stored. Version %d removes its row.", removal.Lake.Version)
}

func newCheckpoint(c *failure) *evidence {
	isOf := func(s *trace.Step, kind string) bool { return s.Lake != nil && strings.HasPrefix(s.Lake.Table, kind) }
	begins := c.Run.Steps.Where(func(s *trace.Step) bool {
		return isOf(s, "Spark checkpoint") && s.Meaning().Does == model.Replaces && path.Base(s.Key) == "metadata" && s.Applied()
	})
	again := begins.Last()
	if again == nil {
		return nil
	}
	// A process with several queries may begin one late. Then it still reads the checkpoints of the others.
	old := begins.First()
	resumes := func(s *trace.Step) bool { return s.With(again) && isOf(s, old.Lake.Table) }
	if old.Proc != again.Proc || slices.ContainsFunc(c.Run.Steps, resumes) {
		return nil
	}
	return shownBy(trace.Steps{again}, "After its restart, Spark does not know how far it has read, and numbers its batches from 0 again. "+
		"Its file sink skips a batch whose number it has.")
}

// coordinatorStartsAtEnd is for Iceberg's sink for Kafka Connect: see [model.IcebergControl].
func coordinatorStartsAtEnd(c *failure) *evidence {
	topics, groups := model.IcebergControl(c.Run.History)
	put := c.Steps.Where((*trace.Step).PutsDataFile).Where((*trace.Step).Applied).Last()
	if topics == nil || put == nil {
		return nil
	}
	pastStart := func(p model.Part) bool { return slices.Contains(topics, p.Topic) && p.Offset > 0 }
	for _, e := range c.Run.History.Events() {
		restarted := e.Proc == put.Proc && e.Life > put.Life
		switch {
		case e.CommitsOffsetsAtOnce() && slices.Contains(groups, e.Group):
			return nil
		case restarted && e.Kind == model.Reply && e.Op == "ListOffsets" && slices.ContainsFunc(e.Parts, pastStart):
			return shownBy(trace.Steps{put}, "The topic %s has the name of this data file, but the coordinator has no committed offset there yet. "+
				"After its restart, it begins at the end, and never commits the file.", topics[0])
		}
	}
	return nil
}

func dataFileInNoVersion(c *failure) *evidence {
	l := c.loss
	stored := func(s *trace.Step) bool { return s.PutsDataFile() && s.Applied() && s.Lake.Table == l.write.Lake.Table }
	if l == nil || !l.write.CommitsTable() || !slices.ContainsFunc(l.Steps, stored) {
		return nil
	}
	return shownBy(nil, "The data file is stored, but no version of the table has it.")
}

// sparkFile fits the name that Spark gives a data file: the number of its task, a UUID, and a counter.
var sparkFile = regexp.MustCompile(`/part-\d{5}-[-0-9a-f]{36}[-.]c\d{3}`)
