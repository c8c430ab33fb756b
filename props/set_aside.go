package props

import "slices"

// A sink with a name such as "parked" does not get the role of dead letters if it is a server, or if runs without faults
// write to it. It may have them all the same.

// setAside returns such a sink in which a record has a row, and has none without faults. Otherwise it returns "".
func (j judge) setAside(s *source) string {
	want, _ := j.expected(s)
	i := slices.IndexFunc(s.rows, func(r *row) bool {
		unexpected := j.guessed(r.Target, Ignored) && !j.learnt(r.Target).Markers ||
			j.role(r.Target) == Results && !j.statement(r.Target).results() && want.Rows != nil && want.Rows[r.Target] == nil
		return unexpected && !r.Replaced && failuresName.MatchString(r.Target)
	})
	if i < 0 {
		return ""
	}
	return s.rows[i].Target
}

// askIfSetAside asks if a dead letter in such a sink would excuse the loss of a record, or repeat its result.
func (j judge) askIfSetAside(f *Fate, s *source) {
	sink := j.setAside(s)
	if sink == "" || s.failed() {
		return
	}
	question := func(about Kind, has string) Question {
		q := askDeadLetters(about, f.seen("%s, and a row in %s", has, sink), sink)
		if j.role(sink) == Results {
			q.No = stating(Results, j.resultSinks...)
		}
		return q
	}
	if f.Lost {
		q := question(KindLost, f.lacks)
		f.Lost, q.Fails = false, q.About
		f.ask(q)
	}
	if slices.ContainsFunc(j.rowsAs(s, Results), func(r *row) bool { return r.Target != sink }) {
		f.ask(question(KindDuplicate, "a result"))
	}
}
