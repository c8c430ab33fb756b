package hop

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// Hop.Pipeline has several programs, of which the first gets the input, and the others read what an earlier one writes. This file
// has the parts of discovery that differ for them: when a run can end, and which program reads from which.

// Program is one of [Hop].Pipeline.
type Program struct {
	// Name has lower case letters, digits and "-". Its processes are "billing/0" and so on.
	Name string
	Run  func(ctx context.Context) error
	// Replicas is how many processes run it, default 1.
	Replicas int
	// Claims are about what this program reads and writes itself: [claims.AtLeastOnce], [claims.AtMostOnce] or [claims.ExactlyOnce].
	Claims []claims.Claim
	// Health is its liveness probe, as in [Hop].
	Health string
}

var programName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,39}$`)

// checkPipeline returns an error for a mistake in Pipeline.
func (h Hop) checkPipeline() error {
	pipeline := message.Field("Pipeline", "programs")
	for i, p := range h.Pipeline {
		switch all := []claims.Claim{claims.AtLeastOnce, claims.AtMostOnce, claims.ExactlyOnce}; {
		case h.Relay != nil || h.Group != "":
			return message.Wrongf("%s and %s are for one program. With %s, name each program there", message.RelayField, message.GroupField, pipeline)
		case !programName.MatchString(p.Name) || p.Name == props.HopOf(engine.Feeder) || p.Name == "supervisor":
			return message.Wrongf(`%s: %q cannot be a name. Use lower case letters, digits and "-"`, pipeline, p.Name)
		case p.Run == nil || slices.ContainsFunc(h.Pipeline[:i], func(other Program) bool { return other.Name == p.Name }):
			return message.Wrongf("%s: %s has no Run, or is there twice", pipeline, p.Name)
		case p.Replicas < 0 || p.Replicas > mostReplicas:
			return message.Wrongf("%s: %s has %d replicas: want 1 to %d", pipeline, p.Name, p.Replicas, mostReplicas)
		case slices.ContainsFunc(p.Claims, func(c claims.Claim) bool { return !slices.Contains(all, c) }):
			return message.Wrongf("%s: %s claims %q. One program can claim %q; state other claims for the whole", pipeline, p.Name, p.Claims, all)
		}
	}
	return nil
}

// findRestOfPipeline is [findRest] for several programs. They are judged at rest, because no one commit says that a record has
// passed them all.
func findRestOfPipeline(runs *discoveryRuns, f Found) (Found, error) {
	f, err := findRestWithAllTopics(runs, f)
	if err != nil {
		return f, err
	}
	commitsAsInLastRun := func() func(*model.View) bool {
		return allCommitted(model.Audit(runs.last).Commits, f.Behaviour.Topics())
	}
	// A real run has had only a short rest. If that has cut a program off, play one more that first waits for all commits.
	if runs.last.RealTime() && f.Hop.Rest == 0 && stillWorking(runs.last) {
		if f, err = findRest(runs, f, commitsAsInLastRun()); err != nil {
			return f, err
		}
	}
	f.Behaviour.Reads = privateTopics(runs.last, f.Behaviour.Topics()) // the other topics are links between the programs
	f.World.Drained = commitsAsInLastRun()
	return f, nil
}

// findRestWithAllTopics repeats [findRest] if its run shows further topics that a program reads. A group gets its first offsets only
// for topics that the world has.
func findRestWithAllTopics(runs *discoveryRuns, f Found) (_ Found, err error) {
	const mostRuns = 2
	knownTopics := -1 // so that the first run is always played
	for range mostRuns {
		reads, _ := topicsAndGroups(runs.last)
		if len(reads) <= knownTopics {
			break
		}
		for _, topic := range reads {
			addTopic(&f.World, topic)
		}
		if f, err = findRest(runs, f, nil); err != nil {
			return f, err
		}
		knownTopics = len(reads)
	}
	return f, nil
}

// stillWorking reports whether a run may have ended before some program was done: it has not fetched the last record of
// one of its partitions, or has written nothing since it last got records.
func stillWorking(h *model.History) bool {
	type reader struct {
		program, topic string
		partition      int32
	}
	nextOffset := make(map[reader]int64) // the first one that it has not got
	owesWrite := make(map[string]bool)   // by program: it has got records since its last write
	for i := range h.Events() {
		e := &h.Events()[i]
		program := props.HopOf(e.Proc)
		if e.Op == "Produce" || e.Kind == model.Call && e.Meaning().Does != model.Reads {
			owesWrite[program] = false
		}
		if e.Op != "Fetch" {
			continue
		}
		for _, p := range e.Parts {
			switch at := (reader{program, p.Topic, p.Partition}); {
			case e.Kind == model.Request:
				nextOffset[at] = max(nextOffset[at], p.Offset)
			case len(p.Records) > 0:
				nextOffset[at] = max(nextOffset[at], p.Records[len(p.Records)-1].Offset+1)
				owesWrite[program] = true
			}
		}
	}
	audit := model.Audit(h)
	for at, offset := range nextOffset {
		if owesWrite[at.program] {
			return true
		}
		if log := audit.Log(at.topic, at.partition); log != nil {
			for r := range log.Committed() {
				if r.Offset >= offset {
					return true
				}
			}
		}
	}
	return false
}

// privateTopics returns the topics that only one program reads and writes, such as one for retries. Their records are no results.
func privateTopics(h *model.History, inputs []string) []string {
	users := make(map[string][]string) // by topic
	for _, x := range model.Requests(h, "Produce", "Fetch") {
		for _, p := range x.Request.Parts {
			users[p.Topic] = collection.Including(users[p.Topic], props.HopOf(x.Request.Proc))
		}
	}
	audit := model.Audit(h)
	return slices.DeleteFunc(otherCommittedTopics(h, inputs), func(topic string) bool {
		written := slices.ContainsFunc(audit.Topic(topic), func(l model.Log) bool { return l.End > 0 })
		mayGetOtherWriter := !written && !namesPrivateTopic.MatchString(topic) // another program may write it after a fault
		return len(users[topic]) > 1 || mayGetOtherWriter
	})
}

// claimsForPrograms reports whether some program of the pipeline has claims of its own.
func (h Hop) claimsForPrograms() bool {
	return slices.ContainsFunc(h.Pipeline, func(p Program) bool { return len(p.Claims) > 0 })
}

// connectPrograms finds which program reads what another writes, in the baseline runs and in h, the last one at the usual pace. It returns
// nil for a single program.
func connectPrograms(programs []Program, b claims.Behaviour, h *model.History) (*props.Pipeline, error) {
	if programs == nil {
		return nil, nil
	}
	var hops []props.Hop
	for _, p := range programs {
		hops = append(hops, props.Hop{Name: p.Name, Claims: claims.Names(p.Claims)})
	}
	b.Pipeline = b.Connect(h, hops)
	b.Pipeline.Decisions = b.Decisions(b.Baseline...)
	for _, p := range programs {
		if b.ProgramWrites(p.Name, claims.IsJudged) || p.Claims == nil {
			continue
		}
		reads, _ := topicsAndGroupsOf(h, p.Name)
		return b.Pipeline, fmt.Errorf("%w: %s writes nothing that can be judged, in a run without faults. It reads %s. Give it its databases and "+
			"web services, or take back its claim\nwithout faults:%s", verdict.ErrNotTested, p.Name, cmp.Or(strings.Join(reads, " and "), "no topic"),
			props.HoldingLines(b.Holdings))
	}
	return b.Pipeline, nil
}
