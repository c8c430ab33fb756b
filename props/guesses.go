package props

import (
	"slices"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
)

// This file lists all that the judge assumes without a statement. docs/reference/guesses.md is generated from it.
// Do not add a guess: ask a [Question], or leave it to a rule.

// Guess is something that the judge assumes if the user has not said otherwise.
type Guess struct {
	// If is what runs without faults or a name show, Then what follows from it, and Override the statement against it.
	If, Then, Override string
	// Asks says that it never excuses a missing row or another value in silence: see [Question].
	Asks bool
}

// Guesses returns all of them.
func Guesses() []Guess { return slices.Clone(guesses) }

var guesses = []Guess{
	// Roles: baseline/sinks.go. The first one that fits a sink decides.
	{If: "a sink's name has the word dlq, dlt or dead", Then: "it has dead letters", Override: "`Role`"},
	{If: "a topic is `GROUP-*-changelog`, `changelog__GROUP--*`, or read by the coordinator of Iceberg's sink", Then: "it is ignored", Override: "`Role`"},
	{
		If:   "a sink is named offset, checkpoint, cursor, watermark, lease or lock",
		Then: "what is left there raises no question. It is ignored if it has no IDs, and the program is judged at rest", Override: "`Role`",
	}, {
		If: "a sink is written only under faults",
		Then: "a topic or an object has dead letters, or may hold results if the program moves results there. " +
			"Another one is ignored, or may be a fallback if it gets the data of a missing row",
		Override: "`Role`", Asks: true,
	}, {
		If:   "a fault sends a record to a sink named failed, rejected, parked, poison, quarantine or unprocessed, or a rejection leaves its row in a new state",
		Then: "it may have dead letters", Override: "`Role`", Asks: true,
	}, {
		If:   "keys in Redis have one plain value, the program checks them, and it has other results",
		Then: "they are markers or locks, and are ignored", Override: "`Role`", Asks: true,
	}, {
		If:   "a topic, an object or a server is named log, metric, trace, alert or error, beside other results",
		Then: "a loss or a duplicate there gives \"not tested\"", Override: "`Role`", Asks: true,
	},
	{If: "runs without faults remove all that they write to a sink", Then: "it has no results", Override: "`Role`", Asks: true},
	// Rows: baseline/bounds.go, baseline/count.go and excuse/rules.go
	{If: "a record has no effect in any run without faults", Then: "it may be skipped on purpose", Override: "`Filters`, `Role`", Asks: true},
	{If: "runs without faults agree on the rows of a record", Then: "fewer rows are a loss, and more a duplicate", Override: "`Rows`"},
	{
		If:   "runs without faults give a record different rows, as with a summary of each batch",
		Then: "only the kinds of row that every record has are required", Override: "`Rows`", Asks: true,
	},
	{If: "a field differs between runs without faults", Then: "the test compares only whether it is empty", Override: "`Varying`, a rule"},
	{
		If:   "runs without faults differ in which record gets which value, such as reserved and sold out",
		Then: "a record that writes its row again may have decided twice", Override: "`Varying`, a rule", Asks: true,
	}, {
		If:   "runs without faults overwrite or remove a row when a later record has the same key, or the same value in a field",
		Then: "the sink keeps only the latest row, and that is not a loss", Override: "`Latest`, a rule",
	}, {
		If:   "other records overwrite each other in objects or in a fake",
		Then: "that may be a loss. It is always a loss if the names contain offsets", Override: "`Latest`, `Role`", Asks: true,
	}, {
		If:   "a run deletes rows from a database that runs without faults keep",
		Then: "they may have expired. A TTL index says so, if their records have other results", Override: "`Expires`, `Role`", Asks: true,
	}, {
		If:       "without faults, the events of an entity give a field the same values each time",
		Then:     "a missing value is a lost event. It may be skipped if the row ends right, but events came from several topics or the row had other values",
		Override: "`Latest`, `Varying`, a rule", Asks: true,
	}, {
		If:   "each record goes to exactly one of several sinks, or of the branches of a pipeline",
		Then: "a record in two of them is a duplicate. After a fault, it may go to a different one", Override: "`Role`, a rule", Asks: true,
	}, {
		If:   "two programs read a topic in one group, and write the same sinks",
		Then: "they may share the work. With different sinks, a record that one never gets is lost", Override: "`Rows`, a rule", Asks: true,
	},
	{If: "rows depend on earlier records, such as every tenth one", Then: "they may differ after a fault", Override: "`Role`", Asks: true},
	// The record and the sink of a row: baseline/links.go, baseline/names.go and observe/calls.go
	{If: "a row has several IDs, and one of them gives each record a row", Then: "it counts only for that record", Override: "a rule"},
	{If: "each row without an ID has a value that the rows of exactly one record have", Then: "it is a made-up ID, and the row belongs to that record", Override: "`Link`"},
	{
		If:   "a part of a path has a digit or a key, looks random, or is one of more than six values from the records",
		Then: "such paths are one sink", Override: "`Name`",
	},
	{If: "a POST has the header `Idempotency-Key`", Then: "only the first accepted request with that key adds rows", Override: "`Key`"},
	{If: "each run without faults gets 302 or 303 from a sink", Then: "such a response means success there. Elsewhere it is no write", Override: "a rule"},
	// Values: baseline/learn_state.go
	{If: "a number has gone further than without faults, as a sum of 402 for 201, or a stock of 959 for 960", Then: "a record was repeated, and not lost", Override: "`SameState`, a rule"},
	{If: "a number under a key of a topic depends on earlier records", Then: "it is a running total, and may be sent again", Override: "`Latest`, a rule"},
	{If: "a topic or a server gets a few rows for many records, or the keys of a table depend on the clock", Then: "either its last values or its sums must be the same", Override: "a rule"},
	{If: "a value is the same with half of the input", Then: "it may be a login or a setting", Override: "`Varying`, a rule", Asks: true},
	{If: "an amount that the program reads back differs only with two replicas", Then: "one replica is right", Override: "`Varying`"},
	{
		If:   "the results have IDs, but a small topic has none, or some requests have none and are never read back",
		Then: "these writes may be lookups, metrics or notices", Override: "`Role`", Asks: true,
	},
}

// NamesDeadLetters reports whether a name is a usual one for dead letters: it has the word dlq, dlt or dead.
func NamesDeadLetters(name string) bool { return baseline.DeadName.MatchString(name) }

// NamesID reports whether a field is named like an ID, such as order_id or reference.
func NamesID(field string) bool { return baseline.IDName.MatchString(field) }
