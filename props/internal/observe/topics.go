package observe

import (
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

func (run *Run) readTopics() {
	read := slices.Concat(run.in.Topics(), run.in.Reads, run.in.Joins)
	for _, log := range run.Audit.Logs {
		if !slices.Contains(read, log.Topic) {
			run.readLog(&log)
		}
	}
}

func (run *Run) readLog(log *model.Log) {
	records, since := slices.Collect(log.Committed()), make(map[int64]int64)
	for a := range model.Appends(run.History, log.Topic) {
		if a.Partition == log.Partition && since[a.Record.Offset] == 0 {
			if since[a.Record.Offset] = a.Event.Took(); log.At(a.Record.Offset) == nil { // retention or compaction has removed it
				records = append(records, a.Record)
			}
		}
	}
	decoded := make(map[int64][]model.SinkRow)
	for _, r := range run.Event(log.Seq).Rows {
		decoded[r.Offset] = append(decoded[r.Offset], r)
	}
	row := Row{Style: Topic, Server: "topic " + model.Printable(log.Topic), Seq: log.Seq, Line: strconv.Itoa(int(log.Partition))}
	sent := sync.OnceValue(func() map[[2]string][]int64 { return run.unacknowledged(log) })
	for _, r := range records {
		row.Place, row.Since, row.Cell, row.Nth = log.Position(r.Offset).String(), since[r.Offset], r.Key, r.Offset
		if same := [2]string{r.Key, r.Digest}; row.Since == 0 && len(sent()[same]) > 0 {
			row.Since, sent()[same] = sent()[same][0], sent()[same][1:]
		}
		data := decoded[r.Offset]
		if data == nil || r.ID != "" && !list.Any(data, identified) { // World.Identify may know more
			data = []model.SinkRow{{ID: r.ID}}
		}
		run.add(row, data...)
	}
}

func identified(r model.SinkRow) bool { return r.ID != "" }

// unacknowledged returns the requests with acks=0, by the key and the digest of their records. No response has their offsets.
func (run *Run) unacknowledged(log *model.Log) map[[2]string][]int64 {
	sent := make(map[[2]string][]int64)
	for e := range run.Events {
		for _, p := range e.Parts {
			if e.Kind == model.Request && e.Op == "Produce" && e.Acks() == "0" && p.Topic == log.Topic && p.Partition == log.Partition {
				for _, r := range p.Records {
					sent[[2]string{r.Key, r.Digest}] = append(sent[[2]string{r.Key, r.Digest}], e.Seq)
				}
			}
		}
	}
	return sent
}

// Waiting returns by ID in which of the program's own topics a record is, if no group has committed it there.
func (run *Run) Waiting() map[string]string {
	all := make(map[string]string)
	for _, name := range run.in.Reads {
		for _, log := range run.Audit.Topic(name) {
			for r := range log.Committed() {
				passed := func(c model.GroupOffset) bool {
					return c.Topic == name && c.Partition == log.Partition && c.Offset > r.Offset
				}
				if !list.Any(run.Audit.Commits, passed) {
					for id := range strings.SplitSeq(r.ID, And) {
						all[id] = name
					}
				}
			}
		}
	}
	return all
}

// Progress returns the highest offset that a group has ever committed in a partition of the input, and where that input ends.
// A commit that moves backwards later undoes no work.
func (run *Run) Progress(group string, log *model.Log) (done, end int64) {
	view := model.NewView()
	done = max(0, run.Audit.Committed(group, log.Topic, log.Partition).Offset)
	for e := range run.Events {
		view.Apply(e)
		done = max(done, view.Committed(group, log.Topic, log.Partition))
		// Of two commits that are under way at once, the view has only the later request.
		commits := e.Kind == model.Reply && e.CommitsOffsetsAtOnce() && e.Group == group && e.Outcome == model.Done
		for _, p := range e.Parts {
			if commits && p.Topic == log.Topic && p.Partition == log.Partition && p.Err == "" {
				done = max(done, p.Offset)
			}
		}
	}
	if run.in.Has(model.InputAborted) || view.HasMarkers(log.Topic, log.Partition) || view.HasLater(log.Topic, log.Partition) {
		return done, view.InputEnd(log.Topic, log.Partition)
	}
	return done, log.End
}
