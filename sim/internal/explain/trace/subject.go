package trace

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// subject returns the record that shows a failure best, or nil.
func (c *Case) subject() (one *Record) {
	named := c.named()
	switch {
	case c.Is(props.KindBrokenTable):
		return c.ofBrokenFile()
	case c.Stuck():
		return c.stuckAt(cmp.Or(cmp.Or(named...), c.Run.inLastError()))
	case c.OfState():
		one, c.Row = c.suspect(named)
		return one
	case c.Is(props.KindStale, props.KindReordered) && len(named) > 0:
		c.Others = named[1:]
	}
	return cmp.Or(named...)
}

// inLastError returns the first record that the program has named when it last ended with an error, or nil.
func (r *Run) inLastError() *Record {
	exit := r.LastEvent(func(e *model.Event) bool { return e.Kind == model.Exit && e.Err != "" })
	if exit == nil {
		return nil
	}
	return r.at[cmp.Or(mentioned(exit.Err, r.recordNames())...)]
}

// stuckAt returns the record at which the program is stuck. named may be nil.
func (c *Case) stuckAt(named *Record) *Record {
	if named == nil {
		return c.firstStuck()
	}
	// The finding of a stuck group lists its unusual records, whichever of them is to blame.
	isUnusual := named.Class != "" || c.Run.rightlySkipped(named)
	if isUnusual && c.Run.Hop.Pipeline == nil {
		return c.firstStuck()
	}
	return named
}

// firstStuck returns the unfinished record that has met the first error, or else the first one without a write.
func (c *Case) firstStuck() *Record {
	left := only(c.Run.Records, (*Record).awaitsCommit)
	left = prefer(left, func(one *Record) bool { return !c.Run.rightlySkipped(one) })
	left = prefer(left, func(one *Record) bool { return one.Done() == nil || one.keepsFailing() })
	left = prefer(left, func(one *Record) bool { return c.NamesPartitionOf(one) && one.keepsFailing() })
	left = prefer(left, (*Record).failsWithoutFault)
	if failing := only(left, (*Record).keepsFailing); len(failing) > 0 {
		return slices.MinFunc(failing, func(a, b *Record) int { return cmp.Compare(a.Unresolved()[0].Seq, b.Unresolved()[0].Seq) })
	}
	delivered := only(left, func(one *Record) bool { return len(one.Steps) > 0 })
	unwritten := only(delivered, func(one *Record) bool { return len(one.Steps.In(Write)) == 0 })
	unusual := only(unwritten, func(one *Record) bool { return one.Class != "" })
	committedInVain := only(delivered, func(one *Record) bool { return len(one.Steps.In(Commit)) > 0 })
	for _, some := range [][]*Record{unusual, committedInVain, unwritten, delivered, left} {
		if len(some) > 0 {
			return prefer(some, c.NamesPartitionOf)[0]
		}
	}
	return nil
}

// awaitsCommit reports whether no commit has passed the record since its last delivery.
func (r *Record) awaitsCommit() bool {
	done := r.Steps.Where((*Step).Commits).Last()
	return done == nil || len(r.Steps.In(Delivery).After(done)) > 0
}

func (r *Record) keepsFailing() bool { return len(r.Unresolved()) > 0 }

// failsWithoutFault reports whether a server itself keeps refusing the record. A fault may only have led to that, at another record.
func (r *Record) failsWithoutFault() bool {
	const often = 3
	isRefusedByServer := func(s *Step) bool { return s.Outcome != model.NotDone && s.Refusal() != "" }
	return len(r.Unresolved().Where(isRefusedByServer)) >= often
}

// rightlySkipped reports whether a record is of an aborted transaction, and the program has left it out and written a later one.
func (r *Run) rightlySkipped(one *Record) bool {
	isLaterAndWritten := func(other *Record) bool {
		isLater := other.Topic == one.Topic && other.Partition == one.Partition && other.Offset > one.Offset
		return isLater && slices.ContainsFunc(other.Steps, (*Step).Effective)
	}
	isLeftOut := !slices.ContainsFunc(one.Steps, (*Step).Works)
	return isLeftOut && r.isUncommitted(one) && slices.ContainsFunc(r.Records, isLaterAndWritten)
}

// isUncommitted reports whether the log has the record at the end, but not for a reader of committed records.
func (r *Run) isUncommitted(one *Record) bool {
	log := r.Audit.Log(one.Topic, one.Partition)
	if log == nil || log.At(one.Offset) == nil {
		return false
	}
	return !slices.ContainsFunc(slices.Collect(log.Committed()), func(committed *model.Record) bool { return committed.Offset == one.Offset })
}

// Unresolved returns the steps of a record that have failed, and never succeed later. A chore is settled by any later write.
func (r *Record) Unresolved() Steps {
	settled, wrote := make(map[string]int64), int64(0)
	for _, s := range r.Steps {
		if s.Works() && !s.Failed() {
			if settled[s.Shape] = s.Seq; s.Role == Write {
				wrote = s.Seq
			}
		}
	}
	return r.Steps.Where(func(s *Step) bool {
		succeedsLater := s.Seq <= settled[s.Shape]
		isSettledChore := s.Role == Chore && s.Seq <= wrote
		return s.Failed() && !succeedsLater && !isSettledChore
	})
}

// suspect returns the record that has most likely made a value wrong, and its row that the failure names, or "".
func (c *Case) suspect(named []*Record) (best *Record, itsRow string) {
	most := 0
	for _, one := range c.Run.Records {
		if score, row := c.about(one).suspicion(slices.Contains(named, one)); score > most {
			best, most, itsRow = one, score, row
		}
	}
	return best, itsRow
}

// suspicion returns a number that grows with the signs that the record of the case has made a value wrong. It also returns its row.
func (c *Case) suspicion(isNamed bool) (score int, row string) {
	const shortKey = 2
	odd := slices.Concat(c.Missing(), c.Extra())
	row = c.rowIn(c.Steps)
	if c.Same {
		row = c.rowIn(slices.Concat(odd, c.Steps, c.Usual.Steps))
	}
	var (
		differsAtRow = c.rowIn(odd) != ""
		differs      = len(odd) > 0
		isRelated    = isNamed || row != "" || len(c.Key) > shortKey && c.NamesPlace(c.Key)
		lacksWrite   = len(c.Missing()) > 0
		hadTrouble   = len(c.Steps.In(Delivery)) != 1 || slices.ContainsFunc(c.Steps, (*Step).Failed)
	)
	// Each sign outweighs all later ones.
	for _, sign := range []bool{differsAtRow, differs, isRelated, lacksWrite, c.keepsFailing(), hadTrouble, isNamed} {
		score *= 2
		if sign {
			score++
		}
	}
	return score, row
}

// Holds returns the fields at a place when the run has ended. They are nil if nothing is there, or if they are not known.
func (r *Run) Holds(place string) (fields map[string]string) {
	last := r.LastEvent(func(e *model.Event) bool {
		isRow := e.Sink+" "+e.Place == place
		isObject := e.Op == "object" && model.ObjectStore+" "+e.Key == place
		return e.Kind == model.Observe && (isRow || isObject)
	})
	writesThere := func(s *Step) bool { return s.Effective() && slices.Contains(s.Places(), place) }
	if last == nil { // the place was not read at the end
		if write := r.Steps.Where(writesThere).Last(); write != nil {
			last = write.Event
		}
	}
	if last == nil || len(last.Rows) == 0 {
		return nil
	}
	return last.Rows[0].Fields
}
