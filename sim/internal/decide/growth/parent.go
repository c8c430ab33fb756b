package growth

import (
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/explain/branches"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Parent is what a search keeps of a run that has held. A worker sends it as JSON.
type Parent struct {
	// Schedule has only the faults that have struck, in that order.
	Schedule schedule.Schedule
	// Requests are those that a child may strike. The other fields have indexes into them.
	Requests []request
	// Later has the first ones after the last fault, for each kind. A later request has a higher index.
	Later [][]int
	Marks []mark
	// Repeat is set if the request that the last fault has struck comes again.
	Repeat *repeat

	rarest *feature // when it was learnt; it may be nil
}

// request is a [faultplan.Request] without its history.
type request struct {
	At, Response schedule.Point
	Restart      *schedule.Point `json:",omitempty"`
	// Faults is how many of the schedule come before it. StruckBy is the move that has struck it, or -1.
	Faults, StruckBy                                     int
	Commits, Reads, AcceptedBefore, AtShutdown, OfMember bool `json:",omitempty"`
}

// How many requests near a mark are kept, and how many of each kind after the last fault.
const nearMark, laterOfEachKind = 6, 6

// longestFault is that of a parent. Each of its children would take as long.
const longestFault = 10 * time.Minute

// canGrow reports whether a schedule is cheap enough for children, and names its faults by their requests.
func canGrow(s schedule.Schedule) bool {
	isUnfit := func(f schedule.Fault) bool { return f.At.ForRecord || f.Action.For > longestFault }
	return IsUsual(s.Input) && s.LateRequests == 0 && s.Midnight == 0 && !slices.ContainsFunc(s.Faults, isUnfit)
}

// IsUsual reports whether an input is for any schedule. Only the table has those that cost much, or whose failure is postponed.
func IsUsual(input string) bool {
	return slices.Contains([]string{"", schedule.Steady, schedule.Bursts, schedule.Backlog, schedule.Mixed}, input)
}

// Read returns what a search needs of a run that has held, or nil if it gets no children. reached may be nil.
func (o Options) Read(s schedule.Schedule, h *model.History, reached []branches.Sight) *Parent {
	if !canGrow(s) {
		return nil
	}
	r := reading{parent: &Parent{Schedule: s}, kept: make(map[int]int)}
	r.requests, r.strikes = o.Reader.Read(h)
	r.keepStruckFaults()
	r.keepLaterRequests()
	r.keepRepeat()
	ways := r.ways()
	for _, seen := range sightsIn(h, r.requests, reached) {
		m := seen.mark
		before := 0
		for before < len(r.strikes) && r.strikes[before].Note.Seq <= seen.after {
			before++
		}
		m.Near, m.Way, m.IsNew = r.near(seen), ways[before], before == len(r.strikes)
		r.parent.Marks = append(r.parent.Marks, m)
	}
	return r.parent
}

// reading makes a Parent from a run.
type reading struct {
	parent    *Parent
	requests  []faultplan.Request
	strikes   []schedule.Strike // one for each fault of the parent
	lastFault int64             // its Seq, or 0
	kept      map[int]int       // from an index into requests to one into Parent.Requests
}

// keepStruckFaults leaves one strike of each fault, although an outage has many.
func (r *reading) keepStruckFaults() {
	var faults []schedule.Fault
	r.strikes = slices.DeleteFunc(r.strikes, func(s schedule.Strike) bool {
		if slices.Contains(faults, s.Fault) || !slices.Contains(r.parent.Schedule.Faults, s.Fault) {
			return true
		}
		faults, r.lastFault = append(faults, s.Fault), s.Note.Seq
		return false
	})
	r.parent.Schedule.Faults = faults
}

// ways returns a value of mark.Way for each number of faults, from 0 to all.
func (r *reading) ways() []uint64 {
	ways, last := []uint64{0}, ""
	for i, s := range r.strikes {
		step := kindOf(s.Fault) + " at " + s.At.Op
		if at := slices.IndexFunc(r.requests, func(q faultplan.Request) bool { return schedule.PointOf(q.Event()) == s.At }); at >= 0 {
			step = kindOf(s.Fault) + " after " + r.requests[at].Kind()
		}
		if ways = append(ways, ways[i]); step != last {
			ways[i+1], last = hash(fmt.Sprint(ways[i], step)), step
		}
	}
	return ways
}

// keep returns the index of a request in the parent.
func (r *reading) keep(i int) int {
	if at, ok := r.kept[i]; ok {
		return at
	}
	from := r.requests[i]
	kept := request{
		Commits: from.Commits(), Reads: from.Reads(), AcceptedBefore: from.AcceptedBefore(), AtShutdown: from.AtShutdown(),
		OfMember: from.OfMember(), Restart: from.Restart(), StruckBy: -1,
	}
	kept.At, kept.Response = from.Points()
	for _, s := range r.strikes {
		if s.At == schedule.PointOf(from.Event()) {
			kept.StruckBy = moveOf(s.Fault)
			break // a child replaces that fault
		} else if s.Note.Seq < from.Event().Seq {
			kept.Faults++
		}
	}
	r.kept[i] = len(r.parent.Requests)
	r.parent.Requests = append(r.parent.Requests, kept)
	return r.kept[i]
}

// after returns the index of the first request after an event.
func (r *reading) after(seq int64) int {
	i, _ := slices.BinarySearchFunc(r.requests, seq+1, func(q faultplan.Request, seq int64) int { return int(q.Event().Seq - seq) })
	return i
}

// isStruckLast reports whether the last fault has struck a request.
func (r *reading) isStruckLast(q faultplan.Request) bool {
	return len(r.strikes) > 0 && r.strikes[len(r.strikes)-1].At == schedule.PointOf(q.Event())
}

func (r *reading) keepLaterRequests() {
	p := r.parent
	var kinds []string
	for i := r.after(r.lastFault); i < len(r.requests); i++ {
		if r.isStruckLast(r.requests[i]) {
			continue
		}
		k := slices.Index(kinds, r.requests[i].Kind())
		if k < 0 {
			k, kinds, p.Later = len(kinds), append(kinds, r.requests[i].Kind()), append(p.Later, nil)
		}
		if len(p.Later[k]) < laterOfEachKind {
			p.Later[k] = append(p.Later[k], r.keep(i))
		}
	}
}

// near returns the request before a sight, and then those of next. If there is none before it, the first one after it comes twice.
func (r *reading) near(seen sight) []int {
	next := r.next(seen)
	if len(next) == 0 {
		return nil
	}
	for i := r.after(seen.after) - 1; i >= 0; i-- {
		if r.requests[i].Event().Incarnation() == seen.by {
			return append([]int{r.keep(i)}, next...)
		}
	}
	return append(next[:1:1], next...)
}

// next returns the first request of each kind that the replica of a sight sends after it, and the first one of any other.
func (r *reading) next(seen sight) (next []int) {
	const lookAhead = 40
	var kinds []string
	from := r.after(seen.after)
	for i := from; i < min(from+lookAhead, len(r.requests)) && len(next) < nearMark-1; i++ {
		kind := r.requests[i].Kind()
		if r.requests[i].Event().Proc != seen.by.Proc {
			kind = ""
		}
		if !slices.Contains(kinds, kind) {
			kinds, next = append(kinds, kind), append(next, r.keep(i))
		}
	}
	return next
}
