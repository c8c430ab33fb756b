package faultplan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// point returns the place of a fault at the request. If other requests with its operation could take its number in the next run,
// the point counts only those that are like it.
func (t target) point() schedule.Point {
	if t.path == atStart {
		at := schedule.PointOf(t.Event)
		if kind, ok := t.pattern(); ok {
			at.Among, at.Nth = kind+atStart, 1
		}
		return at
	}
	if t.class == restores {
		return t.delivery()
	}
	if ofSuccessor(t.path) {
		return t.successorPoint()
	}
	plain, struck := t.struckPoint(func(f schedule.Fault) bool { return f.Action.For == 0 })
	if struck {
		return plain
	}
	label, ordinary := t.label(), !t.awaited && !t.plan.row(t.row).handler
	if label == "" && ordinary && !t.rivals(func(s *step) bool { return s.kind != t.kind }) {
		return plain
	}
	if kind, ok := t.pattern(); ok {
		return t.pointAmong(t.step, t.forItsTopic(kind)+label)
	}
	return plain
}

// struckPoint returns the point of such a fault that has struck the request, as SIGTERM may have. Otherwise it returns the plain one.
func (t target) struckPoint(such func(schedule.Fault) bool) (at schedule.Point, struck bool) {
	at = schedule.PointOf(t.Event)
	for _, s := range t.strikes {
		if s.At == at && such(s.Fault) {
			return s.Fault.At, true
		}
	}
	return at, false
}

// pattern returns the kind of the request, and whether a schedule can name it.
func (t target) pattern() (kind string, ok bool) {
	const longest = schedule.MaxLine / 4
	kind = strings.ReplaceAll(t.plan.namer.patterns(t.Event)[t.part], ";", "*") // recipes have semicolons between their lines
	return kind, t.is(kind) && len(kind) <= longest && kind == model.Printable(kind)
}

// forItsTopic narrows a pattern to the topic of the request, if that is one of several streams.
func (s *step) forItsTopic(pattern string) string {
	if s.topic == "" {
		return pattern
	}
	return pattern + situation.ForTopic + s.topic
}

// label returns what sets the request apart from others of its kind, or "".
func (t target) label() string {
	switch turn := situation.Turns[t.situation.Turn]; {
	case t.Op == situation.Rewind:
		return afterError
	case t.path != "" || t.situation.ID == "" || len(t.strikes) > 0: // a fault repeats records, and so changes their turns
		return t.path
	case t.rivals(func(s *step) bool { return s.kind == t.kind && !s.situation.Has(turn) }):
		return turn
	}
	return ""
}

// rivals reports whether the program has such a request with the same operation.
func (t target) rivals(such func(*step) bool) bool {
	return slices.ContainsFunc(t.steps, func(s *step) bool { return s.Op == t.Op && such(s) && program(s.Proc) == program(t.Proc) })
}

// is reports whether the request is among those that a point counts.
func (s *step) is(among string) bool {
	kind, label := situation.Cut(among)
	return s.situation.Has(label) && s.situation.IsFor(kind) && situation.Fits(kind, situation.Names(s.Event)[s.part])
}

// pointAmong returns the point of a request among some others, or among all if that is "".
func (r *run) pointAmong(s *step, among string) schedule.Point {
	at := schedule.PointOf(s.Event)
	if among == "" {
		return at
	}
	at.Among, at.Nth = among, 0
	for _, other := range r.steps {
		if other.Op == s.Op && other.Nth <= s.Nth && other.Incarnation() == s.Incarnation() && other.is(among) &&
			!(strings.HasSuffix(among, atShutdown) && r.stoppedAt(other)) {
			at.Nth++
		}
	}
	return at
}

// stoppedAt reports whether SIGTERM has come at a request. The history has it after the signal, but it was counted before.
func (r *run) stoppedAt(s *step) bool {
	return slices.ContainsFunc(r.strikes, func(k schedule.Strike) bool {
		return k.Fault.Action == schedule.Action{Do: schedule.Stop} && k.At == schedule.PointOf(s.Event)
	})
}

// answer returns the place of a fault at the response.
func (t target) answer() (schedule.Point, bool) {
	response := t.response()
	if response == nil {
		return schedule.Point{}, false
	}
	at := t.point()
	if at.Kind = response.Kind; at.Among == "" {
		at.Nth = response.Nth
	}
	return at, true
}

// delivery returns the place of a fault at the Fetch that has caused the request.
func (t target) delivery() schedule.Point {
	at := schedule.PointOf(t.cause)
	at.Among, at.Nth = situation.Deliveries, 0
	for i := range t.events[:t.cause.Seq] {
		if e := &t.events[i]; e.Delivers() && e.Incarnation() == t.Incarnation() {
			at.Nth++
		}
	}
	return at
}

// eventAt returns the words of a schedule for the event of a point.
func eventAt(at schedule.Point) string {
	return strings.TrimPrefix(at.String(), fmt.Sprintf("%s life %d ", at.Proc, at.Life))
}

// response returns the response to the request, or nil if none has come.
func (t target) response() *model.Event {
	return t.next(t.Event, func(e *model.Event) bool { return e.Of == t.Seq })
}
