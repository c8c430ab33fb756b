package explain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// has says what a record has, after the word "has": "no effect in topic invoices".
func has(run *baseline.Run, d *diff.Diff) string {
	switch {
	case d.Kind == diff.Lacks:
		return lacks(run, d)
	case d.Kind == diff.Partial && d.Sinks[0].Count(d.Record) > d.Sinks[0].Stage(d.Record.Accepted).Most:
		return fmt.Sprintf("an effect in %s and too few in %s", d.Having[0], d.Sinks[0])
	case d.Kind == diff.Partial:
		return fmt.Sprintf("an effect in %s and none in %s", d.Having[0], d.Sinks[0])
	case d.Kind == diff.Both && d.Sink.Guessed(baseline.DeadLetters):
		return fmt.Sprintf("a result in %s and a row in %s", d.Rows[0].Sink, d.Sink)
	case d.Kind == diff.Both && d.Sink.Role == baseline.DeadLetters:
		return fmt.Sprintf("a result in %s and a dead letter in %s", d.Rows[0].Sink, d.Sink)
	case d.Kind == diff.Both:
		return fmt.Sprintf("a result both in %s and in %s", d.Rows[0].Sink, d.Sink)
	case d.Kind == diff.Extra && len(d.Rows) <= d.May.Size:
		return "the same row twice in " + d.Sink.Name
	case d.Kind == diff.Extra && d.May.Size > 1:
		return fmt.Sprintf("%d effects in %s, not %d", len(d.Rows), d.Sink, d.May.Size)
	case d.Kind == diff.Extra:
		return fmt.Sprintf("%d effects in %s", len(d.Rows), d.Sink)
	case d.Kind == diff.Unchanged && d.Change.Deletes(*d.Change.Missing):
		return fmt.Sprintf("no effect in %s, where its row was not deleted", d.Sink)
	case d.Kind == diff.Unchanged:
		return fmt.Sprintf("no effect in %s, where %s never became %s", d.Sink, d.Change.Field, cmp.Or(d.Change.Missing.Value, "empty"))
	case d.Kind == diff.Deleted:
		return fmt.Sprintf("no effect in %s any more", d.Sink)
	case d.Kind == diff.Unmarked:
		return fmt.Sprintf("no row in %s, which may be only markers", d.Sink)
	case d.Kind == diff.SetAside:
		return "a result"
	case d.Kind == diff.Missing && (d.Has > 0 || d.Sink.MayBeLog):
		return fmt.Sprintf("%d of %s in %s", d.Must.Size-d.Missing, Plural(d.Must.Size, "row"), d.Sink)
	}
	return "no effect in " + d.Sink.Name
}

func lacks(run *baseline.Run, d *diff.Diff) string {
	sinks := d.Sinks
	if sinks == nil {
		sinks = run.StatedResultsOf(d.Record)
	}
	switch {
	case d.Removed != nil:
		return fmt.Sprintf("no effect in %s any more: %s was overwritten or removed", d.Removed.Sink, d.Removed.Place)
	case d.NoLetter:
		return "no effect in " + List(sinks) + ", and no dead letter of its own"
	case !d.Nothing:
		return has(run, d.First)
	case len(sinks) == 1, sinks != nil && d.Record.Rows != nil:
		return "no effect in " + List(sinks)
	}
	return "no effect anywhere"
}

// aboutDiff returns as data what [has] names. d may be nil.
func aboutDiff(run *baseline.Run, at model.Position, d *diff.Diff) About {
	about := About{Records: []model.Position{at}}
	names := func(sinks []*sink) []string { return list.Map(sinks, (*sink).String) }
	switch {
	case d == nil:
	case d.Kind == diff.Partial:
		about.Sinks = names([]*sink{d.Sinks[0], d.Having[0]})
	case d.Kind == diff.Both:
		about.Sinks = []string{d.Sink.Name, d.Rows[0].Sink}
	case d.Kind != diff.Lacks:
		about.Sinks = []string{d.Sink.Name}
	case d.Removed != nil:
		about.Sinks, about.Places = []string{d.Removed.Sink}, []string{d.Removed.Place}
	case !d.Nothing && !d.NoLetter:
		return aboutDiff(run, at, d.First)
	case d.Sinks == nil:
		about.Sinks = names(run.StatedResultsOf(d.Record))
	default:
		about.Sinks = names(d.Sinks)
	}
	return about
}

