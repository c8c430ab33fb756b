package run

import (
	"context"
	"slices"

	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/serve"
)

// fill gives the stores what the run begins with.
func (r *run) fill() error {
	ctx, cancel := context.WithTimeout(context.Background(), auditTime)
	defer cancel()
	return r.stores().Fill(ctx, r.savers())
}

// keep returns what later runs begin with: what this run has left, if a database has kept its part, and else the same as this run.
func (r *run) keep() *engine.First {
	if !slices.ContainsFunc(r.services, hasKept) {
		return r.world.First
	}
	ctx, cancel := context.WithTimeout(context.Background(), auditTime)
	defer cancel()
	kept, err := r.stores().Keep(ctx, r.savers(), false)
	r.failed(err)
	return kept
}

func hasKept(in serve.Instance) bool {
	database, ok := in.(interface{ Kept() bool })
	return ok && database.Kept()
}

func (r *run) stores() engine.Audit {
	return engine.Audit{Client: r.admin, Store: r.world.Objects, First: r.world.First}
}

func (r *run) savers() []engine.Saver {
	all := make([]engine.Saver, len(r.services))
	for i, in := range r.services {
		all[i], _ = in.(engine.Saver)
	}
	return all
}
