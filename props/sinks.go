package props

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Role says what the rows of a sink mean for their records.
type Role string

// The roles.
const (
	Results     Role = "result"      // a record must have its rows there
	DeadLetters Role = "dead-letter" // a row there excuses missing results
	Ignored     Role = "ignored"     // logs, metrics, markers
	// Temporary is for a sink from which the program removes all that it writes there, such as an outbox. If you state
	// it, the sink must be empty at the end: see [Left].
	Temporary Role = "temporary"
)

// Sink is a statement about a place where a program writes. Only Name is needed: the rest is inferred if it is left
// out.
type Sink struct {
	// Name is as a verdict prints it: "topic invoices", "objects lake/*.json", "POST payments:80/charges",
	// "table charges". The first word and the end of a path can be left out, and * stands for any text.
	Name string `json:"name"`
	// Role is what its rows mean. If you give some sinks the role [Results], each record needs a row in one of these.
	Role Role `json:"role,omitempty"`
	// Rows is how many rows each record must have there. It implies the role [Results].
	Rows int `json:"rows,omitempty"`
	// Latest says that the sink keeps only the latest row of each key or path, so overwriting is no loss.
	Latest bool `json:"latest,omitempty"`
	// Varying are fields that may differ from a run without faults, such as a number of attempts. "source" includes
	// "source.lsn".
	Varying []string `json:"varying,omitempty"`
	// Key names the field or the header of a request that has its idempotency key: "payment.key". The server carries out
	// only the first request with each key.
	Key string `json:"key,omitempty"`
	// Link names the field that has an ID which a program has made up for the record: "order_id". Another row must have
	// both IDs. [NoLink] says that no field does.
	Link string `json:"link,omitempty"`
	// Expires says that the program or its database may delete rows there, as old ones of an inbox. They must still be written.
	Expires bool `json:"expires,omitempty"`
}

// results reports whether s says that the sink holds results.
func (s Sink) results() bool { return s.Role == Results || s.Role == "" && s.Rows > 0 }

// Names reports whether s is about the sink or place with this name. Both may have a control character as it is, or as
// reports show it: see [model.Printable].
func (s Sink) Names(name string) bool {
	s.Name, name = model.Printable(s.Name), model.Printable(name)
	first, rest, _ := strings.Cut(name, " ")
	folder := strings.TrimSuffix(s.Name, "/") + "/*"
	return glob(s.Name, name) || glob(folder, name) || glob(s.Name, rest) || glob(folder, rest) ||
		s.Name == first && first == model.ObjectStore
}

// glob reports whether text fits a pattern in which * stands for any text.
func glob(pattern, text string) bool {
	parts := strings.Split(pattern, "*")
	text, ok := strings.CutPrefix(text, parts[0])
	if len(parts) == 1 {
		return ok && text == ""
	}
	for i := 1; ok && i < len(parts)-1; i++ {
		_, text, ok = strings.Cut(text, parts[i])
	}
	return ok && strings.HasSuffix(text, parts[len(parts)-1])
}

func isTopic(sink string) bool { return sinkKind(sink) == TopicSink }

func (l *ledger) role(sink string) Role {
	role, known := l.roles[sink]
	if !known {
		role, _ = l.roleAndReason(sink)
		l.roles[sink] = role
	}
	return role
}

// roleAndReason also says why a role other than [Results] was inferred.
func (l *ledger) roleAndReason(sink string) (Role, string) {
	stated := l.statement(sink)
	switch {
	case stated.results():
		return Results, ""
	case stated.Role != "":
		return stated.Role, ""
	case l.Reference == nil && (len(l.Always) == 0 || slices.Contains(l.Always, sink)):
		return Results, ""
	case l.Reference == nil:
		return DeadLetters, ""
	}
	if g := l.guessRole(sink); g != nil {
		return g.role, g.why
	}
	return Results, ""
}

// statement returns what the user has said about a sink.
func (l *ledger) statement(sink string) Sink {
	s, known := l.stated[sink]
	if !known {
		s = l.about(sink)
		l.stated[sink] = s
	}
	return s
}

// varies reports whether Varying has a field, or the object that it is in.
func (s Sink) varies(field string) bool {
	return slices.ContainsFunc(s.Varying, func(name string) bool { return field == name || strings.HasPrefix(field, name+".") })
}

// about joins the statements about a sink or place. The first one wins.
func (d Delivery) about(name string) (all Sink) {
	for _, s := range slices.Backward(d.Sinks) {
		if !s.Names(name) {
			continue
		}
		all.Name, all.Latest, all.Varying = s.Name, all.Latest || s.Latest, append(all.Varying, s.Varying...)
		if all.Expires = all.Expires || s.Expires; s.Role != "" {
			all.Role = s.Role
		}
		all.Rows, all.Key, all.Link = cmp.Or(s.Rows, all.Rows), cmp.Or(s.Key, all.Key), cmp.Or(s.Link, all.Link)
	}
	return all
}
