package props

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// CommitWithinResolved requires that a record is stored before its offset is committed. When the group commits,
// every record below the new offset is already in an object or in the dead-letter topic dlq: see [NoLoss]. No
// commit is past the end of the log.
//
// An object counts from the moment at which the program sent it, if the store confirmed it. So the property never
// reports a program that commits only what is stored, but it misses a commit that is sent while the object is
// being written.
//
// It does not judge commits whose response was never recorded, offsets that a transaction commits, and topics that
// were deleted and created again.
func CommitWithinResolved(topic, group, dlq string) Property {
	return Property{
		Name: "commit-within-resolved/" + topic,
		Says: "The group " + group + " never commits past a record of " + topic +
			" that is not stored or dead-lettered, or past the end of the log.",
		Topics: []string{topic},
		Groups: []string{group},
		Check:  func(h *model.History) []Broken { return checkResolved(h, topic, group, dlq) },
	}.withExamples("TOPIC", topic, "GROUP", group)
}

// content is what a put stores: a key, and the digest of the bytes.
type content struct{ key, digest string }

func checkResolved(h *model.History, topic, group, dlq string) (f Findings) {
	logs := knownLogs(h, topic)
	since := resolvedSince(h, logs, topic, dlq)
	next, told := make(map[int32]int), make(map[int32]int) // by partition: indexes in log.Records
	for _, c := range commitsOf(h, group) {
		log, at := logs[c.Partition], next[c.Partition]
		if c.Topic != topic || log == nil {
			continue
		}
		if log.Seq != 0 && log.End >= 0 && c.Offset > log.End {
			f.Add(fmt.Sprintf("%s committed %s, past the end of the log at %d", c.Request.Proc, c.Position, log.End), c.Request.Seq, c.Response.Seq, log.Seq)
		}
		for ; at < len(log.Records); at++ {
			r := &log.Records[at]
			if seq, ok := since[log.Position(r.Offset)]; r.Kind == model.Data && r.Offset >= log.Start && !(ok && seq <= c.Request.Seq) {
				break
			}
		}
		// Report a gap once, for the first commit that passed it.
		if next[c.Partition] = at; at < len(log.Records) && told[c.Partition] <= at && log.Records[at].Offset < c.Offset {
			told[c.Partition] = at + 1
			f.Add(fmt.Sprintf("%s committed %s when %s (id %s) was in no object and no dead letter",
				c.Request.Proc, c.Position, log.Position(log.Records[at].Offset), log.Records[at].ID), c.Request.Seq, c.Response.Seq, log.Seq)
		}
	}
	return f
}

// knownLogs returns the records in each partition of a topic. If the audit did not read a partition, they come
// from Produce responses outside transactions.
func knownLogs(h *model.History, topic string) map[int32]*model.Log {
	logs := make(map[int32]*model.Log)
	audit := model.Audit(h)
	for _, log := range audit.Topic(topic) {
		logs[log.Partition] = &log
	}
	for a := range model.Appends(h, topic) {
		if a.Event.TxnID != "" || audit.Log(topic, a.Partition) != nil {
			continue
		}
		log := logs[a.Partition]
		if log == nil {
			log = &model.Log{Topic: topic, Partition: a.Partition, End: -1}
			logs[a.Partition] = log
		}
		at, known := slices.BinarySearchFunc(log.Records, a.Record.Offset,
			func(r model.Record, offset int64) int { return cmp.Compare(r.Offset, offset) })
		if !known {
			log.Records = slices.Insert(log.Records, at, *a.Record)
		}
	}
	return logs
}

// resolvedSince returns for each record the Seq from which it counts as stored or dead-lettered.
func resolvedSince(
	h *model.History, logs map[int32]*model.Log, topic, dlq string,
) map[model.Position]int64 {
	since := make(map[model.Position]int64)
	resolve := func(at model.Position, seq int64) {
		if was, ok := since[at]; !ok || seq < was {
			since[at] = seq
		}
	}
	stored := func(put *model.Event, seq int64) {
		for _, p := range put.Parts {
			log := logs[p.Partition]
			for _, r := range p.Records {
				if p.Topic != topic || log == nil || r.Kind != model.Data {
					continue
				}
				if in := log.At(r.Offset); in != nil && in.ID == r.ID {
					resolve(log.Position(r.Offset), seq)
				}
			}
		}
	}
	for _, put := range model.Applied(model.Calls(h, "put", "putif")) {
		stored(put.Response, put.Request.Seq)
	}
	called := make(map[content]*model.Event) // all puts, applied or not
	for e := range events(h) {
		switch {
		case e.Kind == model.Call && (e.Op == "put" || e.Op == "putif"):
			called[content{e.Key, e.Digest}] = e
		case e.Kind == model.Return && e.Op == "get" && e.Err == "":
			if put := called[content{e.Key, e.Digest}]; put != nil {
				stored(put, e.Seq)
			}
		}
	}
	for a := range model.Appends(h, dlq) {
		resolve(a.Record.From, a.Event.Seq)
	}
	return since
}

