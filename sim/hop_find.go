package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// delivery is what a hop does in a run without faults.
type delivery struct {
	props.Delivery
	sinks   []string
	ordered bool // its effects have an order
}

// String names it: "orders -> topic invoices (group billing)".
func (d delivery) String() string {
	return fmt.Sprintf("%s -> %s (group %s)", d.Topic, strings.Join(d.sinks, ", "), d.Group)
}

// recordsJudged is the name under which a hop counts its input records.
const recordsJudged = "records"

// find runs the program without faults, first without records and then with them, and returns the world in which
// it is tested. The error says why it cannot be tested.
func (h *Hop) find(t *testing.T) (World, delivery, error) {
	return h.findBy(nameOf(t), func(w World) (*model.History, error) { return withoutFaults(t, w) })
}

// findBy is find with another way to run a world without faults.
func (h *Hop) findBy(name string, run func(World) (*model.History, error)) (w World, d delivery, err error) {
	*h = h.withDefaults()
	for _, c := range h.Claims {
		if !slices.Contains(Claims(), c) {
			return w, d, fmt.Errorf("Hop.Claims: no claim is %q; there are %q", c, Claims())
		}
	}
	w = h.world(name)
	idle := w
	idle.Safety, idle.Liveness = 30*time.Second, time.Second
	idle.Drained = func(*model.View) bool { return false }
	seen, err := run(idle)
	if err != nil {
		return w, d, err
	}
	reads, groups := reading(seen)
	if len(reads) == 0 {
		return w, d, fmt.Errorf("the program reads no topic%s", ending(seen))
	}
	if d.Topic, err = chosen("Topic", h.Topic, "reads", reads); err != nil {
		return w, d, err
	}
	if d.Group, err = chosen("Group", h.Group, "is in the group", groups); err != nil {
		return w, d, err
	}

	d.Compacted = strings.Contains(h.Config["cleanup.policy"], "compact")
	w.Topics = []Topic{{Name: d.Topic, Partitions: h.Partitions, Configs: h.Config}}
	w.Groups, w.Input, w.Drained = groups, h.input(d.Topic), drained(groups, reads)
	w.Sometimes = []props.Sometimes{props.SometimesCrash()}
	w.Evidence = []props.Evidence{{Name: recordsJudged, Count: func(h *model.History) (n int) {
		for range model.Appends(h, d.Topic) {
			n++
		}
		return n
	}}}
	for _, name := range w.Procs() {
		w.Evidence = append(w.Evidence, props.Evidence{Name: name, Count: func(h *model.History) int {
			reads := slices.ContainsFunc(h.Events(), func(e model.Event) bool {
				return e.Proc == name && e.Op == "Fetch" && slices.ContainsFunc(e.Parts, func(p model.Part) bool {
					return p.Topic == d.Topic
				})
			})
			if reads {
				return 1
			}
			return 0
		}})
	}
	if seen, err = run(w); err != nil {
		return w, d, err
	}
	for i := range seen.Events() {
		if e := &seen.Events()[i]; e.Op == "no-server" {
			return w, d, fmt.Errorf("the program uses a server at %s: give one to Hop.Servers that answers "+
				"as it does", e.Key)
		}
	}
	audit := model.Audit(seen)
	for _, log := range audit.Logs {
		known := slices.ContainsFunc(w.Topics, func(t Topic) bool { return t.Name == log.Topic })
		if !known {
			w.Topics = append(w.Topics, Topic{Name: log.Topic, Partitions: h.Partitions})
		}
	}
	committed := slices.ContainsFunc(audit.Commits, func(c model.GroupOffset) bool {
		return c.Group == d.Group && c.Topic == d.Topic && c.Offset > 0
	})
	if !committed {
		return w, d, fmt.Errorf("the group %s committed nothing in a run without faults, so it is not known "+
			"which records the program is done with%s", d.Group, ending(seen))
	}
	for _, topic := range reads {
		if topic != d.Topic && !readAlone(audit, topic) {
			d.Reads = append(d.Reads, topic)
		}
	}
	w.Drained = drained(groups, append([]string{d.Topic}, d.Reads...))
	d.findSinks(seen)
	missing := func() bool { return len(d.sinks) == 0 || len(props.Lost(d.Delivery).Check(seen)) > 0 }
	if missing() { // perhaps the program writes some time after it commits
		w.settle = longSettle
		if seen, err = run(w); err != nil {
			return w, d, err
		}
		if d.findSinks(seen); missing() {
			w.settle = 0
		}
	}
	if len(d.sinks) == 0 {
		return w, d, NoEffect{d.Topic}
	}
	d.ordered = d.Ordered(seen)
	if !d.ordered && (slices.Contains(h.Claims, InOrder) || slices.Contains(h.Claims, LatestWins)) {
		return w, d, fmt.Errorf("Hop.Claims: no two records with the same key have effects in one partition, one object "+
			"or calls to one server, in a run without faults: %v has no order to keep", d.sinks)
	}
	h.claim(&w, d)
	return w, d, nil
}

// World returns the world in which [CheckHop] tests the program. Use it to add properties, or to run one schedule.
// The error says why the program cannot be tested.
func (h Hop) World(t *testing.T) (World, error) {
	w, _, err := h.find(t)
	return w, err
}

