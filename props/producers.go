package props

import (
	"cmp"
	"fmt"

	"github.com/hopcheck/hopcheck/model"
)

// AckedIsStored requires that acknowledged records are in the log. If the Kafka client of a process reported a
// record as stored, it is at that partition and offset. If a process answered a request with [model.Done], the
// topic has at least one record with the ID of the request.
//
// It concludes nothing about offsets that retention removed, and about partitions that could not be read at the
// end. Do not use it for a compacted topic: it reports the records that compaction removed. A record of an aborted
// transaction is enough for the client, but not for a request. A request that names no topic is taken to be about
// this one.
func AckedIsStored(topic string) Property {
	return Property{
		Name: "acked-is-stored/" + topic,
		Says: "Every acknowledged record is in the log of " + topic +
			": an acked one at its acked offset, an answered one at least once.",
		Topics: []string{topic},
		Check:  func(h *model.History) []Broken { return checkAcked(h, topic) },
	}.withExamples("TOPIC", topic)
}

func checkAcked(h *model.History, topic string) (f Findings) {
	audit := model.Audit(h)
	logs := audit.Topic(topic)
	if len(logs) == 0 {
		return nil
	}
	stored := storedIDs(h, audit, topic)
	whole := !audit.LogUnread(topic) // if not, a missing record may exist
	for ack := range model.Notes(h, "ack") {
		log := audit.Log(topic, ack.Partition)
		if ack.Topic != topic || ack.Event.Outcome != model.Done || log == nil {
			continue
		}
		id, offset := ack.Record.ID, ack.Record.Offset
		switch r := log.At(offset); {
		case offset < 0 && whole && !stored[id]:
			f.Add(fmt.Sprintf("id %s was acked without an offset, and no copy of it is in %s", id, topic),
				ack.Event.Seq, log.Seq)
		case offset < max(log.Start, 0):
		case r == nil || r.Kind != model.Data && r.Kind != model.Aborted || r.ID != id:
			f.Add(fmt.Sprintf("id %s was acked at %s, where the log holds %s",
				id, ack.Position(), standing(r)), ack.Event.Seq, log.Seq)
		}
	}
	for n := range model.Notes(h, "answer") {
		id := n.Record.ID
		if whole && about(n, topic) && n.Event.Outcome == model.Done && !stored[id] {
			stored[id] = true // report each ID once
			f.Add(fmt.Sprintf("id %s was answered done, and no copy of it is in %s", id, topic),
				n.Event.Seq, logs[0].Seq)
		}
	}
	return f
}

// storedIDs returns the IDs of the records that are in the topic, or were until retention removed them.
func storedIDs(h *model.History, audit model.Audited, topic string) map[string]bool {
	stored := make(map[string]bool)
	for _, r := range recordsIn(audit, topic) {
		stored[r.ID] = stored[r.ID] || r.Kind == model.Data
	}
	for a := range model.Appends(h, topic) {
		if log := audit.Log(topic, a.Partition); log != nil && a.Record.Offset < log.Start {
			stored[a.Record.ID] = true
		}
	}
	return stored
}

// about reports whether a note can be about a topic: a request of an application may name none.
func about(n model.Entry, topic string) bool { return n.Topic == "" || n.Topic == topic }

// NotDoneIsSo requires that a record is not in the log if the process answered its request with [model.NotDone].
// After a lost response the process cannot know. If it answers "not done" then, the application sends the event
// again as a new one.
//
// It compares how many records have the ID of the request with how often they were sent. So it cannot say which
// copy is the wrong one, and a send that never reached the log can hide it. It ignores the topic of a request: use
// it in a world in which all requests are about this topic.
func NotDoneIsSo(topic string) Property {
	return Property{
		Name:   "not-done-is-so/" + topic,
		Says:   "A record that was reported to an application as not done is not in the log of " + topic + ".",
		Topics: []string{topic},
		Check:  func(h *model.History) []Broken { return checkDenied(h, topic) },
	}.withExamples("TOPIC", topic)
}

func checkDenied(h *model.History, topic string) (f Findings) {
	type asked struct {
		model.Incarnation
		id string
	}
	open := make(map[asked]int) // sends since the last "ask"
	allowed, denied := make(map[string]int), make(map[string]int64)
	for n := range model.Notes(h, "ask", "send", "answer") {
		switch key := (asked{n.Event.Incarnation(), n.Record.ID}); {
		case n.Event.Op == "ask":
			open[key] = 0
		case n.Event.Op == "send" && n.Topic == topic:
			open[key]++
			allowed[key.id]++
		case n.Event.Op == "answer" && n.Event.Outcome == model.NotDone:
			allowed[key.id] -= open[key]
			denied[key.id] = n.Event.Seq
		}
	}
	for log, r := range recordsIn(model.Audit(h), topic) {
		if denied[r.ID] != 0 && r.Kind == model.Data {
			if allowed[r.ID]--; allowed[r.ID] < 0 {
				f.Add(fmt.Sprintf("id %s was said to be not done, and stands at %s", r.ID, log.Position(r.Offset)), denied[r.ID], log.Seq)
			}
		}
	}
	return f
}