// CommitMonotonic requires that the committed offsets of a group never move backwards.
//
// It cannot distinguish an explicit reset from a mistake: do not use it in a world that resets the group. Two
// commits that were sent at the same time are not compared. An offset that expired has not moved backwards. A
// commit that a client sends again after a lost response may arrive late: no program can prevent that, so it does
// not count. Offsets that a transaction commits are only seen at the end of the run.
func CommitMonotonic(group string) Property {
	return Property{
		Name:   "commit-monotonic/" + group,
		Says:   "The committed offsets of " + group + " never move backwards.",
		Groups: []string{group},
		Check:  func(h *model.History) []Broken { return checkMonotonic(h, group) },
	}.withExamples("GROUP", group)
}

// keptPartitions explains a commit that moved backwards, if the history shows this cause: the group removed the
// member, which joined again and kept its partitions. This happens with franz-go's cooperative balancer
// (docs/findings/franz-go/README.md).
func keptPartitions(h *model.History, commit *model.Event) string {
	removed, kept := false, false
	for _, e := range h.Events()[:commit.Seq] {
		if e.Kind == model.Reply && e.Op == "JoinGroup" && e.Group == commit.Group && e.Incarnation() == commit.Incarnation() {
			removed = removed || e.Err == "UNKNOWN_MEMBER_ID"
			kept = removed && strings.HasPrefix(e.Note, "cooperative")
		}
	}
	if !kept {
		return ""
	}
	return ". The group had removed this member, and it joined again. Drop the records of lost partitions, as in " +
		"kgo.OnPartitionsLost. With a cooperative balancer, franz-go calls that only since v1.22.4"
}

func checkMonotonic(h *model.History, group string) (f Findings) {
	all := commitsOf(h, group)
	strays := list.Filter(all, func(c commit) bool {
		return c.Request.Late() && list.Any(all, func(first commit) bool {
			return first.Request.Seq < c.Request.Seq && sameCommit(first.Request, c.Request)
		})
	})
	all = list.Without(all, strays)
	answered := slices.SortedStableFunc(slices.Values(all), func(a, b commit) int { return cmp.Compare(a.Response.Seq, b.Response.Seq) })
	highest := make(map[model.Position]commit) // by partition
	// above returns a higher commit that was answered before an event. It must be called in the order of events.
	above := func(at model.Position, seq int64) (commit, bool) {
		for ; len(answered) > 0 && answered[0].Response.Seq < seq; answered = answered[1:] {
			if in := (model.Position{Topic: answered[0].Topic, Partition: answered[0].Partition}); highest[in].Response == nil || answered[0].Offset > highest[in].Offset {
				highest[in] = answered[0]
			}
		}
		was, ok := highest[model.Position{Topic: at.Topic, Partition: at.Partition}]
		return was, ok && was.Offset > at.Offset
	}
	for _, c := range all {
		if was, ok := above(c.Position, c.Request.Seq); ok {
			f.Add(fmt.Sprintf("%s committed %s after %d had been committed%s", c.Request.Proc, c.Position, was.Offset, keptPartitions(h, c.Request)),
				was.Response.Seq, c.Request.Seq, c.Response.Seq)
		}
	}
	for _, c := range model.Audit(h).Commits {
		at := model.Position{Topic: c.Topic, Partition: c.Partition, Offset: c.Offset}
		late := list.Filter(strays, func(s commit) bool { return s.Topic == c.Topic && s.Partition == c.Partition })
		if was, ok := above(at, math.MaxInt64); ok && c.Group == group && c.Offset >= 0 && (late == nil || list.Last(late).Offset != c.Offset) {
			f.Add(fmt.Sprintf("the audit found %s after %d had been committed", at, was.Offset), was.Response.Seq, c.Seq)
		}
	}
	return f
}

// sameCommit reports whether a process has sent the same commit twice.
func sameCommit(a, b *model.Event) bool {
	return a.Incarnation() == b.Incarnation() && slices.EqualFunc(a.Parts, b.Parts, func(p, q model.Part) bool {
		return p.Topic == q.Topic && p.Partition == q.Partition && p.Offset == q.Offset
	})
}
