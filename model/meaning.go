package model

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

// Action is what a call does to its sink.
type Action string

// The actions.
const (
	Reads    Action = "reads"    // it changes nothing
	Adds     Action = "adds"     // it adds rows; with a Place, only if no call has added rows there before
	Replaces Action = "replaces" // its rows replace those at its Place
	Removes  Action = "removes"  // it removes the rows at its Place

	BeginsTx    Action = "begins"     // the next calls of the process take effect only if it commits
	CommitsTx   Action = "commits"    // they take effect
	RollsBackTx Action = "rolls-back" // they do not
)

// Actions returns all actions.
func Actions() []Action {
	return []Action{Reads, Adds, Replaces, Removes, BeginsTx, CommitsTx, RollsBackTx}
}

// ObjectStore is the [Meaning].Sink of calls to the object store.
const ObjectStore = "objects"

// HTTP is the Op of an HTTP request. Its Key is "POST payments:80/charges", and the Note of its result "200 OK".
const HTTP = "http"

// NotServed is the Op of a [Note] that a server of the test has answered "not implemented". Its Key names the request.
const NotServed = "not-served"

// Meaning says what a call does, and where.
type Meaning struct {
	Sink  string // [ObjectStore], "POST payments:80", or the name of another call
	Place string // in the sink: the key of an object, a URL, the key of a row
	Does  Action
}

// Meaning returns what a [Call] or its [Return] does. The fields Sink, Place and Does of the event decide. What they
// leave out follows from the method and status of an HTTP request, or from the first word of another Op: "select"
// reads, "upsert" replaces what has the same Key, and an unknown word adds.
func (e *Event) Meaning() Meaning {
	var m Meaning
	switch does, stores := storeActions[e.Op]; {
	case e.Op == HTTP:
		m = e.httpMeaning()
	case stores && e.Sink == "":
		m = Meaning{ObjectStore, e.Key, does}
	default:
		m = Meaning{Sink: e.Op, Does: cmp.Or(e.Does, actionOf(e.Op, e.Key))}
		if m.Does == Replaces || m.Does == Removes {
			m.Place = e.Key
		}
	}
	return Meaning{cmp.Or(e.Sink, m.Sink), cmp.Or(e.Place, m.Place), cmp.Or(e.Does, m.Does)}
}

var storeActions = map[string]Action{
	"put": Replaces, "putif": Replaces, "delete": Removes, "get": Reads, "list": Reads,
	"create-upload": Reads, "upload-part": Reads, "abort-upload": Reads, // only the put at the end is visible
	"list-uploads": Reads, "list-parts": Reads, "get-tags": Reads, "put-tags": Reads, // tags are not rows
}

func (e *Event) httpMeaning() Meaning {
	method, url, _ := strings.Cut(e.Key, " ")
	host, _, _ := strings.Cut(url, "/")
	m := Meaning{Sink: method + " " + host, Does: Adds}
	done := strings.HasPrefix(e.Note, "2") || e.LeadsToResult()
	switch {
	case e.Kind == Return && !done, method == "GET", method == "HEAD", method == "OPTIONS":
		m.Does = Reads
	case method == "PUT" && !e.Bulk():
		m.Place, m.Does = url, Replaces
	case method == "DELETE":
		m.Place, m.Does = url, Removes
	}
	return m
}

// LeadsToResult reports whether an event is an HTTP response with 302 or 303, which may name the result of its request. Other redirects
// ask for the request again (RFC 9110, 15.4).
func (e *Event) LeadsToResult() bool {
	return e.Kind == Return && e.Op == HTTP && (strings.HasPrefix(e.Note, "302") || strings.HasPrefix(e.Note, "303"))
}

var verbs = map[string]Action{
	"select": Reads, "get": Reads, "list": Reads, "read": Reads, "find": Reads, "lookup": Reads, "exists": Reads,
	"put": Replaces, "set": Replaces, "upsert": Replaces, "replace": Replaces,
	"delete": Removes, "del": Removes, "remove": Removes,
}

var transactionVerbs = map[string]Action{"begin": BeginsTx, "commit": CommitsTx, "rollback": RollsBackTx}

// actionOf infers what a call does from its name.
func actionOf(op, key string) Action {
	op = strings.ToLower(op)
	if op == "query" || op == "exec" { // the key is a statement
		if op, _, _ = strings.Cut(strings.ToLower(key), " "); op == "select" {
			return Reads
		}
		return cmp.Or(transactionVerbs[op], Adds)
	}
	words := strings.FieldsFunc(op, func(r rune) bool { return !unicode.IsLetter(r) })
	if len(words) == 0 || slices.Contains(words, "or") || slices.Contains(words, "and") { // "get-or-create"
		return Adds
	}
	return cmp.Or(transactionVerbs[op], verbs[words[0]], Adds)
}
