package proxy

import (
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/tables"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// failure is an error of the server.
type failure struct {
	code       int
	name, text string
}

func (f failure) document() bson.D {
	return Document("code", f.code, "codeName", f.name, "errmsg", f.text)
}
func (f failure) response() bson.D { return with(f.document(), "ok", 0.0) }

var (
	notPrimary  = failure{10107, "NotWritablePrimary", "not primary"}
	stateChange = failure{11602, "InterruptedDueToReplStateChange", "operation was interrupted"}
	steppedDown = failure{189, "PrimarySteppedDown", "Primary stepped down while waiting for replication"}
	conflict    = failure{112, "WriteConflict", "Write conflict during plan execution and yielding is disabled."}
	aborted     = failure{251, "NoSuchTransaction", "Transaction has been aborted."}
	interrupted = failure{11601, "Interrupted", "operation was interrupted"}
	invalid     = failure{121, "DocumentValidationFailure", "Document failed validation"}
	denied      = failure{13, "Unauthorized", "not authorized to execute this command"}
)

// refusals are the errors of the server for the words of a schedule.
var refusals = map[string]failure{
	"unavailable": stateChange, schedule.ReadOnly: notPrimary, "conflict": conflict, "deadlock": conflict, "precondition": conflict,
	"denied": denied, "invalid": invalid, "throttled": interrupted, "internal": interrupted,
}

// The labels by which the server tells a driver what it may repeat: the command, or the whole transaction.
var retryable, transient = bson.A{"RetryableWriteError"}, bson.A{"TransientTransactionError"}

// refuse returns the response to a command that has met a fault, or the fault itself if the connection has to end instead.
// done is the server's response if the command has reached it.
func (c *conn) refuse(cmd command, done bson.D, fault *tap.Refused) (response bson.D, err error) {
	final := cmd.Weight == tables.Commits || cmd.Weight == tables.Writes && !cmd.inTransaction()
	f, known := refusals[fault.Refusal()]
	switch {
	case number(done, "ok") == 1 && final:
		f, response = steppedDown, with(done, "writeConcernError", steppedDown.document())
	case !known || cmd.Weight < tables.Reads:
		return nil, fault
	default:
		f = cmd.possible(f)
		response = cmd.refusal(f)
	}
	switch failover := f == steppedDown || f == stateChange || f == notPrimary; {
	case failover && final && has(cmd.body, "txnNumber"):
		response = with(response, "errorLabels", retryable)
	case cmd.inTransaction() && (failover || f == conflict || f == aborted):
		response = with(response, "errorLabels", transient)
	}
	if cmd.inTransaction() && done == nil { // any error ends it
		_, err = c.ask(Document("abortTransaction", 1, "lsid", Get[bson.D](cmd.body, "lsid"), "txnNumber", Get[int64](cmd.body, "txnNumber"),
			"autocommit", false, "$db", "admin"))
	}
	return response, err
}

// possible returns an error that the server can send for the command. Outside of a transaction, it retries a conflict itself.
func (cmd command) possible(f failure) failure {
	switch {
	case cmd.Weight == tables.Commits && (f == conflict || f == invalid):
		return aborted
	case f == conflict && (!cmd.inTransaction() || cmd.Weight == tables.Reads), f == invalid && !slices.Contains([]string{"insert", "update", "modify"}, cmd.Op):
		return interrupted
	case f == notPrimary && cmd.Weight == tables.Reads:
		return stateChange
	}
	return f
}

// refusal returns the response with an error. That about a document is in the list writeErrors, beside ok: 1.
func (cmd command) refusal(f failure) bson.D {
	var refused bson.A
	for i := range len(documents(cmd.body, "documents")) + len(documents(cmd.body, "updates")) {
		if i == 0 || Get[any](cmd.body, "ordered") == false && !cmd.inTransaction() {
			refused = append(refused, Document("index", i, "code", f.code, "errmsg", f.text))
		}
	}
	if f != invalid || refused == nil {
		return f.response()
	}
	return Document("n", 0, "nModified", 0, "writeErrors", refused, "ok", 1.0)
}
