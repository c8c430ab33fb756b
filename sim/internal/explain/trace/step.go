package trace

import (
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/servers/boundary"
)

// Role is what a [Step] does for a record.
type Role int

// The roles.
const (
	Delivery Role = iota // a Fetch returns the record, or its HTTP request arrives
	Chore                // such as connect and BEGIN. It matters only if it fails
	Read                 // a call that is not meant to change data
	Write                // a Produce, or a call that is meant to change data
	Seal                 // the commit of a transaction
	Commit               // an offset above the record is committed, or its HTTP request is answered
	Upset                // a process is killed, stopped or paused, meets another fault, ends, or leaves its group
)

// Step is a request or call with its response, or another event of a process. A request to Kafka has one step for each
// partition.
type Step struct {
	*model.Event
	Role     Role
	Response *model.Event // nil: there is none
	Part     *model.Part  // of a request to Kafka
	// Records are those that it concerns. Named says that it has their IDs or offsets. Otherwise they are inferred.
	Records []*Record
	Named   bool
	// Changes are the rows that it has changed for good, if Stored is set: its database says what it has committed.
	Changes []*Change
	Stored  bool
	// Shape is the same for steps that do the same for different records, such as "INSERT orders".
	Shape string

	// delay is the fault that has held a call back, or nil. The process has sent the call at that moment.
	delay *model.Event
	// produced has the fields of the records that a Produce has stored for entities, by ID. They are nil if several have one ID.
	produced map[string]map[string]string

	tx      Steps  // all of its transaction in SQL, if they are known
	aborted bool   // its transaction in Kafka or in a fake was not committed
	erred   bool   // it is done, and its response has an error all the same
	killed  bool   // its process is killed before its next step
	dropped bool   // the server knew its idempotency key
	partly  bool   // other items of its bulk request were refused
	excess  int64  // by how much its commit is past the end of the log
	ofTable string // " of lake/orders", if its name must say which table it is about
}

// Change is a committed write to one row of a database.
type Change struct {
	*model.Event         // a [model.RowVersion]
	Before       *Change // the one before at that row, or nil
}

// Fields returns the row after the change. It is nil for a removed row, and for no change.
func (c *Change) Fields() map[string]string {
	if c == nil || len(c.Rows) == 0 {
		return nil
	}
	return c.Rows[0].Fields
}

// ids returns the IDs in the row, or those that it had before.
func (c *Change) ids() []string {
	for ; c != nil; c = c.Before {
		if len(c.Rows) > 0 {
			return strings.Split(c.Rows[0].ID, props.And)
		}
	}
	return nil
}

// Refusal returns the error with which the server has answered, or "".
func (s *Step) Refusal() string {
	r := s.Response
	if r == nil {
		return ""
	}
	if p := s.answeredPart(); p != nil && p.Err != "" {
		return p.Err
	}
	missing := s.Role != Write && (r.Err == "not-found" || strings.HasPrefix(r.Note, "404"))
	switch {
	case missing:
		return ""
	case r.Err == "" && (s.Op == model.HTTP || s.OfHTTPRequest()) && r.Note >= "4":
		return r.Note
	case s.GotStatedRefusal():
		return r.Note
	case s.Op == model.HTTP && s.Outcome == model.NotDone && r.Outcome == model.NotDone: // a fault has answered
		status := (&boundary.Refused{Code: r.Err}).Status()
		return fmt.Sprint(status, " ", http.StatusText(status))
	}
	return r.Err
}

// GotStatedRefusal reports whether a fault has answered with the refusal that the user has stated for a web service.
func (s *Step) GotStatedRefusal() bool {
	return s.Op == model.HTTP && s.Response != nil && s.Response.Err == model.StatedRefusal && s.Response.Note != ""
}

func (s *Step) answeredPart() *model.Part {
	for i := range s.Response.Parts {
		if p := &s.Response.Parts[i]; s.Part != nil && p.Topic == s.Part.Topic && p.Partition == s.Part.Partition {
			return p
		}
	}
	return nil
}

// Applied reports whether the server has carried the step out. The process may not have heard of it.
func (s *Step) Applied() bool {
	switch {
	case s.OfHTTPRequest():
		return s.Outcome == model.Done
	case s.Outcome == model.NotDone:
		return false
	case s.Response == nil:
		return s.Unacknowledged()
	}
	return s.Refusal() == ""
}

// Commits reports whether the step has moved the group past its records, or has answered a request with 2xx.
func (s *Step) Commits() bool { return s.Role == Commit && s.Applied() && !s.aborted }

// Unacknowledged reports whether the step is a Produce that asks for no response.
func (s *Step) Unacknowledged() bool { return s.Op == "Produce" && s.Acks() == "0" }

// Forgotten reports whether the step is a Produce that was lost although its producer saw no error.
func (s *Step) Forgotten() bool {
	if s.Op != "Produce" || s.Acks() == "all" || s.Applied() {
		return false
	}
	return s.Unacknowledged() || s.Response != nil && s.Response.Outcome == model.Done && s.Response.Err != ""
}

