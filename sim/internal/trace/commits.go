package trace

import "github.com/hopcheck/hopcheck/sim/support/offsets"

// readOvershoots marks the commits that are past the end of their log.
func (r *Run) readOvershoots() {
	byRequest := make(map[int64][]offsets.Overshoot)
	for _, o := range offsets.PastEnd(r.History) {
		byRequest[o.Request.Seq] = append(byRequest[o.Request.Seq], o)
	}
	for _, s := range r.Steps {
		for _, o := range byRequest[s.Seq] {
			if o.Topic == s.Part.Topic && o.Partition == s.Part.Partition {
				s.excess = o.Offset - o.End
			}
		}
	}
}

// PastEnd reports whether the step commits an offset past the end of the log, and where that was.
func (s *Step) PastEnd() (end int64, past bool) {
	if s.excess == 0 {
		return 0, false
	}
	return s.Part.Offset - s.excess, true
}
