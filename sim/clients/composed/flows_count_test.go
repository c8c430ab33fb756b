package composed

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// The count of a flow follows the manual: campaign.md, input.md, producers.md and pipelines.md.

// What can go wrong with an ID.
const (
	lost      = "lost"
	repeated  = "repeated"
	partial   = "partial"
	reordered = "reordered"
)

// harm is what has gone wrong with an ID, from end to end or in one program of a pipeline.
type harm struct{ what, id, program string }

// harms is a set.
type harms map[harm]bool

func (all harms) addIf(happened bool, h harm) {
	if happened {
		all[h] = true
	}
}

// event is a record or a request. It is accepted if it is committed, or if one of its tries got 2xx.
type event struct {
	order
	accepted bool
	tries    int
}

// events returns the input of a run.
func (f flow) events(out outcome) (all []event) {
	for _, topic := range f.programs[0].topics() {
		for _, log := range out.audit.Topic(topic) {
			for _, r := range log.Records { // a pipeline is judged at rest, whatever it commits
				accepted := len(f.programs) > 1 || r.Offset < out.audit.Committed(group, topic, log.Partition).Offset
				all = append(all, event{order: out.ledger.orders[r.Digest], accepted: accepted})
			}
		}
	}
	for n := range model.Notes(out.history, "ask", "answer") {
		o := out.ledger.orders[n.Record.Digest]
		if nth, of := n.Event.InSequence(); of > 1 {
			o.Step = f.steps[0][nth-1]
		}
		i := slices.IndexFunc(all, func(e event) bool { return e.order == o })
		if i < 0 {
			i, all = len(all), append(all, event{order: o})
		}
		if n.Event.Op == "ask" {
			all[i].tries++
		} else if strings.HasPrefix(n.Event.Note, "200") {
			all[i].accepted = true
		}
	}
	return all
}

// census has the rows of a flow after a run, by sink. Of a mirror, it has all versions in their order.
type census struct {
	flow
	rows  map[string][]row
	harms harms
	waits map[string]bool // the IDs with a record that is not committed. Their join is not due yet
}

func (f flow) count(out outcome) census {
	c, sinks := census{f, make(map[string][]row), make(harms), make(map[string]bool)}, f.whole().Sinks
	for _, s := range sinks {
		c.rows[s.Name] = out.ledger.rowsOf(stores[s.Store].holds(out, s.Name))
	}
	for _, e := range f.events(out) {
		c.waits[e.ID] = c.waits[e.ID] || !e.accepted
	}
	for _, e := range f.events(out) {
		c.endToEnd(e)
		for _, p := range f.programs {
			if p.Name != "" {
				c.inProgram(p, e)
			}
		}
		for _, s := range sinks {
			if stores[s.Store].mirror {
				c.inOrder(s, e, out.ledger.rowsOf(onServer(out, s.Name)))
			}
		}
	}
	return c
}

// has returns the entries of an event in a sink. An order without a step stands for all events with its ID.
func (c census) has(s sink, o order) (entries []string) {
	for _, r := range c.rows[s.Name] {
		if r.ID == o.ID && (o.Step == "" || s.Joined || r.Entry == o.Step) {
			entries = append(entries, r.Entry)
		}
	}
	return entries
}

func (c census) deadLetters(p program, o order) (n int) {
	for _, s := range p.Sinks {
		if s.Purpose == deadLetters {
			n += len(c.has(s, o))
		}
	}
	return n
}

// lacks reports whether a row is missing without an excuse. A dead letter excuses the rows of the record that it carries, in all
// programs. The result of a join is a row of both partners.
func (c census) lacks(p program, s sink, o order) bool {
	missing := !within(p.due(s, o), c.has(s, o))
	if s.Joined {
		o.Step = ""
	}
	return missing && c.deadLetters(c.whole(), o) == 0
}

// endToEnd counts one event in all sinks.
func (c census) endToEnd(e event) {
	var parked, some, notAll bool
	for _, p := range c.programs {
		dead := c.deadLetters(p, e.order)
		parked = parked || dead > 0 // a replay would pass this program and the later ones again
		c.harms.addIf(dead > 1, harm{what: repeated, id: e.ID})
		for _, s := range p.Sinks {
			if s.Purpose != results {
				continue
			}
			has, lacks := c.has(s, e.order), c.lacks(p, s, e.order)
			again := !within(has, p.due(s, e.order)) && !stores[s.Store].mirror || parked && len(has) > 0
			passedOn := slices.ContainsFunc(c.programs, func(next program) bool { return slices.Contains(next.Reads, s.Name) })
			c.harms.addIf(lacks && e.accepted && (!s.Joined || !c.waits[e.ID]), harm{what: lost, id: e.ID})
			hasOwnDeadLetterToo := dead > 0 && len(has) > 0
			c.harms.addIf(again && !passedOn || hasOwnDeadLetterToo, harm{what: repeated, id: e.ID})
			// A verdict says that "all or nothing" does not cover objects and web services.
			if s.Store == "topic" || strings.HasPrefix(s.Store, "SQL") || strings.HasPrefix(s.Store, "Redis") {
				some, notAll = some || len(has) > 0, notAll || lacks
			}
		}
	}
	c.harms.addIf(e.tries > 0 && !e.accepted && some && notAll, harm{what: partial, id: e.ID})
}

// inProgram judges a program of a pipeline by what it gets: each copy may have its rows, or a dead letter.
func (c census) inProgram(p program, e event) {
	copies, owed := 1, e.accepted
	if p.Reads != nil {
		copies = len(c.has(sink{Name: p.Reads[0]}, e.order))
		owed = copies > 0
	}
	left := copies - c.deadLetters(p, e.order)
	for _, s := range p.Sinks {
		if s.Purpose == results {
			c.harms.addIf(owed && c.lacks(p, s, e.order), harm{lost, e.ID, p.Name})
			c.harms.addIf(left < 0 || !within(c.has(s, e.order), slices.Repeat(p.due(s, e.order), left)), harm{repeated, e.ID, p.Name})
		}
	}
}

// inOrder finds a row that ends with the value of this event, because a later event came before its first write.
func (c census) inOrder(s sink, e event, final []row) {
	entity := order{ID: e.ID}
	if c.deadLetters(c.whole(), entity) > 0 || !slices.ContainsFunc(final, func(r row) bool { return r.ID == e.ID && r.Entry == e.Step }) {
		return
	}
	versions := c.has(s, entity)
	for strings.HasPrefix(s.Store, "SQL") && versions[0] == deleted { // it finds no row, so it is lost and overtakes nothing
		versions = versions[1:]
	}
	for _, before := range versions[:slices.Index(versions, e.Step)] {
		c.harms.addIf(slices.Index(allSteps, before) > slices.Index(allSteps, e.Step), harm{what: reordered, id: e.ID})
	}
}

// found lists the rows of an ID, for people.
func (c census) found(id string) (text string) {
	for _, s := range c.whole().Sinks {
		if id != "" {
			text += fmt.Sprintf("; %s has %v", s.Name, c.has(s, order{ID: id}))
		}
	}
	return text
}
