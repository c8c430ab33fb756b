package excuse

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// Backlog is work that a program has not finished in time: a partition, a record, or for requests neither.
type Backlog struct {
	Alert     *model.Event
	Log       *model.Log // the group has committed it only up to Done, and not to End
	Done, End int64
	Record    *Verdict
	Taken     int // how many records or requests there were
}

// Stuck returns the backlogs of a run.
func Stuck(run *baseline.Run) (all []Backlog) {
	if run.Rest > 0 {
		return stuckAtRest(run)
	}
	alert := run.First(func(e *model.Event) bool { return e.Kind == model.Alert && e.Proc == "" && e.Op == model.NotDrained })
	if alert == nil {
		return nil
	}
	records := Records(run)
	for _, log := range slices.Concat(list.Map(run.Topics(), run.Audit.Topic)...) {
		group := run.GroupOf(log.Topic)
		done, end := run.Progress(group, &log)
		asked, idle := lastCommitFailed(run, &log, end)
		idle = idle || run.Audit.Committed(group, log.Topic, log.Partition).Offset < 0
		excused := asked || idle && list.Any(records, (*Verdict).Written)
		left := list.Any(records, func(v *Verdict) bool {
			return v.Topic == log.Topic && v.Partition == log.Partition && v.Lacks != nil && v.InLog() != nil
		})
		if done < end && (left || !excused || stopsFetching(run, log.Topic, alert)) {
			all = append(all, Backlog{Alert: alert, Log: &log, Done: done, End: end})
		}
	}
	for _, v := range list.Filter(records, func(v *Verdict) bool { return v.Waits != "" }) {
		all = append(all, Backlog{Alert: alert, Record: v})
	}
	return all
}

func stuckAtRest(run *baseline.Run) []Backlog {
	if run.Unfinished == nil {
		return nil
	}
	records := Records(run)
	b := Backlog{Alert: run.Unfinished, Taken: len(records), Record: list.Find(records, func(v *Verdict) bool { return v.Lacks != nil })}
	refuses := run.Request != "" && (run.Pipeline == nil || b.Taken < len(run.Ref.Records) || run.Unfinished.Err != "")
	if b.Record == nil && b.Taken > 0 && !refuses {
		return nil // it goes on writing, but nothing is left to process
	}
	return []Backlog{b}
}

// lastCommitFailed reports whether a fault explains why the end of a partition is not committed. Many programs do not
// repeat a commit, because the next one covers it. At the end of the input there is no next one.
//
// Either the program has asked for that commit, or it got no records after the last fault. It must not have failed
// or tried in vain since faults ended. But a process that a fault has struck may take until after that to exit.
//
// Records that it gets after that commit need a new one. But a former owner of the partition may still get some, and drop them.
func lastCommitFailed(run *baseline.Run, log *model.Log, end int64) (asked, idle bool) {
	var faulty, healed bool
	group := run.GroupOf(log.Topic)
	outOfGroup := refusedUntilRejoin(run, group)
	mayOwn := make(map[model.Incarnation]bool) // who has last asked for that commit, or has started or joined since
	struck := make(map[model.Incarnation]bool)
	for e := range run.Events {
		switch {
		case e.Kind == model.Start || e.Assigns():
			mayOwn[e.Incarnation()] = true
		case e.Kind == model.Fault || e.Kind == model.Pause:
			faulty, idle, struck[e.Incarnation()] = true, true, true
		case e.Kind == model.Heal:
			healed = true
		case e.Kind == model.Exit && e.Err != "" && healed && !struck[e.Incarnation()]:
			return false, false
		}
		for _, p := range e.Parts {
			switch {
			case p.Topic != log.Topic || p.Partition != log.Partition:
			case e.Op == "Fetch" && len(p.Records) > 0:
				asked, idle = asked && !mayOwn[e.Incarnation()], false
			case e.Kind == model.Request && e.CommitsOffsetsAtOnce() && e.Group == group:
				duringFault := !healed || outOfGroup[e.Seq]
				asked = duringFault && (asked || p.Offset >= end) // an older commit that was delayed may come last
				idle = idle && duringFault
				if p.Offset >= end {
					mayOwn = map[model.Incarnation]bool{e.Incarnation(): true}
				}
			}
		}
	}
	return faulty && asked, idle
}

// stopsFetching reports whether all processes stopped fetching a topic when the group's last commit got an error. Such a program would not
// read another record, so no later commit would cover the failed one.
//
// A client may fetch in the background while it closes, so the first tenth of the wait does not count. After an error at 10 s,
// with a timeout at 310 s, a program has stopped if it sends no Fetch from 40 s on.
func stopsFetching(run *baseline.Run, topic string, timeout *model.Event) (stopped bool) {
	var closedAt time.Duration
	hasError := func(p model.Part) bool { return p.Err != "" }
	for e := range run.Events {
		switch {
		case e.Seq > timeout.Seq: // the test is stopping the program
		case e.Kind == model.Request && e.Op == "Fetch" && e.At >= closedAt && mayBeFor(run, e, topic):
			stopped = false
		case e.Kind == model.Reply && e.CommitsOffsetsAtOnce() && e.Group == run.GroupOf(topic) && mayBeFor(run, e, topic):
			stopped = slices.ContainsFunc(e.Parts, hasError)
			closedAt = e.At + (timeout.At-e.At)/10
		}
	}
	return stopped
}

// mayBeFor reports whether a request may come from the consumer of a topic. Each stream may have its own, which names only its topic.
func mayBeFor(run *baseline.Run, e *model.Event, topic string) bool {
	return run.Streams == nil || len(e.Parts) == 0 || list.Any(e.Parts, func(p model.Part) bool { return p.Topic == topic })
}

// refusedUntilRejoin returns the Seq of each commit that got a membership error between the end of faults and the next join of its process.
// A member that is removed at 2 s may notice only when it commits at 4 s, although faults have ended at 3 s. A process that never
// joins again has no such commits.
func refusedUntilRejoin(run *baseline.Run, group string) map[int64]bool {
	commits, refused, rejoined := make(map[int64]bool), make(map[model.Incarnation][]int64), make(map[model.Incarnation]bool)
	mustRejoin := func(p model.Part) bool { return slices.Contains(model.MembershipErrors(), p.Err) }
	healed := false
	for e := range run.Events {
		healed = healed || e.Kind == model.Heal
		who := e.Incarnation()
		if !healed || e.Kind != model.Reply || e.Group != group || rejoined[who] {
			continue
		}
		switch {
		case e.CommitsOffsetsAtOnce() && slices.ContainsFunc(e.Parts, mustRejoin):
			refused[who] = append(refused[who], e.Of)
		case e.Assigns():
			rejoined[who] = true
			for _, seq := range refused[who] {
				commits[seq] = true
			}
		}
	}
	return commits
}
