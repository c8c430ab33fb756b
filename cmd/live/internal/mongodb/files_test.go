package mongodb

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/hopcheck/hopcheck/cmd/live/internal/servers/serverstest"
)

// TestDump has a collection with an escaped name. Its document has the ID null, and does not fit the validator.
func TestDump(t *testing.T) {
	dir := t.TempDir()
	document, err := bson.Marshal(bson.M{"_id": nil})
	check(t, err)
	check(t, os.WriteFile(filepath.Join(dir, "alte+Betr%C3%A4ge.bson"), document, 0o600))
	metadata := `{"options": {"validator": {"$jsonSchema": {"required": ["cents"]}}}}`
	check(t, os.WriteFile(filepath.Join(dir, "alte+Betr%C3%A4ge.metadata.json"), []byte(metadata), 0o600))
	sums := connect(t, serverstest.Open(t, "MongoDB", dir).Start(t, false)).Collection("alte Beträge")
	check(t, sums.FindOne(t.Context(), bson.M{"_id": nil}).Err())
	if errOf(sums.InsertOne(t.Context(), bson.M{"_id": 1})) == nil {
		t.Error("the validator is gone")
	}
}

func TestDumpOfTimeSeries(t *testing.T) {
	file := filepath.Join(t.TempDir(), "system.buckets.prices.bson")
	check(t, os.WriteFile(file, nil, 0o600))
	if _, err := readFiles([]string{file}); err == nil || !strings.Contains(err.Error(), "prices.json from mongoexport") {
		t.Errorf("got %v", err)
	}
}
