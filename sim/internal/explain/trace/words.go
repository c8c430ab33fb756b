package trace

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/internal/servers/tables"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// OwnID returns the ID in the form that the program has got, such as a UUID.
func (r *Record) OwnID() string { return rows.InForm(r.ID, r.form) }

// Name returns the record as its user knows it: "record order_id=A-4700000007 (orders/1@3)".
func (r *Record) Name() string {
	switch {
	case r.Topic == model.HTTPRequests:
		return "request " + r.ID
	case r.ID == "" && r.Key != "":
		return fmt.Sprintf("record %s with the key %s", r.Position, r.Key)
	case r.ID == "":
		return "record " + r.Position.String()
	}
	id, least := r.OwnID(), math.MaxInt // the field that has little else, and is not nested
	for _, name := range slices.Sorted(maps.Keys(r.Fields)) {
		value := r.Fields[name]
		extra := len(value) + strings.Count(name, ".")
		if strings.Contains(value, "{id}") && !strings.HasPrefix(name, model.Outer) && extra < least {
			id, least = strings.TrimPrefix(name+"=", "=")+strings.ReplaceAll(value, "{id}", r.OwnID()), extra
		}
	}
	return fmt.Sprintf("record %s (%s)", id, r.Position)
}

// Name returns what a step does, such as "INSERT orders" or "Produce invoices".
func (s *Step) Name() string {
	switch database := model.DatabaseOf(s.Op); {
	case s.Role == Delivery && s.OfHTTPRequest():
		return s.Note + " comes"
	case s.Role == Delivery:
		return "delivered"
	case s.Role == Upset:
		return s.upset()
	case s.OfHTTPRequest():
		return "answer"
	case s.Role == Commit:
		return "commit offset " + strconv.FormatInt(s.Part.Offset, 10)
	case s.Op == "Produce":
		return "Produce " + s.Part.Topic
	case s.Op == "EndTxn":
		return s.Note + " the transaction"
	case s.Lake != nil:
		return s.lakeName()
	case s.Op == model.HTTP:
		return s.Key
	case database == model.Redis:
		return strings.TrimSpace(strings.ToUpper(strings.TrimPrefix(s.Op, database)) + " " + s.Key)
	case model.Verb(s.Op) == "define", model.Verb(s.Op) == "session":
		return cmp.Or(s.Key, "a statement")
	case database != "":
		return s.Command()
	}
	return strings.Join(slices.Compact(strings.Fields(s.Op+" "+cmp.Or(s.Key, s.Sink))), " ")
}

// Statement is Name, but with the text of a statement in SQL.
func (s *Step) Statement() string {
	const kept = 100 // letters of a statement in a history
	switch {
	case model.Verb(s.Op) == "" || s.Sink == "" || s.Key == "" || s.Lake != nil:
		return s.Name()
	case len(s.Key) >= kept:
		return s.Key[:strings.LastIndex(s.Key, " ")+1] + "..."
	}
	return s.Key
}

// Downtime returns for how long the program stays down after this step, if it is that fault.
func (s *Step) Downtime() time.Duration {
	if s.Kind != model.Crash {
		return 0
	}
	f, _ := schedule.ParseFault(s.Note) // other crashes take no time
	return f.Action.For
}

func (s *Step) upset() string {
	switch s.Kind {
	case model.Crash:
		if d := s.Downtime(); d > 0 {
			return "killed, and down for " + d.String()
		}
		return "killed"
	case model.Stop:
		if s.IsHealthRestart() {
			return "fails its health check, and gets SIGTERM"
		}
		return "gets SIGTERM"
	case model.Pause:
		return "paused"
	case model.Resume:
		return "goes on after the pause"
	case model.Exit:
		return "exits"
	case model.Fault:
		if f, err := schedule.ParseFault(s.Note); err == nil {
			return "the test " + f.Sentence()
		}
		return "fault: " + s.Note
	}
	switch {
	case s.Leaves():
		return "leaves its group"
	case s.Op == "OffsetFetch":
		return "starts in the group " + s.Group
	case s.Err != "":
		return "is removed from its group"
	}
	return "joins its group again"
}

