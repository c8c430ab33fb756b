package trace

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// lakeRole returns the role of a call to a table in the object store. A client makes dozens of them for each commit, so all but
// the data files and the commit are chores.
func lakeRole(call *model.Event) Role {
	if call.CommitsTable() || call.PutsDataFile() {
		return Write
	}
	return Chore
}

// lakeName returns such as "put a data file" or "commit version 3".
func (s *Step) lakeName() string {
	verb := strings.TrimPrefix(strings.TrimSuffix(s.Op, "if"), "catalog-")
	switch {
	case s.Lake.Commit:
		return fmt.Sprint("commit version ", s.Lake.Version, s.ofTable)
	case s.Lake.File == "":
		return verb + " in " + s.Lake.Table
	}
	return verb + " a " + s.Lake.File + s.ofTable
}

// nameTables lets each step name its table, if the run commits to several.
func (r *Run) nameTables() {
	commits := r.Steps.Where((*Step).CommitsTable)
	if !slices.ContainsFunc(commits, func(s *Step) bool { return s.Lake.Table != commits[0].Lake.Table }) {
		return
	}
	for _, s := range r.Steps {
		if s.Lake != nil {
			s.ofTable = " of " + model.LakeFolder(s.Lake.Table)
		}
	}
}

// onlyCopies reports whether a step has a record only because a merge or a compaction writes its file again.
func (h *hand) onlyCopies(s *Step, one *Record) bool {
	if s.Lake == nil || h.holds(one) || s.addsRowOf(one) {
		return false
	}
	return slices.ContainsFunc(one.Steps, func(earlier *Step) bool {
		return earlier.CommitsTable() && earlier.Lake.Table == s.Lake.Table && earlier.Effective()
	})
}

func (s *Step) addsRowOf(one *Record) bool {
	return slices.ContainsFunc(s.Changes, func(c *Change) bool { return c.Does != model.Removes && slices.Contains(c.ids(), one.ID) })
}

// RemovesRowOf reports whether a step has removed a row of a record for good.
func (s *Step) RemovesRowOf(one *Record) bool {
	return slices.ContainsFunc(s.Changes, func(c *Change) bool { return c.Does == model.Removes && slices.Contains(c.ids(), one.ID) })
}

// BrokenFile returns the steps that have written or deleted a file which breaks its table, if that explains the failure. A data
// file explains only the loss of its own records.
func (c *Case) BrokenFile() Steps {
	for i := range c.Run.History.Events() {
		broken := &c.Run.History.Events()[i]
		isNamed := slices.Contains(c.Broken.Seqs, broken.Seq)
		if broken.Op != model.BrokenTable || !isNamed && !c.namesSink(broken.Sink) {
			continue
		}
		writes := c.Run.Steps.Where(func(s *Step) bool {
			return s.Lake != nil && s.Key == broken.Key && s.Meaning().Does != model.Reads && s.Applied()
		})
		hidesRecord := func(s *Step) bool { return s.Lake.File != model.DataFile || s.Concerns(c.Record) }
		if isNamed || c.Is(props.KindLost) && slices.ContainsFunc(writes, hidesRecord) {
			return writes
		}
	}
	return nil
}

// ofBrokenFile returns a record of the file that breaks a table, or of the commit that follows that file. It may be nil.
func (c *Case) ofBrokenFile() *Record {
	put := c.BrokenFile().First()
	if put == nil {
		return nil
	}
	commit := cmp.Or(c.Run.Steps.Where(put.With).Where((*Step).CommitsTable).After(put).First(), put)
	return cmp.Or(slices.Concat(put.Records, commit.Records)...)
}
