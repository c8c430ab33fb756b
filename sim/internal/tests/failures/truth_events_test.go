package failures

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// run is a history, seen for one record.
type run struct {
	history   *model.History
	events    []*model.Event // of the programs
	responses map[int64]*model.Event
	record
}

// record is an input record. An HTTP request has only an ID.
type record struct {
	model.Position
	id, key string
}

func eventsOf(h *model.History) (all []*model.Event) {
	for i := range h.Events() {
		if e := &h.Events()[i]; e.Proc != "" && !strings.HasPrefix(e.Proc, "world/") {
			all = append(all, e)
		}
	}
	return all
}

func runOf(h *model.History, subject string) run {
	r := run{history: h, events: eventsOf(h), responses: make(map[int64]*model.Event)}
	for _, e := range r.events {
		r.responses[e.Of] = e
	}
	r.record = r.about(subject)
	return r
}

func (r run) event(seq int64) *model.Event { return &r.history.Events()[seq-1] }

var recordName = regexp.MustCompile(`request (\d+)$|[\w.-]+/\d+@\d+`)

// about returns the record that a text names.
func (r run) about(text string) record {
	name := recordName.FindStringSubmatch(text)
	if name[1] != "" {
		return record{id: name[1]}
	}
	for _, e := range r.history.Events() {
		for _, p := range e.Parts {
			for _, one := range p.Records {
				if at := (model.Position{Topic: p.Topic, Partition: p.Partition, Offset: one.Offset}); at.String() == name[0] {
					return record{at, slices.Max(strings.Split(one.ID, "+")), one.Key}
				}
			}
		}
	}
	panic("the history lacks " + text)
}

// idsIn returns the IDs that an event carries.
func idsIn(e *model.Event) (all []string) {
	if e.Lake != nil && !e.PutsDataFile() {
		return e.Lake.IDs
	}
	for _, p := range e.Parts {
		for _, one := range p.Records {
			all = append(all, strings.Split(one.ID, "+")...)
		}
	}
	for _, row := range e.Rows {
		all = append(all, strings.Split(row.ID, "+")...)
	}
	return slices.DeleteFunc(all, func(id string) bool { return id == "" })
}

func (one record) isIn(e *model.Event) bool { return slices.Contains(idsIn(e), one.id) }

// isFor reports whether a request has the ID or the key of a record, or changes a row with that ID.
func (r run) isFor(e *model.Event, one record) bool {
	changesRow := false
	r.eachRowChange(e, one, func(had, has bool) { changesRow = changesRow || had || has })
	return changesRow || one.isIn(e) || one.key != "" && strings.Contains(e.Key, one.key)
}

// eachRowChange says for each row that a call has changed whether it had the ID of a record before, and has it then.
func (r run) eachRowChange(e *model.Event, one record, visit func(had, has bool)) {
	had, writerOf := make(map[[2]string]bool), model.Writers(r.history)
	for i := range r.history.Events() {
		version := &r.history.Events()[i]
		if version.Kind != model.Observe || version.Op != model.RowVersion {
			continue
		}
		row := [2]string{version.Sink, version.Place}
		if writer := writerOf(version); writer != nil && writer.Of == e.Seq {
			visit(had[row], one.isIn(version))
		}
		had[row] = one.isIn(version)
	}
}

func isRequest(e *model.Event) bool { return e.Kind == model.Request || e.Kind == model.Call }

// fails reports whether a request has got an error or no response. One for several partitions may fail in part.
func (r run) fails(e *model.Event) bool {
	response := r.responses[e.Seq]
	if response == nil {
		return e.Acks() != "0" || e.Outcome == model.NotDone
	}
	hasError := func(p model.Part) bool { return p.Err != "" }
	hasBadStatus := e.Op == model.HTTP && response.Note >= "4"
	return e.Outcome == model.NotDone || response.Err != "" || hasBadStatus || slices.ContainsFunc(response.Parts, hasError)
}

