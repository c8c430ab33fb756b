package specs

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model/check"
)

// String returns the state as one line.
func (s *landingState) String() string {
	var b strings.Builder
	owner := "nobody"
	if s.Owner > 0 {
		owner = "landing/" + strconv.Itoa(int(s.Owner)-1)
	}
	fmt.Fprintf(&b, "committed offset %d, owner %s, stored %s, dead letters %s",
		s.Commit, owner, offsets(s.Stored), offsets(s.Dead))
	for i := range s.Members {
		m := &s.Members[i]
		if !m.Has {
			continue
		}
		fmt.Fprintf(&b, "; landing/%d has polled to %d, processed %s, last known commit %d",
			i, m.Next, offsets(m.Settled), m.Committed)
		switch m.Waits {
		case forPut:
			fmt.Fprintf(&b, ", waits for a put to %d", m.At)
		case forCommit:
			fmt.Fprintf(&b, ", waits for a commit of %d", m.At)
		}
	}
	return b.String()
}

// landingSteps: a pause begins at the next event of a member. In a world only a pause takes a
// partition from a member.
var landingSteps = steps[landingState]{values: landingValues, rows: map[string]row{
	"assign":          {"{who} is assigned the partition, at offset {next}", "reply OffsetFetch"},
	"drop":            {"{who} learns that it has lost the partition", ""},
	"poll":            {"{who} polls offsets {polled}", "reply Fetch"},
	"put":             {"{who} puts {puts}", "call put"},
	"put fails":       {"{who}'s put fails", "error call put unavailable"},
	"put answered":    {"{who} gets the response to its put up to {last}", "return put"},
	"put refused":     {"{who}'s put is refused: the object has changed", ""},
	"late put":        {"a late put of {who} stores {puts}", "delay call put"},
	"look":            {"{who} reads the object: it ends before {held}", "call get"},
	"bury":            {"{who} sends {letters} to the dead-letter topic", "request Produce"},
	"bury fails":      {"{who} fails to send a dead letter", "error request Produce NOT_ENOUGH_REPLICAS"},
	"letter answered": {"{who} gets the ack of dead letter {heard}", "reply Produce"},
	"commit":          {"{who} commits {commit}", "request OffsetCommit"},
	"commit answered": {"{who} gets the response to its commit", "reply OffsetCommit"},
	"crash":           {"{who} is killed", "crash"},
	"stop":            {"{who} is asked to stop", "stop"},
	"give up":         {"{who} stops waiting for a response", ""},
	"leave":           {"{who} leaves the group, and ends", ""},
	"pause":           {"{who} is paused, and the group evicts it", "pause"},
	"rebalance":       {"{who} gives the partition back", "pause"},
}}

func landingValues(_ string, before *landingState, step *check.Step[landingState]) map[string]any {
	was, is := &before.Members[step.Who], &step.State.Members[step.Who]
	puts := offsets(step.State.Stored &^ before.Stored)
	if gone := before.Stored &^ step.State.Stored; gone != 0 {
		puts = "a shorter object, without " + offsets(gone)
	} else if puts == "none" {
		puts = "what is there already"
	}
	return map[string]any{
		"who": "landing/" + strconv.Itoa(step.Who), "next": is.Next, "puts": puts,
		"polled": offsets(below(int(is.Next)) &^ below(int(was.Next))),
		"last":   int(was.At) - 1, "held": is.Held, "commit": step.State.Commit,
		"letters": offsets(step.State.Dead&^before.Dead | is.Letters&^was.Letters),
		"heard":   offsets(was.Letters &^ is.Letters),
	}
}
