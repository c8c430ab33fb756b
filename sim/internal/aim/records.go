package aim

import "slices"

// refuseEachRecord plans a refusal of the writes of each record in a run without faults. Other trials strike one request
// of a kind, and would miss an error that is ignored only for 3 values in 100.
func (p *Plan) refuseEachRecord(from *Trial, in *run) {
	recipe := slices.IndexFunc(recipes, func(r recipe) bool { return r.rejects() })
	if !p.Shard.Has(recipe) {
		return
	}
	for _, s := range in.steps {
		row := p.row(s.row)
		if row != nil && s.class == writes && s.stake >= withInput {
			a := aiming{from: from, run: in, row: row, turn: s.turn, rank: [2]int{errorPath, recipe}}
			p.plan(a, []*step{s})
		}
	}
}
