package printed

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestHideTokens(t *testing.T) {
	path := filepath.Join(t.TempDir(), "program.log")
	if err := os.WriteFile(path, []byte("starts\nPOST http://chat/hooks/x7Qp2LmN9vRt4KsB8wZc1HdF failed\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	Clean(path)
	text, err := os.ReadFile(path)
	if !regexp.MustCompile(`^starts\nPOST http://chat/hooks/#[0-9a-f]{12} failed\n$`).Match(text) {
		t.Errorf("%v: %s", err, text)
	}
}
