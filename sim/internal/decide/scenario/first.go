package scenario

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
)

// "First" data is what exists before the programs of a run start. World.First has topics and objects. Hop.FirstRows is a file of
// rows, such as an INSERT with the mark {id}, which a database gets once for each ID of the input.

// AllTopics returns the topics that exist when a run begins: those of Topics, and then the others of First. If both have a topic,
// it has the partitions and settings of First.
func (w World) AllTopics() []engine.Topic {
	all := slices.Clone(w.Topics)
	for _, first := range cmp.Or(w.First, new(engine.First)).Topics {
		t := engine.Topic{Name: first.Name, Partitions: int32(len(first.Partitions)), Configs: first.Configs}
		if i := slices.IndexFunc(all, func(stated engine.Topic) bool { return stated.Name == t.Name }); i >= 0 {
			all[i] = t
		} else {
			all = append(all, t)
		}
	}
	return all
}

// FirstRows returns the file of Hop.FirstRows for some input. It returns nil if there is no file or no ID. A simulation calls it by
// itself.
func (w World) FirstRows(all []engine.Input) *serve.FirstRows {
	if w.Hop.FirstRows == nil {
		return nil
	}
	file := *w.Hop.FirstRows
	if file.Each = w.fillsFor(all); file.Each == nil {
		return nil
	}
	return &file
}

// FirstFor returns First for some input: in place of an object with a mark in its key, it has one for each ID.
func (w World) FirstFor(all []engine.Input) *engine.First {
	if !w.First.HasMarks() {
		return w.First
	}
	return w.First.Filled(w.fillsFor(all))
}

// fillsFor returns a function for each distinct ID of some input, which fills in the marks of a text.
func (w World) fillsFor(all []engine.Input) (each []func(string) string) {
	seen := map[string]bool{"": true} // an input without an ID gets nothing
	lowestID, _ := strconv.Atoi(rows.ID(w.Rows.First))
	for _, in := range all {
		if id := ownID(w.Identify, in); !seen[id] {
			number, _ := strconv.Atoi(id) // only the mark {n} depends on it
			seen[id] = true
			each = append(each, func(text string) string { return input.Fill(text, id, (number-lowestID)/w.Hop.Source.Turns()) })
		}
	}
	return each
}