// Result returns what came back, such as "0 rows", or "" if it is a plain success.
func (s *Step) Result() string {
	r := s.Response
	switch {
	case s.Role == Delivery || s.Leaves():
		return ""
	case s.Role == Upset:
		return strings.TrimPrefix(s.Err, "the program ended by itself: ")
	case s.OfHTTPRequest():
		return cmp.Or(s.Note, "none")
	case s.Forgotten():
		return "acks=" + s.Acks() + ", lost with no error"
	case s.Unacknowledged():
		return "acks=0"
	case s.Outcome == model.NotDone && s.Refusal() != "" && model.DatabaseOf(s.Op) != "":
		return s.answerOfFault()
	case s.Refusal() != "":
		return "error " + s.Refusal()
	case s.Outcome == model.NotDone:
		return "does not reach the server"
	case r == nil:
		return "no response"
	case s.erred:
		return cmp.Or(s.success(), "done") + ", but the response has an error"
	case r.Outcome == model.Unknown && !s.killed:
		return cmp.Or(s.success(), "done") + ", but the response is lost"
	}
	return s.success()
}

// disconnected reports whether a fault has closed the connection of a call to a database.
func (s *Step) disconnected() bool {
	f := schedule.Fault{At: schedule.PointOf(s.Event), Action: schedule.Action{Do: schedule.Answer, Code: s.Refusal()}}
	return s.Response != nil && s.Response.Note == "" && f.Closes()
}

// answerOfFault returns what the program has got from a database for the word of a schedule.
func (s *Step) answerOfFault() string {
	if s.disconnected() {
		return "the connection is closed"
	}
	return "error " + cmp.Or(s.Response.Note, s.Refusal())
}

var rowCount = regexp.MustCompile(`^[A-Z]+(?: 0)? (\d+)`)

func (s *Step) success() string {
	r := s.Response
	switch count := rowCount.FindStringSubmatch(r.Note); {
	case s.aborted:
		return "never committed"
	case s.excess > 0:
		return fmt.Sprint("past the end of the log at ", s.Part.Offset-s.excess)
	case s.dropped:
		return "ignored, its key is known"
	case s.Op == model.HTTP:
		return r.Note
	case r.Err != "":
		return "not found"
	case s.CommitsTable() && s.Lake.Entry == "":
		return "not in the table at the end"
	case s.Lake != nil:
	case count != nil && r.LSN != "" && !s.Effective() && s.tx != nil && len(s.tx.In(Seal).Where((*Step).Applied)) == 0:
		return rowsText(count[1]) + ", never committed"
	case count != nil:
		return rowsText(count[1])
	case r.Note == tables.Handled:
		return r.Note
	case s.Op == model.SQL+"call" && r.LSN != "": // MySQL does not say which rows a procedure has written
	case s.Stored && s.Role == Write && !s.Effective():
		return "changes nothing"
	}
	return ""
}

// varying matches the parts of a path that can differ between records: those with a digit, and random ones.
var varying = regexp.MustCompile(`[^/: ]*(\d|[A-Za-z]{20})[^/: ]*`)

func (r *Run) shape(s *Step) string {
	switch {
	case s.Role == Delivery:
		return "delivery " + s.Part.Topic
	case s.Role == Commit:
		return "commit " + s.Part.Topic
	case s.CommitsTable():
		return "commit to " + s.Lake.Table
	case s.Lake != nil:
		return s.Name() + " of " + s.Lake.Table
	case model.DatabaseOf(s.Op) != "" && s.Sink != "":
		return s.Command()
	case s.Kind != model.Call:
		return s.Name()
	}
	parts := strings.FieldsFunc(s.Name(), func(c rune) bool { return c == '/' || c == ' ' })
	for i, part := range parts {
		if r.keys[part] {
			parts[i] = "*"
		}
	}
	return varying.ReplaceAllString(strings.Join(parts, " "), "*")
}

// rowsText returns a number that a server has written, with its noun.
func rowsText(number string) string {
	n, _ := strconv.Atoi(number) // it has only digits
	return fit.Count(n, "row")
}
