package faultplan

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/situation"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// planStart adds a row for each server that a program uses at its start, in a run without faults. A worker that fails there is often
// never started again, while its process lives on.
func (p *Plan) planStart(from *Trial, in *run) {
	skipsOld := p.maySkipOldRecords(in)
	for _, s := range p.firstContacts(in) {
		at := target{s, p, in}
		for i := range recipes {
			r := &recipes[i]
			if r.of != starts || !p.Shard.Has(i) || r.fits != nil && !r.fits(at) {
				continue
			}
			g := goal{recipe: r, from: from, rank: [2]int{errorPath, i}}
			if !skipsOld {
				p.addStartTrials(g, at, nil)
			}
			switch kill := at.restart(); {
			case kill == nil && skipsOld && at.faults(r, false) != nil:
				p.untriedAtStart = "the first start must not be late, and a restart needs a crash"
			case kill != nil && (skipsOld || !p.RealTime):
				p.addStartTrials(g, at, kill)
			}
		}
	}
	if servers := sqlServers(in.events); len(servers) > 1 && p.untriedAtStart == "" {
		p.untriedAtStart = "of " + strings.Join(servers, " and ") + ", a program meets only its first one down"
	}
}

// sqlServers returns the kinds of SQL server that a run has connected to. A schedule cannot tell their connections apart.
func sqlServers(events []model.Event) (all []string) {
	for i := range events {
		e := &events[i]
		if e.Kind == model.Call && e.Op == model.SQL+"connect" && !slices.Contains(all, e.ConnectsTo()) {
			all = append(all, e.ConnectsTo())
		}
	}
	return all
}

// addStartTrials plans a goal at the first start, or at the one after a kill.
func (p *Plan) addStartTrials(g goal, at target, kill *schedule.Fault) {
	for _, g.long = range p.lengthsOf(g.recipe) {
		if g.faults = at.faults(g.recipe, g.long); g.faults == nil {
			return
		}
		if kill != nil {
			g.faults[0].At.Life++
			g.faults = []schedule.Fault{*kill, g.faults[0]}
		}
		if g.row = p.row(at.row); g.row == nil {
			g.row = p.addRow(at.step, 0)
		}
		if t := p.trialFor(g); t != nil {
			p.enqueue(t)
		}
	}
}

// firstContacts returns the first request of each program to each server, unless a record has caused it. A connection counts even
// then: in real time, chance decides whether a thread connects before the first record comes.
func (p *Plan) firstContacts(in *run) (all []*step) {
	known, processes := make(map[string]bool), make(map[string]*situation.Process)
	hasInput := make(map[string]bool)
	for i := range in.events {
		e := &in.events[i]
		if e.Life != 1 || !slices.Contains(p.Procs, e.Proc) {
			continue
		}
		if processes[e.Proc] == nil {
			processes[e.Proc] = situation.NewProcess()
		}
		hasInput[e.Proc] = hasInput[e.Proc] || len(situation.IDs(e)) > 0
		if e.Kind != model.Request && e.Kind != model.Call {
			continue
		}
		kind := p.prefix(e.Proc) + serverName(e)
		s := &step{Event: e, kind: kind, path: atStart, row: kind + atStart, class: starts}
		s.situation = processes[e.Proc].Sends(e, []string{kind})[0]
		setsUp := !hasInput[e.Proc] || schedule.Frequent(e.Op)
		if !known[kind] && setsUp && s.situation.Has(atStart) && len(situation.Names(e)) > 0 {
			all = append(all, s)
		}
		known[kind] = true
	}
	return all
}

// serverName is serverOf for people.
func serverName(e *model.Event) string {
	databases := map[string]string{model.SQL: "database", model.Redis: "Redis", model.Mongo: "MongoDB"}
	return model.Printable(cmp.Or(databases[model.DatabaseOf(e.Op)], serverOf(e), "server"))
}

// maySkipOldRecords reports whether a program may rightly skip the records from before its first start, as a new group with
// auto.offset.reset=latest does. A fault must not delay that start. In real time, the input of any new group waits for it.
func (p *Plan) maySkipOldRecords(in *run) bool {
	const latest = -1 // as the timestamp of ListOffsets
	asksForEnd, readsOffsets := false, false
	for i := range in.events {
		if e := &in.events[i]; e.Kind == model.Request && slices.Contains(p.Procs, e.Proc) {
			readsOffsets = readsOffsets || e.Op == "OffsetFetch"
			asksForEnd = asksForEnd || e.Op == "ListOffsets" && slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Offset == latest })
		}
	}
	if p.newGroup {
		return asksForEnd || p.RealTime
	}
	return asksForEnd && !readsOffsets
}

// restart returns a fault that makes all replicas of the program start again, with work left to do. It returns nil if there is none.
func (t target) restart() *schedule.Fault {
	work := slices.DeleteFunc(slices.Clone(t.steps), func(s *step) bool {
		return s.class == reads || s.stake < withInput || s.Life != 1 || program(s.Proc) != program(t.Proc)
	})
	if len(work) == 0 {
		return nil
	}
	at := work[len(work)/2]
	if t.plan.RealTime { // only the first requests are alike in each run
		at = work[0]
	}
	f := schedule.Fault{Verb: "crash", At: schedule.PointOf(at.Event), Action: schedule.Action{Do: schedule.Kill}}
	if len(t.plan.replicas(t.Proc)) > 1 && !t.plan.RealTime { // there, each replica gets the fault
		f.Verb, f.Action = "downtime", schedule.Action{Do: schedule.Downtime, For: time.Second}
	}
	if !t.plan.Allows(f) {
		return nil
	}
	return &f
}

// atKafka reports whether the request goes to a broker.
func (t target) atKafka() bool { return t.Kind == model.Request }

// hasOwnErrors reports whether a server that is down answers with an error, as a load balancer or a fake does.
func (t target) hasOwnErrors() bool { return t.Op == model.HTTP || t.Kind == model.Call && !t.dials() }
