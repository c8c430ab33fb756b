package cli

import (
	"strings"
	"testing"
)

// withStores enters the folder of the programs for MongoDB.
func withStores(t *testing.T) {
	needsLibraries(t, "stores")
	t.Chdir("testdata/stores")
	t.Setenv("PYTHONPATH", "../../"+corpus+"databases")
}

var withMongoDB = []string{"--mongodb=accounts.json"}

// TestStoresTables fills the whole table of each correct program.
func TestStoresTables(t *testing.T) {
	withStores(t)
	both := []variant{
		{"insert", once, "exactly once"}, {"counter", once, "same state"}, {"swallow", "", "at least once"},
		{"insert", "", ""}, {"upsert", once, ""}, {"inbox", once, ""},
	}
	t.Run("PyMongo", func(t *testing.T) {
		testVariants(t, "python with_pymongo.py", withMongoDB, append(both, variant{"apart", "", "same state"},
			variant{"drop", "", "at least once"}, variant{"ordered", "", "at least once"}, variant{"lines", once, ""})...)
	})
}

// TestStoresSchedules has a wrong program for each driver and each rule, with the fault that shows it, and its correction.
func TestStoresSchedules(t *testing.T) {
	withStores(t)
	compileJava(t, "WithSpringData.java")
	const me = " program/0 life 1 "
	testSchedules(t, map[string]driverCase{
		"Mongoose": {withMongoDB, "node ../../" + corpus + "databases/node/billing.js mongoose", "swallow", "upsert", "error" + me + "call mongo-modify 2 denied", "at least once"},
		"Spring":   {withMongoDB, "java documents.WithSpringData", "", "--checks=true", "crash" + me + "after call mongo-insert 2", "exactly once"},
		"rule on documents": {append(withMongoDB, "--rule=documents.sql"), "python with_pymongo.py", "apart", "inbox",
			"crash" + me + "after call mongo-update 3", "documents"},
	})
}

// TestStoresManyDocuments has a program that uses its database only for a record. The first run is soon at rest, so it would end
// without a write if the program had to wait for the documents.
func TestStoresManyDocuments(t *testing.T) {
	withStores(t)
	documents := savedAs(t, "lines.json", strings.Repeat(`{"text": "`+strings.Repeat("x", 400)+`"}`, 100_000))
	saved := savedAs(t, "schedule", "world program\nseed 1\ncrash program/0 life 1 after call mongo-insert 2\n")
	l, stderr, status := runExec(t, strings.Fields("python with_pymongo.py lines"), "--mongodb="+documents, "--rest=2s", "--claim="+once, "--schedule="+saved)
	if l.Verdict != "held" {
		t.Errorf("status %d, %s %s %s", status, l.Witness, l.Why, stderr)
	}
}
