package schedule

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// This file says what the fault error is at a database.

// Partial begins the errors "partial-1", "partial-2" and "partial-3". With "partial-2", a database applies the first two
// writes of a batch, of a procedure or of several statements, and fails at the third. Random schedules do not have them.
const Partial = "partial"

var partialErrors = []string{Partial + "-1", Partial + "-2", Partial + "-3"}

// Applied returns how many writes a [Partial] error lets pass, and 0 for other faults.
func (f Fault) Applied() int { return slices.Index(partialErrors, f.Action.Code) + 1 }

func refusePartial(f Fault) string {
	if f.Applied() > 0 && (model.Verb(f.At.Op) == "" || !Decides(f.At.Kind, f.At.Op)) {
		return "only a call that writes to a database in SQL or to MongoDB gets the error " + f.Action.Code
	}
	return ""
}

// chores are the calls for which a database has no error of its own.
var chores = []string{"connect", "begin", "session", "prepare", "ping", "define", "rollback"}

// Closes reports whether the program gets no error for this fault, but a connection that ends. A database in SQL does not
// deny a BEGIN, and only MongoDB has an error for a write that it has applied.
func (f Fault) Closes() bool {
	switch database := model.DatabaseOf(f.At.Op); {
	case f.Action.Do != Answer || database == "":
		return false
	case f.At.Kind == model.Return && database != model.Mongo:
		return true
	default:
		return slices.Contains(chores, model.Verb(f.At.Op)) || database == model.SQL && f.Action.Code == Unavailable
	}
}

// didAtDatabase returns the sentence for an error of a database, or "" if the usual one is true.
func (f Fault) didAtDatabase() string {
	switch database := model.DatabaseOf(f.At.Op); {
	case f.Action.Do != Answer:
		return ""
	case f.Closes():
		return "closed the connection at EVENT"
	case f.Applied() > 0:
		return fmt.Sprintf("let EVENT fail after %d of its writes", f.Applied())
	case database == model.Mongo && f.At.Kind == model.Return && f.Action.Code == "internal": // not in a transaction or with w: 1
		return "put an error such as a write concern timeout into EVENT"
	case database == model.Mongo && (f.At.Kind == model.Return || f.Action.Code == ReadOnly || f.Action.Code == Unavailable):
		return "let the primary step down at EVENT"
	case database == model.Mongo, f.At.Op == model.SQL+"commit": // the error depends on the server and on the transaction
		return "let EVENT fail"
	}
	return ""
}

// sqlErrors say what both PostgreSQL and MySQL mean by their errors for the storeErrors.
var sqlErrors = map[string]string{
	"throttled": "statement cancelled", "internal": "no space left", "conflict": "conflict with another transaction",
	"precondition": "lock not available", "denied": "permission denied", "invalid": "new row violates check constraint",
	"deadlock": "deadlock detected", TooLong: "value too long",
}