// Subject is what a sentence about a record names. For a lost entity that is one of its events, and for a sequence one of its requests.
type Subject struct {
	model.Position
	Overwritten int64  // Seq of the call that replaced or removed a row that it lacks, or 0
	Parked      string // see props.Fate

	seq      int64
	response *model.Event
	lacks    string
	about    About
}

// SubjectOf returns that of a record.
func SubjectOf(v *verdict) Subject {
	s := Subject{Position: v.Position, seq: v.Seq, response: v.Response}
	if s.about = aboutDiff(v.Run, v.Position, v.Lacks); v.Lacks == nil {
		return s
	}
	if s.lacks = has(v.Run, v.Lacks); v.Lacks.Removed != nil {
		s.Overwritten = v.Lacks.Removed.Until
	}
	switch {
	case v.Withheld != nil, !v.Lost && !v.Partial:
	case v.Run.Staged(v.Record):
		s.nameRequest(v)
	case len(v.Events) > 1:
		event, which := lackingEvent(v)
		if s.lacks += which; event != nil {
			s.Position, s.seq, s.about.Records[0] = event.Position, event.Seq, event.Position
		}
	}
	if state := v.Run.Parked(v.Record); v.Lost && state != "" && !v.Rejected() {
		if s.Parked = state; v.Run.Sink(state).Rows != nil { // its row only seems to be missing
			s.lacks = "no result"
		}
		s.lacks += ", and a row in " + state + ", although no server has refused it for good"
		s.about.Sinks = append(s.about.Sinks, state)
	}
	return s
}

// lackingEvent returns the first event of an entity whose effect is missing, or nil if that is not known. which follows "has no effect".
func lackingEvent(v *excuse.Verdict) (event *observe.Record, which string) {
	if len(v.Events) <= 1 {
		return nil, ""
	}
	first := v.FirstLackingEvent(v.Lacks.Sinks)
	if first == len(v.Events) {
		return nil, fmt.Sprintf(" (for all %d events of its entity)", first)
	}
	return v.Event(first), " " + whichEvent(v.Record, v.Event(first))
}

func whichEvent(entity, event *observe.Record) string {
	return fmt.Sprintf("(event %d of %d of its entity)", slices.Index(entity.Events, event)+1, len(entity.Events))
}

func (s *Subject) nameRequest(v *verdict) {
	nth := min(v.Accepted+1, len(v.Sequence))
	if v.Lost {
		nth = slices.Min(append(list.Map(v.Lacks.Sinks, func(k *sink) int { return k.FirstLacking(v.Record) }), v.Accepted))
		switch sinks := list.Filter(v.Lacks.Sinks, func(k *sink) bool { return k.FirstLacking(v.Record) == nth }); {
		case sinks == nil, s.Overwritten != 0:
		case list.Any(sinks, func(k *sink) bool { return k.Count(v.Record) > k.Stage(nth-1).Most }):
			s.lacks, s.about.Sinks = "too few effects in "+List(sinks), list.Map(sinks, (*sink).String)
		default:
			s.lacks, s.about.Sinks = "no effect in "+List(sinks), list.Map(sinks, (*sink).String)
		}
	}
	x := v.Sequence[max(nth, 1)-1]
	s.seq, s.response, s.lacks = x.Request.Seq, x.Response, fmt.Sprintf("%s for %s (%d of %d)", s.lacks, x.Request.Note, nth, len(v.Run.Stages))
}

// name returns "record orders/0@7" or "request 4700000007".
func (s Subject) name() string {
	if s.Topic == model.HTTPRequests {
		return s.String()
	}
	return "record " + s.String()
}

