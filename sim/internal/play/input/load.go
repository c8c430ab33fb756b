package input

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

var errSeveralTopics = errors.New("there are samples for several topics: name the topic of each")

// Options say how [Load] reads samples.
type Options struct {
	// Topic is the first one whose records are judged. Default: that of the first samples that are no lookup.
	Topic string
	// Own says that the caller makes the records of that topic: see [Source.Complete].
	Own bool
	// Records is how many records a run has in each topic.
	Records int
	// Joined makes all further samples partners of the first topic, whatever their IDs.
	Joined bool
}

// Load reads the samples of a hop.
func Load(all []Samples, o Options) (*Source, error) {
	s := &Source{Topic: o.Topic}
	hasUnnamed := slices.ContainsFunc(all, func(s Samples) bool { return !s.Lookup && s.Topic == "" })
	if i := slices.IndexFunc(all, func(s Samples) bool { return !s.Lookup }); i >= 0 && o.Topic == "" && !o.Own && !hasUnnamed {
		s.Topic = all[i].Topic
	}
	streams := [][]Samples{all}
	if !o.Joined {
		streams = separate(all, s.Topic)
	}
	for i, samples := range streams {
		st := &stream{topic: s.Topic}
		if i > 0 {
			st.topic = samples[0].Topic
			s.Streams = append(s.Streams, st.topic)
		}
		if err := s.loadStream(st, samples, o.Own && i == 0, o.Records); err != nil {
			return nil, err
		}
		s.streams = append(s.streams, st)
	}
	return s, nil
}

func (s *Source) loadStream(st *stream, all []Samples, own bool, records int) (err error) {
	first := slices.IndexFunc(all, func(s Samples) bool { return !s.Lookup && (s.Topic == "" || s.Topic == st.topic) })
	var judged Samples
	if first >= 0 {
		judged = all[first]
	}
	judged.Topic = st.topic
	switch {
	case own && first >= 0:
		err = errors.New("both a function and samples make the records of the same topic")
	case judged.Entity != "":
		all, err = s.loadEntities(st, all)
	case slices.ContainsFunc(all, func(s Samples) bool { return s.Entity != "" }):
		err = errors.New("the samples of the first topic do not say to which entity they belong: name that field for them too")
	case own:
		st.judged = []template{{keyed: true}}
	default:
		if err = st.loadJudged(judged, records); first >= 0 {
			all = slices.Delete(slices.Clone(all), first, first+1)
		}
	}
	if err != nil {
		return err
	}
	for _, more := range all {
		if err := s.loadFurther(st, more); err != nil {
			return err
		}
	}
	for i := range st.judged {
		if t := &st.judged[i]; !t.keyed && len(st.related) > 0 {
			t.key = []byte(t.form) // stream processors join by the key
		} else if !t.keyed {
			t.key = []byte("key-" + countMark)
		}
	}
	s.choose(st, records)
	return nil
}

func (st *stream) loadJudged(from Samples, records int) (err error) {
	if from.File == "" {
		from.Value = cmp.Or(from.Value, DefaultValue)
	}
	st.judged, err = from.parse()
	st.judged = shortlist(st.judged, records)
	err = cmp.Or(err, admit(st.judged))
	for i := 0; err == nil && i < len(st.judged); i++ {
		st.judged[i], err = st.judged[i].identified(from.ID, "")
	}
	return err
}

func (s *Source) loadFurther(st *stream, from Samples) error {
	switch {
	case from.Topic == "":
		return errSeveralTopics
	case from.Topic == st.topic || slices.Contains(s.Further, from.Topic):
		return fmt.Errorf("topic %s has samples twice: put them into one file", from.Topic)
	}
	all, err := from.read()
	if err != nil {
		return err
	}
	s.Further = append(s.Further, from.Topic)
	r := related{topic: from.Topic, after: Lag}
	if from.Lookup {
		s.Lookups, r.after = append(s.Lookups, from.Topic), -Lag
	}
	if from.Lookup && from.ID == "" && all[0].value != nil && all[0].mark() == "" {
		for _, t := range all {
			if _, has := t.field("id"); has && !t.keyed {
				t.setKey("{.id}")
			}
			t.topic = from.Topic
			s.fixed = append(s.fixed, t)
		}
		return nil
	}
	r.partners, err = st.partnersAmong(all, from.ID)
	st.related = append(st.related, r)
	return err
}

// partnersAmong returns a sample for each judged one: the one that had the same ID, or else the next. It gets the ID in
// the same form, or the program could not join the two.
func (st *stream) partnersAmong(all []template, places string) (partners []template, err error) {
	byID := make(map[string]template)
	for _, t := range slices.Backward(all) {
		marked, err := t.identified(places, "")
		if err != nil {
			return nil, err
		}
		byID[marked.was] = t
	}
	for i, judged := range st.judged {
		t, same := byID[judged.was]
		if !same || judged.was == "" {
			t = all[i%len(all)]
		}
		if t, err = t.identified(places, judged.form); err != nil {
			return nil, err
		}
		partners = append(partners, t)
	}
	return partners, nil
}
