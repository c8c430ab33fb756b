package trace

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// Case is the record that a failure is about, beside a record that went well.
type Case struct {
	Broken props.Broken
	Run    *Run
	Calm   []*Run // runs without faults
	// Experiments are runs with other faults, which were made to tell two causes apart.
	Experiments []*Run
	*Record
	// Usual is the same record in a run without faults if Same is set, and otherwise another one. It has no steps if there
	// is none. UsualRun is its run.
	Usual    *Record
	UsualRun *Run
	Same     bool
	// Others are further records that the failure names, such as the one that this one has overtaken.
	Others []*Record
	// Row is the place whose values are wrong, as [Step.Places] has it, or "".
	Row string
}

// Open returns the case of a failure, or nil if that is about no record of a hop.
func Open(h *model.History, broken props.Broken, others ...*model.History) *Case {
	hop, ok := props.DeliveryIn(h)
	if !ok {
		return nil
	}
	c := &Case{Run: Of(h, hop)}
	for _, other := range others {
		if other == nil || other == h {
			continue
		}
		if run := Of(other, hop); run.Faulty {
			c.Experiments = append(c.Experiments, run)
		} else {
			c.Calm = append(c.Calm, run)
		}
	}
	c.SetBroken(broken)
	one := c.subject()
	if one == nil {
		return nil
	}
	return c.about(one)
}

// Is reports whether the broken property is of one of some kinds.
func (c *Case) Is(kinds ...props.Kind) bool { return slices.Contains(kinds, c.Broken.Kind()) }

// Stuck reports whether the failure is that the program does not finish.
func (c *Case) Stuck() bool { return c.Is(props.KindStuck, props.KindCrashLoop) }

// OfState reports whether the failure is about what a sink holds, which a loss or a duplicate may have caused.
func (c *Case) OfState() bool {
	return c.Is(props.KindTotals, props.KindValues, props.KindRule, props.KindLeft)
}

// about returns the case with a record as its subject.
func (c Case) about(one *Record) *Case {
	c.Record = one
	for _, calm := range c.Calm {
		if twin := calm.twinOf(one); twin != nil && c.wentWell(twin, calm) {
			c.Usual, c.UsualRun, c.Same = twin, calm, true
			return &c
		}
	}
	for _, run := range append(slices.Clone(c.Calm), c.Run) {
		if c.Usual, c.UsualRun = run.typical(one), run; c.Usual != nil {
			return &c
		}
	}
	c.Usual = new(Record)
	return &c
}

// wentWell reports whether the same record in another run is worth a comparison. A failure that needs no fault may be in
// that run too.
func (c *Case) wentWell(twin *Record, in *Run) bool {
	deliveries := twin.Steps.In(Delivery).Where(func(s *Step) bool {
		return s.Part.Topic == twin.Topic && s.begins() && (in.Hop.Pipeline == nil || s.With(twin.Steps[0]))
	})
	if len(deliveries) != 1 || in.Unfinished != nil && twin.Done() == nil {
		return false
	}
	return c.Run.Faulty || !c.Is(props.KindLost) || len(beyond(twin.Steps.Where((*Step).Effective), c.Steps.Where((*Step).Effective))) > 0
}

// twinOf returns the record with the data of one of another run, or nil. Its ID may differ.
func (r *Run) twinOf(one *Record) *Record {
	same := func(other *Record) bool { return other.Digest == one.Digest && other.Key == one.Key }
	if other := cmp.Or(r.byID[one.ID], r.at[one.Position]); other != nil && same(other) {
		return other
	}
	if n := slices.Index(one.Entity, one); n >= 0 { // its offset depends on the pace
		if i := slices.IndexFunc(r.Records, func(other *Record) bool { return slices.Index(other.Entity, other) == n && same(other) }); i >= 0 {
			return r.Records[i]
		}
	}
	if other := r.at[one.Position]; other != nil && one.Fields != nil && maps.Equal(other.Fields, one.Fields) {
		return other
	}
	return nil
}

