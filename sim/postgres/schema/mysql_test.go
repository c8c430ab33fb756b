package schema

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDumpWithBinaryColumn(t *testing.T) {
	file := filepath.Join(t.TempDir(), "dump.sql")
	if err := os.WriteFile(file, []byte("create table a (b blob);\ninsert into a values ('\xff');\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := ReadMySQL(file); err == nil || !strings.Contains(err.Error(), "dump.sql:2:") || !strings.Contains(err.Error(), "--hex-blob") {
		t.Errorf("got %v", err)
	}
}