// Lost describes the lost records of a run.
func Lost(run *baseline.Run) []Finding { return append(lostWithIDs(run), lostAnonymous(run)...) }

// lostWithIDs makes one finding of the records that one commit has passed, and that lack the same.
func lostWithIDs(run *baseline.Run) []Finding {
	records := excuse.Records(run)
	lost, optional := list.Filter(records, func(v *verdict) bool { return v.Lost }), unlessOptional(records)
	switch {
	case lost == nil, run.Rest > 0 && run.Pipeline != nil:
		return list.Map(lost, func(v *verdict) Finding { return lostInPipeline(v, optional) })
	case run.Rest > 0 && run.Request != "":
		return list.Map(lost, request)
	}
	commits, groups, order := advancesIn(run), map[loss][]*verdict{}, []loss(nil)
	for _, v := range lost {
		l := lossOf(SubjectOf(v), run.GroupOf(v.Topic), commits)
		if groups[l] = append(groups[l], v); len(groups[l]) == 1 {
			order = append(order, l)
		}
	}
	return list.Map(order, func(l loss) Finding { return l.describe(run, groups[l], optional) })
}

// loss is what some lost records have in common.
type loss struct {
	partition, lacks string
	commit           *model.Event // the first that moved the group past them, to next. Nil: no commit is known
	next             int64
}

// advances has the commits of each partition and group that have gone further than all before them.
type advances map[groupPartition][]loss

type groupPartition struct {
	group, topic string
	partition    int32
}

func advancesIn(run *baseline.Run) advances {
	all := make(advances)
	for _, x := range model.Applied(model.Requests(run.History, model.OffsetCommit, model.TxnOffsetCommit)) {
		for _, p := range x.Request.Parts {
			if in := (groupPartition{x.Request.Group, p.Topic, p.Partition}); all[in] == nil || p.Offset > list.Last(all[in]).next {
				all[in] = append(all[in], loss{commit: x.Request, next: p.Offset})
			}
		}
	}
	return all
}

// lossOf finds the first commit past a record.
func lossOf(s Subject, group string, commits advances) (l loss) {
	own := commits[groupPartition{group, s.Topic, s.Partition}]
	if i, _ := slices.BinarySearchFunc(own, s.Offset+1, func(l loss, next int64) int { return cmp.Compare(l.next, next) }); i < len(own) {
		l = own[i]
	}
	l.partition, l.lacks = fmt.Sprintf("%s/%d", s.Topic, s.Partition), s.lacks
	return l
}

func (l loss) describe(run *baseline.Run, all []*verdict, optional *Correction) (f Finding) {
	var offsets []int64
	for _, s := range list.Map(all, SubjectOf) {
		offsets, f.Seqs = append(offsets, s.Offset), append(f.Seqs, s.seq, s.Overwritten)
	}
	// A flood can lose thousands of records. The first one stands for all.
	f.About = slices.MinFunc(list.Map(all, SubjectOf), func(a, b Subject) int { return cmp.Compare(a.Offset, b.Offset) }).about
	why, seq := l.whyDue(run, SubjectOf(all[0]).Position)
	verb, partner := map[bool]string{true: "has", false: "have"}[len(all) == 1], apart(run, all[0])
	if partner == "" {
		f.Unless = cmp.Or(unlessLost(all[0]), optional)
	}
	f.Witness, f.Seqs = fmt.Sprintf("%s%s %s %s. %s%s", l.partition, List(ranges(offsets)), verb, l.lacks, why, partner), append(f.Seqs, seq)
	return f
}

// whyDue says what shows that the program is done with a lost record.
func (l loss) whyDue(run *baseline.Run, at model.Position) (why string, seq int64) {
	switch {
	case run.Rest > 0:
		why, seq = lastRead(run, at)
		return why + fmt.Sprintf(". The output has rested for %v", run.Rest), seq
	case l.commit != nil:
		return fmt.Sprintf("%s committed offset %d at %s%s", l.commit.Proc, l.next, clock(l.commit.At), ending(run, l.commit)), l.commit.Seq
	}
	return "The committed offset of " + run.GroupOf(at.Topic) + " is higher", 0
}

