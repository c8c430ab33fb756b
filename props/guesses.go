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
		Then: "rows may remain there. If the sink has no IDs and the program makes no commits, the sink is ignored", Override: "`Role`",
	}, {
		If: "a sink is written only under faults",
		Then: "a topic or an S3 object has dead letters, and other sinks are ignored. " +
			"But a sink that gets the missing results may be a fallback",
		Override: "`Role`", Asks: true,
	}, {
		If:   "a fault sends a record to a sink named failed, rejected, parked, poison, quarantine or unprocessed, or a refused record's row gets a new state such as FAILED",
		Then: "these rows may be dead letters", Override: "`Role`", Asks: true,
	}, {
		If:   "the program checks Redis keys without data, such as `seen:7`, and has results elsewhere",
		Then: "these keys are markers or locks, and are ignored", Override: "`Role`", Asks: true,
	}, {
		If:   "a topic, an object or a server is named log, metric, trace, alert or error, and another sink has results",
		Then: "a loss or a duplicate there may be harmless", Override: "`Role`", Asks: true,
	},
	{If: "the baseline removes all that it writes to a sink", Then: "the sink has no results", Override: "`Role`", Asks: true},
	// Rows: baseline/bounds.go, baseline/count.go and excuse/rules.go
	{If: "a record has no effect in the baseline", Then: "it may be skipped on purpose", Override: "`Filters`, `Role`", Asks: true},
	{If: "a record has the same number of rows in each baseline run", Then: "fewer rows are a loss, and more a duplicate", Override: "`Rows`"},
	{
		If:   "a record's rows differ between baseline runs, as with a summary of each batch",
		Then: "only the rows that every record has are required", Override: "`Rows`", Asks: true,
	},
	{If: "a field differs between baseline runs", Then: "the test compares only whether it is empty", Override: "`Varying`, a rule"},
	{
		If:   "baseline runs differ in which record gets which value, such as reserved or sold out",
		Then: "a repeated record may get another value", Override: "`Varying`, a rule", Asks: true,
	}, {
		If:   "the baseline overwrites or removes a row when a later record has the same key, or the same value in a field",
		Then: "the sink keeps only the latest row, and that is not a loss", Override: "`Latest`, a rule",
	}, {
		If:   "records with different keys overwrite each other in S3 or in a fake server",
		Then: "that may be a loss. It is always a loss if the objects' names contain offsets", Override: "`Latest`, `Role`", Asks: true,
	}, {
		If:   "a run deletes database rows that the baseline keeps",
		Then: "they may have expired. MongoDB's TTL index raises no question if the records have other results", Override: "`Expires`, `Role`", Asks: true,
	}, {
		If:       "an entity's field always gets the same values in the baseline, such as created, paid, shipped",
		Then:     "a missing value is a lost event. It may be harmless if the last value is right, and the events came from several topics or wrote unexpected values",
		Override: "`Latest`, `Varying`, a rule", Asks: true,
	}, {
		If:   "each record goes to exactly one of several sinks, or of the branches of a pipeline",
		Then: "a record in two of them is a duplicate. After a fault, it may go to a different one", Override: "`Role`, a rule", Asks: true,
	}, {
		If:   "two programs read a topic in one group, and write the same sinks",
		Then: "they may share the work. With different sinks, a record that one never gets is lost", Override: "`Rows`, a rule", Asks: true,
	},
	{If: "rows depend on earlier records, such as one row for every tenth record", Then: "they may differ after a fault", Override: "`Role`", Asks: true},
	// The record and the sink of a row: baseline/links.go, baseline/names.go and observe/calls.go
	{If: "a row has the IDs of several records, such as its own and the previous one", Then: "it counts for only one, if each record then has a row", Override: "a rule"},
	{If: "rows have no ID, but each shares a value with exactly one record's rows, such as the order number 7", Then: "each belongs to that record", Override: "`Link`"},
	{
		If:   "a part of a URL, object name or Redis key has a digit or a record's key, looks random, or is one of more than six values from the records",
		Then: "that part becomes `*`, so `/orders/1` and `/orders/2` are one sink", Override: "`Name`",
	},
	{If: "a POST has the header `Idempotency-Key`", Then: "only the first accepted request with that key adds rows", Override: "`Key`"},
	{If: "a web service answers 302 or 303 in each baseline run", Then: "that redirect means success. From other services, it does not count as a write", Override: "a rule"},
	// Values: baseline/learn_state.go
	{If: "a number has moved further than in the baseline, such as a stock of 959 instead of 960", Then: "a record was repeated, and not lost", Override: "`SameState`, a rule"},
	{If: "a number in a topic depends on earlier records with its key", Then: "it is a running total, which the program may send again", Override: "`Latest`, a rule"},
	{If: "a topic or a server gets a few rows for many records, or a table's keys depend on the clock, as with totals for each minute", Then: "the last values or the sums must match the baseline", Override: "a rule"},
	{If: "a written value stays the same when the test halves the input", Then: "it may be a login or a setting", Override: "`Varying`, a rule", Asks: true},
	{If: "an amount that the program reads back differs only with two replicas", Then: "the runs with one replica are right", Override: "`Varying`"},
	{
		If:   "the results have IDs, but a small topic has none, or some requests have none and are never read back",
		Then: "these writes may be lookups, metrics or notices", Override: "`Role`", Asks: true,
	},
}

// NamesDeadLetters reports whether a name is a usual one for dead letters: it has the word dlq, dlt or dead.
func NamesDeadLetters(name string) bool { return baseline.DeadName.MatchString(name) }

// NamesID reports whether a field is named like an ID, such as order_id or reference.
func NamesID(field string) bool { return baseline.IDName.MatchString(field) }

// PathPattern returns a path with * for what seems to differ from one write to the next: "lake/day=*/part-*.json".
func PathPattern(path string) string { return baseline.PathPattern(path) }
