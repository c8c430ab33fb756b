package model

import (
	"iter"
	"strconv"
	"strings"
)

// HTTPRequests stands for the input topic of a program whose input is HTTP requests. No real topic can have this name.
//
// A request is a note "ask" with one record in this topic, and with its method and path in Note. A note "answer" has
// the status, and the Outcome [Done] for 2xx. In the [Position] of a request, Offset is its ID. If several requests may
// have one ID, because they are a sequence or are repeated, Key is such as "2/3": see [Event.InSequence].
const HTTPRequests = "http:requests"

// Listens is the Op of a note that a process is ready for HTTP requests.
const Listens = "listens"

// Inputs yields the input of a program: [Appends] of a topic, or the requests of [HTTPRequests]. Of a sequence, it
// yields the first request.
func Inputs(h *History, topic string) iter.Seq[Entry] {
	if topic != HTTPRequests {
		return Appends(h, topic)
	}
	return func(yield func(Entry) bool) {
		begun := make(map[string]bool)
		for e := range entries(h, func(e *Event, _ *Part) bool { return e.Op == "ask" && e.OfHTTPRequest() }) {
			if e.Event.Key != "" && begun[e.Record.ID] {
				continue
			}
			if begun[e.Record.ID] = true; !yield(e) {
				return
			}
		}
	}
}

// InSequence returns the place of an HTTP request or its answer in a sequence of requests with one ID, such as 2 of 3.
// A single request is 1 of 1.
func (e *Event) InSequence() (nth, of int) {
	before, after, _ := strings.Cut(e.Key, "/")
	nth, _ = strconv.Atoi(before) // 0 if it is no number
	of, _ = strconv.Atoi(after)
	if nth < 1 || nth > of {
		return 1, 1
	}
	return nth, of
}

// OfHTTPRequest reports whether an event is a request of [HTTPRequests] or its answer. It then has exactly one record.
func (e *Event) OfHTTPRequest() bool {
	return e.Kind == Note && len(e.Parts) == 1 && e.Parts[0].Topic == HTTPRequests && len(e.Parts[0].Records) == 1
}

func (e *Event) requestSentence() string {
	switch {
	case e.Op == "ask":
		return "gets " + e.Note + e.ids()
	case e.Note == "":
		return "does not answer" + e.ids()
	}
	return "answers" + e.ids() + " with " + e.Note
}