// typical returns a record that was processed without trouble and in the most frequent way, or nil.
func (r *Run) typical(not *Record) (best *Record) {
	times, most := make(map[string]int), 0
	for _, one := range r.Records {
		from := slices.Index(one.Steps, one.Steps.In(Delivery).Where((*Step).begins).Last()) // it may have been fetched before, and not begun
		if r.Hop.Pipeline != nil && !r.Faulty {                                              // each program gets it
			from = min(from, 0)
		}
		if one == not || one.Class != not.Class || slices.Index(one.Entity, one) != slices.Index(not.Entity, not) ||
			from < 0 || len(one.Steps[:from].In(Delivery)) < from || slices.ContainsFunc(one.Steps, (*Step).Failed) {
			continue
		}
		var way strings.Builder
		for _, s := range one.Steps.Where((*Step).Effective) {
			way.WriteString(s.Shape + "\n")
		}
		if times[way.String()]++; way.Len() > 0 && times[way.String()] > most {
			best, most = one, times[way.String()]
		}
	}
	return best
}

// Missing returns the writes of the usual record that this one lacks. If there is no usual record, it returns the own
// writes that have never had an effect. For a loss, those to a sink that it names come first.
func (c *Case) Missing() Steps {
	has := c.Steps.Where((*Step).Effective)
	missing := beyond(c.Usual.Steps.Where((*Step).Effective), has)
	if len(missing) == 0 {
		missing = c.Steps.In(Write).Where(func(s *Step) bool {
			return s.Failed() && !slices.ContainsFunc(c.Steps.Like(s), func(again *Step) bool {
				isRetry := s.Stored || again.data() == s.data() || len(c.Usual.Steps.Like(s)) == 1 && again.Seq > s.Seq
				return again.Effective() && isRetry
			})
		})
	}
	// A write without an ID may be one for a whole poll, such as a note of progress.
	sure := missing.Where(func(s *Step) bool { return s.Named || c.Names(s) })
	if c.Is(props.KindLost) || len(sure) == 0 && (c.Row != "" || c.Is(props.KindTotals)) {
		return c.namedFirst(sure)
	}
	return missing
}

// data names what a write sends.
func (s *Step) data() string {
	if s.Lake != nil { // each try has new names and times
		return ""
	}
	if s.Part == nil || len(s.Part.Records) == 0 {
		return s.Digest
	}
	return s.Part.Records[0].Digest
}

// Extra returns the writes that this record has more often than the usual one, and more than once.
func (c *Case) Extra() Steps {
	has := c.Steps.Where((*Step).Effective)
	return c.namedFirst(beyond(has, c.Usual.Steps.Where((*Step).Effective)).Where(func(s *Step) bool { return has.Like(s)[0] != s }))
}

// beyond returns the steps that are left if each of the others takes the first one of its shape away.
func beyond(all, others Steps) Steps {
	left := make(map[string]int)
	for _, s := range others {
		left[s.Shape]++
	}
	return all.Where(func(s *Step) bool {
		left[s.Shape]--
		return left[s.Shape] < 0
	})
}

func (c *Case) namedFirst(all Steps) Steps {
	return append(all.Where(c.Names), all.Where(func(s *Step) bool { return !c.Names(s) })...)
}

// Upsets returns what happened to the process of a step, after it.
func (c *Case) Upsets(s *Step) Steps { return c.Run.Steps.In(Upset).Where(s.With).After(s) }

// Rivals returns the writes of other records to the places of a step.
func (c *Case) Rivals(s *Step) Steps {
	return c.Run.Steps.Where(func(other *Step) bool { return other.Effective() && !other.Concerns(c.Record) && other.Meets(s) })
}

// Repeats reports whether two steps are tries of the same thing.
func (s *Step) Repeats(other *Step) bool { return s.Shape == other.Shape && s.data() == other.data() }
