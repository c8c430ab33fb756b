package props

// A value that is the same with half of the input may not come from the input at all, as with a login. It may also be
// the one mail for each of 6 customers, who all have an order among the first 20. So it breaks no claim, and raises a question.

// findFixed notes such measures of a sink, if the runs agree on them.
func (s *study) findFixed(sink string, states []state) {
	if fixed := s.allAgreed(sink, states, s.ref.Sinks[sink].Fixed...); len(fixed) > 0 {
		if s.ref.Fixed == nil {
			s.ref.Fixed = map[string]state{}
		}
		s.ref.Fixed[sink] = fixed
	}
}

// askFixed asks about those that differ. The ledger must be one that compares.
func (l *ledger) askFixed(sink string) (all []Question) {
	if l.role(sink) != Results || l.unread(sink, false) != "" || positionName.MatchString(sink) || l.learnt(sink).Values && l.keyedByTime(sink) {
		return nil
	}
	for _, d := range l.otherState(sink, l.Reference.all.Fixed[sink]) {
		q := l.askDiffers(sink, d)
		q.About = append(q.About, KindValues)
		all = append(all, q)
	}
	return all
}