// lastRead says which process last asked for a record and got it, and how it ended. A response may begin earlier, with a whole batch.
func lastRead(run *baseline.Run, at model.Position) (text string, seq int64) {
	beyond := func(p model.Part) bool {
		return p.Topic == at.Topic && p.Partition == at.Partition && p.Offset > at.Offset
	}
	for f := range run.Fetches {
		if e := f.Response; f.Position == at && !list.Any(f.Request.Parts, beyond) {
			text, seq = fmt.Sprintf("%s last read @%d at %s%s", e.Proc, at.Offset, clock(e.At), ending(run, e)), e.Seq
		}
	}
	return cmp.Or(text, fmt.Sprintf("No process read @%d", at.Offset)), seq
}

// apart says so if no replica has fetched both a record and its partner in a join. Otherwise it returns "". A program joins nothing if
// each sink that the record lacks gets rows before their partners come.
func apart(run *baseline.Run, v *verdict) string {
	sinks := run.Results
	if v.Lacks != nil && v.Lacks.Sinks != nil {
		sinks = v.Lacks.Sinks
	}
	if list.All(sinks, func(k *sink) bool { return k.Unjoined }) {
		return ""
	}
	for _, topic := range run.Joins {
		got := make(map[string][]string) // replicas by topic
		for f := range run.Fetches {
			if f.ID == v.ID {
				got[f.Topic] = append(got[f.Topic], f.Request.Proc)
			}
		}
		if own, other := got[v.Topic], got[topic]; own != nil && other != nil && len(list.Without(own, other)) == len(own) {
			return fmt.Sprintf(". Its partner in %s went to %s. A join within one process needs the same keys and the range "+
				"assignor, or one replica", topic, other[0])
		}
	}
	return ""
}

// Partial describes the failed requests that have only some of their rows.
func Partial(run *baseline.Run) []Finding {
	return list.Map(list.Filter(excuse.Records(run), func(v *verdict) bool { return v.Partial }), request)
}

func request(v *verdict) Finding {
	s := SubjectOf(v)
	last, did := v.Run.Event(s.seq), "did not answer"
	if s.response != nil && s.response.Note != "" {
		last, did = s.response, "answered "+s.response.Note+" at "+clock(s.response.At)
	}
	seqs := append(list.Map(slices.Concat(v.Results, v.Dead), func(r *row) int64 { return r.Since }), s.seq, last.Seq)
	return Finding{fmt.Sprintf("%s has %s, after %v of rest. %s %s%s", s, s.lacks, v.Run.Rest, last.Proc, did, ending(v.Run, last)), seqs, unlessLost(v), s.about}
}

// Repeated describes the records with too many rows.
func Repeated(run *baseline.Run) (all []Finding) {
	for _, v := range excuse.Records(run) {
		for _, d := range v.Repeats {
			all = append(all, repeat(v, d).unless(unlessKeyed(d)))
		}
	}
	return all
}

func repeat(v *verdict, d *diff.Diff) Finding {
	s, places := SubjectOf(v), slices.Compact(list.Map(d.Rows, func(r *row) string { return r.Place }))
	if len(places) == 1 && len(d.Rows) > 1 { // as for two calls in the same millisecond
		places[0] += ", each time"
	}
	if event := baseline.Carried(v.Record, d.Extra); d.Kind == diff.Both && len(v.Events) > 1 && event[0] != nil {
		s.Position, s.seq = event[0].Position, event[0].Seq
	}
	f := finding(append(list.Map(d.Rows, func(r *row) int64 { return r.Seq }), s.seq), "%s has %s: %s", s.name(), has(v.Run, d), List(places))
	f.About = aboutDiff(v.Run, s.Position, d)
	return f
}
