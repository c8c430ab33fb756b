package observe

import (
	"regexp"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// forGood fits the errors by which a server refuses a write for what it contains or for who sends it, so that no retry helps: those of
// faults, of Kafka, of HTTP, of PostgreSQL, and of MySQL and MongoDB. The statuses 401, 408, 409 and 429 pass.
var forGood = regexp.MustCompile(`^(invalid|too-long|denied|refused$|INVALID_RECORD|MESSAGE_TOO_LARGE|RECORD_LIST_TOO_LARGE|TOPIC_AUTHORIZATION_FAILED|` +
	`40[02-6]|41[0345]|422|22\w{3}|2350[23]|23514|1048|1264|1292|1366|1406|1452|3140|3819|4025|121)\b`)

// Rejected reports whether a server has refused a request for the record for good. An unusual record may be refused by the client itself.
func (rec *Record) Rejected() bool {
	if run := rec.run; run.rejected == nil {
		run.rejected = make(map[string]int64)
		for e := range run.Events {
			if refuses(e) {
				run.reject(run.Event(e.Took()))
			}
		}
	}
	return rec.Class != "" || rec.run.rejected[rec.ID] > 0 || rec.run.rejected[""] > rec.Seq
}

func refuses(e *model.Event) bool {
	if e.Kind == model.Reply && e.Op == "Produce" {
		return forGood.MatchString(e.Err) || list.Any(e.Parts, func(p model.Part) bool { return forGood.MatchString(p.Err) })
	}
	return e.Kind == model.Return && (forGood.MatchString(e.Err) || e.Op == model.HTTP && forGood.MatchString(e.Note))
}

// reject takes a request without IDs to be for any earlier record. Such a request, or a read, counts only if a fault has refused it.
// Otherwise a lookup that always gets 404 would excuse every record that an outage parks.
func (run *Run) reject(request *model.Event) {
	ids := list.Map(list.Filter(rowsOf(request), identified), func(r model.SinkRow) string { return r.ID })
	if request.CommitsTable() {
		ids = request.Lake.IDs
	}
	if request.Outcome != model.NotDone && (ids == nil || request.Meaning().Does == model.Reads) {
		return
	}
	for id := range strings.SplitSeq(strings.Join(ids, And), And) {
		run.rejected[id] = request.Seq
	}
}

// Faulty reports whether a fault has struck.
func (run *Run) Faulty() bool { return run.faulty }