func (r run) delivers(e *model.Event) bool {
	if e.Kind == model.Note {
		return e.Op == "ask" && r.isIn(e)
	}
	hasPosition := func(p model.Part) bool {
		return r.isOfPartition(p) && slices.ContainsFunc(p.Records, func(one model.Record) bool { return one.Offset == r.Offset })
	}
	if e.Kind != model.Reply || e.Op != "Fetch" || e.Outcome == model.Unknown {
		return false
	}
	// A response has whole batches, and the client drops the records before the offset that it has asked for.
	isDropped := e.Of != 0 && slices.ContainsFunc(r.event(e.Of).Parts, r.isPassedBy) && slices.ContainsFunc(e.Parts, hasPosition)
	return !isDropped && (r.isIn(e) || slices.ContainsFunc(e.Parts, hasPosition))
}

func (r run) isOfPartition(p model.Part) bool {
	return p.Topic == r.Topic && p.Partition == r.Partition
}

func (r run) isPassedBy(p model.Part) bool { return r.isOfPartition(p) && p.Offset > r.Offset }

// commitsRecord reports whether an event is a commit past the record.
func (r run) commitsRecord(e *model.Event) bool {
	return e.Kind == model.Request && strings.HasSuffix(e.Op, "OffsetCommit") && slices.ContainsFunc(e.Parts, r.isPassedBy)
}

// mayBeForRecord reports whether the history leaves it open that an event is a step of the record. One without IDs may be if it
// goes to an object with the record, or if its process has the record and has not gone on to newer ones.
func (r run) mayBeForRecord(e *model.Event) bool {
	switch {
	case r.delivers(e), isRequest(e) && r.isIn(e), r.isStoredAt(e), r.usesRedisKeyWithRecord(e):
		return true
	case len(idsIn(e)) > 0 || !isRequest(e):
		return false
	}
	hasRecord := false
	for _, before := range r.events {
		if before.Seq >= e.Seq || before.Incarnation() != e.Incarnation() {
			continue
		}
		isForOthers := len(idsIn(before)) > 0 && (isRequest(before) || before.Op == "Fetch" || before.Op == "ask")
		hasRecord = r.delivers(before) || isRequest(before) && r.isIn(before) || hasRecord && !isForOthers
	}
	return hasRecord
}

// usesRedisKeyWithRecord reports whether a command without IDs, such as RENAME, goes to a key to which the record was written.
func (r run) usesRedisKeyWithRecord(e *model.Event) bool {
	if e.Kind != model.Call || model.DatabaseOf(e.Op) != model.Redis || len(idsIn(e)) > 0 {
		return false
	}
	return slices.ContainsFunc(r.events, func(before *model.Event) bool {
		return before.Seq < e.Seq && before.Kind == model.Call && r.isIn(before) && before.Meaning().Sink == e.Meaning().Sink
	})
}

// isStoredAt reports whether a call goes to an object or a URL that has the record at that moment.
func (r run) isStoredAt(e *model.Event) (stored bool) {
	place := e.Meaning().Place
	if e.Kind != model.Call || place == "" || model.DatabaseOf(e.Op) != "" {
		return false
	}
	for _, before := range r.events {
		if before.Seq < e.Seq && r.replaces(before) && before.Meaning().Place == place {
			stored = r.isIn(before)
		}
	}
	return stored
}

func (r run) replaces(e *model.Event) bool {
	if e.Kind != model.Call {
		return false
	}
	does := e.Meaning().Does
	return (does == model.Replaces || does == model.Removes) && !r.fails(e)
}

// removes reports whether a call has overwritten or removed an object or a row with the record.
func (r run) removes(e *model.Event) (removes bool) {
	if e.Kind == model.Call && (model.DatabaseOf(e.Op) != "" || e.CommitsTable()) {
		r.eachRowChange(e, r.record, func(had, has bool) { removes = removes || had && !has })
	}
	return removes || r.replaces(e) && !r.isIn(e) && r.isStoredAt(e)
}

