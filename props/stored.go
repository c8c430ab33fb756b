package props

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// NoLoss requires that a program which stores records in objects loses none. Each record of topic below the
// committed offset of group is in an object, at its offset and with its ID, or in the dead-letter topic dlq, and
// not in both. An empty dlq means that there is none.
//
// World.Describe must return the records of each object, and World.Identify the origin of each dead letter.
// Objects are read at the end of the run, so NoLoss also finds one that was overwritten after the commit.
//
// It concludes nothing about records that are not committed yet, that retention removed, or that belong to an
// aborted transaction. If an object or the dead-letter topic could not be read, no record is reported as missing.
func NoLoss(topic, group, dlq string) Property {
	p := Property{
		Name: "no-loss/" + topic,
		Says: "Every record of " + topic + " below the offset of " + group +
			" is in an object or a dead letter, and not in both.",
		Topics: []string{topic},
		Groups: []string{group},
		Check:  func(h *model.History) []Broken { return checkLoss(h, topic, group, dlq) },
	}.withExamples("TOPIC", topic, "GROUP", group, "DLQ", dlq)
	if dlq == "" {
		p.Holds = Fill(history("no-loss holds without dead letters"), "TOPIC", topic, "GROUP", group)
	}
	return p
}

func checkLoss(h *model.History, topic, group, dlq string) (f Findings) {
	audit := model.Audit(h)
	stored := linesOf(audit, topic)
	letters, read := derive(h, audit, topic, dlq)
	complete := !audit.ObjectsUnread() && (dlq == "" || read) // if not, a missing record may exist
	for log, r := range recordsIn(audit, topic) {
		commit := audit.Committed(group, topic, log.Partition)
		if r.Offset >= commit.Offset || r.Kind != model.Data || r.Offset < log.Start {
			continue
		}
		at := log.Position(r.Offset)
		found, letters := stored.at(log.Partition, r.Offset), letters.of(at)
		line := list.Find(found, func(x line) bool { return x.kind == model.Data && x.id == r.ID })
		switch {
		case line.object != nil && len(letters) > 0:
			f.Add(fmt.Sprintf("%s (id %s) is in both: object %s and dead letter %s", at, r.ID,
				line.object.Key, letters[0].place()), log.Seq, commit.Seq, line.object.Seq, letters[0].log.Seq)
		case line.object == nil && len(letters) == 0 && complete:
			f.Add(fmt.Sprintf("%s (id %s) is in neither object nor dead letter, and the committed offset of %s is %d%s",
				at, r.ID, group, commit.Offset, found.instead()), log.Seq, commit.Seq)
		}
	}
	return f
}

// instead says what the objects have at the offset of a missing record.
func (l lines) instead() string {
	if len(l) == 0 {
		return ""
	}
	if l[0].kind == model.Data {
		return fmt.Sprintf("; object %s has id %s there", l[0].object.Key, l[0].id)
	}
	return fmt.Sprintf("; object %s says %s there", l[0].object.Key, l[0].kind)
}

// line is a record in an audited object.
type line struct {
	partition int32
	offset    int64
	kind      model.RecordKind
	id        string
	object    *model.Object
}

// lines has records of one topic, sorted by partition, offset and object key.
type lines []line

// linesOf returns the records of a topic in all audited objects.
func linesOf(audit model.Audited, topic string) (all lines) {
	for i, o := range audit.Objects {
		for _, p := range list.Filter(o.Parts, func(p model.Part) bool { return p.Topic == topic }) {
			for _, r := range p.Records {
				all = append(all, line{p.Partition, r.Offset, r.Kind, r.ID, &audit.Objects[i]})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b line) int { // stable: the objects are sorted by key
		return cmp.Or(cmp.Compare(a.partition, b.partition), cmp.Compare(a.offset, b.offset))
	})
	return all
}

// at returns the lines of this partition and offset.
func (l lines) at(partition int32, offset int64) lines {
	return equalRange(l, func(x line) int { return cmp.Or(cmp.Compare(x.partition, partition), cmp.Compare(x.offset, offset)) })
}

// OneObjectPerOffset requires that each record is stored at most once in all objects, with the ID that it has in
// the log. World.Describe must return the records of each object. It also finds two copies in one object, and
// records that are not in the log.
//
// It does not compare IDs if retention or compaction removed the record from the log.
func OneObjectPerOffset(topic string) Property {
	return Property{
		Name: "one-object-per-offset/" + topic,
		Says: "Each record of " + topic + " is stored at most once, " +
			"with the id that the log has at its offset.",
		Topics: []string{topic},
		Check:  func(h *model.History) []Broken { return checkOneObject(model.Audit(h), topic) },
	}.withExamples("TOPIC", topic)
}

func checkOneObject(audit model.Audited, topic string) (f Findings) {
	data := slices.DeleteFunc(linesOf(audit, topic), func(x line) bool { return x.kind != model.Data })
	for i := range data {
		x := &data[i]
		if i > 0 && data[i-1].partition == x.partition && data[i-1].offset == x.offset {
			where := fmt.Sprintf("in objects %s and %s", data[i-1].object.Key, x.object.Key)
			if data[i-1].object == x.object {
				where = "twice in object " + x.object.Key
			}
			f.Add(place(topic, x.partition, x.offset)+" stands "+where,
				data[i-1].object.Seq, x.object.Seq)
		}
		if log := audit.Log(topic, x.partition); log != nil {
			checkLine(x, log, &f)
		}
	}
	return f
}

// checkLine compares a record in an object with the log.
func checkLine(x *line, log *model.Log, f *Findings) {
	r := log.At(x.offset)
	gone := x.offset < log.Start || r == nil && x.offset < log.End // retention, compaction
	if gone || r != nil && r.Kind == model.Data && r.ID == x.id {
		return
	}
	f.Add(fmt.Sprintf("object %s has id %s for %s, where the log holds %s", x.object.Key, x.id,
		log.Position(x.offset), standing(r)), log.Seq, x.object.Seq)
}
