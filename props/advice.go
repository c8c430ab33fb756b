package props

import "slices"

// A statement can hide a bug as well as correct a guess. So a failure offers one only if it rests on that guess, and says
// what the test would no longer cover.

// Correction is the statement that corrects a guess.
type Correction struct {
	// If says when to make it: "the server drops repeated requests by a key". Uncovers says what is then no longer
	// checked. Both are empty in the answers to a [Question].
	If       string `json:"if"`
	Uncovers string `json:"uncovers,omitempty"`
	// Sink is the statement, unless it is Filters or Claims (see [Delivery]), or a rule.
	Sink    Sink     `json:"sink,omitzero"`
	Filters bool     `json:"filters,omitempty"`
	Claims  []string `json:"claims,omitempty"`
	// Rule is the name of a rule to add, and Query its SQL.
	Rule  string `json:"rule,omitempty"`
	Query string `json:"query,omitempty"`
}

// AnyField stands in the Key of a [Correction] if no field looks like an idempotency key.
const AnyField = "FIELD"

// unlessKeyed is for a request that a server has got twice. The server may know it by a field.
func (l *ledger) unlessKeyed(rows []*row) *Correction {
	sink := rows[0].Target
	if l.Reference == nil || rows[0].style != appended || rows[0].placed || rows[0].path == "" || l.statement(sink).Key != "" {
		return nil
	}
	// Any field with the ID is the same in both requests, so to propose that one would hide every duplicate.
	field, names := AnyField, fieldNames([]fields{rows[0].Fields})
	if i := slices.IndexFunc(names, func(name string) bool { return inner(name) && keyName.MatchString(name) }); i >= 0 {
		field = names[i]
	}
	return &Correction{
		If:       "the server drops a repeated request by an idempotency key in a field or a header",
		Uncovers: "requests that repeat the key", Sink: Sink{Name: sink, Key: field},
	}
}

// unlessParked is for a lost record with a row in a server or a table that is written only under faults.
func (l *ledger) unlessParked(r *row) *Correction {
	if l.Reference.all.Sinks[r.Target] != nil || l.statement(r.Target).Role != "" || reportName.MatchString(r.Target) {
		return nil
	}
	return &Correction{
		If: r.Target + " holds dead letters", Uncovers: "records with a row there", Sink: Sink{Name: r.Target, Role: DeadLetters},
	}
}

// unlessVarying is for a field that differs from the reference.
func (l *ledger) unlessVarying(sink, field string) *Correction {
	switch rows := l.bySink[sink]; {
	case !l.learnt(sink).IDs && len(rows) > 0 && rows[0].style == topic && rows[0].cell != "" && !l.statement(sink).Latest && !l.learnt(sink).Running:
		return &Correction{If: "only the last record of each key counts", Uncovers: "its earlier records", Sink: Sink{Name: sink, Latest: true}}
	case inner(field) && attemptName.MatchString(field):
		return &Correction{If: field + " may differ after a fault", Uncovers: "that field", Sink: Sink{Name: sink, Varying: []string{field}}}
	}
	return nil
}
