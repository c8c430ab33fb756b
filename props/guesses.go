package props

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// This file lists all that the judge assumes without a statement, and has all its patterns for the meaning of a name.
// docs/reference/guesses.md is generated from it. Do not add a guess: ask a [Question], or leave it to a rule.

// Guess is something that the judge assumes if the user has not said otherwise.
type Guess struct {
	// If is what runs without faults or a name show, Then what follows from it, and Override the statement against it.
	If, Then, Override string
	// Asks says that it never excuses a missing row or another value in silence: see [Question].
	Asks bool

	// fits, role and why are set if it gives a sink its role. The first one that fits decides. known is nil for a sink
	// that is written only under faults.
	fits func(l *ledger, sink string, known *learnt) bool
	role Role
	why  string
}

// Guesses returns all of them.
func Guesses() []Guess { return slices.Clone(guesses) }

const onlyUnderFaults = "written only under faults"

var guesses = []Guess{
	{
		If: "a sink's name has the word dlq, dlt or dead", Then: "it has dead letters", Override: "`Role`",
		role: DeadLetters, why: "by its name",
		fits: func(_ *ledger, sink string, _ *learnt) bool { return NamesDeadLetters(sink) },
	}, {
		If: "a topic is `GROUP-*-changelog` or `changelog__GROUP--*`", Then: "it is ignored", Override: "`Role`",
		role: Ignored, why: "the state of a stream processor, by its name",
		fits: func(l *ledger, sink string, _ *learnt) bool {
			return strings.HasPrefix(sink, "topic "+l.Group+"-") && strings.HasSuffix(sink, "-changelog") ||
				strings.HasPrefix(sink, "topic changelog__"+l.Group+"--")
		},
	}, {
		If:   "a sink without IDs is named offset, checkpoint, cursor, watermark, lease or lock, and the program is judged at rest",
		Then: "it is ignored", Override: "`Role`",
		role: Ignored, why: "how far the program has come, by its name",
		fits: func(l *ledger, sink string, known *learnt) bool {
			return l.Rest > 0 && (known == nil || !known.IDs) && positionName.MatchString(sink)
		},
	}, {
		If:   "a topic or an object is written only under faults, or a table or key named failed, rejected, parked, poison, quarantine or unprocessed",
		Then: "it has dead letters", Override: "`Role`", Asks: true,
		role: DeadLetters, why: onlyUnderFaults,
		fits: func(l *ledger, sink string, known *learnt) bool {
			return known == nil && (isTopic(sink) || strings.HasPrefix(sink, model.ObjectStore) || l.inDatabase(sink) && failuresName.MatchString(sink))
		},
	}, {
		If:   "another server or table is written only under faults",
		Then: "it is ignored. If it gets the data of a missing row, it may be a fallback", Override: "`Role`", Asks: true,
		role: Ignored, why: onlyUnderFaults,
		fits: func(_ *ledger, _ string, known *learnt) bool { return known == nil },
	}, {
		If:   "keys in Redis have one plain value, the program checks them, and it has other results",
		Then: "they are markers or locks, and are ignored", Override: "`Role`", Asks: true,
		role: Ignored, why: "markers or locks: they hold no data, and the results are elsewhere",
		fits: func(_ *ledger, _ string, known *learnt) bool { return known.Markers }, // markers.go
	}, {
		If: "runs without faults remove all that they write to a sink", Then: "it has no results", Override: "`Role`", Asks: true,
		role: Temporary, why: "empty at the end of runs without faults",
		fits: func(_ *ledger, _ string, known *learnt) bool { return known.Emptied },
	},
	// question.go, fixed.go
	{If: "a sink is named offset, checkpoint, cursor, watermark, lease or lock", Then: "what is left there raises no question", Override: "`Role`"},
	// set_aside.go
	{If: "a server or a sink of results is named failed, parked and so on, and a fault sends a record there", Then: "it may have dead letters", Override: "`Role`", Asks: true},
	// ledger.mayBeLog
	{
		If:   "a topic, an object or a server is named log, metric, trace, alert or error, beside other results",
		Then: "a loss or a duplicate there gives \"not tested\", strict or not", Override: "`Role`", Asks: true,
	},
	// learn.go
	{If: "a record has no effect in any run without faults", Then: "it may be skipped on purpose", Override: "`Filters`, `Role`", Asks: true},
	{If: "runs without faults agree on the rows of a record", Then: "fewer rows are a loss, and more a duplicate", Override: "`Rows`"},
	{If: "they disagree, as for a summary of each batch", Then: "only rows of a form that every record has are required", Override: "`Rows`", Asks: true},
	{If: "a field differs between them", Then: "it is only compared for being empty", Override: "`Varying`, a rule"},
	// decisions.go
	{
		If: "they give the same values to other records, such as reserved and sold out", Then: "a record that writes its row again may have decided twice",
		Override: "`Varying`, a rule", Asks: true,
	},
	// learn.go, removed.go
	{If: "they overwrite or remove rows", Then: "that is no loss", Override: "`Latest`, a rule"},
	// expired.go
	{If: "a run deletes rows from a database that runs without faults keep", Then: "they may have expired. A TTL index says so, if their records have other results", Override: "`Expires`, `Role`", Asks: true},
	// upserts.go
	{If: "a sink has one place for each value of a field of the input", Then: "it keeps the latest record of each value", Override: "a rule"},
	{If: "records of two partitions overwrite each other at places named by offset", Then: "that is a loss", Override: "`Latest`"},
	{If: "records with different keys overwrite each other in objects or in a fake", Then: "that may be a loss", Override: "`Latest`, `Role`", Asks: true},
	// entities.go
	{If: "without faults, the events of an entity give a field the same values each time", Then: "a missing value is a lost event", Override: "`Latest`, `Varying`"},
	{If: "the row ends right, but events came from several topics or the row had other values", Then: "a missing value may have been skipped", Override: "`Latest`, a rule", Asks: true},
	// memory.go
	{If: "rows depend on earlier records, such as every tenth one", Then: "they may differ after a fault", Override: "`Role`", Asks: true},
	// elsewhere.go
	{If: "each record goes to exactly one of several sinks", Then: "two of them are a duplicate, and another one may be right", Override: "`Role`", Asks: true},
	// branches.go
	{If: "in a pipeline, each record that comes to a program goes on to exactly one of its sinks", Then: "that is a decision, and another branch may be right", Override: "a rule", Asks: true},
	// shared_groups.go
	{If: "two programs read a topic in one group, and write the same sinks", Then: "they may share the work. With different sinks, a record that one never gets is lost", Override: "`Rows`, a rule", Asks: true},
	// mentions.go
	{If: "a row has two or three IDs, and one of them gives each record a row", Then: "it counts only for that record", Override: "a rule"},
	// links.go
	{If: "each row without an ID has a value that the rows of exactly one record have", Then: "it is a made-up ID, and the row belongs to that record", Override: "`Link`"},
	// sink_names.go
	{If: "a part of a path has a digit or a key, looks random, or has many values", Then: "such paths are one sink", Override: "`Name`"},
	// ledger_calls.go
	{If: "a POST has the header `Idempotency-Key`", Then: "only the first accepted request with that key adds rows", Override: "`Key`"},
	// trends.go
	{If: "a number has gone further than without faults, as a sum of 402 for 201, or a stock of 959 for 960", Then: "a record was repeated, and not lost", Override: "`SameState`, a rule"},
	// state.go
	{If: "a number under a key of a topic depends on earlier records", Then: "it is a running total, and may be sent again", Override: "`Latest`, a rule"},
	{If: "a topic or a server gets a few rows for many records, or the keys of a table depend on the clock", Then: "either its last values or its sums must be the same", Override: "a rule"},
	{If: "a value is the same with half of the input", Then: "it may be a login or a setting", Override: "`Varying`, a rule", Asks: true},
	{If: "an amount that the program reads back differs only with two replicas", Then: "one replica is right", Override: "`Varying`"},
	{
		If:   "beside results with IDs, requests that are never read back or a topic with few records have no IDs",
		Then: "they may be lookups, metrics or notices", Override: "`Role`", Asks: true,
	},
}

