package cause

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// The functions of this file choose another cure than the usual one, if that is what the program does already, or cannot help.

// lasts reports whether an error comes again at each try: the server refuses the data, or the sender.
func lasts(s *trace.Step) bool {
	return hasCode(s, ofData...) || hasCode(s, "invalid", "denied", "unauthorized", "401 ", "403 ", "404 ", "42501", "TOPIC_AUTHORIZATION_FAILED")
}

// afterError returns the cure for a program that commits after some errors, or "" for the usual one.
func (l *loss) afterError(failed trace.Steps) string {
	switch {
	case l.done.OfHTTPRequest() && !l.relayed:
		return "Answer a request with an error if one of its writes has failed."
	case l.instead(failed) != nil:
		return "Check the result of the write that follows the error too. If it fails, exit the process without a commit."
	case failed.Last().GotStatedRefusal() && hasCode(failed.Last(), "2"):
		return "The status does not show this error, so check the body too. Then retry, write a dead letter, or exit without a commit."
	case refusesLogin(failed.Last()):
		return "The login may have expired. Log in again and repeat the request, or exit the process without a commit."
	case lasts(failed.Last()):
		return "Another try gets the same error. So write a dead letter and commit only if that has worked, or exit the process without a commit."
	}
	return ""
}

// againstRepeat returns the cure for a write that takes effect twice, or "" for the usual one.
func againstRepeat(c *trace.Case, first, again *trace.Step) string {
	switch {
	case again.CommitsTable():
		return againstSecondCommit(again)
	case again.Server() == model.ObjectStore:
		return againstSecondObject(first, again)
	case again.IdempotencyKey() != first.IdempotencyKey():
		return "Make the idempotency key from the ID of the record, so that each try has the same one."
	case first.PartlyAccepted() && again.With(first) && len(c.Steps.In(trace.Delivery).After(first).Before(again)) == 0:
		return "If a bulk request is accepted in part, send only the items again that have failed. " +
			"Against other repeats, give each item the ID of its record."
	case again.TxnID == "":
		return ""
	case !slices.ContainsFunc(c.Run.Steps, func(s *trace.Step) bool { return s.Op == "TxnOffsetCommit" }):
		return "The program has a Kafka transaction, but its position in the input is no part of it. Commit the offsets in that transaction."
	}
	return "After a transaction that is aborted or whose result is unknown, read on from the committed offsets. Do not send its records again."
}

// commitsByHand reports whether a line of the program makes the commit. Outside of simulations, the line may be that of a poll.
func (l *loss) commitsByHand() bool {
	return !l.Run.History.RealTime() && l.done.Source != "" && l.done.Source != model.Background &&
		l.Run.History.ClientOf(l.done.Proc) != model.KafkaGo // its ReadMessage commits
}
