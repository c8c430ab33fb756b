package baseline

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// Sink is a topic, a table or another place that the program writes to. It has the rows of one run, the user's statement and the baseline.
type Sink struct {
	*Learnt // empty unless Known
	Run     *Run
	Name    string
	Whole   string // Name without a state: see parked.go
	Rows    []*row // without requests
	Stated  Statement
	Known   bool // runs without faults write to it
	Latest  bool // as learnt, or stated

	Role     string
	Guess    Guess // why it has that role
	MayBeLog bool  // it counts as results, but has the name of a log, and there are other results
}

// Guess is a reason for a role that the user has not stated.
type Guess int

// The guesses. Those from UnderFaults on must not excuse anything in silence.
const (
	NamedDead Guess = iota + 1
	NamedChangelog
	ControlTopic
	NamedPosition
	UnderFaults
	OnlyMarkers
	AlwaysEmptied
	UnusualState
)

// role returns what the rows of a sink mean, and why if that is a guess. The first case that fits counts.
func (k *Sink) role() (string, Guess) {
	switch run := k.Run; {
	case k.Stated.Role != "" || k.Stated.Results():
		return cmp.Or(k.Stated.Role, Results), 0
	case run.Plain:
		return k.plainRole(), 0
	case k.isUnusualState():
		return DeadLetters, UnusualState
	case DeadName.MatchString(k.Name):
		return DeadLetters, NamedDead
	case k.isChangelog():
		return Ignored, NamedChangelog
	case k.isControlTopic():
		return Ignored, ControlTopic
	case k.holdsPosition():
		return Ignored, NamedPosition
	case !k.Known && k.mayHoldDeadLetters():
		return DeadLetters, UnderFaults
	case !k.Known:
		return Ignored, UnderFaults
	case k.Markers:
		return Ignored, OnlyMarkers
	case k.Emptied:
		return Temporary, AlwaysEmptied
	}
	return Results, 0
}

// plainRole is for a run without a baseline. If some sinks are required, the others have dead letters.
func (k *Sink) plainRole() string {
	if isRequired := k.Least > 0; isRequired || len(k.Run.Always) == 0 {
		return Results
	}
	return DeadLetters
}

// isUnusualState reports whether the sink is a state of a table's rows that no run without faults has.
func (k *Sink) isUnusualState() bool { return !k.Known && k.Whole != k.Name }

func (k *Sink) isChangelog() bool {
	ofKafkaStreams := strings.HasPrefix(k.Name, "topic "+k.Run.Group+"-") && strings.HasSuffix(k.Name, "-changelog")
	ofQuixStreams := strings.HasPrefix(k.Name, "topic changelog__"+k.Run.Group+"--")
	return ofKafkaStreams || ofQuixStreams
}

func (k *Sink) isControlTopic() bool {
	topic, isTopic := strings.CutPrefix(k.Name, "topic ")
	return isTopic && slices.Contains(k.Run.controlTopics, topic)
}

// holdsPosition reports whether a program without commits seems to note there how far it has come.
func (k *Sink) holdsPosition() bool {
	isJudgedAtRest := k.Run.Rest > 0
	return isJudgedAtRest && !k.IDs && PositionName.MatchString(k.Name)
}

func (k *Sink) mayHoldDeadLetters() bool {
	isTableOfFailures := k.InDatabase() && FailuresName.MatchString(k.Name)
	return k.Is("topic") || strings.HasPrefix(k.Name, model.ObjectStore) || isTableOfFailures
}

// isNamedLikeLog reports whether only a guess says that the sink holds results, and its name says otherwise.
func (k *Sink) isNamedLikeLog() bool {
	isResultByGuess := !k.Run.Plain && k.Role == Results && !k.Stated.Results()
	return isResultByGuess && !k.Stored && ReportName.MatchString(k.Name)
}

// Guessed reports whether the sink has a role only by a guess that must not excuse anything in silence.
func (k *Sink) Guessed(role string) bool { return k.Role == role && k.Guess >= UnderFaults }

// Ruled reports whether the user's rules say what the sink must hold.
func (k *Sink) Ruled() bool { return slices.Contains(k.Run.Ruled, k.Name) }

// HasDeadLetters reports whether the user or the name of the sink says so.
func (k *Sink) HasDeadLetters() bool { return k.Role == DeadLetters && !k.Guessed(DeadLetters) }