var upsets = map[model.Kind]string{
	model.Crash: "^killed", model.Stop: "gets SIGTERM", model.Exit: "^exits", model.Pause: "^paused", model.Resume: "^goes on after",
	model.Fault: "^the test |^fault: ",
}

// names reports whether a text begins with the name of an event.
func names(text string, e *model.Event) bool {
	if pattern, ok := upsets[e.Kind]; ok {
		return regexp.MustCompile(pattern).MatchString(text)
	}
	return slices.ContainsFunc(namesOf(e), func(name string) bool { return name != "" && beginsWith(text, name) })
}

// namesOf returns the words in which a story may say an event.
func namesOf(e *model.Event) (all []string) {
	for _, p := range e.Parts {
		switch {
		case e.Kind == model.Request && e.Op == "Produce":
			all = append(all, "Produce "+p.Topic)
		case e.Kind == model.Request && strings.HasSuffix(e.Op, "OffsetCommit"):
			all = append(all, fmt.Sprint("commit offset ", p.Offset), fmt.Sprint("commit offset ", p.Offset, " of ", p.Topic))
		case e.Kind == model.Reply && e.Op == "Fetch" && len(p.Records) > 0:
			all = append(all, "delivered from "+p.Topic)
			if !slices.Contains(all, "delivered") {
				all = append(all, "delivered")
			}
		}
	}
	switch {
	case e.Kind == model.Note && e.Op == "ask":
		return []string{e.Note + " comes"}
	case e.Kind == model.Note && e.Op == "answer":
		return []string{"answer"}
	case e.Kind == model.Request && e.Op == "EndTxn":
		return []string{e.Note + " the transaction"}
	case e.Kind == model.Request && (e.Op == "LeaveGroup" || e.Op == "ConsumerGroupHeartbeat"):
		return []string{"leaves its group"}
	case e.Kind == model.Request && e.Op == "JoinGroup", e.Assigns():
		return []string{"joins its group again"}
	case e.Kind == model.Reply && e.Op == "OffsetFetch":
		return []string{"starts in the group " + e.Group}
	case e.Kind == model.Reply && slices.Contains(model.MembershipErrors(), e.Err):
		return []string{"is removed from its group"}
	case e.Kind != model.Call:
		return all
	case e.CommitsTable():
		return []string{fmt.Sprint("commit version ", e.Lake.Version), "commit to " + model.LakeFolder(e.Lake.Table)}
	case e.Lake != nil:
		verb := strings.TrimPrefix(strings.TrimSuffix(e.Op, "if"), "catalog-")
		return []string{verb + " a " + e.Lake.File, verb + " in " + e.Lake.Table}
	case model.DatabaseOf(e.Op) == model.Redis:
		return []string{strings.TrimSpace(strings.ToUpper(strings.TrimPrefix(e.Op, model.Redis)) + " " + e.Key)}
	case model.DatabaseOf(e.Op) != "":
		return []string{e.Command(), e.Key}
	}
	return []string{e.Key, strings.TrimSpace(e.Op + " " + e.Key), e.Op + " " + e.Sink}
}

// beginsWith reports whether a text begins with a whole name. In the text, "..." and "*" stand for any letters.
func beginsWith(text, name string) bool {
	if rest, ok := strings.CutPrefix(text, name); ok && afterName.MatchString(rest) {
		return true
	}
	at := wildcard.FindStringIndex(text)
	if at == nil || !strings.HasPrefix(name, text[:at[0]]) {
		return false
	}
	for end := at[0]; end <= len(name); end++ {
		if beginsWith(text[at[1]:], name[end:]) {
			return true
		}
	}
	return false
}

var (
	wildcard  = regexp.MustCompile(`\.\.\.|\*`)
	afterName = regexp.MustCompile(`^($|: |, |; | \(| again| to | of )`)
)

func describe(e *model.Event) string {
	return strings.TrimSpace(fmt.Sprintf("event %d, %s %s %s", e.Seq, e.Kind, e.Op, e.Key))
}
