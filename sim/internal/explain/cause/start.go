package cause

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file show programs that lose a record when a process starts.

func startsAtEnd(c *failure) *evidence {
	done, shows := c.Done(), c.Missing()
	if len(shows) == 0 && done == nil && c.Is(props.KindStuck) { // the killed process has written it, and no other one will commit it
		shows = c.Steps.In(trace.Delivery)
	}
	if len(shows) == 0 || done != nil && len(c.Steps.In(trace.Delivery).Where(done.With)) > 0 {
		return nil
	}
	if log := c.Run.Audit.Log(c.Topic, c.Partition); log == nil || log.Start > c.Offset { // retention may have removed the record
		return nil
	}
	listed := make(map[model.Incarnation]int64)     // the last offset that the broker has named
	uncommitted := make(map[model.Incarnation]bool) // it has learnt that, and has not fetched since
	for _, e := range c.Run.History.Events() {
		i := slices.IndexFunc(e.Parts, func(p model.Part) bool { return p.Topic == c.Topic && p.Partition == c.Partition })
		switch {
		case i < 0:
		case e.Kind == model.Reply && e.Op == "OffsetFetch":
			uncommitted[e.Incarnation()] = e.Parts[i].Offset < 0 && e.Err+e.Parts[i].Err == ""
		case e.Kind == model.Reply && e.Op == "ListOffsets":
			listed[e.Incarnation()] = e.Parts[i].Offset
		case e.Kind == model.Request && e.Op == "Fetch" && uncommitted[e.Incarnation()]:
			delete(uncommitted, e.Incarnation())
			mayKeepOwnOffsets := c.Run.Hop.Rest > 0 && e.Parts[i].Offset != listed[e.Incarnation()]
			if e.Parts[i].Offset > c.Offset && !mayKeepOwnOffsets {
				return shownBy(shows[:1], "The group has no committed offset yet. So %s begins at offset %d, behind this record.", e.Proc, e.Parts[i].Offset)
			}
		}
	}
	return nil
}

// unreadPartition finds a partition that a fault has added, and that no process has asked for while it went on reading others.
func unreadPartition(c *failure) *evidence {
	added := c.Run.Steps.Where((*trace.Step).AddsPartition).Last()
	fetch := func(of func(model.Part) bool) *model.Event {
		return c.Run.LastEvent(func(e *model.Event) bool {
			return e.Kind == model.Request && e.Op == "Fetch" && e.Proc != "" && slices.ContainsFunc(e.Parts, of)
		})
	}
	other := fetch(func(p model.Part) bool { return p.Topic == c.Topic })
	own := fetch(func(p model.Part) bool { return p.Topic == c.Topic && p.Partition == c.Partition })
	readsOthersLongAfter := added != nil && other != nil && other.At-added.At >= silence
	if own != nil || !readsOthersLongAfter {
		return nil
	}
	return shownBy(nil, "The topic has got partition %d. %v later, the program still fetches only from the others.",
		c.Partition, (other.At - added.At).Round(time.Second))
}

// wipe matches statements and commands that remove all data of a table or a database.
var wipe = regexp.MustCompile(`(?i)^(drop (table|schema) |truncate |flush(all|db)\b|delete from \S+$)`)

func wipesAtStart(c *failure) *evidence {
	for _, s := range c.Run.Steps.Where(func(s *trace.Step) bool { return s.Stored && s.Applied() && wipe.MatchString(s.Statement()) }) {
		write := c.Steps.In(trace.Write).Where(func(w *trace.Step) bool {
			table := w.Sink[strings.LastIndexAny(w.Sink, " .")+1:]
			isWiped := w.Server() == s.Server() && (w.Meets(s) || strings.Contains(strings.ToLower(s.Key), strings.ToLower(table)))
			return w.Applied() && c.Names(w) && isWiped
		}).Last()
		if write != nil && write.Seq < s.Seq && len(c.Run.Steps.Where(s.With).Before(s).In(trace.Delivery)) == 0 {
			return shownBy(trace.Steps{s}, "The record was stored. When %s starts, it runs: %s.", s.Proc, s.Statement())
		}
	}
	return nil
}