// findSinks sorts the rows into their sinks, and gives each sink its role.
func (run *Run) findSinks() {
	rows := make(map[string][]*row)
	for _, r := range run.Rows {
		if !r.Request {
			rows[r.Sink] = append(rows[r.Sink], r)
		}
	}
	run.byName = make(map[string]*Sink)
	names := list.Set(list.Keys(rows), list.Keys(run.Ref.Sinks), run.Always)
	run.Sinks = list.Map(names, func(name string) *Sink { return run.add(name, rows[name]) })
	run.Results = list.Filter(run.Sinks, func(k *Sink) bool { return k.Role == Results && k.IDs })
	logs := list.Filter(run.Sinks, (*Sink).isNamedLikeLog)
	hasOtherResults := list.Any(list.Without(run.Sinks, logs), func(k *Sink) bool { return k.Role == Results && (k.IDs || k.Values) })
	for _, k := range logs {
		k.MayBeLog = hasOtherResults
	}
}

func (run *Run) add(name string, rows []*row) *Sink {
	known := run.Ref.Sinks[name]
	k := &Sink{Learnt: cmp.Or(known, new(Learnt)), Known: known != nil, Run: run, Name: name, Rows: rows, Stated: run.about(name)}
	if run.Plain {
		k.Learnt = &Learnt{IDs: true, Most: max(run.Times[name], 1), Latest: true, AnyKey: name != model.ObjectStore}
		if slices.Contains(run.Always, name) {
			k.Least = 1
		}
	}
	k.Latest = k.Learnt.Latest || k.Stated.Latest
	k.Whole, _, _ = CutState(name)
	k.Role, k.Guess = k.role()
	run.byName[name] = k
	return k
}

// Sink returns the sink with a name. It may have no rows.
func (run *Run) Sink(name string) *Sink {
	if k := run.byName[name]; k != nil {
		return k
	}
	return run.add(name, nil)
}

// Of returns the sink of a row.
func (run *Run) Of(r *row) *Sink { return run.Sink(r.Sink) }

func (k *Sink) String() string { return k.Name }

// Is reports whether the name begins with a word, such as "topic".
func (k *Sink) Is(kind string) bool { return strings.HasPrefix(k.Name, kind+" ") }

// Keeping reports whether the sink has rows, and keeps them in one of these styles.
func (k *Sink) Keeping(styles ...observe.Style) bool {
	return len(k.Rows) > 0 && slices.Contains(styles, k.Rows[0].Style)
}

// InDatabase reports whether the run shows that it is a table or a kind of key in a real database.
func (k *Sink) InDatabase() bool { return len(k.Rows) > 0 && k.Rows[0].Stored }

// AllOrNothing reports whether a failed request must not write only there. Objects and calls before a transaction are no mistake.
func (k *Sink) AllOrNothing() bool {
	isTopicOrTable := k.Keeping(observe.Topic, observe.Table) || k.InDatabase()
	inputIsRequests := k.Run.Request != ""
	return k.Atomic || inputIsRequests && isTopicOrTable
}

// MayExpire reports whether a deleted row is not lost for certain. It is if the user has said that the sink holds results.
func (k *Sink) MayExpire() bool {
	if k.Run.Plain || k.Role != Results {
		return false
	}
	mustKeepRows := k.Stated.Results() || k.Latest
	return k.Stated.Expires || !mustKeepRows
}

// Left returns the rows that the sink holds at the end.
func (k *Sink) Left() []*row { return list.Filter(k.Rows, (*row).Held) }

// Named reports whether all data in the sink has an ID, at least in its name.
func (k *Sink) Named() bool {
	return list.All(k.Rows, func(r *row) bool { return r.Replaced || len(r.Of) > 0 })
}

// Unreadable says why the sink may have rows that were not found, in the form that [Learnt].Unread saves, or returns "". Unless
// strict, data counts as read if an ID was found in it, or in its key.
func (k *Sink) Unreadable(strict bool) string {
	for _, r := range k.Rows {
		showsItsRecord := len(r.Of) > 0 && (r.Err == "" || r.Style == observe.Topic)
		switch {
		case r.Replaced, showsItsRecord && !strict:
		case r.Err != "":
			return model.Printable(r.Place + " cannot be read: " + r.Err)
		case r.Opaque && (k.IDs || observe.Data(r.Fields) == nil):
			return model.Printable(r.Place) + " has binary data in an unknown format"
		}
	}
	return ""
}
