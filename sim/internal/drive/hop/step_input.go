package hop

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/request"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/run"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// findInput is the first step of discovery. It runs the program without records, to find the topic or the port at which it takes its
// input. The world then has that input, and what exists before the program starts.
func findInput(runs *discoveryRuns, f Found) (_ Found, err error) {
	h := f.Hop
	if f.World.Hop.FirstRows, err = h.readFirstRows(); err != nil {
		return f, err
	}
	firstData, err := h.readObjects()
	if err != nil {
		return f, err
	}
	// Each idle run replaces firstData by what the stores hold at its end. So what the program sets up at its start, such as tables,
	// exists from the beginning in later runs.
	idle := h.idleWorld(f.World, firstData)
	idle.Hop.KeepFirstData = func(atEnd *engine.First) { firstData = atEnd }
	if err := runs.playIdle(idle); err != nil {
		return f, err
	}
	if h.Request != "" {
		f, err = withRequests(f, runs.last)
	} else {
		f, err = withInputTopic(f, runs.last)
	}
	if err != nil {
		return f, err
	}
	f.World.Input = h.input(f.Behaviour.Topic)
	addStatedTopics(&f.World, h.Sinks)

	runs.inputTopics = append([]string{f.Behaviour.Topic}, h.source.Streams...)
	if err := runs.lookForNewGroups(idle); err != nil {
		return f, err
	}
	f.World.Hop.NewGroups = runs.renewing != nil && h.Request == ""
	if err := h.checkCanWipe(runs.last); err != nil {
		return f, err
	}
	if f, err = withSamples(withWindowClosingRecords(f)); err != nil {
		return f, err
	}
	f.World.First = firstData.Without(f.Behaviour.Topic).Without(h.source.Others()...) // the topics of the input begin as the hop states
	f.World.Hop.OrderedRequests, err = orderedRequests(f)
	return f, err
}

// checkCanWipe returns an error if the user wants the program's files removed, and the run is a simulation.
func (h Hop) checkCanWipe(run *model.History) error {
	if !slices.Contains(h.requested, scenario.Wipe) || run.RealTime() {
		return nil
	}
	return message.Wrongf("%s: a simulation has no files for the fault %q. Use `live exec --state FOLDER --with %s`",
		message.WithField, scenario.Wipe, scenario.Wipe)
}

// idleWorld returns w for a short run without input. first is what the stores hold when it begins.
func (h Hop) idleWorld(w scenario.World, first *engine.First) scenario.World {
	w.First = first
	w.Hop.Timing = policy.Timing{}
	w.Hop.InputTiming = policy.Timing{}
	addStatedTopics(&w, h.Sinks)
	// It never counts as drained, so it lasts for these two times.
	w.Safety = 30 * time.Second
	w.Liveness = time.Second
	w.Drained = func(*model.View) bool { return false }
	return w
}

// withInputTopic adds the topic that the program has read in a run without input.
func withInputTopic(f Found, idle *model.History) (Found, error) {
	topic, err := f.Hop.inputTopic(idle)
	if err != nil {
		return f, cmp.Or(run.MissingServer(idle), err)
	}
	f.Behaviour.Topic = topic
	f.World.Topics = []engine.Topic{f.Hop.judgedTopic(topic)}
	return f, nil
}

// judgedTopic returns a topic with the partitions and the settings that the user has stated.
func (h Hop) judgedTopic(name string) engine.Topic {
	return engine.Topic{Name: name, Partitions: h.Partitions, Configs: h.Config}
}

// withRequests makes HTTP requests the input, if the program has listened for them in a run without input.
func withRequests(f Found, idle *model.History) (Found, error) {
	t, _ := request.Parse(f.Hop.Request) // checkSource reports the error
	f.Behaviour.Topic = model.HTTPRequests
	f.Behaviour.Request = t.String()
	f.World.Hop.Caller = scenario.Caller{Requests: t.Names(), Retries: f.Hop.retries}
	if slices.ContainsFunc(idle.Events(), func(e model.Event) bool { return e.Op == model.Listens }) {
		return f, nil
	}
	where := "any port"
	if t.Port != "" {
		where = "port " + t.Port
	} else if idle.RealTime() {
		where = fmt.Sprintf("the port in the variable PORT (name another one as in '%s :8080%s')", t.Method, t.Path)
	}
	return f, message.Errorf("the program does not listen at %s%s", where, whyIdle(idle))
}

// withSamples completes the input from the samples, now that its topic is known.
func withSamples(f Found) (Found, error) {
	source := f.Hop.source
	f.World.Hop.Source = source
	f.Behaviour.Joins = slices.Clone(source.Further)
	f.Behaviour.Entities = source.HasEntities()
	if f.Behaviour.Entities && f.Hop.Request != "" {
		return f, message.Wrongf("%s is for records, and the input is HTTP requests", message.EntityField)
	}
	if first, second, field := source.SharedID(); field != "" {
		entity := message.About("Input", fmt.Sprintf("Entity: %q in Hop.Input", field), "--entity "+field)
		f.Behaviour.EntityHint = new(message.Wordsf("%s and %s have the same %s, but got different IDs. If they are events of one entity, say so by %s",
			first, second, field, entity))
	}
	for _, topic := range source.Streams {
		f.Behaviour.Streams = append(f.Behaviour.Streams, props.Stream{Topic: topic})
		f.World.Topics = append(f.World.Topics, f.Hop.judgedTopic(topic))
	}
	for _, topic := range f.Behaviour.Joins {
		addTopic(&f.World, topic)
	}
	return f, asInputError(source.Bind(f.Behaviour.Topic, f.Hop.schemas()))
}