// NoUnaskedAppend requires that the log has no more copies of a record than Kafka clients were told to send. It
// finds retries of a client that were stored twice.
//
// Records of aborted transactions count, records without an ID do not. It cannot say which copy is the extra one.
// All producers of the topic must use Env.Kafka, or their records look like extra copies.
func NoUnaskedAppend(topic string) Property {
	return Property{
		Name:   "no-unasked-append/" + topic,
		Says:   "The log of " + topic + " has no more copies of a record than were sent.",
		Topics: []string{topic},
		Check:  func(h *model.History) []Broken { return checkUnasked(h, topic) },
	}.withExamples("TOPIC", topic)
}

func checkUnasked(h *model.History, topic string) (f Findings) {
	sent, copies, last := make(map[string]int), make(map[string]int), make(map[string]int64)
	for n := range model.Notes(h, "send") {
		if id := n.Record.ID; n.Topic == topic {
			sent[id], last[id] = sent[id]+1, n.Event.Seq
		}
	}
	for log, r := range recordsIn(model.Audit(h), topic) {
		if r.ID != "" && (r.Kind == model.Data || r.Kind == model.Aborted) {
			if copies[r.ID]++; copies[r.ID] > sent[r.ID] {
				times := cmp.Or(map[int]string{0: "never", 1: "once"}[sent[r.ID]], fmt.Sprint(sent[r.ID], " times"))
				f.Add(fmt.Sprintf("%s is copy %d of id %s, which was sent %s", log.Position(r.Offset), copies[r.ID], r.ID, times), last[r.ID], log.Seq)
			}
		}
	}
	return f
}

// Identity requires that every record in the log has the ID of a request. It finds programs that create a new ID
// for each retry.
//
// It judges nothing in a run without requests. It cannot find a record that has the ID of another request. All
// records of the topic must come from requests.
func Identity(topic string) Property {
	return Property{
		Name:   "identity/" + topic,
		Says:   "Every id in the log of " + topic + " is one that an application asked for.",
		Topics: []string{topic},
		Check:  func(h *model.History) []Broken { return checkIdentity(h, topic) },
	}.withExamples("TOPIC", topic)
}

func checkIdentity(h *model.History, topic string) (f Findings) {
	asked := make(map[string]bool)
	for n := range model.Notes(h, "ask") {
		if about(n, topic) {
			asked[n.Record.ID] = true
		}
	}
	if len(asked) == 0 {
		return
	}
	for log, r := range recordsIn(model.Audit(h), topic) {
		if asked[r.ID] || r.Kind != model.Data && r.Kind != model.Aborted {
			continue
		}
		asked[r.ID] = true // report each ID once
		f.Add(fmt.Sprintf("%s has id %q, which no application asked for",
			log.Position(r.Offset), r.ID), log.Seq)
	}
	return f
}

// NoSilentDrop requires that a process which ends without an error has answered all requests that it took, and
// that its Kafka client has reported the outcome of all records that it sent. It finds programs that exit without
// a flush.
//
// It does not judge a process that crashed, returned an error, or still ran at the end. It does not check whether
// the answers were true.
func NoSilentDrop() Property {
	return Property{
		Name: "no-silent-drop/lives",
		Says: "A process that exits without an error has answered every request " +
			"and knows the outcome of every record that it sent.",
		Check: func(h *model.History) []Broken { return checkDrops(h) },
	}.withExamples()
}

// errand is what a process must finish: a request to answer, or a record to send.
type errand struct {
	model.Incarnation
	send      bool
	topic, id string
}

func checkDrops(h *model.History) (f Findings) {
	exits := make(map[model.Incarnation]int64)
	for e := range events(h) {
		if e.Kind == model.Exit && e.Outcome == model.Done {
			exits[e.Incarnation()] = e.Seq
		}
	}
	of := func(n model.Entry) errand {
		return errand{n.Event.Incarnation(), n.Event.Op == "send" || n.Event.Op == "ack", n.Topic, n.Record.ID}
	}
	open := make(map[errand]int)
	for n := range model.Notes(h, "ask", "send") {
		open[of(n)]++
	}
	for n := range model.Notes(h, "answer", "ack") {
		open[of(n)]--
	}
	for n := range model.Notes(h, "ask", "send") {
		e := of(n)
		if open[e] <= 0 || exits[e.Incarnation] == 0 {
			continue
		}
		open[e]--
		left := "took an ask for id %s and exited without an answer"
		if e.send {
			left = "sent id %s and exited before the promise was resolved"
		}
		f.Add(fmt.Sprintf("%s "+left, e.Incarnation, e.id), n.Event.Seq, exits[e.Incarnation])
	}
	return f
}