// words returns a pattern for whole words in a name, also in camel case: "parked" is in "ordersParked", not in "sparked".
func words(lower string) *regexp.Regexp {
	var capitals []string
	for word := range strings.SplitSeq(lower, "|") {
		capitals = append(capitals, strings.ToUpper(word[:1])+word[1:])
	}
	return regexp.MustCompile(`(^|[^A-Za-z])(?i:` + lower + `)($|[^a-z])|[a-z](` + strings.Join(capitals, "|") + `)($|[^a-z])`)
}

var (
	// deadName fits "orders.DLT" and "ordersDlq", but not "deadlines".
	deadName = regexp.MustCompile(`(^|[^A-Za-z])(?i:dlt|dead)($|[^A-Za-z])|[a-z](Dlt|DLT|Dead)($|[^a-z])|(?i:dlq|dead.?letter)`)
	// failuresName is for a table that keeps records for later. One named "errors" may only report them.
	failuresName = words(`fail[a-z]*|reject[a-z]*|park|parked[a-z]*|parking[a-z]*|poison[a-z]*|quarantin[a-z]*|unprocessed[a-z]*`)
	// positionName is for a place where a program notes how far it has come, or what it works on.
	positionName = regexp.MustCompile(`(?i)(^|[^a-z])(offset|checkpoint|cursor|watermark|lease|(shed)?lock)s?($|[^a-z])`)
	// reportName is for a place that is told what the program does.
	reportName = regexp.MustCompile(`(?i)(^|[^a-z])(error|exception|alert|log|metric|trace|tracker|sentry)s?($|[^a-z])`)

	// These two only choose the advice under a failure.
	keyName     = regexp.MustCompile(`(?i)idempoten|dedup`)
	attemptName = words(`attempts?|retry|retries|tries|deliveries|redelivered|worker|host|hostname|instance|error`)
)

// NamesDeadLetters reports whether a name is a usual one for dead letters: it has the word dlq, dlt or dead.
func NamesDeadLetters(name string) bool { return deadName.MatchString(name) }

// guessRole returns the guess that gives a sink its role. It returns nil for results, and if the role is stated.
func (l *ledger) guessRole(sink string) *Guess {
	if stated := l.statement(sink); l.Reference == nil || stated.Role != "" || stated.results() {
		return nil
	}
	for i := range guesses {
		if g := &guesses[i]; g.fits != nil && g.fits(l, sink, l.Reference.all.Sinks[sink]) {
			return g
		}
	}
	return nil
}

// guessed reports whether a sink has a role only by a guess that must not excuse anything in silence.
func (l *ledger) guessed(sink string, role Role) bool {
	if l.role(sink) != role {
		return false
	}
	g := l.guessRole(sink)
	return g != nil && g.Asks
}

// mayBeLog reports whether a sink that counts as results may as well be a log.
func (l *ledger) mayBeLog(sink string) bool {
	logs := func(name string) bool {
		return !l.learnt(name).Stored && !l.statement(name).results() && reportName.MatchString(name)
	}
	return l.Reference != nil && l.role(sink) == Results && logs(sink) && slices.ContainsFunc(l.sinks(), func(other string) bool {
		known := l.learnt(other)
		return l.role(other) == Results && (known.IDs || known.Values) && !logs(other)
	})
}
