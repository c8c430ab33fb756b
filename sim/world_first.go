package sim

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/sim/engine"
)

// AllTopics returns the topics that exist when a run begins: those of Topics, and then the others of First. If both have a topic,
// it has the partitions and settings of First.
//
// For Hopcheck's commands.
func (w World) AllTopics() []Topic {
	all := slices.Clone(w.Topics)
	for _, first := range cmp.Or(w.First, new(engine.First)).Topics {
		t := Topic{Name: first.Name, Partitions: int32(len(first.Partitions)), Configs: first.Configs}
		if i := slices.IndexFunc(all, func(stated Topic) bool { return stated.Name == t.Name }); i >= 0 {
			all[i] = t
		} else {
			all = append(all, t)
		}
	}
	return all
}

// readObjects reads the folder of [Hop].Objects.
func (f *finder) readObjects() (err error) {
	if f.w.First, err = engine.FirstObjects(f.Objects); err != nil {
		return wrongf("%s: %w", objectsField, err)
	}
	return nil
}

// emptyInput lets the topics of the input begin as the hop states.
func (f *finder) emptyInput() error {
	f.w.First = f.w.First.Without(f.d.Topic).Without(f.source.Further...)
	return nil
}
