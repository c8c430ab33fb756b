package story

import "github.com/hopcheck/hopcheck/model"

// Story is what happened to one record or row in a run that broke a property.
type Story struct {
	// Subject is such as "record 0b0e7a52 (checkout/1@1)", or "row c1 of table balances".
	Subject string `json:"subject"`
	// Beside is the title of the left column, such as "without faults". If it is "", there is nothing to compare with.
	Beside string `json:"beside,omitempty"`
	Lines  []Line `json:"lines"`
	// Entity has a line for each event of the record's entity, and then for each write with its ID. It is nil for other records.
	Entity []string `json:"entity,omitempty"`
	// Decisive is the Seq of the request or call whose line of code is the place to look, or 0.
	Decisive int64 `json:"decisive,omitempty"`
	// Missing is the Seq of a write that the record lacks, in the history Usual, or 0. Its line is the next best place.
	Missing int64          `json:"-"`
	Usual   *model.History `json:"-"`
	// WhyNoLine is a sentence for a story in which no step has a line of code. It is "" if none was looked for.
	WhyNoLine string `json:"why_no_line,omitempty"`
	// Hop is the program at fault in a pipeline, if that is known. Blame says what it does.
	Hop   string `json:"hop,omitempty"`
	Blame string `json:"blame,omitempty"`
	// Cause is nil if no usual mistake fits for certain.
	Cause *Cause `json:"cause,omitempty"`
	// Differences are sentences on how the run differs from one without faults. Only a story without a cause has them.
	Differences []string `json:"differences,omitempty"`
}

// Line is one step of a [Story]. Its texts have no control characters, but they come from the program: escape them in HTML.
type Line struct {
	// Usual is the step in the left column, and Here the step in the run that failed. One of them may be "".
	Usual string `json:"usual,omitempty"`
	Here  string `json:"here,omitempty"`
	// Marked is set for the first difference, and for the steps that show the cause.
	Marked bool `json:"marked,omitempty"`
	// Log says that Here is a line of the program's log.
	Log bool `json:"log,omitempty"`
	// Seq is that of the event in the run that failed, or 0.
	Seq int64 `json:"seq,omitempty"`
	// Source is the line of the user's code, such as "app.py:13", if it is known.
	Source string `json:"source,omitempty"`
}

// Cause is a usual mistake that a run shows.
type Cause struct {
	// Name is such as "dual write". Why says what shows it in this run.
	Name string `json:"name"`
	Why  string `json:"why"`
	// Cure is the general one. Setting is the cure for the Kafka client that the program uses, if a default of that
	// client is the trap.
	Cure    string `json:"cure"`
	Client  string `json:"client"`
	Setting string `json:"setting"`
	// Page is where the manual explains it.
	Page string `json:"page"`
	// Or is nil unless a second cause fits the history too.
	Or *OtherCause `json:"or,omitempty"`
}

// OtherCause has the fields of a [Cause] that need no more evidence. Why may be "".
type OtherCause struct {
	Name string `json:"name"`
	Why  string `json:"why,omitempty"`
	Cure string `json:"cure"`
	Page string `json:"page"`
}
