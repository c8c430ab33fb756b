package specs

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model/check"
)

var (
	phaseWords = [...]string{idle: "idle", ongoing: "open", committing: "committing", aborting: "aborting"}
	stageWords = [...]string{down: "is down", ready: "is at", working: "works on",
		offered: "has added", ending: "commits", failed: "aborts", asking: "asks for its position"}
	epochWords = [...]string{none: "no epoch", current: "the epoch", stale: "a stale epoch"}
)

// String returns the state as one line.
func (s *ValidatedState) String() string {
	var b strings.Builder
	owner := "nobody"
	if s.Owner > 0 {
		owner = validatedName(int(s.Owner) - 1)
	}
	fmt.Fprintf(&b, "committed offset %d, output at %d, owner %s", s.Commit, s.Output, owner)
	for i := range s.Ids {
		id := &s.Ids[i]
		if *id == (validatedID{}) {
			continue
		}
		fmt.Fprintf(&b, "; transaction %d %s", i, phaseWords[id.Phase])
		if id.To > 0 {
			fmt.Fprintf(&b, ", outputs of %s", batch(id.From, id.To))
		}
		if id.Pending > 0 {
			fmt.Fprintf(&b, ", offset %d", id.Pending)
		}
		if id.Facts&foreign != 0 {
			b.WriteString(", an append that came too late")
		}
	}
	for i := range s.Members {
		m := &s.Members[i]
		if m.Stage == down {
			continue
		}
		fmt.Fprintf(&b, "; %s has %s, %s", validatedName(i), epochWords[m.Epoch], stageWords[m.Stage])
		switch {
		case m.From < m.Next:
			fmt.Fprintf(&b, " %s, has sent up to %d", batch(m.From, m.Next), m.Sent)
		case m.Stage == ready && m.Has:
			fmt.Fprintf(&b, " %d", m.Next)
		case m.Stage == ready:
			b.WriteString(" no partition")
		}
		if m.Waits != forNobody {
			b.WriteString(", waits")
		}
	}
	return b.String()
}

// validatedName returns the process of a member.
func validatedName(m int) string { return "validated/" + strconv.Itoa(m) }

// batch writes the offsets in [from, to).
func batch(from, to uint8) string { return offsets(below(int(to)) &^ below(int(from))) }

// validatedSteps: during a pause the group takes the partition away, and the coordinator aborts
// the transaction.
var validatedSteps = steps[ValidatedState]{values: validatedValues, rows: map[string]row{
	"init": {"{who} starts, and gets a producer epoch", "request InitProducerID"},
	"init aborts": {"{who} starts: what its transactional id has left open is aborted",
		"request InitProducerID"},
	"assign":           {"{who} is assigned the partition", ""},
	"drop":             {"{who} learns that it has lost the partition", ""},
	"ask":              {"{who} is told that the group's offset is {next}", "reply OffsetFetch"},
	"poll":             {"{who} polls offsets {batch}", "reply Fetch"},
	"add output":       {"{who} adds the output to its transaction", "request AddPartitionsToTxn"},
	"add group":        {"{who} adds the group to its transaction", "request AddOffsetsToTxn"},
	"produce":          {"{who} produces the outputs of {sent}", "request Produce"},
	"produce again":    {"{who} sends its last produce again", "request Produce"},
	"produce fails":    {"{who} produces the outputs of {sent}; the request is lost", "lose request Produce"},
	"produce answered": {"{who} gets the ack of its outputs", "reply Produce"},
	"offsets":          {"{who} adds the next offset to its transaction", "request TxnOffsetCommit"},
	"offsets fails": {"{who} adds the next offset to its transaction; the request is lost",
		"lose request TxnOffsetCommit"},
	"offsets refused":  {"{who} is told that it is no longer a member of the group", "request TxnOffsetCommit"},
	"offsets answered": {"{who} gets the response: the offset is pending", "reply TxnOffsetCommit"},
	"no offsets":       {"{who} adds no offset to its transaction", ""},
	"commit beside":    {"{who} commits offset {next} beside the transaction", "request OffsetCommit"},
	"commit":           {"{who} commits its transaction", "request EndTxn"},
	"commit again":     {"{who} asks for the commit again", "request EndTxn"},
	"commit fails":     {"{who} commits its transaction; the request is lost", "lose request EndTxn"},
	"commit answered":  {"{who} gets the response: its transaction is committed", "reply EndTxn"},
	"give up":          {"{who} stops waiting for a response", ""},
	"abort":            {"{who} aborts its transaction", "request EndTxn"},
	"nothing open":     {"{who} makes sure that no transaction of its id is open", ""},
	"fenced":           {"{who} is fenced, and exits", ""},
	"crash":            {"{who} is killed", "crash"},
	"move":             {"{who} is paused, and the group takes its partition away", "pause"},

	"output marker": {"a marker {ends} the outputs of transactional id {id}", ""},
	"group marker":  {"a marker {ends} the offset of transactional id {id}", ""},
	"timeout": {"the transaction of transactional id {id} times out: it is aborted under a new epoch",
		"pause"},
	"late append":         {"a late produce of transactional id {id} is appended", ""},
	"late append refused": {"a late produce of transactional id {id} is refused: its epoch is stale", ""},
}}

func validatedValues(_ string, before *ValidatedState, step *check.Step[ValidatedState]) map[string]any {
	is, ends := &step.State.Members[step.Who], "aborts"
	if before.Ids[step.Who].Phase == committing {
		ends = "commits"
	}
	return map[string]any{
		"who": validatedName(step.Who), "id": step.Who, "ends": ends, "next": is.Next,
		"batch": batch(is.From, is.Next), "sent": batch(before.Members[step.Who].Sent, is.Sent),
	}
}
