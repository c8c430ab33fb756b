package props

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// NoAbortedVisible requires that readers get only committed records of output, in the order of their offsets.
// Readers are the processes whose name begins with proc. They need Process.Reader and the options Env.Kafka. Leave
// out those that read uncommitted data on purpose.
//
// A reader that goes back to an earlier offset without a restart, for example because it gets a partition back,
// breaks the order. The property does not check whether a reader got all records. It concludes nothing about
// records that retention removed.
func NoAbortedVisible(output string, proc string) Property {
	return Property{
		Name: "no-aborted-visible/" + output,
		Says: "No reader of " + output + " sees a record of a transaction that did not commit, " +
			"or a control record, and each reader sees a partition in the order of its offsets.",
		Topics: []string{output},
		Check:  func(h *model.History) []Broken { return checkVisible(h, output, proc) },
	}.withExamples("OUTPUT", output, "READER", cmp.Or(proc, "reader")+"/0")
}

func checkVisible(h *model.History, output, proc string) (f Findings) {
	type view struct {
		model.Incarnation
		partition int32
	}
	audit := model.Audit(h)
	last := make(map[view]model.Entry)
	for n := range model.Notes(h, "seen") {
		if n.Topic != output || !strings.HasPrefix(n.Event.Proc, proc) {
			continue
		}
		at := n.Position()
		by := view{n.Event.Incarnation(), n.Partition}
		if before, ok := last[by]; ok && n.Record.Offset <= before.Record.Offset {
			f.Add(fmt.Sprintf("%s saw %s after %s", by.Incarnation, at,
				before.Position()), before.Event.Seq, n.Event.Seq)
		}
		last[by] = n
		log := audit.Log(output, n.Partition)
		if log == nil {
			continue
		}
		r := log.At(n.Record.Offset)
		switch {
		case r == nil:
		case r.Kind != model.Data:
			f.Add(fmt.Sprintf("%s saw %s, which is %s",
				by.Incarnation, at, standing(r)), n.Event.Seq, log.Seq)
		case log.IsOpen(r):
			f.Add(fmt.Sprintf("%s saw %s, which is id %s of a transaction that never "+
				"ended", by.Incarnation, at, r.ID), n.Event.Seq, log.Seq)
		}
	}
	return f
}

// LSOProgress requires that no open transaction blocks consumers with read_committed for long. If the last stable
// offset (LSO) of a partition of output is below its end, it moves within bound. Use the transaction timeout and
// some seconds more as bound. Time is virtual in a simulation.
//
// The measured time can be too short, but not too long: the LSO is only known from fetches and from the end of the
// run.
func LSOProgress(output string, bound time.Duration) Property {
	return Property{
		Name: "lso-progress/" + output,
		Says: "Where the last stable offset of " + output + " is below the end it moves within " +
			bound.String() + ".",
		Topics: []string{output},
		Check:  func(h *model.History) []Broken { return checkStalls(h, output, bound) },
	}.withExamples("OUTPUT", output, "SOON", seconds(bound/2), "LATE", seconds(bound+2*time.Second))
}

// seconds is a time as histories print it.
func seconds(d time.Duration) string {
	return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) + "s"
}

// stall is a time in which the last stable offset stayed below the end and did not move. A response was true at some time after its
// request. So that no stall is measured too long, it lasts from the first response to the last request.
type stall struct {
	first, last *model.Event
	asked       time.Duration
	end         int64
}

func checkStalls(h *model.History, output string, bound time.Duration) (f Findings) {
	stalls, written := make(map[model.Position]stall), make(map[model.Position]*model.Event)
	for e := range events(h) {
		for _, p := range e.Parts {
			switch at, asked := (model.Position{Partition: p.Partition, Offset: p.Offset}), e.At; {
			case e.Err != "" || p.Err != "" || p.Topic != output:
			case e.Kind == model.Reply && e.Op == "Produce" && e.TxnID != "":
				written[at] = cmp.Or(written[at], e)
			case p.Stable < 0 || p.Stable >= p.End:
			case e.Kind == model.Reply && e.Op == "Fetch", e.Kind == model.Observe && e.Op == "log":
				if at.Offset = p.Stable; e.Of > 0 && e.Of < e.Seq {
					asked = h.Events()[e.Of-1].At
				}
				if s, ok := stalls[at]; !ok || asked > s.asked {
					stalls[at] = stall{cmp.Or(s.first, e), e, asked, p.End}
				}
			}
		}
	}
	for _, at := range slices.SortedFunc(maps.Keys(stalls), comparePositions) {
		s := stalls[at]
		if w := written[at]; w != nil && w.At < s.first.At {
			s.first = w
		}
		if lasted := s.asked - s.first.At; lasted > bound {
			f.Add(fmt.Sprintf("the last stable offset of %s/%d stood at %d for %s, below the end at %d", output, at.Partition, at.Offset, lasted, s.end),
				s.first.Seq, s.last.Seq)
		}
	}
	return f
}