// HopIn returns a world for [World.Judge] and [World.Page], if a history is all that you have of a program. It has
// the properties Lost, Stuck, Reordered and Stale of package props, and no processes. It returns false if no
// program read and committed a topic that had input.
func HopIn(h *model.History) (World, bool) {
	topics, groups := reading(h)
	audit := model.Audit(h)
	for _, topic := range topics {
		for _, group := range groups {
			d := props.Delivery{Topic: topic, Group: group}
			input := slices.ContainsFunc(h.Events(), func(e model.Event) bool {
				return e.Proc == engine.Feeder && slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Topic == topic })
			})
			committed := slices.ContainsFunc(audit.Commits, func(c model.GroupOffset) bool {
				return c.Group == group && c.Topic == topic
			})
			if input && committed {
				return World{Name: topic, Properties: []props.Property{
					props.Lost(d), props.Stuck(d), props.Reordered(d), props.Stale(d),
				}}, true
			}
		}
	}
	return World{}, false
}

// NoEffect is the error of [Hop.Find] and [Hop.World] if a program reads Topic, but writes nothing that has the ID
// of a record.
type NoEffect struct{ Topic string }

// Error implements error.
func (n NoEffect) Error() string {
	return fmt.Sprintf("the program reads %s, but none of the IDs in its records was found in what it "+
		"wrote, in a run without faults. Topics, objects, HTTP requests and calls by EnvOf(ctx).Call were searched, "+
		"for IDs as text, also within gzip. If the program does not pass on what Hop.Record puts the ID "+
		"in, put it elsewhere", n.Topic)
}

func withoutFaults(t *testing.T, w World) (*model.History, error) {
	res, err := Run(t, w, schedule.Schedule{World: w.Name, Seed: 1})
	if err != nil {
		return nil, err
	}
	return res.History, nil
}

// chosen returns name, or if that is "" the only one in used. It returns an error if the program does not use
// name, or if there are several to choose from.
func chosen(field, name, does string, used []string) (string, error) {
	switch all := strings.Join(used, " and "); {
	case name == "" && len(used) == 1:
		return used[0], nil
	case name == "" && len(used) > 1:
		return "", fmt.Errorf("the program %s %s: say in Hop.%s which one is meant", does, all, field)
	case !slices.Contains(used, name):
		return "", fmt.Errorf("the program %s %s, not %q as Hop.%s says", does, all, name, field)
	}
	return name, nil
}

// reading returns the topics that a program reads and the groups that it is in.
func reading(h *model.History) (topics, groups []string) {
	read, in := make(map[string]bool), make(map[string]bool)
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Kind != model.Request || e.Proc == engine.Feeder {
			continue
		}
		if e.Group != "" {
			in[e.Group] = true
		}
		for _, p := range e.Parts {
			if e.Op == "Fetch" {
				read[p.Topic] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(read)), slices.Sorted(maps.Keys(in))
}

// ending says why a program did nothing: its error, a server that it did not find, or its last output.
func ending(h *model.History) string {
	printed := ""
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Err != "" && (e.Kind == model.Exit || e.Op == "no-server") {
			return ": " + strings.TrimSpace(e.Key+" "+e.Err) + topicAdvice(e.Err)
		}
		if e.Op == model.Print {
			printed = ". Its last output: " + e.Note
		}
	}
	return printed + topicAdvice(printed)
}

// readAlone reports whether a topic has records, but no group commits it. Programs may read such a topic from the
// beginning at each start.
func readAlone(audit model.Audited, topic string) bool {
	return slices.ContainsFunc(audit.Topic(topic), func(l model.Log) bool { return l.End > 0 }) &&
		!slices.ContainsFunc(audit.Commits, func(c model.GroupOffset) bool {
			return c.Topic == topic && c.Offset >= 0
		})
}

// findSinks finds where records have effects, and how many.
func (d *delivery) findSinks(seen *model.History) {
	effects, records := d.Effects(seen), 0
	having, times := make(map[string]int), make(map[string]int)
	for e := range model.Appends(seen, d.Topic) {
		if e.Record.ID == "" {
			continue
		}
		records++
		count := make(map[string]int)
		for _, x := range effects[e.Record.ID] {
			n := count[x.Sink]
			if !x.Replaced {
				n++
			}
			count[x.Sink] = n
		}
		for sink, n := range count {
			having[sink]++
			times[sink] = max(times[sink], n)
		}
	}
	d.sinks, d.Times, d.Always = slices.Sorted(maps.Keys(having)), times, nil
	for _, sink := range d.sinks {
		if having[sink] == records {
			d.Always = append(d.Always, sink)
		}
	}
}

// longSettle is the settle time for a program that writes after it commits.
const longSettle = 30 * time.Second

// drained returns a function that reports whether each partition of the topics was committed to its end by some
// group.
func drained(groups, topics []string) func(*model.View) bool {
	return func(v *model.View) bool {
		for _, topic := range topics {
			for p := range v.Partitions(topic) {
				done := int64(0)
				for _, group := range groups {
					done = max(done, v.Committed(group, topic, p))
				}
				if done < v.End(topic, p) {
					return false
				}
			}
		}
		return true
	}
}
