package trace

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// This file says which records, sinks and rows of a run a failure is about. All of it reads [props.About], and no words.

// Vocabulary has the words by which a witness may name records and sinks.
type Vocabulary struct {
	Records map[string]model.Position
	Sinks   map[string]string
}

// wrongField fits "table accounts, at c1: balance is 7".
var wrongField = regexp.MustCompile(`: (\S+) is `)

// About returns what a finding is about. If that has no data, About reads its witness as a person would. That is for the rules and
// properties of users, and for findings that an older release has saved. No other function searches a witness.
func About(b props.Broken, known func() Vocabulary) props.About {
	if !b.About.IsZero() {
		return b.About
	}
	words := known()
	firstRow, _, _ := strings.Cut(b.Witness, "; ")
	about := props.About{Records: mentioned(b.Witness, words.Records), Sinks: mentioned(b.Witness, words.Sinks), Places: []string{firstRow}}
	if field := wrongField.FindStringSubmatch(firstRow); field != nil {
		about.Field = field[1]
	}
	return about
}

// mentioned returns the things whose names a text has, each once, in the order of the text.
func mentioned[T comparable](text string, byName map[string]T) (all []T) {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(byName)), func(name string) bool { return Mention(text, name) < 0 })
	slices.SortStableFunc(names, func(a, b string) int { return Mention(text, a) - Mention(text, b) })
	for _, name := range names {
		if !slices.Contains(all, byName[name]) {
			all = append(all, byName[name])
		}
	}
	return all
}

// recordNames returns the position of each record, by the text of that position and by its ID.
func (r *Run) recordNames() map[string]model.Position {
	all := make(map[string]model.Position)
	for _, one := range slices.Backward(r.Records) { // the events of an entity have one ID, which stands for the first
		all[one.Position.String()], all[one.OwnID()] = one.Position, one.Position
	}
	return all
}

// vocabulary also has the sinks that only runs without faults have written to.
func (c *Case) vocabulary() Vocabulary {
	words, writes := Vocabulary{c.Run.recordNames(), make(map[string]string)}, c.Run.Steps.In(Write)
	for _, calm := range c.Calm {
		writes = append(writes, calm.Steps.In(Write)...)
	}
	for _, s := range writes {
		for _, sink := range s.sinks() {
			words.Sinks[sink] = sink
		}
		if s.Part != nil {
			words.Sinks[partitionName(s.Part.Topic, s.Part.Partition)] = s.sinks()[0]
		}
	}
	if p := c.Run.Hop.Pipeline; p != nil {
		for _, s := range p.Steps {
			words.Sinks[s.Sink] = s.Sink
		}
	}
	return words
}

func partitionName(topic string, partition int32) string {
	return fmt.Sprintf("%s/%d", topic, partition)
}

// sinks names where a step writes. The name of a server has no path.
func (s *Step) sinks() (all []string) {
	switch {
	case s.CommitsTable():
		all = []string{s.Lake.Table}
	case s.Part != nil:
		all = []string{"topic " + s.Part.Topic}
	default:
		all = []string{s.Meaning().Sink}
	}
	for _, change := range s.Changes {
		all = append(all, change.Sink)
	}
	return all
}

// SetBroken changes the failure of a case, and keeps its record.
func (c *Case) SetBroken(b props.Broken) {
	b.About = About(b, c.vocabulary)
	c.Broken = b
}

// named returns the records of the failure, in its order.
func (c *Case) named() (all []*Record) {
	for _, at := range c.Broken.Records {
		all = append(all, c.Run.at[at])
	}
	return with(nil, all...)
}

// Names reports whether the failure names the row or the sink that a step writes to.
func (c *Case) Names(s *Step) bool {
	return slices.Contains(s.Places(), c.Row) || slices.ContainsFunc(s.sinks(), c.namesSink)
}

// namesSink reports whether the failure is about a sink, or about a path or a state in it.
func (c *Case) namesSink(sink string) bool {
	return slices.ContainsFunc(c.Broken.Sinks, func(name string) bool {
		return name == sink || strings.HasPrefix(name, sink+" ") || strings.HasPrefix(name, sink+"/")
	})
}

// NamesPlace reports whether a place of the failure has a name, such as the key of a row or of an object.
func (c *Case) NamesPlace(name string) bool {
	return slices.ContainsFunc(c.Broken.Places, func(place string) bool { return Mention(place, name) >= 0 })
}

// NamesPartitionOf reports whether the failure is about the partition of a record.
func (c *Case) NamesPartitionOf(one *Record) bool {
	isBeside := func(at model.Position) bool { return at.Topic == one.Topic && at.Partition == one.Partition }
	return c.NamesPlace(partitionName(one.Topic, one.Partition)) || slices.ContainsFunc(c.Broken.Records, isBeside)
}

// rowIn returns the first place of some steps whose key the failure names, or "".
func (c *Case) rowIn(steps Steps) string {
	const shortValue = 3 // such as that of id=3. It can be any number in the row that a rule has found
	for _, s := range steps {
		for _, place := range s.Places() {
			key, _, _ := strings.Cut(place, " in database ") // of Redis
			key = key[strings.LastIndex(key, " ")+1:]
			_, value, _ := strings.Cut(key, "=")
			if c.NamesPlace(key) || len(value) > shortValue && c.NamesPlace(value) {
				return place
			}
		}
	}
	return ""
}