// Works reports whether the step is a call, a Produce or the end of a transaction.
func (s *Step) Works() bool { return Chore <= s.Role && s.Role <= Seal }

// Failed reports whether work has got an error, or no response.
func (s *Step) Failed() bool {
	return s.Works() && (!s.Applied() || s.Response != nil && s.Response.Outcome == model.Unknown)
}

// Effective reports whether the step has changed data for good.
func (s *Step) Effective() bool {
	if s.Stored {
		return len(s.Changes) > 0
	}
	redirected := s.Op == model.HTTP && s.Response != nil && s.Response.Meaning().Does == model.Reads
	return s.Role == Write && s.Applied() && !s.aborted && !s.dropped && !redirected
}

// Ended returns the Seq of the response, or a larger number than any if there is none.
func (s *Step) Ended() int64 {
	if s.Response == nil {
		return math.MaxInt64
	}
	return s.Response.Seq
}

// Concerns reports whether the step is one of a record.
func (s *Step) Concerns(r *Record) bool { return slices.Contains(s.Records, r) }

// With reports whether two steps are of the same process, with no restart between them.
func (s *Step) With(other *Step) bool { return s.Incarnation() == other.Incarnation() }

// Leaves reports whether the process leaves its group.
func (s *Step) Leaves() bool {
	return s.Role == Upset && s.Kind == model.Request && s.Op != "JoinGroup"
}

// Server names the system that the step goes to. One transaction can cover only one of them.
func (s *Step) Server() string {
	switch database := model.DatabaseOf(s.Op); {
	case s.Kind != model.Call:
		return "Kafka"
	case database != "":
		return database
	case s.Op == model.HTTP:
		_, host, _ := strings.Cut(s.Meaning().Sink, " ")
		return host
	case s.Meaning().Sink == model.ObjectStore:
		return model.ObjectStore
	}
	return model.AllCalls
}

// Places returns the rows, objects, URLs or idempotency keys that the step writes. Another write can meet it there.
func (s *Step) Places() (all []string) {
	for _, c := range s.Changes {
		all = append(all, c.Sink+" "+c.Place)
	}
	if s.Kind != model.Call || s.Stored || s.Role != Write {
		return all
	}
	if key := s.IdempotencyKey(); key != "" {
		return []string{s.Key + " " + key}
	}
	if m := s.Meaning(); m.Does != model.Adds && m.Place != "" {
		return []string{s.Server() + " " + m.Place}
	}
	return nil
}

// Meets reports whether two steps write to the same place.
func (s *Step) Meets(other *Step) bool {
	places := other.Places()
	return slices.ContainsFunc(s.Places(), func(p string) bool { return slices.Contains(places, p) })
}

// IdempotencyKey returns a digest of the key by which a server drops a repeated call, or "".
func (s *Step) IdempotencyKey() string {
	if s.Kind != model.Call || s.Meaning().Does != model.Adds {
		return ""
	}
	key := s.Place
	for _, row := range s.Rows[:min(len(s.Rows), 1)] {
		for name, value := range row.Fields {
			if strings.HasPrefix(name, model.KeyField("")) {
				key = max(key, value)
			}
		}
	}
	return key
}

// Dropped reports whether the server has ignored the step because it knew its idempotency key.
func (s *Step) Dropped() bool { return s.dropped }

// Steps are in the order of their requests.
type Steps []*Step

// Where returns the steps that fit.
func (all Steps) Where(fits func(*Step) bool) (some Steps) {
	for _, s := range all {
		if fits(s) {
			some = append(some, s)
		}
	}
	return some
}

// In returns the steps with a role.
func (all Steps) In(role Role) Steps { return all.Where(func(s *Step) bool { return s.Role == role }) }

// Like returns the steps with the shape of another.
func (all Steps) Like(other *Step) Steps {
	return all.Where(func(s *Step) bool { return s.Shape == other.Shape })
}

// Before returns the steps that began before another.
func (all Steps) Before(other *Step) Steps {
	return all.Where(func(s *Step) bool { return s.Seq < other.Seq })
}

// After returns the steps that began after another.
func (all Steps) After(other *Step) Steps {
	return all.Where(func(s *Step) bool { return s.Seq > other.Seq })
}

// First returns nil if there is no step.
func (all Steps) First() *Step {
	if len(all) == 0 {
		return nil
	}
	return all[0]
}

// Last returns nil if there is no step.
func (all Steps) Last() *Step { return all[max(len(all)-1, 0):].First() }

// KeyHeader returns the header with the idempotency key of an HTTP request, or "".
func (s *Step) KeyHeader() string { return strings.TrimPrefix(s.Setting, model.CredentialsSetting) }

// Has reports whether a change, which may be nil, has the ID of a record in its rows.
func (c *Change) Has(one *Record) bool {
	return c != nil && one.ID != "" && slices.ContainsFunc(c.Rows, func(row model.SinkRow) bool {
		return slices.Contains(strings.Split(row.ID, props.And), one.ID)
	})
}
